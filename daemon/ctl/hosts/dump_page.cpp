// Converts keepalived's JSON dump to a status page.
#include <cstdint>
#include <string>
#include <vector>

#include "daemon/ctl/hosts/cluster.hpp"

namespace sempervivum::ctl {

/// The members of keepalived.json that a status page has too.
struct DumpedData {
  std::string iname{}, ifp_ifname{};
  base::Vrid vrid{};
  /// keepalived uses the numbers of vrrp::State, and higher ones for an instance that is stopping.
  std::uint8_t state = 0;
  double last_transition = 0;
  base::Priority base_priority{}, effective_priority{};
  /// "10.0.0.100/24 dev eth0 scope global set"
  std::vector<std::string> vips{}, evips{};
};
BOOST_DESCRIBE_STRUCT(DumpedData, (),
                      (iname, ifp_ifname, vrid, state, last_transition, base_priority, effective_priority, vips, evips))

struct DumpedInstance {
  DumpedData data{};
};
BOOST_DESCRIBE_STRUCT(DumpedInstance, (), (data))

/// With json_version 1 the file is the array alone.
struct DumpedFile {
  std::vector<DumpedInstance> vrrp{};
};
BOOST_DESCRIBE_STRUCT(DumpedFile, (), (vrrp))

namespace {

vrrp::InstanceStatus instance_of(const DumpedData &data) {
  vrrp::InstanceStatus instance{.name = data.iname,
                                .interface = data.ifp_ifname,
                                .vrid = data.vrid,
                                .state = data.state < vrrp::state_count ? vrrp::State{data.state} : vrrp::State::init,
                                .since = data.last_transition,
                                .priority = {data.base_priority, data.effective_priority}};
  for (const bool excluded : {false, true})
    for (const auto &words : excluded ? data.evips : data.vips)
      if (const auto address = vrrp::Cidr::parse(words.substr(0, words.find(' '))))
        instance.addresses.push_back({.address = *address, .present = words.ends_with(" set"), .excluded = excluded});
  return instance;
}

}  // namespace

std::optional<daemon::StatusPage> page_from_dump(std::string_view dump) {
  auto instances = record::from_json<std::vector<DumpedInstance>>(dump);
  if (const auto file = record::from_json<DumpedFile>(dump)) instances = file->vrrp;
  if (!instances) return std::nullopt;
  daemon::StatusPage page{.live = true, .time = base::seconds_since_1970()};
  for (const auto &instance : *instances) page.instances.push_back(instance_of(instance.data));
  return page;
}

}  // namespace sempervivum::ctl
