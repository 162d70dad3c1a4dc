/// Finds out whether the configuration files still have the text that the daemon runs, and whether an edit has gone
/// into a default file that the daemon ignores.
///
/// A side process reads the files, with all includes, so that the parent never waits for a disk. Timestamps, comments
/// and spacing make no difference.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/describe.hpp"
#include "base/problem.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/config/ignored_files.hpp"
#include "daemon/ipc/side_process.hpp"

namespace sempervivum::daemon {

class FileComparison {
 public:
  /// `done` is called when the results are up to date.
  FileComparison(boost::asio::io_context &io, const Options &options, std::function<void()> done);

  /// Compares the files with `running`, unless the last result is less than a second old.
  void update(const Configuration &running);
  /// Discards the last result, because another configuration runs now.
  void reset();

  /// Returns the last result. It stays as it was if the files cannot be read in time.
  bool differs() const { return result_.differs; }
  /// Returns whether the files are those whose edit was undone.
  bool is_undone() const { return result_.is_undone; }
  /// Adds a warning for each ignored file that has been edited.
  void add_problems(std::vector<base::Problem> &problems) const;

 private:
  struct Result {
    bool differs = false;
    std::vector<std::string> edited_files{};
    bool is_undone = false;
    BOOST_DESCRIBE_CLASS(Result, (), (differs, edited_files, is_undone), (), ())
  };

  boost::asio::io_context &io_;
  const Options &options_;
  std::function<void()> done_;
  std::unique_ptr<SideProcess> reader_;
  std::optional<base::Instant> compared_at_;
  std::vector<IgnoredFile> ignored_;
  Result result_;
};

}  // namespace sempervivum::daemon
