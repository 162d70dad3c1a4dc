/// Runs HTTP_GET and SSL_GET in a confined process: checkers::PageFetcher on FetchProcess.
///
/// This process connects, and passes the socket on. So marks, bound addresses and firewall rules by user apply to it,
/// and a server that is unreachable fails its check even while no fetch process runs.
///
/// A fetch process runs for as long as there is a setup, and a new setup replaces it. A lost one is replaced too. Its
/// probes are repeated, and fail only if they are proven to be the cause (suspects.hpp). While no process can start,
/// probes are postponed.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "checkers/probes/page_fetcher.hpp"
#include "daemon/fetch/fetch_process.hpp"
#include "daemon/fetch/reaper.hpp"
#include "daemon/fetch/suspects.hpp"

namespace sempervivum::daemon {

class Fetcher final : public checkers::PageFetcher {
 public:
  /// How long a failure remains a problem, so that a monitor notices it.
  static constexpr std::chrono::seconds failure_memory{60};

  Fetcher(boost::asio::io_context &io, base::Log log) : io_{io}, log_{log} {}

  void configure(std::optional<checkers::FetchSetup> setup) override;
  void fetch(checkers::PageOrder order, Done done) override;

  void add_problems(base::Problems &problems) const;

 private:
  using Slot = std::unique_ptr<FetchProcess>;
  struct Job {
    checkers::PageOrder order;
    Done done;
    std::optional<Suspicion> suspicion{};
    /// A failure after a delay of the process is repeated only once, so that an overload hides no failure for ever.
    bool is_repeated_for_delay = false;
  };
  struct Failure {
    std::string text;
    base::Instant at;
  };

  void connect(FetchId id);
  void submit(FetchId id, base::UniqueFd socket);
  void finish(FetchId id, checkers::Outcome outcome);
  void admit_suspects();

  void start(Slot &slot);
  void on_ready(const FetchReady &ready);
  void on_answer(FetchAnswer answer, bool was_delayed);
  void on_loss(Slot &slot, FetchProcess::Loss loss);
  void suspect(FetchId id, std::size_t in_flight, FetchProcess::Loss loss);
  void log_loss(FetchProcess &process, FetchProcess::Loss loss);
  void on_failed_start(const std::string &cause);

  boost::asio::io_context &io_;
  base::Log log_;
  std::optional<checkers::FetchSetup> setup_;
  FetchId last_id_ = 0;
  std::map<FetchId, Job> jobs_;
  SuspectQueue suspects_;
  /// The probes that were proven to be a cause, until they get an answer or the next reload.
  std::set<std::string> causes_;
  std::optional<Failure> failure_;
  /// No process has become ready since a start has failed.
  bool cannot_start_ = false;
  /// The starts since then that have failed without a shortage.
  unsigned unexplained_failures_ = 0;
  std::set<std::string_view> logged_once_;
  Reaper reaper_{io_};
  Slot shared_;
  /// It runs only while suspects do.
  Slot isolated_;
  base::Retry restart_{io_, [this] { start(shared_); }};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
