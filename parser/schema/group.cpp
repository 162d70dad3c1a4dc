// virtual_server_group, SSL and bfd_instance.
#include <array>

#include "parser/schema/tables.hpp"
#include "parser/schema/values_checker.hpp"

namespace sempervivum::parser {

namespace {

using B = BfdInstance;

// virtual_server_group.

constexpr Binding entry{[](void *object, Arguments &arguments, ReadContext &reading) {
                          return read_value(arguments, reading, *static_cast<GroupEntry *>(object));
                        },
                        [](const void *object, const Keyword &, std::string &out) {
                          out += static_cast<const GroupEntry *>(object)->text;
                          return true;
                        }};
constexpr auto entry_rows = std::to_array<Keyword>({
    positional(value("ENTRY", special("ADDRESS[-LAST|/LENGTH] [PORT]|fwmark MARK [inet|inet6]"), entry,
                     "Addresses with a port, or a firewall mark.")),
});
constexpr KeywordTable entry_line{"virtual_server_group/ (line)", entry_rows, "virtual_server_group"};

constexpr auto group_rows = std::to_array<Keyword>({
    name_row<VirtualServerGroup>("Name of the group."),
    fallback(items("ENTRY", object<&VirtualServerGroup::entries>, entry_line,
                   "The addresses and firewall marks of the group, one per line.")),
});

// SSL.

using L = SslSettings;
constexpr auto ssl_rows = std::to_array<Keyword>({
    missing_not_fatal(last(secret(value("password", word("PASSWORD"), member<&L::password>, "Password of the key.")))),
    missing_not_fatal(last(value("ca", path(), member<&L::ca>,
                                 "File with CA certificates. The certificate of the server is not verified."))),
    missing_not_fatal(last(value("certificate", path(), member<&L::certificate>, "Client certificate file."))),
    missing_not_fatal(last(value("key", path(), member<&L::key>, "Private key file of the client certificate."))),
});

// bfd_instance.

constexpr Argument milliseconds(std::int64_t min) {
  return exact({Argument::Kind::decimal, "MILLISECONDS", min * 1000, 4'294'967'000, 3});
}
/// Reads milliseconds with three places as microseconds. The generic reader would treat the decimal as seconds.
template <auto Member>
constexpr Binding milli{
    [](void *object, Arguments &arguments, ReadContext &reading) {
      const auto number = read_number(arguments, reading);
      if (number) static_cast<B *>(object)->*Member = std::chrono::microseconds{*number};
      return number.has_value();
    },
    [](const void *object, const Keyword &keyword, std::string &out) {
      const auto micro = std::chrono::duration_cast<std::chrono::microseconds>(static_cast<const B *>(object)->*Member);
      write_number(micro.count(), keyword.takes, out);
      return true;
    }};

/// Reads an address with an optional %INTERFACE, which a link-local neighbour needs.
constexpr Binding neighbor{[](void *object, Arguments &arguments, ReadContext &reading) {
                             const auto *word = arguments.peek();
                             const auto zone = word != nullptr ? word->text.find('%') : std::string::npos;
                             if (zone == std::string::npos)
                               return member<&B::neighbor_ip>.read(object, arguments, reading);
                             auto address = *arguments.take();
                             static_cast<B *>(object)->neighbor_interface = address.text.substr(zone + 1);
                             address.text = address.text.substr(0, zone);
                             Arguments alone{std::span{&address, 1}, arguments.statement(), arguments.line()};
                             return member<&B::neighbor_ip>.read(object, alone, reading);
                           },
                           [](const void *object, const Keyword &keyword, std::string &out) {
                             const auto &interface = static_cast<const B *>(object)->neighbor_interface;
                             const bool written = member<&B::neighbor_ip>.write(object, keyword, out);
                             if (written && !interface.empty()) out += '%' + interface;
                             return written;
                           }};

constexpr Keyword neighbor_row =
    value("neighbor_ip", address(), neighbor,
          "Address of the neighbour; required. Give a link-local address with its interface: fe80::1%eth0.");
constexpr Keyword ttl_row =
    value("ttl", exact(integer(1, 255, "TTL")), member<&B::ttl>,
          "TTL or hop limit of sent packets. Received packets must have at least this value minus max_hops.",
          "(255; 64 is accepted from an IPv6 neighbour)");

constexpr auto bfd_rows = std::to_array<Keyword>({
    name_row<B>("Name of the session.", 31),
    value("source_ip", address(), member<&B::source_ip>, "Local address of the session."),
    neighbor_row,
    alias("neighbour_ip", neighbor_row),
    value("min_rx", milliseconds(1), milli<&B::min_rx>, "Required minimum receive interval.", "10"),
    value("min_tx", milliseconds(1), milli<&B::min_tx>, "Desired minimum transmit interval.", "10"),
    value("idle_tx", milliseconds(1000), milli<&B::idle_tx>, "Transmit interval while the session is down.", "1000"),
    value("multiplier", exact(integer(1, 255)), member<&B::multiplier>,
          "Number of missed packets after which the session is down.", "5"),
    flag("passive", member<&B::passive>, "Waits for the neighbour to start the session."),
    ttl_row,
    alias("hoplimit", ttl_row),
    value("max_hops", exact(integer(-1, 255)), member<&B::max_hops>,
          "Maximum number of hops of a received packet; -1 disables the check.", "0"),
    value("multihop", boolean(), member<&B::multihop>, "Uses multihop BFD (RFC 5883).", "false", "2.2.8"),
    value("weight", weight(253), member<&B::weight>,
          "A positive weight is added to the priority of tracking instances while the session is up, a negative one "
          "while it is down. With 0, they enter FAULT state while it is down.",
          "0"),
    flag("vrrp", member<&B::vrrp>, "Reports the session state to VRRP only."),
    flag("checker", member<&B::checker>, "Reports the session state to virtual servers only."),
});

}  // namespace

constexpr KeywordTable virtual_server_group_table{"virtual_server_group", group_rows, "virtual_server_group"};
constexpr KeywordTable ssl_table{"SSL", ssl_rows, "SSL"};
constexpr KeywordTable bfd_table{"bfd_instance", bfd_rows, "bfd_instance"};

}  // namespace sempervivum::parser
