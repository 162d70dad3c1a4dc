/// The engine's interface to all trackers other than scripts: files, processes, BFD sessions and link delays.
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
#include "vrrp/track/debounce.hpp"
#include "vrrp/track/file_monitor.hpp"
#include "vrrp/track/instance_health.hpp"
#include "vrrp/track/process_monitor.hpp"
#include "vrrp/track/script_monitor.hpp"

namespace sempervivum::vrrp {

/// Implements interface_up_down_delays: a link counts as down or up only once it has stayed in that state for the
/// delay. A macvlan or ipvlan has the delays of its base.
///
/// Thread: the protocol thread only.
class LinkDelays {
 public:
  /// Called with the name of an interface whose delayed state has changed.
  using Changed = std::function<void(const std::string &interface)>;

  LinkDelays(event::Timers &timers, Changed changed) : timers_{timers}, changed_{std::move(changed)} {}
  LinkDelays(const LinkDelays &) = delete;
  LinkDelays &operator=(const LinkDelays &) = delete;

  void set(const std::vector<LinkDelay> &delays);
  /// Records the state of the link that the kernel reports.
  void on_link_state(const netlink::Link &link, base::Instant now);
  /// Returns the delayed state, which is the actual state unless a delay is running.
  bool is_up(const netlink::Link &link) const;

 private:
  struct Delayed {
    LinkDelay plan;
    base::InterfaceIndex index;
    /// Empty until the kernel has reported the link.
    std::optional<Debounce> up;
    std::unique_ptr<event::Alarm> alarm;
  };

  event::Timers &timers_;
  Changed changed_;
  std::map<std::string, Delayed> delayed_;
};

class Trackers {
 public:
  /// Called with the tracked object whose result may have changed.
  using Changed = std::function<void(TrackKind kind, const std::string &name)>;

  /// `process_events` is optional. It comes from ProcessEvents::open_socket(), and must outlive this object.
  Trackers(boost::asio::io_context &io, event::Timers &timers, base::Log log, const Changed &changed,
           base::Fd process_events = {});
  Trackers(const Trackers &) = delete;
  Trackers &operator=(const Trackers &) = delete;

  /// Applies init_file. Call it before the first watch().
  void initialise_files(const TrackerPlan &plan) { files_.initialise(plan.files); }
  /// Replaces the trackers.
  void watch(const TrackerPlan &plan);
  /// Records the state of a link that the kernel reports.
  void on_link_state(const netlink::Link &link, base::Instant now) { delays_.on_link_state(link, now); }
  /// Records the state of a BFD session. A session is down until it is first reported.
  void report_bfd(const std::string &session, bool good);

  const ProcessMonitor &processes() const { return processes_; }
  const FileMonitor &files() const { return files_; }
  /// Takes the verdict of the predecessor in a handover, unless BFD has reported a newer one. It reports no change,
  /// because the instances have not been given their first health yet.
  void restore_bfd(const std::string &session, bool good);
  bool is_session_up(const std::string &name) const;
  bool is_up(const netlink::Link &link) const { return delays_.is_up(link); }
  /// Returns functions that read the current results. This object and `scripts` must outlive them.
  TrackerResults results(const ScriptMonitor &scripts) const;

 private:
  Changed changed_;
  FileMonitor files_;
  ProcessMonitor processes_;
  LinkDelays delays_;
  std::map<std::string, bool> sessions_;
};

}  // namespace sempervivum::vrrp
