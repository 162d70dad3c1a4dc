/// Generates random configuration files of a cluster, for `clusters` and `commands`.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "base/format.hpp"
#include "parser/cluster/cluster.hpp"
#include "parser/load.hpp"
#include "sim/random.hpp"
#include "vrrp/simulation/cluster_plan.hpp"

namespace sempervivum::sim {

inline constexpr auto script = "chk";
inline constexpr std::array<const char *, 2> interfaces{"eth0", "eth1"};

/// The settings that all nodes of a run share.
struct ClusterSettings {
  std::string protocol;
  std::string check;
  bool nopreempt = false;
  unsigned members = 1;
};

inline ClusterSettings choose_settings(Random &random) {
  constexpr std::array<const char *, 4> protocols{"version 2\n advert_int 1", "version 3\n advert_int 1",
                                                  "version 3\n advert_int 0.1", "version 2\n advert_int 2"};
  constexpr std::array<const char *, 4> weights{"", "weight -60", "weight 60", "weight 2"};
  ClusterSettings settings;
  settings.protocol = random.pick<const char *>(protocols);
  settings.members = random.chance(300) ? 2 : 1;
  // Members of a group have no weights.
  settings.check = settings.members > 1 ? "" : random.pick<const char *>(weights);
  settings.nopreempt = random.chance(300);
  return settings;
}

inline std::string file_of(const ClusterSettings &settings, unsigned priority) {
  auto text = base::format("vrrp_script {} {{ script /bin/true\n interval 1\n {}\n}}\n", script, settings.check);
  if (settings.members > 1) text += "vrrp_sync_group G { group { VI_1\n VI_2\n } }\n";
  for (unsigned at = 1; at <= settings.members; ++at)
    text += base::format(
        "vrrp_instance VI_{0} {{ state BACKUP\n interface {1}\n virtual_router_id {0}\n priority {2}\n {3}\n {4}\n"
        " virtual_ipaddress {{ 10.0.0.{0}/24 }}\n track_script {{ {5} }}\n}}\n",
        at, interfaces.at(at - 1), priority, settings.protocol, settings.nopreempt ? "nopreempt" : "", script);
  return text;
}

/// The nodes are in the order of their priorities, the highest first.
inline std::vector<simulation::ClusterPlan> plans_of(const ClusterSettings &settings, unsigned count) {
  std::vector<parser::Loaded> loaded;
  for (unsigned node = 0; node < count; ++node) {
    parser::MemoryFiles files{{{"keepalived.conf", file_of(settings, 150 - 10 * node)}}};
    parser::LoadOptions options;
    options.source.file = "keepalived.conf";
    loaded.push_back(parser::load(options, files));
  }
  std::vector<parser::NodeFile> nodes;
  for (const auto &one : loaded) nodes.push_back({base::format("node {}", nodes.size()), &one});
  return simulation::cluster_plans(nodes);
}

}  // namespace sempervivum::sim
