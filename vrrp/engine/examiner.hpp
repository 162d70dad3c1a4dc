/// Runs the doctor on masters automatically, to detect a split brain in which no advert reaches our sockets.
///
/// A master is examined a second after it has taken over without hearing its predecessor, a second after another host
/// has announced one of its VIPs, and again while it has a finding. Findings are only reported: no state, priority or
/// timer depends on them. An examination that fails for a shortage is repeated, and the earlier findings stay. So is
/// one whose probes have found no turn in the pacer, where announcements go first.
///
/// Thread: the protocol thread. Each examination and its diagnosis run in a thread that ends with them.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "vrrp/announce/pacer.hpp"
#include "vrrp/engine/instance.hpp"
#include "vrrp/examination/diagnosis.hpp"
#include "vrrp/examination/examination.hpp"

namespace sempervivum::vrrp {

class Examiner {
 public:
  /// All members must outlive the Examiner.
  struct Dependencies {
    boost::asio::io_context &io;
    base::Log log;
    const std::vector<std::unique_ptr<Instance>> &instances;
    const std::vector<VirtualLinkPlan> &links;
    const netlink::LinkCache &link_cache;
    const OwnAddresses &own;
    Pacer &pacer;
  };

  /// An Examiner that is not enabled does nothing.
  Examiner(const Dependencies &dependencies, bool enabled);
  ~Examiner();

  void on_state_change(std::string_view instance, State state);
  /// `may_be_echo` is the result of announce/echo_counter.hpp. During a manual failover the check `is_urgent`, because
  /// a successor whose adverts are filtered here stops sending them when this master resumes.
  void on_announcement(const base::IpAddress &address, const base::HardwareAddress &sender, bool may_be_echo,
                       bool is_urgent);
  /// Cancels the running examination, and starts no further one.
  void stop();

 private:
  struct ScheduledExamination {
    /// Empty while the instance is being examined.
    std::optional<base::Instant> due{};
    /// A takeover is the only reason for the examination.
    bool for_takeover = false;
    /// Examinations in a row that had a finding.
    unsigned repeats = 0;
    /// Examinations in a row that lacked probes.
    unsigned incomplete = 0;
    /// The hardware addresses that have announced its VIPs.
    std::set<std::string> announcers{};
    /// The virtual MACs whose announcements were this host's own if the port reflects, and otherwise a peer's.
    std::set<std::string> possible_echoes{};
  };
  struct Sender {
    base::HardwareAddress hardware;
    bool may_be_echo = false;

    auto operator<=>(const Sender &) const = default;
  };
  struct Round;

  void schedule_check(base::Instant time);
  void check();
  void match_announcements(base::Instant now);
  void add_announcer(const InstancePlan &plan, const Sender &sender, base::Instant now);
  std::vector<const Instance *> choose(base::Instant now);
  void begin(std::span<const Instance *const> chosen);
  ProbePacing make_pacing();
  void finish();
  void update_reflecting(const Round &round);
  void conclude(Instance &instance, Diagnosis diagnosis);

  Dependencies dependencies_;
  boost::asio::steady_timer timer_;
  std::optional<base::Instant> armed_for_;
  std::map<std::string, ScheduledExamination, std::less<>> scheduled_;
  /// The VIPs that other hosts have announced. The next check() matches them with the instances in one pass.
  std::map<base::IpAddress, std::set<Sender>> announced_;
  /// The interfaces whose port has reflected this host's frames in their last examination.
  std::set<base::InterfaceName> reflecting_;
  std::unique_ptr<Round> round_;
  bool has_complained_ = false;
  bool stopped_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
