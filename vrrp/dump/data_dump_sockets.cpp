// Writes the socket pool that keepalived would have for these instances.
#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "base/vrrp_facts.hpp"
#include "vrrp/dump/data_dump_objects.hpp"
#include "vrrp/dump/shown_instance.hpp"

namespace sempervivum::vrrp {
namespace {

using SocketUsers = std::vector<const Instance *>;

/// The sockets are in the order of their first instances.
std::vector<SocketUsers> users_by_socket(const DumpView &view) {
  std::map<std::tuple<std::string, bool, bool, base::IpAddress>, std::size_t> indices;
  std::vector<SocketUsers> sockets;
  for (const auto &instance : view.instances) {
    const auto &plan = instance->plan();
    const auto address = plan.unicast() ? instance->source() : plan.multicast_group;
    const auto [index, is_new] = indices.try_emplace(
        {plan.interface.text(), plan.auth == AuthType::ah, plan.unicast(), address}, sockets.size());
    if (is_new) sockets.emplace_back();
    sockets[index->second].push_back(instance.get());
  }
  return sockets;
}

/// As in keepalived, the size includes the IP header for IPv4 but not for IPv6.
std::size_t shown_advert_size(const InstancePlan &plan) {
  const auto size = base::advert_header_size + plan.addresses.size() * base::address_size(plan.family);
  if (plan.family == base::Family::ipv6) return size;
  return size + base::ipv4_header_size + (plan.router.version == Version::v2 ? plan.auth_data.size() : 0) +
         (plan.auth == AuthType::ah ? base::ah_header_size : 0);
}

std::size_t shown_buffer_size(const DumpView &view, const InstancePlan &plan) {
  const auto &[unit, count] = plan.receive_buffer;
  if (unit == ReceiveBufferPlan::Unit::advert) return count * shown_advert_size(plan);
  if (unit != ReceiveBufferPlan::Unit::mtu) return count;
  const auto *link = view.link_cache.link(plan.interface);
  return link == nullptr ? 0 : std::size_t{count} * link->mtu;
}

void write_socket(DumpPage &page, const DumpView &view, SocketUsers users) {
  const auto &first = *users.front();
  const auto &plan = first.plan();
  page.line(" fd_in {} fd_out = {}", first.descriptor(), first.descriptor());
  page.line("   Interface = {}", plan.interface.view());
  if (!plan.vrf.empty()) page.line("   VRF = {}", plan.vrf.view());
  page.line("   Family = {}", plan.family == base::Family::ipv4 ? "IPv4" : "IPv6");
  page.line("   Protocol = {}", plan.auth == AuthType::ah ? "AH" : "VRRP");
  page.line("   Type = {}", plan.unicast() ? "Unicast" : "Multicast");
  if (plan.unicast()) page.line("   Address = {}", first.source().to_string());
  std::size_t buffer = 0;
  for (const auto *user : users) buffer += shown_buffer_size(view, user->plan());
  page.line("   Rx buf size = {}", buffer);
  page.line("   VRRP instances");
  std::ranges::stable_sort(users, {}, [](const Instance *user) { return user->plan().router.vrid; });
  for (const auto *user : users) page.line("     {} vrid {}", user->plan().name, user->plan().router.vrid.value());
}

}  // namespace

void write_sockets(DumpPage &page, const DumpView &view) {
  if (!view.instances.empty()) page.section("VRRP Sockpool");
  for (const auto &users : users_by_socket(view)) write_socket(page, view, users);
}

}  // namespace sempervivum::vrrp
