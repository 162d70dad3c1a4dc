/// Reads the configuration for a reload in a side process.
///
/// A disk or a name service may hang and the parser may crash; neither affects the daemon. The
/// result comes back as a snapshot, from which the parent builds the model without reading a file.
///
/// While the host is short of resources the reading is repeated, without a limit. A reader that dies is started again
/// for a short time only, because the configuration may be the cause.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/retry.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ipc/side_process.hpp"

namespace sempervivum::daemon {

class ConfigReading {
 public:
  /// Runs in the side process.
  using Load = std::function<LoadedConfiguration()>;
  /// What was read, without its `text`, or why there is no result.
  using Result = std::expected<LoadedConfiguration, std::string>;
  using Done = std::function<void(Result result)>;

  /// Is called with the cause when a reading first has to be repeated.
  using Delayed = std::function<void(const std::string &cause)>;

  ConfigReading(boost::asio::io_context &io, Load load, Done done, Delayed delayed)
      : io_{io}, load_{std::move(load)}, done_{std::move(done)}, delayed_{std::move(delayed)}, retry_{io, [this] {
                                                                                                        attempt();
                                                                                                      }} {}

  /// Must not be called while busy(). `done` is called from the event loop. `timeout` applies to each attempt.
  void begin(base::Duration timeout);
  bool busy() const { return reader_ != nullptr || retry_.is_pending(); }
  /// Ends a reading without calling `done`.
  void abandon();

 private:
  void attempt();
  void on_reader_end(const std::optional<std::string> &bytes, bool timed_out);
  void on_reader_death();
  void repeat(const std::string &cause);
  void finish(Result result);

  boost::asio::io_context &io_;
  Load load_;
  Done done_;
  Delayed delayed_;
  base::Duration timeout_{};
  std::optional<base::Instant> first_death_;
  std::unique_ptr<SideProcess> reader_;
  base::Retry retry_;
};

}  // namespace sempervivum::daemon
