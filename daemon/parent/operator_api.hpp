/// The parent's side of the status and control sockets: status reports, events, commands, dry runs and reports.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/lifeline.hpp"
#include "base/wall_time.hpp"
#include "daemon/api/preview.hpp"
#include "daemon/api/unready_starts.hpp"
#include "daemon/ipc/command.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/ipc/report.hpp"
#include "daemon/ipc/side_process.hpp"
#include "daemon/parent/children.hpp"
#include "daemon/parent/control_service.hpp"
#include "daemon/parent/event_store.hpp"
#include "daemon/parent/file_comparison.hpp"
#include "daemon/parent/override_store.hpp"
#include "daemon/parent/reload_trial.hpp"
#include "daemon/parent/report_writer.hpp"
#include "daemon/parent/status_service.hpp"
#include "daemon/parent/vip_guard.hpp"

namespace sempervivum::daemon {

struct OperatorSockets {
  SocketSpec status;
  SocketSpec control;
};

class OperatorApi {
 public:
  /// Returns, as JSON, what a reload of `file` would change. It is called in a side process.
  using Preview = std::function<std::string(const Configuration &running, const std::string &file, ReloadRule rule,
                                            const vrrp::RunningResults &results)>;

  OperatorApi(boost::asio::io_context &io, const Options &options, OperatorSockets sockets, base::Log log,
              const Configurations &configurations, Children &children, const VipGuard &guard, ReloadTrial &trial,
              Preview preview, std::function<void(ReloadRule)> request_reload);

  void open();
  /// Ends the dry runs that are in progress, and records the stop.
  void stop(const StopPlan &plan);

  /// Handles a child's events, status reports and answers to commands, and ignores its other messages.
  void on_message(Child &child, ControlMessage message);
  void on_death(const Child &child);
  void on_reload_begin();
  void on_reload_delayed(const std::string &cause) { reload_delayed_by_ = cause; }
  void on_reload_end(const ReloadResult &result, std::size_t skipped_errors);
  /// Sends a command without a body to the VRRP and the checker process, and ignores their replies.
  void command_children(std::string_view path);
  /// Records the end of an undo.
  void on_undo(const std::string &text);
  void add_event(EventKind kind, const std::string &name, const std::string &text);
  /// Sends a child the events that it does not have yet, for its successor in a handover.
  void pass_on_events(Child &child);
  /// Stores the events for the next daemon, or removes their file if the stop leaves none, and then calls `done`.
  void save_events(std::function<void()> done) { event_store_.flush(std::move(done)); }

  /// Returns the holds and the maintenance that a new VRRP process starts with.
  const std::string &stored_overrides() const { return override_store_.text(); }

 private:
  struct ReloadRecord {
    base::Moment started;
    /// When the last reload began to read the files, and when the last successful one did.
    base::Moment read_at = started;
    base::Moment succeeded_at = started;
    base::Moment at = started;
    bool ok = true;
    std::size_t skipped_errors = 0;
  };

  void serve_trials(ReloadTrial &trial);
  void on_report_request(const ReportRequest &request);
  void on_report(Child &child, Report report);
  std::vector<Problem> problems_with(const Child &child) const;
  void send_own_status();
  /// Returns null if the child cannot take a command.
  ControlChannel *command_channel(ChildKind kind) const;
  void execute(ChildKind kind, ControlCommand command, ReplyCallback answer);
  void try_script(const HttpRequest &request, const HttpServer::Respond &respond);
  void preview(const HttpRequest &request, const HttpServer::Respond &respond);
  void begin_preview(const HttpRequest &request, const vrrp::RunningResults &results,
                     const HttpServer::Respond &respond);
  /// `after` is the id of the last event that the status process has.
  void await_events(EventHistory::Id after);
  void on_ready();
  void on_new_events();
  bool has_been_master() const;
  void send_new_events();

  boost::asio::io_context &io_;
  const Options &options_;
  OperatorSockets sockets_;
  const Configurations &configurations_;
  Children &children_;
  const VipGuard &guard_;
  Preview preview_;
  std::map<unsigned, std::unique_ptr<SideProcess>> previews_;
  unsigned last_preview_ = 0;
  ReloadRecord reloads_;
  std::optional<std::string> reload_delayed_by_;
  /// The clients that wait for the end of the current reload, and of the next one.
  std::vector<ControlService::Reloaded> waiting_;
  std::vector<ControlService::Reloaded> waiting_for_next_;
  base::Instant status_requested_at_{};
  PendingCommands commands_;
  OverrideStore override_store_;
  UnreadyStarts unready_starts_;
  EventHistory events_;
  EventStore event_store_;
  /// The last event that the store has read.
  EventHistory::Id last_earlier_event_ = events_.last();
  /// The status process waits for the events after this one.
  std::optional<EventHistory::Id> awaited_after_;
  /// Events have been inherited, which may be older than those that the status process has.
  bool resends_events_ = false;
  /// The last event that pass_on_events() has sent to each child.
  std::map<ChildKind, EventHistory::Id> passed_on_;
  FileComparison files_;
  ReportWriter report_writer_;
  StatusService status_service_;
  ControlService control_service_;
  boost::asio::steady_timer stable_timer_{io_};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
