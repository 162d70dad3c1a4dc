#include "daemon/children/link_json.hpp"

#include <cstdint>
#include <optional>
#include <vector>

#include "daemon/api/report_lines.hpp"

namespace sempervivum::daemon {
namespace {

std::optional<std::string> link_name(const netlink::LinkCache &link_cache, base::InterfaceIndex index) {
  const auto *link = link_cache.link(index);
  return link == nullptr ? std::nullopt : std::optional{link->name};
}

}  // namespace

struct LinkLine {
  LineKind kind;
  std::string name;
  base::InterfaceIndex index;
  std::string type;
  bool up;
  std::uint32_t flags, mtu;
  std::string hardware_address;
  std::optional<std::string> master, lower;
  std::vector<vrrp::Cidr> addresses{};
};
BOOST_DESCRIBE_STRUCT(LinkLine, (),
                      (kind, name, index, type, up, flags, mtu, hardware_address, master, lower, addresses))

std::string to_lines(const netlink::LinkCache &link_cache) {
  std::string all;
  link_cache.for_each_link([&](const netlink::Link &link) {
    LinkLine line{LineKind::link,
                  link.name,
                  link.index,
                  link.kind,
                  link.is_up(),
                  link.flags,
                  link.mtu,
                  link.address.to_string(),
                  link_name(link_cache, link.master),
                  link_name(link_cache, link.lower)};
    link_cache.for_each_address(link.index,
                                [&](const auto &one) { line.addresses.push_back({one.address, one.prefix_length}); });
    all += record::to_json(line);
  });
  return all;
}

}  // namespace sempervivum::daemon
