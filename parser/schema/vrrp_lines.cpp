// The options of use_vmac, use_ipvlan and garp_extra_if; auth_hmac.

#include <array>

#include "base/format.hpp"
#include "base/vrrp_facts.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/schema/tables.hpp"

namespace sempervivum::parser {

namespace {

/// Consumes the next word and reports why it is ignored. The rest of the line is still used.
bool skip_link_word(Arguments &arguments, const ReadContext &reading, std::string_view why) {
  const auto *word = arguments.take();
  reading.report_finding(FindingId::ignored_setting, word->span, base::format("`{}` is ignored: {}", word->text, why));
  return false;
}

bool read_link_name(Arguments &arguments, ReadContext &reading, std::optional<std::string> &name) {
  const auto text = arguments.peek()->text;
  if (name) return skip_link_word(arguments, reading, "the interface has a name already");
  if (text == "." || text == ".." || text.find_first_of("/: \t") != std::string_view::npos)
    return skip_link_word(arguments, reading, "no interface can have this name");
  return read_value(arguments, reading, name);
}

/// Why a VMAC cannot have this address; empty if it can.
std::string_view vmac_address_error(const std::optional<base::HardwareAddress> &address) {
  if (!address || address->bytes().size() > 6) return "a MAC address has 6 octets, or 5 to which the VRID is appended";
  if ((address->bytes().front() & std::byte{1}) != std::byte{}) return "it is a multicast address";
  return base::has_virtual_mac_prefix(*address) ? "VRRP reserves it for the default addresses" : std::string_view{};
}

/// Reads a word of use_vmac that is not an option: a MAC address or the interface name.
bool read_vmac_word(void *object, Arguments &arguments, ReadContext &reading) {
  auto &vmac = *static_cast<Vmac *>(object);
  auto text = arguments.peek()->text;
  if (!text.contains(':')) return read_link_name(arguments, reading, vmac.name);
  if (vmac.address) return skip_link_word(arguments, reading, "the interface has a MAC address already");
  if (text.ends_with(':')) text.remove_suffix(1);
  const auto address = read_hardware_address(text);
  if (const auto fault = vmac_address_error(address); !fault.empty()) return skip_link_word(arguments, reading, fault);
  arguments.take();
  vmac.address = address;
  return true;
}
constexpr Binding vmac_word{&read_vmac_word, &detail::write_member<&Vmac::address>};

constexpr auto vmac_rows = std::to_array<Keyword>({
    value("name", interface_name(), member<&Vmac::name>, "Name of the VMAC interface.", {}, "2.3.0"),
    value("group", integer(0, uint32_limit, "GROUP"), member<&Vmac::group>,
          "Link group of the VMAC interface; the base interface's by default.", {}, "2.3.0"),
    value("netlink_notify_msg", nothing(), member<&Vmac::netlink_notify_msg>,
          "Makes the kernel send a netlink message for the base interface when the VMAC is created.", {}, "2.3.0"),
    fallback(value("MAC", {Argument::Kind::interface, "[INTERFACE] [MAC]", 0, 15}, vmac_word,
                   "Name and MAC address of the VMAC. The address has 6 octets, or 5 to which the VRID is appended.")),
});

/// Reads a word of use_ipvlan that is not an option: an address or the interface name.
constexpr Binding ipvlan_word{[](void *object, Arguments &arguments, ReadContext &reading) {
                                auto &ipvlan = *static_cast<Ipvlan *>(object);
                                if (!read_prefix(arguments.peek()->text).address)
                                  return read_link_name(arguments, reading, ipvlan.name);
                                if (ipvlan.address)
                                  return skip_link_word(arguments, reading, "the interface has an address already");
                                return read_value(arguments, reading, ipvlan.address);
                              },
                              member<&Ipvlan::address>.write};

/// The first mode is kept.
template <Ipvlan::Mode Mode>
constexpr Keyword ipvlan_mode(std::string_view name, std::string_view help) {
  auto row = mark<&Ipvlan::mode, Mode>(name, help);
  row.fills.read = [](void *object, Arguments &arguments, ReadContext &reading) {
    auto &mode = static_cast<Ipvlan *>(object)->mode;
    if (mode)
      reading.report_finding(FindingId::duplicate, arguments.last_span(),
                             "the mode is given a second time; the first one is kept");
    else
      mode = Mode;
    return true;
  };
  return row;
}

constexpr auto ipvlan_rows = std::to_array<Keyword>({
    value("name", interface_name(), member<&Ipvlan::name>, "Name of the ipvlan interface.", {}, "2.3.0"),
    ipvlan_mode<Ipvlan::Mode::bridge>("bridge", "Interfaces on the same base reach one another."),
    ipvlan_mode<Ipvlan::Mode::private_>("private", "Interfaces on the same base do not reach one another."),
    ipvlan_mode<Ipvlan::Mode::vepa>("vepa", "Interfaces on the same base reach one another through the switch."),
    value("group", integer(0, uint32_limit, "GROUP"), member<&Ipvlan::group>, "Link group of the interface.", {},
          "2.3.0"),
    fallback(value("ADDRESS", {Argument::Kind::interface, "[INTERFACE] [ADDRESS[/LENGTH]]", 0, 15}, ipvlan_word,
                   "Name and address of the ipvlan interface. The address is also the source of the adverts.")),
});

constexpr auto extra_rows(std::int64_t shortest, std::string_view help) {
  return std::to_array<Keyword>({
      flag("all", member<&ExtraInterfaces::all>, "Sends the GARPs on every interface with VIPs, not only on VMACs."),
      fallback(value("SECONDS", whole_seconds(shortest, 86400), member<&ExtraInterfaces::interval>, help)),
  });
}
constexpr auto instance_extra_rows = extra_rows(0, "Interval between the GARPs; 0 disables them.");
constexpr auto default_extra_rows = extra_rows(1, "Interval between the GARPs.");

std::string_view lacks_interval(const void *object) {
  return static_cast<const ExtraInterfaces *>(object)->interval ? std::string_view{} : "SECONDS";
}

using A = AuthHmac;
constexpr auto anti_replays =
    std::to_array<Choice>({{"time", int(A::AntiReplay::time)}, {"monotonic", int(A::AntiReplay::monotonic)}});
constexpr auto hmac_modes = std::to_array<Choice>({{"enforce", int(A::Mode::enforce)},
                                                   {"permissive", int(A::Mode::permissive)},
                                                   {"receive-only", int(A::Mode::receive_only)}});
constexpr auto key_rows = std::to_array<Keyword>({
    positional(value("ID", integer(1, 255, "ID"), member<&HmacKey::id>, "ID of the key.")),
    secret(positional(
        value("VALUE", word("TEXT|hex:DIGITS|file:PATH"), member<&HmacKey::value>,
              "The key: 32 to 64 bytes as text, in hexadecimal, or in a file that holds either form. Line ends at the "
              "end of the file are dropped. A relative path begins in the directory of the configuration file."))),
});
constexpr KeywordTable key_line{"vrrp_instance/auth_hmac/key (line)", key_rows, "key"};
constexpr auto hmac_rows = std::to_array<Keyword>({
    since("2.4.0", options("key", object<&A::key>, key_line, "One of several keys.")),
    value("active_key", exact(integer(1, 255, "ID")), member<&A::active_key>,
          "ID of the key that signs outgoing adverts. If that key cannot be used, the instance is in FAULT.", {},
          "2.4.0"),
    value("time_window", exact(whole_seconds(1, 300)), member<&A::time_window>,
          "Maximum clock difference between the nodes.", "(three times advert_int, within 5..300)", "2.4.0"),
    value("anti_replay", choice(anti_replays), member<&A::anti_replay>,
          "Replay protection. monotonic rejects an advert that is not newer than the last one; time also rejects one "
          "outside time_window.",
          "time", "2.4.0"),
    value("mode", choice(hmac_modes), member<&A::mode>,
          "enforce drops adverts without a trailer; permissive accepts them; receive-only accepts them and sends no "
          "trailer. An invalid trailer is always rejected.",
          "enforce", "2.4.0"),
});

}  // namespace

constexpr KeywordTable vmac_line{"vrrp_instance/use_vmac (line)", vmac_rows, "use_vmac"};
constexpr KeywordTable ipvlan_line{"vrrp_instance/use_ipvlan (line)", ipvlan_rows, "use_ipvlan"};
constexpr KeywordTable hmac_table{"vrrp_instance/auth_hmac", hmac_rows, "auth_hmac"};
constexpr KeywordTable extra_interfaces_line{
    .path = "garp_extra_if (line)", .rows = instance_extra_rows, .title = "garp_extra_if", .lacks = &lacks_interval};
constexpr KeywordTable default_extra_interfaces_line{.path = "vrrp_garp_extra_if (line)",
                                                     .rows = default_extra_rows,
                                                     .title = "vrrp_garp_extra_if",
                                                     .lacks = &lacks_interval};

}  // namespace sempervivum::parser
