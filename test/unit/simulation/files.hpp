/// Configurations of a cluster's nodes, from text.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "parser/cluster/cluster.hpp"
#include "parser/load.hpp"
#include "vrrp/simulation/forecast.hpp"

/// Nodes lb1, lb2 … of these texts.
class Files {
 public:
  explicit Files(const std::vector<std::string> &texts) {
    using namespace sempervivum::parser;
    for (const auto &text : texts) {
      MemoryFiles files{{{"keepalived.conf", text}}};
      LoadOptions options;
      options.source.file = "keepalived.conf";
      loaded_.push_back(load(options, files));
    }
  }

  std::vector<sempervivum::parser::NodeFile> nodes() const {
    std::vector<sempervivum::parser::NodeFile> nodes;
    for (const auto &one : loaded_) nodes.push_back({"lb" + std::to_string(nodes.size() + 1), &one});
    return nodes;
  }
  std::vector<sempervivum::simulation::ClusterPlan> plans() const {
    return sempervivum::simulation::cluster_plans(nodes());
  }

 private:
  std::vector<sempervivum::parser::Loaded> loaded_;
};

/// An instance with these lines and one address.
inline std::string instance(const std::string &lines, const std::string &name = "VI_1", int vrid = 51) {
  return "vrrp_instance " + name + " {\n interface eth0\n virtual_router_id " + std::to_string(vrid) +
         "\n virtual_ipaddress { 10.0.0." + std::to_string(vrid) + "/24 }\n" + lines + "\n}\n";
}

/// A sync group of two instances with these priorities.
inline std::string sync_group(int first, int second) {
  return instance("priority " + std::to_string(first)) + instance("priority " + std::to_string(second), "VI_2", 52) +
         "vrrp_sync_group G { group { VI_1\n VI_2 } }\n";
}

/// A check every two seconds, with this weight.
inline std::string script(const std::string &weight) {
  return "vrrp_script chk { script /bin/check\n interval 2\n" + weight + "\n}\n";
}
