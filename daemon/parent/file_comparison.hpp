/// Finds out whether the configuration files still have the text that the daemon runs.
///
/// A side process reads the files, with all includes, so that the parent never waits for a disk. Timestamps, comments
/// and spacing make no difference.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>

#include "base/clock.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ipc/side_process.hpp"

namespace sempervivum::daemon {

class FileComparison {
 public:
  /// `done` is called when differs() is up to date.
  FileComparison(boost::asio::io_context &io, const Options &options, std::function<void()> done)
      : io_{io}, options_{options}, done_{std::move(done)} {}

  /// Compares the files with `running`, unless the last result is less than a second old.
  void update(const Configuration &running);
  /// Discards the last result, because another configuration runs now.
  void reset();

  /// Returns the last result. It stays as it was if the files cannot be read in time.
  bool differs() const { return differs_; }

 private:
  boost::asio::io_context &io_;
  const Options &options_;
  std::function<void()> done_;
  std::unique_ptr<SideProcess> reader_;
  std::optional<base::Instant> compared_at_;
  bool differs_ = false;
};

}  // namespace sempervivum::daemon
