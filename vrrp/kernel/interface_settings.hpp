/// Kernel settings of interfaces that hold as long as an instance wants them.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "netlink/sysctl.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

/// By path below /proc/sys/net.
using WantedSettings = std::map<std::string, std::int64_t>;

/// promote_secondaries on each interface with IPv4 addresses of ours that share a network,
/// and on that of each instance that says so: the others of the network, the host's own
/// among them, survive the removal of the first. On an interface with virtual MACs, that it answers for its own
/// addresses only. With disable_local_igmp, that nobody is told of the groups 224.0.0.x we listen to.
WantedSettings wanted_settings(const Plan &plan);
/// Whether one of its virtual links must be without reverse path filter.
bool needs_no_path_filter(const Plan &plan);

/// Sets them, and puts back what was before when nobody wants them any more or the
/// process ends. What cannot be set is said once.
class InterfaceSettings {
 public:
  /// `memory_file` survives us if we are killed, and says what the settings were; empty: none.
  explicit InterfaceSettings(base::Log log, std::string memory_file = {})
      : log_{log}, memory_file_{std::move(memory_file)} {}
  InterfaceSettings(const InterfaceSettings &) = delete;
  InterfaceSettings &operator=(const InterfaceSettings &) = delete;
  ~InterfaceSettings();

  /// From now on these, and no others.
  void want(WantedSettings wanted);
  /// While it is needed, no reverse path filter on all interfaces, but the same on
  /// each of them: a virtual MAC can be without only so.
  void spread_path_filter(bool needed);
  /// Somebody else's virtual MACs are on these interfaces: what they need there stays when we
  /// do not want it any more.
  void share(std::set<std::string> interfaces) { shared_ = std::move(interfaces); }
  /// Takes back what a process that was killed had set: to be called once, after want().
  void recall();
  /// Writes down what has to be put back.
  void remember();
  /// An interface has come to be, perhaps again, with settings of its own.
  void renew(const std::string &interface);
  /// What they were before anybody of us set them; for another process.
  std::map<std::string, std::int64_t> originals() const { return overrides_.originals(); }
  /// Puts these back at the end, as the process before would have.
  void inherit(const std::map<std::string, std::int64_t> &originals);
  /// Another process puts them back.
  void forget();

 private:
  void hold(const std::string &path, std::int64_t value);
  void release(const std::string &path);
  bool is_needed_by_others(const std::string &path) const;

  base::Log log_;
  WantedSettings held_;
  WantedSettings path_filters_;
  std::set<std::string> shared_;
  std::string memory_file_;
  std::string remembered_;
  netlink::SysctlOverrides overrides_;
};

}  // namespace sempervivum::vrrp
