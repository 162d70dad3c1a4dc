/// In the process that answers operators: what the others report, asked through the parent.
///
/// However many want to know, the others are asked at most every 200 ms; less often where that
/// would take more than a twenty-fifth of a processor, as with a thousand instances. One that
/// has not answered after a second is silent; from then on nobody waits a second for it again,
/// but as soon as it does answer it counts as before.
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
};
inline constexpr const char *parent_report = "parent";

class Collector {
 public:
  /// May be called at once. The reports are good until it returns.
  using Done = std::function<void(const Reports &)>;

  static constexpr base::Duration shortest_pause = std::chrono::milliseconds{200};
  static constexpr base::Duration longest_pause = std::chrono::seconds{1};
  static constexpr base::Duration patience = std::chrono::seconds{1};

  /// `abandoned`: the parent has gone.
  Collector(boost::asio::io_context &io, base::UniqueFd parent, std::function<void()> abandoned);

  void collect(Done done);
  /// Which collection the reports are of: what was made of them is good as long as it stays.
  unsigned long turn() const { return turn_; }
  /// The text of keepalived.json, at most a second old; nothing if the VRRP process does not
  /// answer.
  using DumpDone = std::function<void(const std::optional<std::string> &)>;
  void collect_dump(DumpDone done);

  /// Another question for the parent. What it tells of events goes to whom hear_events() names.
  void ask_parent(const std::string &what) { parent_.send({ControlMessage::Kind::report_wanted, what, {}}); }
  void hear_events(std::function<void(std::string_view lines)> hear) { hear_events_ = std::move(hear); }

 private:
  void ask();
  void ask_after_command();
  base::Duration pause() const;
  void hear(const ControlMessage &message);
  bool answered(const Liveness &process) const { return process.answered && *process.answered >= asked_; }
  /// Whether everybody has answered; or, if `all` is false, all but those that are silent.
  bool is_complete(bool all) const;
  void limit(base::Duration time);
  void finish();
  void finish_dump(const std::optional<std::string> &text);

  boost::asio::steady_timer limit_;
  boost::asio::steady_timer dump_limit_;
  boost::asio::steady_timer rest_{limit_.get_executor()};
  ControlChannel parent_;
  Reports reports_;
  std::function<void(std::string_view lines)> hear_events_;
  std::vector<Done> waiting_;
  /// A command has ended since the last question began. Who comes now waits for the next one.
  bool outdated_ = false;
  std::vector<Done> waiting_for_next_;
  std::vector<DumpDone> waiting_for_dump_;
  std::optional<std::string> dump_;
  base::Instant dumped_{};
  base::Instant asked_{};
  /// This process's processor time then.
  std::clock_t spent_ = 0;
  unsigned long turn_ = 0;
  std::optional<base::Instant> finished_;
  bool asking_ = false;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
