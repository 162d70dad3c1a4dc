// Finds differences that make a node miss or reject another's adverts. Both then become master (split brain).

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "parser/cluster/nodes.hpp"
#include "parser/grammar/atoms.hpp"

namespace sempervivum::parser {

namespace {

std::string seconds_of(base::Duration duration) {
  return write_decimal(std::chrono::duration_cast<std::chrono::milliseconds>(duration).count(), 3);
}

std::string_view cast_of(const Member &member) {
  return member.instance->unicast_peer.empty() ? "multicast" : "unicast";
}

/// The address that made two instances one virtual router.
std::string common_address(const Member &member, const Member &other) {
  for (const auto *address : all_addresses(*member.instance))
    if (other.node->instance_with_address(address->prefix.address) == other.instance)
      return address->prefix.address.to_string();
  return address_of(*member.instance);
}

/// Returns the multicast group of the member's adverts.
base::IpAddress group_of(const Member &member) {
  const auto &global = member.node->config().global;
  const auto &default_group =
      member.instance->family == base::Family::ipv4 ? global.vrrp_mcast_group4 : global.vrrp_mcast_group6;
  return member.instance->mcast_dst_ip.value_or(default_group.value_or(base::IpAddress{}));
}

/// Returns AuthType::none and an empty password for an instance without authentication.
std::pair<AuthType, std::string_view> secret_of(const Member &member) {
  const auto &authentication = member.instance->authentication;
  if (!authentication) return {AuthType::none, {}};
  return {authentication->type.value_or(AuthType::none), authentication->password};
}

std::string_view to_string(AuthType type) {
  switch (type) {
    case AuthType::none: return "no authentication";
    case AuthType::pass: return "auth_type PASS";
    case AuthType::ah: break;
  }
  return "auth_type AH";
}

class AdvertComparison {
 public:
  AdvertComparison(const VirtualRouter &router, Diagnostics &diagnostics)
      : router_{router}, diagnostics_{diagnostics} {}

  void run() {
    router_ids();
    if (versions()) return;  // the other comparisons depend on the version
    authentication();
    intervals();
    if (!casts()) peers();
  }

 private:
  /// Calls `report` for each member whose value differs from the most common one, with a member that has the common
  /// value. Returns whether any differs.
  template <class Value, class Report>
  bool differing(std::string_view keyword, Value value, Report report) {
    VirtualRouter comparable;
    for (const auto &member : router_)
      if (!member.is_already_reported(keyword)) comparable.push_back(member);
    if (comparable.size() < 2) return false;
    const auto &other = most_common(comparable, value);
    bool any = false;
    for (const auto &member : comparable) {
      if (value(member) == value(other)) continue;
      report(member, other);
      any = true;
    }
    return any;
  }

  Finding &add(FindingId id, SourceSpan place, const Member &member, std::string_view message, std::string help) {
    return diagnostics_.add(id, place, base::format("({}) {}", member.instance->name, message), std::move(help));
  }

  void router_ids() {
    const auto id_of = [](const Member &member) { return unsigned{member.instance->virtual_router_id->value()}; };
    differing("virtual_router_id", id_of, [&](const Member &member, const Member &other) {
      add(FindingId::vrid_differs, member.at("virtual_router_id"), member,
          base::format("virtual_router_id {}, but {} on {}, for {}: both will be master (split brain)", id_of(member),
                       id_of(other), other.name(), common_address(member, other)),
          base::format("use the same virtual_router_id for a VIP on all nodes, such as {}", id_of(other)))
          .related.push_back({other.at("virtual_router_id"), base::format("{} on {}", id_of(other), other.name())});
    });
  }

  static SourceSpan span_of_version(const Member &member) {
    const auto own = member.at("version");
    const auto block = member.node->at(member.instance->span);
    return own.line != block.line ? own : member.node->at("global_defs", "vrrp_version", member.instance->span);
  }

  bool versions() {
    const auto version_of = [](const Member &member) { return static_cast<int>(*member.instance->version); };
    return differing("version", version_of, [&](const Member &member, const Member &other) {
      add(FindingId::version_differs, span_of_version(member), member,
          base::format(
              "VRRP version {}, but {} on {}: each rejects the other's adverts, and both will be master (split brain)",
              version_of(member), version_of(other), other.name()),
          base::format("use the same on all nodes, such as `version {}`", version_of(other)))
          .related.push_back(
              {span_of_version(other), base::format("version {} on {}", version_of(other), other.name())});
    });
  }

  void authentication() {
    differing("authentication", secret_of, [&](const Member &member, const Member &other) {
      const auto [own, theirs] = std::pair{secret_of(member).first, secret_of(other).first};
      const auto what = own == theirs
                            ? base::format("auth_pass differs from that on {}", other.name())
                            : base::format("{}, but {} on {}", to_string(own), to_string(theirs), other.name());
      auto &finding =
          add(FindingId::authentication_differs, member.at("authentication"), member,
              what + ": each rejects the other's adverts, and both will be master (split brain)",
              "use the same auth_type and the same auth_pass on all nodes; only its first 8 characters are used");
      finding.related.push_back({other.at("authentication"), base::format("{}'s is here", other.name())});
    });
  }

  void intervals() {
    const auto interval_of = [](const Member &member) { return *member.instance->advert_int; };
    differing("advert_int", interval_of, [&](const Member &member, const Member &other) {
      const bool strict = member.instance->version == VrrpVersion::v2;
      const auto effect = strict ? "each rejects the other's adverts, and both will be master (split brain)"
                                 : "the failover time depends on which node was master, and keepalived before 2.3.3 "
                                   "rejects the other's adverts";
      add(strict ? FindingId::interval_differs : FindingId::interval_differs_v3, member.at("advert_int"), member,
          base::format("advert_int {}, but {} on {}: {}", seconds_of(interval_of(member)),
                       seconds_of(interval_of(other)), other.name(), effect),
          base::format("use the same on all nodes, such as `advert_int {}`", seconds_of(interval_of(other))))
          .related.push_back(
              {other.at("advert_int"), base::format("{} on {}", seconds_of(interval_of(other)), other.name())});
    });
  }

  bool casts() {
    const bool mixed = differing("unicast_peer", cast_of, [&](const Member &member, const Member &other) {
      add(FindingId::cast_differs, member.at("unicast_peer"), member,
          base::format("{}, but {} on {}: neither receives the other's adverts, and both will be master (split brain)",
                       cast_of(member), cast_of(other), other.name()),
          "give all nodes a `unicast_peer` block, or none")
          .related.push_back({other.at("unicast_peer"), base::format("{} on {}", cast_of(other), other.name())});
    });
    const bool unicast = cast_of(router_.front()) == "unicast";
    return mixed || (!unicast && groups());
  }

  bool groups() {
    return differing("mcast_dst_ip", group_of, [&](const Member &member, const Member &other) {
      const auto place_of = [](const Member &at) {
        const bool ipv4 = at.instance->family == base::Family::ipv4;
        return at.instance->mcast_dst_ip
                   ? at.at("mcast_dst_ip")
                   : at.node->at("global_defs", ipv4 ? "vrrp_mcast_group4" : "vrrp_mcast_group6", at.instance->span);
      };
      add(FindingId::cast_differs, place_of(member), member,
          base::format("adverts go to {}, but on {} to {}: neither receives the other's adverts, and both will be "
                       "master (split brain)",
                       group_of(member).to_string(), other.name(), group_of(other).to_string()),
          base::format("use the same multicast group on all nodes, such as {}", group_of(other).to_string()))
          .related.push_back({place_of(other), base::format("{}'s group", other.name())});
    });
  }

  void peers() {
    for (auto member = router_.begin(); member != router_.end(); ++member)
      for (auto other = std::next(member); other != router_.end(); ++other) {
        // Without peers a node uses multicast, whatever its unicast_src_ip is.
        if (member->instance->unicast_peer.empty() || other->instance->unicast_peer.empty()) continue;
        if (shares_source(*member, *other)) continue;
        lacks_peer(*member, *other);
        lacks_peer(*other, *member);
      }
  }

  bool shares_source(const Member &other, const Member &member) {
    const auto &source = member.instance->unicast_src_ip;
    if (!source || source != other.instance->unicast_src_ip) return false;
    if (member.is_already_reported("unicast_src_ip") || other.is_already_reported("unicast_src_ip")) return true;
    add(FindingId::peers_differ, member.at("unicast_src_ip"), member,
        base::format("unicast_src_ip {} is {}'s as well: the node that does not have this address stays in FAULT state "
                     "and never takes over",
                     source->to_string(), other.name()),
        "give each node its own address, and the others' as `unicast_peer`")
        .related.push_back({other.at("unicast_src_ip"), base::format("{}'s is here", other.name())});
    return true;
  }

  /// Unicast adverts go only to peers, so `other` receives none from `member` unless it is listed as one.
  void lacks_peer(const Member &member, const Member &other) {
    const auto &source = other.instance->unicast_src_ip;
    const auto &peers = member.instance->unicast_peer;
    if (!source || std::ranges::contains(peers, *source, &UnicastPeer::address)) return;
    if (member.is_already_reported("unicast_peer") || other.is_already_reported("unicast_src_ip")) return;
    add(FindingId::peers_differ, member.at("unicast_peer"), member,
        base::format("{}, {}'s address, is not a unicast_peer here: {} receives no adverts from {}, and whenever {} is "
                     "master, both are (split brain)",
                     source->to_string(), other.name(), other.name(), member.name(), member.name()),
        base::format("add {} to `unicast_peer`", source->to_string()))
        .related.push_back({other.at("unicast_src_ip"), base::format("{} sends from here", other.name())});
  }

  const VirtualRouter &router_;
  Diagnostics &diagnostics_;
};

}  // namespace

void compare_adverts(const Cluster &cluster, Diagnostics &diagnostics) {
  for (const auto &router : cluster.routers)
    if (router.size() > 1) AdvertComparison{router, diagnostics}.run();
}

}  // namespace sempervivum::parser
