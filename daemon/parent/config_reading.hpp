/// Reads the configuration for a reload in a side process.
///
/// A disk or a name service may hang and the parser may crash; neither affects the daemon. The
/// result comes back as a snapshot, from which the parent builds the model without reading a file.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/expected.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ipc/side_process.hpp"

namespace sempervivum::daemon {

class ConfigReading {
 public:
  /// Runs in the side process.
  using Load = std::function<LoadedConfiguration()>;
  /// What was read, without its `text`, or why there is no result.
  using Result = base::Expected<LoadedConfiguration, std::string>;
  using Done = std::function<void(Result result)>;

  ConfigReading(boost::asio::io_context &io, Load load, Done done)
      : io_{io}, load_{std::move(load)}, done_{std::move(done)} {}

  /// Must not be called while busy().
  base::SystemResult<void> begin(base::Duration timeout);
  bool busy() const { return reader_ != nullptr; }
  /// Ends a reading without calling `done`.
  void abandon() { reader_.reset(); }

 private:
  boost::asio::io_context &io_;
  Load load_;
  Done done_;
  std::unique_ptr<SideProcess> reader_;
};

}  // namespace sempervivum::daemon
