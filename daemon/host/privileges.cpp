#include "daemon/host/privileges.hpp"

#include <grp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <tuple>
#include <utility>

#include "daemon/host/account.hpp"

namespace sempervivum::daemon {
namespace {

/// The children that need a capability, with one bit per ChildKind. `for_scripts` is the two that run scripts.
enum UsedBy : unsigned { for_checkers = 1, for_vrrp = 2, for_scripts = 3, for_bfd = 4 };

struct PrivilegeRow {
  UsedBy used_by;
  Privilege privilege;
};

constexpr auto privilege_table = std::to_array<PrivilegeRow>({
    {for_vrrp, {CAP_NET_ADMIN, "CAP_NET_ADMIN", "addresses, routes, rules, links, filters, process events"}},
    {for_checkers, {CAP_NET_ADMIN, "CAP_NET_ADMIN", "IPVS, and the marks of checks"}},
    {for_bfd, {CAP_NET_ADMIN, "CAP_NET_ADMIN", "receive buffers beyond the system's limit"}},
    {for_vrrp, {CAP_NET_RAW, "CAP_NET_RAW", "adverts, gratuitous ARP, neighbour advertisements"}},
    {for_checkers, {CAP_NET_RAW, "CAP_NET_RAW", "PING_CHECK, and binding checks to interfaces"}},
    {for_checkers, {CAP_NET_BIND_SERVICE, "CAP_NET_BIND_SERVICE", "bind_port below 1024"}},
    {for_bfd, {CAP_NET_BIND_SERVICE, "CAP_NET_BIND_SERVICE", "its ports, if ip_unprivileged_port_start is above them"}},
    {for_scripts, {CAP_SETUID, "CAP_SETUID", "running scripts as their user"}},
    {for_scripts, {CAP_SETGID, "CAP_SETGID", "running scripts with their group"}},
    {for_scripts, {CAP_KILL, "CAP_KILL", "ending scripts of other users"}},
    {for_scripts, {CAP_CHOWN, "CAP_CHOWN", "FIFOs and files for their users"}},
    {for_scripts, {CAP_DAC_OVERRIDE, "CAP_DAC_OVERRIDE", "tracked files and FIFOs of other users"}},
    {for_scripts, {CAP_DAC_READ_SEARCH, "CAP_DAC_READ_SEARCH", "reading them where SELinux denies CAP_DAC_OVERRIDE"}},
    {for_scripts, {CAP_FOWNER, "CAP_FOWNER", "modes of such files"}},
    {for_vrrp, {CAP_SYS_PTRACE, "CAP_SYS_PTRACE", "seeing tracked processes where /proc hides them"}},
    {for_vrrp, {CAP_SYS_NICE, "CAP_SYS_NICE", "vrrp_priority, vrrp_rt_priority, vrrp_cpu_affinity"}},
    {for_checkers, {CAP_SYS_NICE, "CAP_SYS_NICE", "checker_priority, checker_rt_priority, checker_cpu_affinity"}},
    {for_bfd, {CAP_SYS_NICE, "CAP_SYS_NICE", "bfd_priority, bfd_rt_priority, bfd_cpu_affinity"}},
    {for_vrrp, {CAP_IPC_LOCK, "CAP_IPC_LOCK", "vrrp_no_swap"}},
    {for_checkers, {CAP_IPC_LOCK, "CAP_IPC_LOCK", "checker_no_swap"}},
    {for_bfd, {CAP_IPC_LOCK, "CAP_IPC_LOCK", "bfd_no_swap"}},
});

/// The capabilities of the calling thread, 32 in each half.
struct Capabilities {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> halves{};
  bool known = syscall(SYS_capget, &header, halves.data()) == 0;
};

constexpr std::uint64_t bit(unsigned capability) { return std::uint64_t{1} << capability; }

}  // namespace

std::vector<Privilege> privileges(ChildKind kind) {
  std::vector<Privilege> all;
  for (const auto &row : privilege_table)
    if ((row.used_by >> std::to_underlying(kind) & 1U) != 0) all.push_back(row.privilege);
  return all;
}

// With net_namespace_ipvs, the checkers and lvs_sync_daemon may have to enter that namespace at any time.
std::uint64_t privilege_set(ChildKind kind, const parser::ProcessSettings &settings) {
  std::uint64_t set = 0;
  for (const auto &privilege : privileges(kind)) set |= bit(privilege.capability);
  if (settings.net_namespace_ipvs && kind != ChildKind::bfd) set |= bit(CAP_SYS_ADMIN);
  return set;
}

std::string missing_capabilities() {
  const Capabilities own;
  std::string missing;
  for (const auto &[number, name] : {std::pair{CAP_NET_ADMIN, "CAP_NET_ADMIN"}, std::pair{CAP_NET_RAW, "CAP_NET_RAW"}})
    if (own.known && (own.halves[0].effective >> number & 1U) == 0)
      missing += (missing.empty() ? "" : " and ") + std::string{name};
  return missing;
}

void keep_privileges(std::uint64_t set) {
  Capabilities own;
  if (!own.known) return;
  for (auto &half : own.halves) {
    const auto kept = static_cast<std::uint32_t>(set);
    half.permitted &= kept;
    half.effective = half.permitted;
    half.inheritable &= kept;
    set >>= 32U;
  }
  syscall(SYS_capset, &own.header, own.halves.data());
}

std::uint64_t privileges_to_leave_root() {
  constexpr auto needed = bit(CAP_SETUID) | bit(CAP_SETGID) | bit(CAP_KILL);
  return geteuid() == 0 && (Capabilities{}.halves[0].effective & needed) == needed ? needed : 0;
}

base::SystemResult<void> change_user(std::uint64_t set) {
  if (geteuid() == 0) {
    const auto [user, group] = unprivileged_account();
    int death_signal = 0;
    prctl(PR_GET_PDEATHSIG, &death_signal);
    // These calls fail without CAP_SETGID, and the process then keeps its groups.
    std::ignore = setgroups(0, nullptr);
    std::ignore = setresgid(group, group, group);
    prctl(PR_SET_KEEPCAPS, set != 0 ? 1 : 0);
    if (setresuid(user, user, user) != 0 && errno != EPERM && errno != EINVAL)
      return std::unexpected(base::SystemError{errno, "change the user"});
    prctl(PR_SET_KEEPCAPS, 0);
    prctl(PR_SET_PDEATHSIG, death_signal);
  }
  keep_privileges(set);
  return {};
}

void forbid_new_privileges() { prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); }

}  // namespace sempervivum::daemon
