/// Runs the doctor on masters automatically, to detect a split brain in which no advert reaches our sockets.
///
/// A master is examined a second after it has taken over without hearing its predecessor, a second after another host
/// has announced one of its VIPs, and again while it has a finding. Findings are only reported: no state, priority or
/// timer depends on them. An examination that fails for a shortage is repeated, and the earlier findings stay.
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
#include "vrrp/doctor/observation.hpp"
#include "vrrp/instance.hpp"

namespace sempervivum::vrrp {

class Examiner {
 public:
  /// All members must outlive the Examiner.
  struct Site {
    boost::asio::io_context &io;
    base::Log log;
    const std::vector<std::unique_ptr<Instance>> &instances;
    const std::vector<VirtualLinkPlan> &links;
    const netlink::Picture &picture;
    const OwnAddresses &own;
  };

  explicit Examiner(const Site &site);
  ~Examiner();

  void note_state(std::string_view instance, State state);
  void note_announcement(const base::IpAddress &address, const base::HardwareAddress &sender);
  /// Cancels the running examination, and starts no further one.
  void stop();

 private:
  struct Appointment {
    /// Empty while the instance is being examined.
    std::optional<base::Instant> due{};
    /// A takeover is the only reason for the examination.
    bool for_takeover = false;
    /// Examinations in a row that had a finding.
    unsigned repeats = 0;
    /// The hardware addresses that have announced its VIPs.
    std::set<std::string> announcers{};
  };
  struct Round;

  void look_at(base::Instant time);
  void look();
  void take_announcements(base::Instant now);
  std::vector<const Instance *> choose(base::Instant now);
  void begin(std::span<const Instance *const> chosen);
  void finish();
  void conclude(Instance &instance, std::vector<DoctorFinding> findings);

  Site site_;
  boost::asio::steady_timer timer_;
  std::optional<base::Instant> armed_for_;
  std::map<std::string, Appointment, std::less<>> appointments_;
  /// The VIPs that other hosts have announced. The next look() matches them with the instances in one pass.
  std::map<base::IpAddress, base::HardwareAddress> announced_;
  std::unique_ptr<Round> round_;
  bool has_complained_ = false;
  bool stopped_ = false;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
