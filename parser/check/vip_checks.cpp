// Finds checks that need the VIP which they guard. They fail while no node has that VIP, and so no node gets it.

#include <algorithm>
#include <array>
#include <map>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/check/probed_addresses.hpp"
#include "parser/check/tracked.hpp"
#include "parser/model/defaults.hpp"
#include "parser/schema/command_secrets.hpp"

namespace sempervivum::parser {

namespace {

/// With one of these words the command may connect elsewhere, or pass without an answer.
bool makes_target_uncertain(std::string_view word) {
  constexpr auto words = std::to_array<std::string_view>({"--resolve", "--connect-to", "Host:", "ip", "!"});
  return std::ranges::contains(words, program_name(word));
}

bool fail_together(const Config &config, const VrrpInstance &one, const VrrpInstance &other) {
  return &one == &other || std::ranges::any_of(config.sync_groups, [&](const SyncGroup &group) {
    return std::ranges::contains(group.group, one.name, &NameReference::name) &&
           std::ranges::contains(group.group, other.name, &NameReference::name);
  });
}

struct AskedVip {
  const Command *command;
  base::IpAddress address;
  const VrrpInstance *holder;
};

/// The keys are the names of the scripts. An address owner has its addresses anyway.
std::map<std::string_view, AskedVip> asked_vips(const Config &config) {
  std::multimap<base::IpAddress, const Script *> askers;
  const auto untracked = untracked_commands(config);
  for (const auto &script : config.scripts) {
    if (!script.script || untracked.contains(&*script.script)) continue;
    if (std::ranges::any_of(command_words(*script.script), makes_target_uncertain)) continue;
    for (const auto &address : probed_addresses(*script.script)) askers.emplace(address, &script);
  }
  std::map<std::string_view, AskedVip> vips;
  if (askers.empty()) return vips;
  for (const auto &instance : config.instances) {
    if (is_owner(instance)) continue;
    for (const auto *vip : all_addresses(instance))
      for (auto [at, end] = askers.equal_range(vip->prefix.address); at != end; ++at)
        vips.emplace(at->second->name, AskedVip{&*at->second->script, at->first, &instance});
  }
  return vips;
}

}  // namespace

void check_scripts_that_ask_vips(const Config &config, Diagnostics &diagnostics) {
  const auto vips = asked_vips(config);
  if (vips.empty()) return;
  const TrackedObjects objects{config};
  for (const auto &instance : config.instances) {
    for (const auto &tracked : objects.of(instance)) {
      const auto asked = vips.find(tracked.name());
      const bool causes_fault = tracked.kind == Tracked::Kind::script && tracked.weight == Weight{} && !tracked.dropped;
      if (!causes_fault || asked == vips.end() || !fail_together(config, instance, *asked->second.holder)) continue;
      diagnostics.add(FindingId::check_needs_vip, asked->second.command->span,
                      base::format("{} asks the VIP {} that it guards: while no node has that VIP, the check fails on "
                                   "all nodes, and none takes it",
                                   tracked.name(), asked->second.address.to_string()),
                      "let the service listen at 127.0.0.1 or at the node's own address too, and ask it there");
    }
  }
}

}  // namespace sempervivum::parser
