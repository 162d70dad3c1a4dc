/// The parent: starts the children, restarts those that die, reloads and stops.
///
/// A child is forked without exec from inside the parent's loop. In the child
/// the loop ends and run() returns a ChildRole; the caller lets go of everything
/// that belongs to the parent and becomes that child. Nothing of the parent's is
/// touched by this: pid files, sockets and loop stay the parent's own.
///
/// Reload (supervisor_reload.cpp): a side process reads and checks the new
/// configuration, so that nobody waits for disks and name services. If its
/// ReloadRule refuses it, that is all; otherwise children that run get a snapshot of it
/// and answer (ReloadCourse). Whoever is started from then on is started with it. If one of
/// them refuses, the others go back to the old one. A reload that is asked for meanwhile is
/// queued.
///
/// Under a service manager's watchdog the parent says that it is alive three times
/// in its time, and asks the children as often; one that does not answer for the
/// whole of it is killed and started anew.
///
/// With --handover a stop leaves the VRRP and the checkers' child to whoever comes next (handover.hpp).
///
/// Orphans (we are the subreaper of what scripts leave behind) are reaped, never
/// waited for and never killed.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/config/config_reading.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/config/name_finder.hpp"
#include "daemon/host/control_channel.hpp"
#include "daemon/host/service_manager.hpp"
#include "daemon/host/side_process.hpp"
#include "daemon/options/child.hpp"
#include "daemon/options/options.hpp"
#include "daemon/process/control_service.hpp"
#include "daemon/process/events.hpp"
#include "daemon/process/order.hpp"
#include "daemon/process/order_store.hpp"
#include "daemon/process/reload_clock.hpp"
#include "daemon/process/reload_course.hpp"
#include "daemon/process/status_service.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {

/// The text of a hand_over message to a child that has to wait for vrrp::time_to_release() if no successor comes.
inline constexpr std::string_view stops_after_vrrp = "after vrrp";

/// "You are this child now."
struct ChildRole {
  ChildKind kind = ChildKind::vrrp;
  base::UniqueFd control;
  std::shared_ptr<Configuration> configuration;
  /// For tracked processes, opened as long as that was allowed; or none.
  base::UniqueFd process_events = {};
};

/// A child's role, or the status the parent ends with.
using Outcome = std::variant<int, ChildRole>;

/// Where operators ask, and where root gives orders.
struct OperatorSockets {
  SocketPlace status;
  SocketPlace control;
};

class Supervisor {
 public:
  /// Writes the parent's own dump.
  using Dump = std::function<void(const Configuration &)>;
  /// What a reload with this file would change of what runs, as JSON; in a process of its own.
  using Preview = std::function<std::string(const Configuration &running, const std::string &file, ReloadRule rule)>;
  /// Reads the files for a reload; in a process of its own.
  using Load = std::function<LoadedConfiguration(const Configuration &running)>;

  Supervisor(const Options &options, OperatorSockets sockets, base::Log log, const ServiceManager &manager,
             std::shared_ptr<Configuration> configuration, Load load, Dump dump, Preview preview);

  Outcome run();

 private:
  /// What we know of one of our child processes.
  struct Child {
    Child(ChildKind which, boost::asio::io_context &io) : kind{which}, timer{io} {}

    bool running() const { return pid != 0; }
    const ChildTraits &facts() const { return traits(kind); }

    ChildKind kind;
    pid_t pid = 0;
    bool started = false;
    /// The configuration no longer needed it: it is about to end.
    bool retired = false;
    /// It has been told to wait for a successor.
    bool stays = false;
    /// The configuration it was started with, or has taken since.
    std::shared_ptr<Configuration> configuration;
    std::unique_ptr<ControlChannel> channel;
    RespawnDelay delay;
    Heartbeat heartbeat;
    /// What operators want to know of it and it has not said yet.
    std::set<std::string> reports_due;
    /// Not running: its restart. Retired, or asked in a reload: its end by force.
    boost::asio::steady_timer timer;
  };

  /// Times in seconds since 1970.
  struct ReloadRecord {
    double started = base::seconds_since_1970();
    /// When reading began of the last one, and of what runs.
    double read_at = started;
    double succeeded_at = started;
    double at = started;
    bool ok = true;
    /// Errors of the running configuration that came with a reload.
    std::size_t skipped_errors = 0;
  };

  /// Whether the upcoming configuration needs this child.
  bool needs(ChildKind kind) const;
  void warn_if_idle() const;
  void drop_server_orders() const;
  void start_all();
  void trim_heap_later();
  /// What children are started with.
  const std::shared_ptr<Configuration> &upcoming() const { return candidate_ ? candidate_ : accepted_; }
  const Configuration &running() const { return *accepted_; }
  void spawn(Child &child);
  void become(const Child &child, base::UniqueFd control, pid_t parent);
  void attach(Child &child, base::UniqueFd control, pid_t pid);
  Child *find(ChildKind kind);
  bool any_running() const;
  void announce_start();

  void on_signal(const signalfd_siginfo &info);
  void forward(int number);
  void reap();
  void on_death(Child &child, int wait_status);
  void respawn(Child &child, pid_t died);
  void on_message(Child &child, ControlMessage message);
  void pass_on(const ControlMessage &message);

  void request_reload(ReloadRule rule);
  void begin_reload(ReloadRule rule);
  void welcome_next(bool taken);
  void take_reading(ConfigReading::Result loaded);
  bool acceptable(const LoadedConfiguration &loaded);
  void distribute();
  void bring(Child &child);
  void tell(Child &child);
  void expect_answer(Child &child, int rounds);
  void retire(Child &child);
  void answer(Child &child, const std::string &failure);
  bool restart_in_reload(Child &child, pid_t died, bool permanent);
  void conclude();
  void go_back();
  void end_reload();
  void take_names();

  // For operators (supervisor_status.cpp).
  void ask_for_reports(const std::string &what);
  void take_report(Child &child, const std::string &what, base::UniqueFd report);
  std::string own_report() const;
  void obey(ChildKind kind, ControlOrder order, AnswerTo answer);
  void preview(const HttpRequest &request, HttpServer::Respond respond);
  void keep_orders(const ControlMessage &message);
  void take_events(std::string_view bytes);
  void note_event(EventKind kind, const std::string &name, const std::string &text);
  /// `after`: the last event that is known there; empty: none, and an answer is due at once.
  void tell_events(std::string_view after);
  void tell_followers();
  // Reports (supervisor_report.cpp).
  void write_report(HttpServer::Respond respond);
  void finish_report(const std::string &record);

  void note_reload_begin();
  void note_reload_end(bool taken);

  void guard();
  void check_heartbeat(Child &child);

  void stop(int status);
  void end_in_order(bool may_stay);
  void end_others();
  void hand_over(Child &child, std::string_view text);
  void let_go(Child &child);
  base::Duration child_wait() const;
  void end_by_force(const Child &child);
  void kill_leftovers();
  void finish_if_alone();

  const Options &options_;
  OperatorSockets sockets_;
  ReloadTranscript transcript_;
  base::Log log_;
  const ServiceManager &manager_;
  std::shared_ptr<Configuration> accepted_;
  Dump dump_;
  Preview preview_;

  boost::asio::io_context io_;
  std::optional<event::SignalWatcher> signals_;
  std::vector<std::unique_ptr<Child>> children_;
  std::optional<ChildRole> role_;
  boost::asio::steady_timer stop_timer_;
  boost::asio::steady_timer watchdog_timer_;
  boost::asio::steady_timer rest_timer_;
  ReloadClock reload_clock_;

  bool stopping_ = false;
  bool announced_ = false;
  int status_ = 0;
  /// To the service manager, for a handover.
  base::UniqueFd line_;

  NameFinder names_;
  /// For children that are started later.
  KnownSessions sessions_;
  ConfigReading reading_;
  std::map<unsigned, std::unique_ptr<SideProcess>> previews_;
  unsigned last_preview_ = 0;
  /// The configuration a reload is about to establish; one that was refused by a child is
  /// followed by the accepted one once more.
  std::shared_ptr<Configuration> candidate_;
  ReloadCourse course_;
  bool going_back_ = false;
  ReloadRule rule_ = ReloadRule::tolerant;
  /// The rule of the reload that is queued, if there is one.
  std::optional<ReloadRule> queued_rule_;
  /// The errors of the configuration at the start.
  std::vector<std::string> first_mistakes_ = accepted_->mistakes;

  ReloadRecord reloads_;
  /// Who waits for the end of this reload, and of the next.
  std::vector<ControlService::Reloaded> waiting_;
  std::vector<ControlService::Reloaded> waiting_for_next_;
  base::Instant asked_for_reports_{};
  PendingOrders orders_{io_};
  OrderStore order_store_;
  EventHistory events_;
  /// Whoever answers operators waits for what comes after this one.
  std::optional<EventHistory::Id> awaited_after_;
  std::vector<HttpServer::Respond> waiting_for_report_;
  boost::asio::steady_timer report_limit_;
  std::unique_ptr<SideProcess> writing_report_;
  StatusService status_service_;
  ControlService control_service_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
