/// A read-only view of everything that runs, for the dumps. It is valid for one call.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <unordered_map>

#include "netlink/link_cache.hpp"
#include "parser/model/model.hpp"
#include "vrrp/driver/instance_overrides.hpp"
#include "vrrp/engine/group.hpp"
#include "vrrp/engine/instance.hpp"
#include "vrrp/kernel/interface_settings.hpp"
#include "vrrp/track/script_monitor.hpp"
#include "vrrp/track/trackers.hpp"

namespace sempervivum::vrrp {

/// A configuration with an index of its instances, which keeps the time of a dump linear.
struct IndexedConfig {
  /// `indexed` must outlive the index.
  explicit IndexedConfig(const parser::Config &indexed) : config{indexed} {
    for (const auto &instance : config.instances) instances.emplace(instance.name, &instance);
  }

  const parser::Config &config;
  std::unordered_map<std::string_view, const parser::VrrpInstance *> instances;
};

struct DumpView {
  std::span<const std::unique_ptr<Instance>> instances;
  const Groups &groups;
  const ScriptMonitor &scripts;
  const Trackers &trackers;
  const netlink::LinkCache &link_cache;
  const Plan &plan;
  const parser::Config &config;
  const decltype(IndexedConfig::instances) &settings;
  const InstanceOverrides &overrides;
  const InterfaceSettings &sysctls;
};

}  // namespace sempervivum::vrrp
