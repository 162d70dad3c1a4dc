#include "daemon/config/host_facts.hpp"

#include <grp.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pwd.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <utility>

#include "base/denial.hpp"
#include "daemon/host/net_namespace.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/options/version.hpp"
#include "daemon/scripts/interpreter.hpp"
#include "daemon/scripts/script_security.hpp"
#include "netlink/link.hpp"

namespace sempervivum::daemon {
namespace {

using Verdict = parser::ScriptFacts::Verdict;

Verdict verdict_of(ScriptProblem problem) {
  switch (problem) {
    case ScriptProblem::none: return Verdict::fine;
    case ScriptProblem::no_identity: return Verdict::unknown_user;
    case ScriptProblem::not_found: return Verdict::not_found;
    case ScriptProblem::insecure: return Verdict::unsafe;
    case ScriptProblem::not_executable: break;
  }
  return Verdict::not_executable;
}

std::multimap<base::IpAddress, std::string> own_addresses() {
  std::multimap<base::IpAddress, std::string> addresses;
  ifaddrs *list = nullptr;
  if (getifaddrs(&list) != 0) return addresses;
  const std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> guard{list, &freeifaddrs};
  for (const auto *one = list; one != nullptr; one = one->ifa_next) {
    std::array<char, NI_MAXHOST> text{};
    if (one->ifa_addr == nullptr) continue;
    const auto family = one->ifa_addr->sa_family;
    if (family != AF_INET && family != AF_INET6) continue;
    const auto size = static_cast<socklen_t>(family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
    if (getnameinfo(one->ifa_addr, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) != 0) continue;
    const std::string_view name{text.data()};
    const std::string_view label{one->ifa_name};
    if (const auto address = base::IpAddress::parse(name.substr(0, name.find('%'))))
      addresses.emplace(*address, label.substr(0, label.find(':')));
  }
  return addresses;
}

/// Returns whether the path leads through a directory that this process, unlike the daemon, may not search.
bool is_hidden(const SystemView &system, const std::string &path) {
  if (system.self().user == 0 || !path.starts_with('/')) return false;
  const auto resolved = system.real_path(path);
  return !resolved && resolved.error() == EACCES;
}

}  // namespace

ThisHost::ThisHost(std::optional<netlink::IprouteNames> names)
    : names_{std::move(names)}, socket_{socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)} {}

bool ThisHost::is_built_with(parser::Feature feature) const {
  return feature == parser::Feature::snmp ? built_in_features().snmp : built_in_features().dbus;
}

bool ThisHost::group_exists(const std::string &name) const { return getgrnam(name.c_str()) != nullptr; }

bool ThisHost::routing_name_exists(const parser::FileSettings &files, parser::RoutingNameKind kind,
                                   std::string_view text) const {
  if (kind == parser::RoutingNameKind::ip_protocol) return getprotobyname(std::string{text}.c_str()) != nullptr;
  return routing_names(files).find(kind, text).has_value();
}

std::string ThisHost::routing_names_error(const parser::FileSettings &files, parser::RoutingNameKind kind) const {
  return routing_names(files).read_error(kind);
}

const netlink::IprouteNames &ThisHost::routing_names(const parser::FileSettings &files) const {
  if (!names_) names_ = netlink::IprouteNames::read(iproute_directories(files));
  return *names_;
}

bool ThisHost::user_exists(const std::string &name) const { return getpwnam(name.c_str()) != nullptr; }

bool ThisHost::namespace_exists(const std::string &name) const {
  const auto may_exist = [](const std::string &path) {
    return access(path.c_str(), F_OK) == 0 || base::is_denial(errno);
  };
  return may_exist("/run/netns/" + name) || may_exist("/var/run/netns/" + name);
}

const parser::HostFacts *ThisHost::within(const std::string &net_namespace) const {
  const auto visit = ScopedNamespace::enter(net_namespace);
  if (!visit) return nullptr;
  within_ = std::make_unique<ThisHost>();
  within_->addresses_ = own_addresses();
  return within_->local_routes_.open() ? within_.get() : nullptr;
}

std::string ThisHost::name_in_kernel(const std::string &name) const {
  ifreq request{};
  if (name.size() >= sizeof(request.ifr_name)) return {};
  name.copy(request.ifr_name, name.size());
  // SIOCGIFINDEX also matches aliases and alternative names, so the index is converted back to a name.
  if (ioctl(socket_.number(), SIOCGIFINDEX, &request) != 0) return {};
  return ioctl(socket_.number(), SIOCGIFNAME, &request) == 0 ? std::string{request.ifr_name} : std::string{};
}

bool ThisHost::interface_exists(const std::string &name) const { return !name.empty() && name_in_kernel(name) == name; }

std::string ThisHost::primary_interface_name(const std::string &name) const {
  auto own = name_in_kernel(name);
  return own == name ? std::string{} : own;
}

std::string ThisHost::driver_of(const std::string &name) const {
  return netlink::driver_of(socket_.borrow(), name).value_or("");
}

bool ThisHost::is_virtual_link(const std::string &name) const { return netlink::is_macvlan_or_ipvlan(driver_of(name)); }

std::optional<parser::LinkFacts> ThisHost::link(const std::string &name) const {
  const auto [known, is_new] = links_.try_emplace(name);
  if (is_new) known->second = read_link(name);
  return known->second;
}

std::optional<parser::LinkFacts> ThisHost::read_link(const std::string &name) const {
  ifreq request{};
  name.copy(request.ifr_name, sizeof(request.ifr_name) - 1);
  if (ioctl(socket_.number(), SIOCGIFFLAGS, &request) != 0) return std::nullopt;
  const bool has_multicast = (request.ifr_flags & IFF_MULTICAST) != 0;
  if (ioctl(socket_.number(), SIOCGIFHWADDR, &request) != 0) return std::nullopt;
  return parser::LinkFacts{.is_ethernet = request.ifr_hwaddr.sa_family == ARPHRD_ETHER,
                           .has_multicast = has_multicast,
                           .is_vrf = driver_of(name) == "vrf"};
}

unsigned ThisHost::cpu_count() const {
  const auto count = sysconf(_SC_NPROCESSORS_CONF);
  return count > 0 ? static_cast<unsigned>(count) : 0;
}

parser::PathKind ThisHost::path_kind(const std::string &path) const {
  using std::filesystem::file_type;
  std::error_code ignored;
  switch (std::filesystem::status(path, ignored).type()) {
    case file_type::none: return parser::PathKind::unknown;
    case file_type::not_found: return parser::PathKind::missing;
    case file_type::directory: return parser::PathKind::directory;
    case file_type::regular: return parser::PathKind::regular;
    default: return parser::PathKind::other;
  }
}

/// The daemon is assumed to run as root, or as the user who checks.
parser::FifoObstacle ThisHost::fifo_obstacle(const parser::NotifyFifo &fifo, const parser::GlobalDefs &global) const {
  using enum parser::FifoObstacle;
  const auto file = system_.facts(*fifo.path);
  if (!file) return none;
  if (!S_ISFIFO(file->mode)) return not_a_fifo;
  if (file->owner == 0 || file->owner == system_.self().user) return none;
  const auto owner = ScriptSecurity{system_, global}.user(fifo.owner);
  return owner && owner->user != file->owner ? other_owner : none;
}

bool ThisHost::allows_nonlocal_bind(base::Family family) const {
  std::ifstream setting{family == base::Family::ipv4 ? "/proc/sys/net/ipv4/ip_nonlocal_bind"
                                                     : "/proc/sys/net/ipv6/ip_nonlocal_bind"};
  return setting.get() == '1';
}

bool ThisHost::has_address(const base::IpAddress &address) const {
  if (!addresses_) addresses_ = own_addresses();
  return addresses_->contains(address);
}

std::vector<base::IpAddress> ThisHost::addresses_of(const std::string &interface) const {
  if (!addresses_) addresses_ = own_addresses();
  std::vector<base::IpAddress> found;
  for (const auto &[address, name] : *addresses_)
    if (name == interface) found.push_back(address);
  return found;
}

bool ThisHost::is_local(const base::IpAddress &address) const {
  return has_address(address) || local_routes_.is_local(address).value_or(true);
}

parser::ScriptFacts ThisHost::script(const parser::Command &command, const parser::Identity *run_as,
                                     const parser::GlobalDefs &global) const {
  const auto user = run_as != nullptr ? std::optional{*run_as} : std::nullopt;
  ScriptSecurity security{system_, global};
  const auto checked = security.check(command, user);
  if (checked.problem == ScriptProblem::not_found && is_hidden(system_, command.argv.front()))
    return {Verdict::hidden, checked.reason};
  const bool lacks_bash = checked.command && parser::is_redirection_command(command.argv) &&
                          parser::opens_connection(command.argv) && shell_lacks_connections(system_);
  // Without a user of its own, a script has that of the daemon.
  const auto fallback = user || command.run_as ? std::nullopt : security.user(std::nullopt);
  const bool runs_for_root = !checked.command && fallback && fallback->user == system_.self().user &&
                             security.check(command, parser::Identity{"root", {}}).command;
  return {verdict_of(checked.problem),
          checked.reason,
          checked.interpreter,
          checked.command ? checked.disabled_by_keepalived : std::nullopt,
          lacks_bash,
          runs_for_root,
          checked.command ? checked.command->path : ""};
}

}  // namespace sempervivum::daemon
