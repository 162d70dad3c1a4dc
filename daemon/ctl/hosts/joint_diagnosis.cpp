#include "daemon/ctl/hosts/joint_diagnosis.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <tuple>
#include <utility>

#include "base/format.hpp"
#include "daemon/ctl/hosts/path_findings.hpp"

namespace sempervivum::ctl {
namespace {

using vrrp::FindingKind;
using vrrp::FindingLevel;

/// The instances of one virtual router.
using Members = std::vector<RouterMember>;

/// Instances belong together if they share a VIP. Virtual routers may share a link-local one, so it counts only with
/// the VRID. Those without VIPs are matched by name and VRID, which unrelated clusters may share too.
std::vector<Members> virtual_routers(std::span<const NodeExamination> nodes) {
  std::vector<Members> routers;
  std::map<std::string, std::size_t> places;
  for (const auto &node : nodes) {
    if (!node.can_be_joined()) continue;
    for (const auto &instance : *node.report->instances) {
      const auto vrid = instance.vrid.value();
      std::vector<std::string> keys;
      for (const auto &vip : instance.vips)
        keys.push_back(vip.is_link_local() ? base::format("{} {}", vip.to_string(), vrid) : vip.to_string());
      if (keys.empty()) keys.push_back(base::format("{} named {}", vrid, instance.name));
      const auto is_open = [&](const std::string &key) {
        const auto found = places.find(key);
        return found != places.end() && routers[found->second].back().node != node.node;
      };
      const auto known = std::ranges::find_if(keys, is_open);
      const auto place = known == keys.end() ? routers.size() : places[*known];
      if (known == keys.end()) routers.emplace_back();
      routers[place].push_back({node.node, &*node.report, &instance});
      for (const auto &key : keys) places.try_emplace(key, place);
    }
  }
  return routers;
}

/// These findings name a symptom whose cause is on another node or between the nodes.
constexpr std::array symptom_kinds{FindingKind::not_heard_there, FindingKind::address_in_use,
                                   FindingKind::vip_unanswered, FindingKind::no_master};

bool points_elsewhere(const Cause &cause) {
  return std::ranges::any_of(symptom_kinds, [&](FindingKind kind) { return cause.name == to_string(kind); });
}

bool has_own_error(const RouterMember &member) {
  return std::ranges::any_of(member.report->findings, [&](const Cause &one) {
    return one.instance == member.adverts->name && one.level == FindingLevel::error && !points_elsewhere(one);
  });
}

class Joiner {
 public:
  explicit Joiner(std::span<const NodeExamination> nodes)
      : nodes_{nodes}, sees_all_{std::ranges::all_of(nodes, &NodeExamination::can_be_joined)} {}

  void add_router(const Members &members) {
    auto paths = path_findings(members);
    const bool is_explained = !paths.empty() || std::ranges::any_of(members, has_own_error);
    for (auto &cause : paths) add_between(std::move(cause));
    if (members.size() < 2) return;
    const auto lacks_master = [](const RouterMember &one) { return one.has(FindingKind::no_master); };
    if (sees_all_ && std::ranges::all_of(members, lacks_master)) add_no_master(members);
    for (const auto &member : members) {
      const auto has_vip_too = [&](const RouterMember &one) {
        return &one != &member && (one.adverts->has_vip || one.has(FindingKind::stray_vip));
      };
      const bool is_peers_vip = std::ranges::any_of(members, has_vip_too);
      if (is_explained && is_peers_vip)
        for (const auto kind : symptom_kinds) replace(member, kind, std::nullopt);
      if (sees_all_ && !is_peers_vip && std::ranges::all_of(members, &AdvertReport::examined, &RouterMember::adverts))
        replace(member, FindingKind::address_in_use,
                "it is none of these nodes: look for a node that is not listed, or another host with that address\n"
                "a real server needs the VIP on lo, with arp_ignore 1 and arp_announce 2");
    }
  }

  /// Adds what the comparison of the status pages knows, and no examination sees.
  void add_address(const SharedAddress &address) {
    if (!address.quoted.empty())
      add_between({.name = "vip-stays",
                   .text = base::format("{} {}", address.address, address.verdict),
                   .help = "keepalivedctl failover on that node moves the VIP; if a setting keeps it there, the check "
                           "of the files names that",
                   .source = CauseSource::health});
    if (!address.lacking.empty())
      add_between(
          {.name = "not-configured",
           .level = FindingLevel::warning,
           .text = base::format("{} is not configured on {}", address.address, base::join(address.lacking, ", ")),
           .help = "write the same virtual_ipaddress on all nodes, and reload",
           .source = CauseSource::health});
  }

  std::vector<JointCause> finish() {
    std::vector<JointCause> all;
    for (auto &[cause, repeats] : between_) {
      if (repeats > 0) cause.instance += base::format(" and {} more", repeats);
      all.push_back({{}, std::move(cause)});
    }
    for (const auto &node : nodes_)
      if (node.report) add_own_findings(node.node, *node.report, all);
    for (auto &cause : without_master_) all.push_back({{}, std::move(cause)});
    std::ranges::stable_sort(all, std::ranges::greater{}, [](const JointCause &one) { return one.finding.level; });
    return all;
  }

 private:
  /// A node, an instance and the name of a finding.
  using FindingKey = std::tuple<std::string_view, std::string_view, std::string_view>;

  /// The instances of a router on one interface have the same cause, which is reported once.
  void add_between(Cause cause) {
    const auto same = std::ranges::find(between_, cause.text, [](const auto &known) { return known.first.text; });
    if (same == between_.end())
      between_.emplace_back(std::move(cause), 0);
    else
      ++same->second;
  }

  /// Gives a node's finding another help or, without one, leaves it out.
  void replace(const RouterMember &member, FindingKind kind, const std::optional<std::string> &help) {
    replaced_.try_emplace({member.node, member.adverts->name, to_string(kind)}, help);
  }

  void add_no_master(const Members &members) {
    Cause cause{std::string{to_string(FindingKind::no_master)}, FindingLevel::error, members.front().adverts->name};
    std::vector<std::string> states;
    for (const auto &member : members) {
      const auto &state = member.adverts->state;
      const auto word = state ? record::to_text(*state) : "not master";
      states.push_back(base::format("{} is {}", member.node, member.adverts->in_maintenance ? "in maintenance" : word));
      // A node that is not in FAULT and reports only a warning is still starting.
      if (state && state != vrrp::State::fault && member.find(FindingKind::no_master)->level == FindingLevel::warning)
        cause.level = FindingLevel::warning;
      replace(member, FindingKind::no_master, std::nullopt);
    }
    cause.text = base::format("no node is master: {}", base::join(states, ", "));
    without_master_.push_back(std::move(cause));
  }

  void add_own_findings(const std::string &node, const DoctorReport &report, std::vector<JointCause> &all) const {
    for (const auto &cause : report.findings) {
      const auto found = replaced_.find({node, cause.instance, cause.name});
      if (found != replaced_.end() && !found->second) continue;
      auto &added = all.emplace_back(JointCause{node, cause});
      if (found != replaced_.end()) added.finding.help = found->second.value_or("");
    }
  }

  std::span<const NodeExamination> nodes_;
  bool sees_all_;
  /// Each cause, and the number of further instances that have it.
  std::vector<std::pair<Cause, std::size_t>> between_;
  std::vector<Cause> without_master_;
  std::map<FindingKey, std::optional<std::string>> replaced_;
};

}  // namespace

std::vector<JointCause> joint_causes(std::span<const NodeExamination> nodes, std::span<const SharedAddress> addresses) {
  Joiner joiner{nodes};
  for (const auto &members : virtual_routers(nodes)) joiner.add_router(members);
  for (const auto &address : addresses) joiner.add_address(address);
  return joiner.finish();
}

}  // namespace sempervivum::ctl
