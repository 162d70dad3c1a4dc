// Checks the VIPs and the authentication of each vrrp_instance.

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "base/vrrp_facts.hpp"
#include "parser/check/checks.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace {

void check_family(const VrrpInstance &instance, Diagnostics &diagnostics) {
  const auto family = deduced_family(instance);
  for (const auto &address : instance.virtual_ipaddress)
    if (address.prefix.address.family() != family)
      diagnostics
          .add(FindingId::address_family, address.span,
               base::format("{} has a different address family from the first virtual address and is ignored",
                            address.prefix.address.to_string()),
               "move it to `virtual_ipaddress_excluded` or to an instance of its own")
          .cautions = Cautions{.checks = address.dev && !address.no_track};
  for (const auto &peer : instance.unicast_peer)
    if (peer.address.family() != family)
      diagnostics.add(FindingId::address_family, peer.span,
                      base::format("the peer {} has a different address family from the instance and is ignored",
                                   peer.address.to_string()));
}

void check_presence(const Config &config, const VrrpInstance &instance, Diagnostics &diagnostics) {
  if (!instance.virtual_ipaddress.empty() || instance.no_virtual_ipaddress) return;
  const bool needed = deduced_version(config, instance) == VrrpVersion::v3 || is_strict(config, instance);
  const bool implied = is_already_reported(config, instance, "virtual_ipaddress", diagnostics);
  diagnostics
      .add(needed ? FindingId::no_address_v3 : FindingId::no_virtual_address, instance.span,
           base::format("({}) there is no virtual address", instance.name),
           "add a `virtual_ipaddress` block, or `no_virtual_ipaddress` if that is intended")
      .implied = implied;
}

/// A VIP without a prefix length is common, so it is reported only if other VIPs of the instance have one.
void check_prefixes(std::span<const VirtualAddress *const> addresses, Diagnostics &diagnostics) {
  const VirtualAddress *bare = nullptr;
  bool mixed = false;
  for (const auto *address : addresses) {
    if (!address->prefix.length && !address->peer && !bare) bare = address;
    mixed |= address->prefix.length.has_value();
  }
  if (bare && mixed)
    diagnostics.add(FindingId::no_prefix_length, bare->span,
                    base::format("{} has no prefix length, unlike others here, and becomes a host address",
                                 bare->prefix.address.to_string()),
                    base::format("write {}/{} if that is intended", bare->prefix.address.to_string(),
                                 base::full_prefix(bare->prefix.address.family())));
}

/// Returns how many addresses fit into an unfragmented advert at an MTU of 1,500 bytes; the count field has eight bits.
/// Like keepalived, this subtracts an Ethernet header and eight bytes of authentication.
std::size_t advert_capacity(const Config &config, const VrrpInstance &instance) {
  constexpr std::size_t mtu = 1500;
  const auto family = deduced_family(instance) == base::Family::ipv6 ? base::Family::ipv6 : base::Family::ipv4;
  auto overhead = base::ethernet_header_size + base::ip_header_size(family) + base::advert_header_size;
  if (deduced_version(config, instance) == VrrpVersion::v2) overhead += base::auth_data_size;
  if (instance.authentication && instance.authentication->type == AuthType::ah) overhead += base::ah_header_size;
  if (instance.auth_hmac) overhead += base::hmac_trailer_size;
  return std::min(base::max_advert_addresses, (mtu - overhead) / base::address_size(family));
}

void check_advert_capacity(const Config &config, const VrrpInstance &instance, Diagnostics &diagnostics) {
  const auto capacity = advert_capacity(config, instance);
  const auto count = instance.virtual_ipaddress.size();
  if (count <= capacity) return;
  diagnostics.add(FindingId::too_many_addresses, instance.virtual_ipaddress[capacity].span,
                  base::format("({}) an advert has room for {} addresses; the other {} are treated as excluded ones",
                               instance.name, capacity, count - capacity),
                  "move them to `virtual_ipaddress_excluded` on all nodes");
}

/// Finds VIPs that are configured twice. An instance that releases such a VIP also removes it from the other.
class RepeatedAddresses {
 public:
  explicit RepeatedAddresses(Diagnostics &diagnostics) : diagnostics_{diagnostics} {}

  void check(const VrrpInstance &instance, const VirtualAddress &address) {
    const auto &interface = address.dev ? *address.dev : instance.interface ? *instance.interface : none_;
    const auto [entry, added] = first_.try_emplace({address.prefix.address, interface}, &instance, &address);
    if (added) return;
    const auto &[other, place] = entry->second;
    const bool same = other == &instance;
    auto &finding = diagnostics_.add(
        FindingId::repeated_address, address.span,
        same ? base::format("({}) {} is listed twice", instance.name, address.prefix.address.to_string())
             : base::format("({}) {} is also a VIP of {}: when either instance releases it, the other loses it too",
                            instance.name, address.prefix.address.to_string(), other->name),
        same ? "remove one of the two" : "give each address to one instance");
    finding.related.push_back({place->span, "the other one is here"});
  }

 private:
  using Holder = std::pair<const VrrpInstance *, const VirtualAddress *>;
  Diagnostics &diagnostics_;
  const std::string none_;
  std::map<std::pair<base::IpAddress, std::string_view>, Holder> first_;
};

void check_line(const VirtualAddress &address, Diagnostics &diagnostics) {
  const auto family = address.prefix.address.family();
  const bool ipv6 = family == base::Family::ipv6;
  const auto ignored = [&](std::string_view option, std::string_view why) {
    diagnostics.add(FindingId::ignored_setting, address.span,
                    base::format("{}: {} is ignored, because {}", address.prefix.address.to_string(), option, why));
  };
  if (ipv6 && address.label) ignored("`label`", "it is for IPv4 addresses");
  if (ipv6 && address.scope.value_or(0) != 0) ignored("`scope`", "it is for IPv4 addresses");
  const bool given_broadcast = address.brd && address.brd->kind == Broadcast::Kind::given;
  if (address.brd && ipv6)
    ignored("`brd`", "it is for IPv4 addresses");
  else if (address.brd && address.peer)
    ignored("`brd`", "the address has a peer");
  else if (address.brd && !given_broadcast && address.prefix.effective_length() > 30)
    ignored("`brd`", "the prefix is too long to have a broadcast address");
  if (!ipv6 && given_broadcast && address.brd->address.family() != family)
    diagnostics.add(FindingId::address_family, address.span, "the broadcast address has a different address family");
  if (address.peer && address.prefix.effective_length() != base::full_prefix(family))
    ignored("the prefix length", "the address has a peer");
  if (address.peer && address.peer->address.family() != family)
    diagnostics.add(FindingId::address_family, address.span,
                    "the peer has a different address family from the address");
}

/// Adds the consequence to the findings that report a wrong `keyword` of the instance's authentication.
void report_lost_password(const VrrpInstance &instance, std::string_view keyword, const SettingLocator &locator,
                          Diagnostics &diagnostics) {
  diagnostics.reword([&](Finding &finding) {
    const bool is_about_it = (finding.meant == keyword || finding.about == keyword) && finding.span.is_set();
    if (is_about_it && finding.span.line > instance.span.line &&
        !locator.keyword_at(instance.span, finding.span.line).empty())
      finding.message += ", so no password is in use";
  });
}

/// A comment sign after the characters that count takes nothing from a password.
void excuse_cut_password(const Authentication &authentication, Diagnostics &diagnostics) {
  if (!diagnostics.seen(FindingId::comment_in_value) || diagnostics.has_many_findings()) return;
  diagnostics.reword([&](Finding &finding) {
    finding.lower_to_note_if(finding.id == FindingId::comment_in_value &&
                             finding.span.line == authentication.password_span.line);
  });
}

}  // namespace

void check_addresses(const Config &config, Diagnostics &diagnostics) {
  RepeatedAddresses repeated{diagnostics};
  for (const auto &instance : config.instances) {
    const auto addresses = all_addresses(instance);
    for (const auto *address : addresses) {
      repeated.check(instance, *address);
      check_line(*address, diagnostics);
    }
    check_advert_capacity(config, instance, diagnostics);
    check_family(instance, diagnostics);
    check_presence(config, instance, diagnostics);
    check_prefixes(addresses, diagnostics);
  }
  for (const auto &address : config.static_addresses) check_line(address, diagnostics);
}

void check_authentication(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics) {
  for (const auto &instance : config.instances) {
    const auto &authentication = instance.authentication;
    if (!authentication) continue;
    const auto add = [&](FindingId id, std::string_view message, std::string help) -> Finding & {
      return diagnostics.add(id, locator.of(instance.span, "authentication"),
                             base::format("({}) {}", instance.name, message), std::move(help));
    };
    const auto lacks = [&](FindingId id, std::string_view keyword, std::string_view value) {
      const bool is_reported = is_already_reported(config, instance, keyword, diagnostics);
      if (is_reported) report_lost_password(instance, keyword, locator, diagnostics);
      add(id, base::format("there is no {}; authentication is ignored", keyword),
          base::format("add `{} {}`", keyword, value))
          .implied = is_reported;
    };
    if (authentication->password.size() >= base::auth_data_size) excuse_cut_password(*authentication, diagnostics);
    const bool strict = is_strict(config, instance);
    const bool version_3 = deduced_version(config, instance) == VrrpVersion::v3;
    const bool ipv6_ah = deduced_family(instance) == base::Family::ipv6 && authentication->type == AuthType::ah;
    const bool overruled = authentication->type && (strict || version_3 || ipv6_ah);
    if (authentication->password.size() > 8 && !overruled)
      diagnostics
          .add(FindingId::long_password, authentication->password_span,
               base::format("({}) only the first 8 characters of auth_pass are used", instance.name),
               base::format("cut it to its first 8 characters{}, which changes nothing in the adverts",
                            authentication->password.starts_with('\'') ? " including the single quote" : ""))
          .implied = !authentication->type;
    if (overruled && strict) continue;  // reported with the other settings that strict mode overrides
    if (overruled && version_3)
      add(FindingId::password_v3, "VRRP version 3 has no authentication; it is ignored", "remove the block");
    else if (overruled)
      add(FindingId::ignored_setting, "auth_type AH is for IPv4 only; authentication is ignored", "remove the block");
    else if (authentication->type && authentication->password.empty())
      lacks(FindingId::authentication_incomplete, "auth_pass", "PASSWORD");
    else if (!authentication->type)
      lacks(FindingId::no_auth_type, "auth_type", "PASS");
  }
}

}  // namespace sempervivum::parser
