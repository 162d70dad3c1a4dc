#include "vrrp/kernel/settings_watch.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>
#include <variant>

#include "base/format.hpp"
#include "netlink/sysctl.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::vrrp {
namespace {

/// The program that has changed one sysctl writes the others within this time.
constexpr base::Duration settings_check_delay = std::chrono::milliseconds{10};
constexpr base::Duration alert_time = std::chrono::minutes{1};
constexpr base::Duration alert_check_interval = std::chrono::seconds{2};
constexpr base::Duration quiet_check_interval = std::chrono::seconds{30};
/// A check of a VMAC reads about ten files. These limits keep it from delaying adverts, and bound the idle CPU time.
constexpr std::size_t max_checks_at_once = 32;
constexpr std::size_t checks_in_turn = 4;

constexpr base::Duration restore_window = std::chrono::minutes{1};
constexpr unsigned max_restores_in_window = 20;

}  // namespace

SettingsWatch::SettingsWatch(netlink::Monitor &monitor, event::Timers &timers, const VirtualLinks &links,
                             InterfaceSettings &settings, base::Log log)
    : monitor_{monitor},
      links_{links},
      settings_{settings},
      log_{log},
      alarm_{timers, [this](base::Instant now) { on_alarm(now); }},
      subscription_{monitor.observe_settings([this](base::InterfaceIndex link) { on_settings_change(link); })} {}

void SettingsWatch::set_wanted(const std::vector<VirtualLinkPlan> &plans) {
  watched_.clear();
  due_.clear();
  deviations_.clear();
  alarm_.cancel();
  ipv4_vmacs_.clear();
  for (const auto &plan : plans) {
    if (std::holds_alternative<netlink::Macvlan>(plan.kind)) watched_.insert(plan.name);
    if (is_ipv4_vmac(plan)) ipv4_vmacs_.emplace(plan.owner, plan.name);
  }
  std::erase_if(resigning_, [this](const std::string &instance) { return !ipv4_vmacs_.contains(instance); });
  if (watched_.empty()) return;
  if (const auto follows = monitor_.follow_settings(); !follows)
    log_.warning("Changes of rp_filter are noticed late until a reload: {}", follows.error().message());
  on_settings_change({});
}

// If a write fails, the next check of that VMAC tries it again and reports the failure.
void SettingsWatch::set_resigning(const std::string &instance, bool is_resigning) {
  if (resigning_.contains(instance) == is_resigning || !ipv4_vmacs_.contains(instance)) return;
  if (is_resigning)
    resigning_.insert(instance);
  else
    resigning_.erase(instance);
  for (auto [at, end] = ipv4_vmacs_.equal_range(instance); at != end; ++at) {
    const auto wanted = accept_local_sysctl(at->second.text(), is_resigning);
    if (!netlink::write_sysctl(wanted.path, wanted.value)) check_soon(at->second);
  }
}

void SettingsWatch::on_netlink_change(const netlink::Change &change) {
  if (const auto *added = std::get_if<netlink::LinkAdded>(&change)) check_soon(added->link.name);
  if (const auto *changed = std::get_if<netlink::LinkChanged>(&change)) check_soon(changed->after.name);
}

void SettingsWatch::on_settings_change(base::InterfaceIndex link) {
  if (const auto *known = monitor_.link(link)) return check_soon(known->name);
  if (link.value() != 0) return;
  for (const auto &name : watched_) check_soon(name);
}

void SettingsWatch::check_soon(const base::InterfaceName &name) {
  if (!watched_.contains(name)) return;
  const auto now = base::Clock::now();
  alert_until_ = now + alert_time;
  if (due_.empty()) alarm_.arm(now + settings_check_delay);
  due_.insert(name);
}

void SettingsWatch::on_alarm(base::Instant now) {
  if (due_.empty()) choose_next_in_turn();
  keep_on_host(rp_filter_of_all, now);
  for (std::size_t count = 0; count < max_checks_at_once && !due_.empty(); ++count)
    check(due_.extract(due_.begin()).value(), now);
  if (!due_.empty()) return alarm_.arm(now + settings_check_delay);
  alarm_.arm(now + (now < alert_until_ ? alert_check_interval : quiet_check_interval));
  std::erase_if(deviations_, [now](const auto &entry) {
    return entry.second.problem.empty() && now - entry.second.since >= restore_window;
  });
}

void SettingsWatch::choose_next_in_turn() {
  while (due_.size() < std::min(checks_in_turn, watched_.size())) {
    const auto next = watched_.upper_bound(last_in_turn_);
    last_in_turn_ = next == watched_.end() ? *watched_.begin() : *next;
    due_.insert(last_in_turn_);
  }
}

void SettingsWatch::check(const base::InterfaceName &name, base::Instant now) {
  const auto [plan, link] = links_.find_ready(name.text());
  if (link == nullptr) return;
  for (const auto &wanted : ipv4_sysctls(*plan, resigning_.contains(plan->owner))) keep(wanted, now);
  for (const auto &wanted : ipv6_sysctls(*plan))
    if (!wanted.path.ends_with(ipv6_switch) || !is_ipv6_switch_deliberate(*plan, *link)) keep(wanted, now);
  for (const auto &path : base_sysctls(*plan)) keep_on_host(path, now);
}

/// IPv6 may be off if it is off on the base too. It may be on if a script has given the VMAC an IPv6 address.
bool SettingsWatch::is_ipv6_switch_deliberate(const VirtualLinkPlan &plan, const netlink::Link &link) const {
  const auto path = [](const std::string &name) {
    return netlink::interface_setting(base::Family::ipv6, name, ipv6_switch);
  };
  if (plan.ipv6) return netlink::read_sysctl(path(plan.base)) != 0;
  const auto is_configured = [](const netlink::Address &address) {
    return address.address.family() == base::Family::ipv6 && address.has(netlink::AddressFlag::permanent);
  };
  return monitor_.link_cache().first_address(link.index, is_configured) != nullptr;
}

// Whatever a shortage prevents is done at the next check. A sysctl that does not exist needs no value.
void SettingsWatch::keep(const LinkSysctl &wanted, base::Instant now) {
  const auto &[path, value, is_essential] = wanted;
  const auto found = netlink::read_sysctl(path);
  if (netlink::failed_transiently(found)) return;
  if (found.value_or(value) == value) return end_problem(path);
  // Writing the present value changes nothing, and shows whether the sysctl can be written at all.
  const auto is_writable = netlink::write_sysctl(path, *found);
  if (is_writable && !may_restore(path, *found, now)) return;
  const auto written = is_writable ? netlink::write_sysctl(path, value) : is_writable;
  if (written || written.error().code == ENOENT) return end_problem(path);
  // The IPv6 settings of a container are read-only, which VirtualLinks has logged.
  if (!is_essential && written.error().code == EROFS) return;
  auto problem =
      base::format("cannot set sysctl net/{} to {}: {}", path, value, base::errno_text(written.error().code));
  auto &known = deviations_[path].problem;
  if (known != problem) log_.warning("A VMAC lacks a setting: {}", problem);
  known = std::move(problem);
}

/// InterfaceSettings writes these, because it restores them at the stop. It also reports their refusal.
void SettingsWatch::keep_on_host(const std::string &path, base::Instant now) {
  const auto found = settings_.unsuitable_value(path);
  if (found && !may_restore(path, *found, now)) return;
  if (found) settings_.set_again(path);
  end_problem(path);
}

/// Counts and logs a foreign change.
bool SettingsWatch::may_restore(const std::string &path, std::int64_t found, base::Instant now) {
  // The other program has probably changed the other VMACs too.
  if (std::exchange(alert_until_, now + alert_time) <= now) due_ = watched_;
  auto &deviation = deviations_[path];
  if (deviation.restores == 0 || now - deviation.since >= restore_window) {
    deviation.since = now;
    deviation.restores = 0;
    log_.info("The sysctl net/{} is {}, which does not suit a VMAC: setting it back", path, found);
  }
  if (++deviation.restores <= max_restores_in_window) return true;
  if (deviation.restores == max_restores_in_window + 1) {
    deviation.problem =
        base::format("another program keeps setting sysctl net/{} to {}, which breaks a VMAC", path, found);
    log_.warning("Not setting a sysctl back for up to a minute: {}", deviation.problem);
  }
  return false;
}

void SettingsWatch::end_problem(const std::string &path) {
  if (const auto known = deviations_.find(path); known != deviations_.end()) known->second.problem.clear();
}

void SettingsWatch::add_problems(base::Problems &problems) const {
  for (const auto &[path, deviation] : deviations_)
    if (!deviation.problem.empty()) problems.warn(base::ProblemKind::kernel_error, deviation.problem);
}

}  // namespace sempervivum::vrrp
