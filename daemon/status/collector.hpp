/// Collects the reports of the other processes for the status process, through the parent.
///
/// However many clients there are, it collects at most every 200 ms, and less often if that would take more than 4 % of
/// a CPU, as with a thousand instances. A process that has not replied after a second is marked silent. Later
/// collections wait only briefly for it, until it replies again.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <ctime>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "daemon/api/page.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/ipc/report.hpp"

namespace sempervivum::daemon {

/// Whether a process replies.
struct Liveness {
  /// The time of its last reply.
  std::optional<base::Instant> answered{};
  /// It has not replied in time.
  bool silent = false;
};

/// The last report of each process.
struct Reports {
  ParentReport parent{};
  std::vector<vrrp::InstanceStatus> instances{};
  std::vector<ServiceReport> services{};
  /// By "parent", "vrrp", "checkers" and "bfd".
  std::map<std::string, Liveness, std::less<>> processes{};
  std::map<std::string, std::vector<Problem>> problems{};
};
inline constexpr const char *parent_report = "parent";

class Collector {
 public:
  /// May be called before collect() returns. The reports are valid only during the call.
  using Done = std::function<void(const Reports &)>;

  static constexpr base::Duration min_interval = std::chrono::milliseconds{200};
  static constexpr base::Duration max_interval = std::chrono::seconds{1};
  static constexpr base::Duration reply_timeout = std::chrono::seconds{1};

  /// `abandoned` is called when the parent has exited.
  Collector(boost::asio::io_context &io, base::UniqueFd parent, std::function<void()> abandoned);

  void collect(Done done);
  /// The number of the current collection. Anything derived from the reports is valid while it is unchanged.
  unsigned long generation() const { return generation_; }
  /// Receives the text of keepalived.json, at most a second old, or nothing if the VRRP process does not reply.
  using DumpDone = std::function<void(const std::optional<std::string> &)>;
  void collect_dump(DumpDone done);

  /// Sends a request to the parent. Events in the reply go to the callback of on_events().
  void ask_parent(const ReportRequest &request) { send_request(parent_, request); }
  void on_events(std::function<void(std::string_view lines)> on_message) { on_events_ = std::move(on_message); }

 private:
  void ask();
  void ask_after_command();
  base::Duration pause() const;
  void on_message(ControlMessage message);
  void on_report(const Report &report);
  void on_answer(const std::string &process);
  bool answered(const Liveness &process) const { return process.answered && *process.answered >= requested_at_; }
  /// Whether all processes have replied. If `all` is false, those that are marked silent are ignored.
  bool is_complete(bool all) const;
  void limit(base::Duration time);
  void finish();
  void finish_dump(const std::optional<std::string> &text);

  boost::asio::steady_timer limit_;
  boost::asio::steady_timer dump_limit_;
  boost::asio::steady_timer pause_timer_{limit_.get_executor()};
  ControlChannel parent_;
  Reports reports_;
  std::function<void(std::string_view lines)> on_events_;
  std::vector<Done> waiting_;
  /// A command has finished since the last collection began, so new clients wait for the next collection.
  bool outdated_ = false;
  std::vector<Done> waiting_for_next_;
  std::vector<DumpDone> waiting_for_dump_;
  std::optional<std::string> dump_;
  base::Instant dumped_{};
  base::Instant requested_at_{};
  /// The CPU time of this process when the last collection began.
  std::clock_t cpu_time_at_start_ = 0;
  unsigned long generation_ = 0;
  std::optional<base::Instant> finished_;
  bool asking_ = false;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
