/// What instances track besides scripts: files, processes, BFD sessions, and links
/// with their delays. The engine's one view of them.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "event/timers.hpp"
#include "netlink/link.hpp"
#include "vrrp/plan/planned_tracks.hpp"
#include "vrrp/plan/tracker_plan.hpp"
#include "vrrp/protocol/debounce.hpp"
#include "vrrp/track/file_monitor.hpp"
#include "vrrp/track/instance_health.hpp"
#include "vrrp/track/process_monitor.hpp"
#include "vrrp/track/script_monitor.hpp"

namespace sempervivum::vrrp {

/// interface_up_down_delays: a link that goes down or comes up counts as such only
/// once it has stayed so for a while. A macvlan or ipvlan link has the delays of its base.
///
/// Thread: the protocol thread only.
class LinkDelays {
 public:
  /// Told the name of an interface that now counts as something else.
  using Changed = std::function<void(const std::string &interface)>;

  LinkDelays(event::Timers &timers, Changed changed) : timers_{timers}, changed_{std::move(changed)} {}
  LinkDelays(const LinkDelays &) = delete;
  LinkDelays &operator=(const LinkDelays &) = delete;

  void set(const std::vector<LinkDelay> &delays);
  /// The kernel says how the link is now.
  void note(const netlink::Link &link, base::Instant now);
  /// What it counts as: what it is, where no delay runs.
  bool is_up(const netlink::Link &link) const;

 private:
  struct Delayed {
    LinkDelay plan;
    base::InterfaceIndex index;
    /// Nothing until the kernel has reported the link.
    std::optional<Debounce> up;
    std::unique_ptr<event::Alarm> alarm;
  };

  event::Timers &timers_;
  Changed changed_;
  std::map<std::string, Delayed> delayed_;
};

class Trackers {
 public:
  /// Told which object instances may now see differently.
  using Changed = std::function<void(TrackKind kind, const std::string &name)>;

  /// `process_events`: of ProcessEvents::open_socket(), outlives it; or none.
  Trackers(boost::asio::io_context &io, event::Timers &timers, base::Log log, const Changed &changed,
           base::Fd process_events = {});
  Trackers(const Trackers &) = delete;
  Trackers &operator=(const Trackers &) = delete;

  /// Watches these from now on; `at_start` also initialises files.
  void watch(const TrackerPlan &plan, bool at_start);
  /// The kernel says how a link is now.
  void note(const netlink::Link &link, base::Instant now) { delays_.note(link, now); }
  /// What whoever runs BFD tells of a session; one that nobody has told of is down.
  void report_bfd(const std::string &session, bool good);

  const ProcessMonitor &processes() const { return processes_; }
  const FileMonitor &files() const { return files_; }
  /// Takes the verdict of the predecessor in a handover, unless BFD has reported a newer one.
  void recall_bfd(const std::string &session, bool good);
  bool is_session_up(const std::string &name) const;
  bool is_up(const netlink::Link &link) const { return delays_.is_up(link); }
  /// What is seen now, together with `scripts`; both must outlive it.
  TrackerResults results(const ScriptMonitor &scripts) const;

 private:
  Changed changed_;
  FileMonitor files_;
  ProcessMonitor processes_;
  LinkDelays delays_;
  std::map<std::string, bool> sessions_;
};

}  // namespace sempervivum::vrrp
