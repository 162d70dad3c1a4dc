#include "daemon/ctl/hosts/path_findings.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "parser/findings/cautions.hpp"

namespace sempervivum::ctl {
namespace {

using Addresses = std::vector<base::IpAddress>;

bool overlap(const Addresses &one, const Addresses &other) {
  return std::ranges::find_first_of(one, other) != one.end();
}

std::string address_list(const Addresses &addresses) {
  return base::join(addresses | std::views::transform(&base::IpAddress::to_string), ", ");
}

/// "lb2's eth0"
std::string place_of(const RouterMember &member) {
  const auto &interface = member.adverts->interface;
  return interface.empty() ? std::string{member.node} : base::format("{}'s {}", member.node, interface);
}

/// A peer may be listed by the address of another interface, such as lo.
bool is_addressed_to(const AdvertReport &adverts, const RouterMember &member) {
  return overlap(adverts.destinations, member.adverts->sources) ||
         overlap(adverts.destinations, member.report->addresses);
}

/// NAT may change the source of a unicast advert, so one from an address of no member counts as the speaker's.
bool hears(const RouterMember &listener, const RouterMember &speaker, std::span<const RouterMember> members) {
  const auto is_known = [members](const base::IpAddress &address) {
    return std::ranges::any_of(members, [&](const auto &one) { return overlap(one.adverts->sources, {address}); });
  };
  const auto &heard = listener.adverts->heard;
  const bool may_be_translated = speaker.adverts->is_unicast() || speaker.adverts->sources.empty();
  return overlap(heard, speaker.adverts->sources) || (may_be_translated && !std::ranges::all_of(heard, is_known));
}

/// Returns whether the member exchanges no packets with two or more others, although those hear each other.
bool is_cut_off(const RouterMember &member, std::span<const RouterMember> members) {
  const auto is_with_the_rest = [&](const RouterMember &other) {
    const auto is_in_touch = [&](const RouterMember &one) {
      return hears(one, other, members) || hears(other, one, members);
    };
    return &other == &member || (!is_in_touch(member) && std::ranges::any_of(members, is_in_touch));
  };
  return members.size() > 2 && member.adverts->vip_answered == false && std::ranges::all_of(members, is_with_the_rest);
}

class PathCheck {
 public:
  PathCheck(const RouterMember &sender, const RouterMember &receiver, std::span<const RouterMember> members)
      : sender_{sender}, receiver_{receiver}, members_{members}, sent_{*sender.adverts}, heard_{*receiver.adverts} {}

  std::optional<Cause> run() const {
    const bool is_master = sent_.state ? sent_.state == vrrp::State::master : sent_.sent >= 2;
    if (!sent_.examined || !heard_.examined) return std::nullopt;
    if (!is_master) return would_miss_the_receiver() ? std::optional{wrong_peer_of_backup()} : std::nullopt;
    if (hears(receiver_, sender_, members_)) return check_answers();
    if (is_explained_by_a_node()) return std::nullopt;
    if (sent_.is_unicast() && !heard_.sources.empty() && !is_addressed_to(sent_, receiver_)) return wrong_peer();
    if (sent_.sent == 0) return sent_.is_unicast() ? std::optional{unsent_adverts()} : std::nullopt;
    // An examination that is shorter than two intervals of the sender may have missed its adverts.
    if (sent_.sent < 2 || receiver_.report->seconds < 2 * sent_.interval) return std::nullopt;
    if (!sent_.is_unicast() && sent_.destinations != heard_.destinations) return other_destination();
    for (const auto *member : {&sender_, &receiver_})
      if (const auto *subnet = member->find(vrrp::FindingKind::other_subnet)) return wrong_interface(*member, *subnet);
    return lost_adverts();
  }

 private:
  Cause finding(std::string name, std::string text, std::string help) const {
    return {std::move(name), vrrp::FindingLevel::error, sent_.name, std::move(text), std::move(help)};
  }

  bool is_explained_by_a_node() const {
    using enum vrrp::FindingKind;
    // A node does not count adverts that come from one of its own addresses.
    const bool shares_source = !sent_.sources.empty() && overlap({sent_.sources.front()}, heard_.sources);
    const bool lacks_source = sent_.is_unicast() && (!sent_.has_source || !heard_.has_source);
    return shares_source || lacks_source || sender_.has(adverts_do_not_leave) || sender_.has(source_in_use) ||
           receiver_.has(source_in_use);
  }

  std::string not_reaching() const {
    return base::format("{} sends adverts, and none reaches {}", sender_.node, place_of(receiver_));
  }

  Cause wrong_peer() const {
    return finding("wrong-unicast-peer",
                   base::format("{} sends its adverts to {}, and {} has {}", sender_.node,
                                address_list(sent_.destinations), place_of(receiver_), address_list(heard_.sources)),
                   base::format("write {} into unicast_peer on {}; if NAT leads there, the network drops the adverts",
                                heard_.sources.front().to_string(), sender_.node));
  }

  /// If a member's adverts arrive from its own address, no NAT hides the addresses of the peers.
  bool would_miss_the_receiver() const {
    const auto is_heard = [this](const RouterMember &one) { return overlap(sent_.heard, one.adverts->sources); };
    return sent_.is_unicast() && !heard_.sources.empty() && std::ranges::any_of(members_, is_heard) &&
           !is_addressed_to(sent_, receiver_);
  }

  /// It does no harm until the sender becomes master.
  Cause wrong_peer_of_backup() const {
    auto cause = wrong_peer();
    cause.level = vrrp::FindingLevel::warning;
    cause.text += ": a failover would end in two masters";
    return cause;
  }

  /// With more than two nodes, an answer for the VIP may come from a third one, and says nothing about this path.
  std::optional<Cause> cut_off_node() const {
    for (const auto *member : {&sender_, &receiver_})
      if (is_cut_off(*member, members_))
        return finding(
            "network-is-split",
            place_of(*member) +
                " is cut off: it exchanges no adverts with the other nodes, which hear each "
                "other, and it gets no answer for the VIP",
            base::format("check the VLAN and the switch port or bridge of {}{}", place_of(*member),
                         sent_.is_unicast() ? "; if its peers are routed, allow IP protocol 112 on the way" : ""));
    return std::nullopt;
  }

  /// A unicast advert leaves only after the peer's address has been resolved.
  Cause unsent_adverts() const {
    if (auto cause = cut_off_node()) return std::move(*cause);
    const auto text = base::format("{} is master, and no advert for {} leaves it", sender_.node, receiver_.node);
    if (sent_.vip_answered == true || heard_.vip_answered == true)
      return finding(
          std::string{to_string(vrrp::FindingKind::adverts_do_not_leave)},
          text + ", although the two answer each other's ARP or neighbour discovery",
          base::format("let VRRP through the output filter of {}, and check its route to the peer", sender_.node));
    return finding("peer-unreachable", text + ": the peer or the gateway to it does not answer on " + place_of(sender_),
                   base::format("ping the unicast_peer from {}; check the route, the VLAN and the cable, and then the "
                                "output filter",
                                sender_.node));
  }

  Cause other_destination() const {
    const auto theirs = heard_.is_unicast() ? "uses unicast" : "listens at " + address_list(heard_.destinations);
    return finding("other-destination",
                   base::format("{} sends its adverts to {}, and {} {}", sender_.node, address_list(sent_.destinations),
                                receiver_.node, theirs),
                   parser::with_caution("use unicast_peer on all nodes or on none, and the same multicast group",
                                        parser::advert_caution));
  }

  Cause wrong_interface(const RouterMember &member, const Cause &subnet) const {
    return finding("wrong-interface", base::format("{}: on {}, {}", not_reaching(), member.node, subnet.text),
                   base::format("correct the interface of {} on {}", member.adverts->name, member.node));
  }

  Cause lost_adverts() const {
    if (auto cause = cut_off_node()) return std::move(*cause);
    const auto text = not_reaching() + ": the network between them drops them";
    const bool passes_back = heard_.sent >= 2 && hears(sender_, receiver_, members_);
    if (!passes_back && heard_.vip_answered == false && sent_.has_vip && !sent_.is_unicast())
      return finding("network-is-split", text + ", and ARP or neighbour discovery for the VIP as well",
                     base::format("check that {} and {} are in the same VLAN, and the links between their switches",
                                  place_of(sender_), place_of(receiver_)));
    std::string help =
        sent_.is_unicast()
            ? "allow IP protocol 112 (51 with auth_type AH) in the security group or firewall on the way"
            : parser::with_caution(
                  "a switch or a cloud drops multicast: correct its IGMP or MLD snooping, or use unicast_peer",
                  parser::advert_caution);
    if (passes_back)
      help += base::format("\nthose of {} reach {}, so look at the port of each and not at the link between them",
                           receiver_.node, sender_.node);
    return finding("network-drops-adverts", text, std::move(help));
  }

  /// It stays a warning, because a network may route the VIP.
  std::optional<Cause> check_answers() const {
    if (!sent_.has_vip || !receiver_.has(vrrp::FindingKind::vip_unanswered) || sent_.vips != heard_.vips ||
        std::ranges::any_of(sender_.report->findings, [&](const Cause &one) {
          return one.instance == sent_.name && one.source == CauseSource::network;
        }))
      return std::nullopt;
    auto cause =
        finding("vip-is-filtered",
                base::format("{} has the VIP and its adverts reach {}, but ARP or neighbour discovery for the "
                             "VIP gets no answer there",
                             sender_.node, place_of(receiver_)),
                base::format("allow the VIP at the port of {0} (port security, allowed address pairs), and look "
                             "for an ARP filter on {0}\nthis is normal if the network routes the VIP",
                             sender_.node));
    cause.level = vrrp::FindingLevel::warning;
    return cause;
  }

  const RouterMember &sender_;
  const RouterMember &receiver_;
  std::span<const RouterMember> members_;
  const AdvertReport &sent_;
  const AdvertReport &heard_;
};

}  // namespace

const Cause *RouterMember::find(vrrp::FindingKind kind) const {
  const auto found = std::ranges::find_if(
      report->findings, [&](const Cause &one) { return one.name == to_string(kind) && one.instance == adverts->name; });
  return found == report->findings.end() ? nullptr : &*found;
}

std::vector<Cause> path_findings(std::span<const RouterMember> members) {
  std::vector<Cause> all;
  for (const auto &sender : members)
    for (const auto &receiver : members) {
      auto cause = &sender == &receiver ? std::nullopt : PathCheck{sender, receiver, members}.run();
      if (cause && !std::ranges::contains(all, cause->text, &Cause::text)) all.push_back(std::move(*cause));
    }
  return all;
}

}  // namespace sempervivum::ctl
