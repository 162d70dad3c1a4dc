// vrrp_instance and its blocks.

#include <array>

#include "base/format.hpp"
#include "base/text.hpp"
#include "parser/model/defaults.hpp"
#include "parser/schema/suggest.hpp"
#include "parser/schema/tables.hpp"

namespace sempervivum::parser {

namespace {
using I = VrrpInstance;

constexpr auto states =
    std::to_array<Choice>({{"MASTER", int(InitialState::master)}, {"BACKUP", int(InitialState::backup)}});
constexpr auto auth_types = std::to_array<Choice>({{"PASS", int(AuthType::pass)}, {"AH", int(AuthType::ah)}});
constexpr auto old_checksums =
    std::to_array<Choice>({{"", int(OldUnicastChecksum::yes)}, {"never", int(OldUnicastChecksum::never)}});

constexpr auto authentication_rows = std::to_array<Keyword>({
    value("auth_type", choice(auth_types), member<&Authentication::type>,
          "PASS: a password in clear text. AH: IPsec AH, not recommended."),
    secret(value("auth_pass", word("PASSWORD"),
                 with_position<&Authentication::password, &Authentication::password_span>,
                 "The password; only its first 8 characters are used.")),
});
constexpr KeywordTable authentication_table{"vrrp_instance/authentication", authentication_rows, "authentication"};

/// The first version is kept. Version 2 is rejected after an IPv6 address.
bool read_version(void *object, Arguments &arguments, ReadContext &reading) {
  auto &instance = *static_cast<I *>(object);
  const auto *word = arguments.peek();
  std::optional<VrrpVersion> wanted;
  if (!read_value(arguments, reading, wanted)) return false;
  const bool differs = instance.version && instance.version != wanted;
  const bool ipv6 = wanted == VrrpVersion::v2 && deduced_family(instance) == base::Family::ipv6;
  if (!differs && !ipv6) {
    instance.version = wanted;
    return true;
  }
  reading.report_finding(FindingId::version_conflict, word->span,
                         differs ? "another version is set above; the first one is used"
                                 : "version 2 is ignored after an IPv6 address; version 3 is used",
                         differs ? "remove one of the two" : "use `version 3`");
  return false;
}
constexpr Binding version{&read_version, member<&I::version>.write};

bool is_other_word_for_backup(std::string_view word) {
  return word != "BACKUP" && (base::equal_ignoring_case(word, "BACKUP") || base::equal_ignoring_case(word, "SLAVE"));
}

/// `state BACKUP` does not override an earlier `state MASTER`.
bool read_state(void *object, Arguments &arguments, ReadContext &reading) {
  auto &state = static_cast<I *>(object)->state;
  const auto before = state;
  const bool has_value = !arguments.empty();
  if (has_value && is_other_word_for_backup(arguments.peek()->text)) {
    report_tolerated_word(*arguments.take(), "BACKUP", reading);
    state = InitialState::backup;
    return false;
  }
  if (!read_value(arguments, reading, state)) {
    // As in keepalived, an unknown word means BACKUP, also with priority 255.
    if (has_value) state = InitialState::backup;
    return false;
  }
  if (before != InitialState::master || state == before) return true;
  reading.report_finding(FindingId::state_conflict, arguments.last_span(),
                         "`state MASTER` is set above; this line is ignored", "remove one of the two");
  state = before;
  return true;
}

bool read_notify_deleted(void *object, Arguments &arguments, ReadContext &reading) {
  auto &deleted = static_cast<I *>(object)->notify_deleted;
  NotifyDeleted read;
  const bool bare = arguments.statement().find_first_of(" \t") == std::string_view::npos;
  if (!bare && !read_value(arguments, reading, read.command)) return false;
  deleted = std::move(read);
  return true;
}
bool write_notify_deleted(const void *object, const Keyword &keyword, std::string &out) {
  const auto &deleted = static_cast<const I *>(object)->notify_deleted;
  if (deleted && deleted->command) write_value(*deleted->command, keyword.takes, out);
  return deleted.has_value();
}
constexpr Binding notify_deleted{&read_notify_deleted, &write_notify_deleted};

constexpr Keyword timer_expired_row = value(
    "timer_expired_backup", exact(maybe(integer(1, 254))), default_if_bare<&I::timer_expired_backup, std::uint8_t{254}>,
    "With nopreempt: if a master was stalled for so long that a peer may have taken over, it listens for adverts "
    "before it continues. The argument is the highest priority of the peers, or else 254.",
    "off", "2.2.8");

constexpr Keyword extra_if_row = options("garp_extra_if", object<&I::garp_extra_if>, extra_interfaces_line,
                                         "Sends periodic GARPs on VMACs, so that switches keep their MAC addresses.");

/// A flag that clears its opposite, so that the last of the two wins.
template <auto Member, auto Opposite>
constexpr Binding exclusive_flag{
    [](void *object, Arguments &arguments, ReadContext &reading) {
      if (member_of<Opposite>(object))
        reading.report_finding(FindingId::superseded_setting, arguments.end_span(),
                               base::format("`{}` overrides its opposite above; the last one is used", reading.name()),
                               "remove one of the two");
      member_of<Opposite>(object) = false;
      return member_of<Member>(object) = true;
    },
    member<Member>.write};

/// An invalid value sets the member to `Otherwise`, even if an earlier line set it.
template <auto Member, auto Otherwise>
constexpr Binding reset_on_error{[](void *object, Arguments &arguments, ReadContext &reading) {
                                   auto &value = member_of<Member>(object);
                                   const bool good = read_value(arguments, reading, value);
                                   if (!good) value = typename std::decay_t<decltype(value)>::value_type{Otherwise};
                                   return good;
                                 },
                                 member<Member>.write};

constexpr std::uint8_t default_priority = 100;

constexpr auto instance_rows = std::to_array<Keyword>({
    name_row<I>("Name of the instance."),
    value("state", choice(states), {&read_state, member<&I::state>.write},
          "MASTER disables nopreempt and preempt_delay, and implies priority 255 if no priority is set. With "
          "priority 255 it makes the instance master at its start; otherwise the priorities decide in an election.",
          "(MASTER with priority 255, else BACKUP)"),
    value("interface", interface_name(), member<&I::interface>,
          "Interface for sending and receiving adverts; required unless unicast_src_ip is set."),
    in_adverts(value("virtual_router_id", exact(integer(1, 255, "VRID")), member<&I::virtual_router_id>,
                     "VRID, which identifies the virtual router on its network; required, and the same on all nodes.")),
    value("priority", exact(integer(1, 255)), reset_on_error<&I::priority, default_priority>,
          "The node with the highest priority becomes master. 255 is reserved for the address owner.",
          "(100; 255 with state MASTER)"),
    in_adverts(
        value("version", choice(versions), version, "VRRP version; IPv6 needs 3.", "(vrrp_version; 3 for IPv6)")),
    in_adverts(value("advert_int", exact(seconds(10'000, 255'000'000)), member<&I::advert_int>,
                     "Interval between adverts. Version 2 takes whole seconds, version 3 hundredths up to 40.95.",
                     "1")),
    flag("nopreempt", exclusive_flag<&I::nopreempt, &I::preempt>,
         "Disables preemption: this node does not take over from a master with a lower priority, so there is no "
         "automatic failback."),
    flag("preempt", exclusive_flag<&I::preempt, &I::nopreempt>,
         "Takes over from a master with a lower priority. This is the default, and the opposite of nopreempt."),
    value("preempt_delay", exact(seconds(0, 1'000'000'000)), member<&I::preempt_delay>,
          "Delay before taking over from a master with a lower priority.", "0"),

    in_adverts(items(
        "virtual_ipaddress", object<&I::virtual_ipaddress>, virtual_address_table,
        "The virtual IP addresses (VIPs) that the master holds. All must be of one family. They are listed in the "
        "adverts.")),
    items("virtual_ipaddress_excluded", object<&I::virtual_ipaddress_excluded>, virtual_address_table,
          "Additional VIPs, of either family, that are not listed in the adverts."),
    value("no_virtual_ipaddress", nothing(), member<&I::no_virtual_ipaddress>,
          "Declares that the instance intentionally has no VIPs.", {}, "2.2.8"),
    flag("promote_secondaries", member<&I::promote_secondaries>,
         "Sets promote_secondaries on the interface: other addresses survive the removal of a primary one."),
    in_adverts(block("authentication", object<&I::authentication>, authentication_table,
                     "VRRPv2 authentication. It protects only against misconfiguration.")),

    since("2.4.0", in_adverts(block(
                       "auth_hmac", object<&I::auth_hmac>, hmac_table,
                       "Authenticates adverts with an HMAC-SHA256 trailer. It replaces the authentication block."))),
    items("virtual_routes", object<&I::virtual_routes>, route_line,
          "Routes that the master installs, in the syntax of ip-route(8)."),
    items("virtual_rules", object<&I::virtual_rules>, rule_line,
          "Routing rules that the master installs, in the syntax of ip-rule(8)."),

    in_adverts(items("unicast_peer", object<&I::unicast_peer>, unicast_peer_line,
                     "Sends adverts to these peers by unicast instead of to the multicast group.")),
    in_adverts(
        value("unicast_src_ip", address(), member<&I::unicast_src_ip>,
              "Source address of unicast adverts. It must be on an interface, or be covered by a route of type local.",
              "(the first address of the interface)")),
    value("mcast_src_ip", address(), member<&I::mcast_src_ip>, "Source address of multicast adverts.",
          "(the first address of the interface)"),
    in_adverts(value("mcast_dst_ip", address(), member<&I::mcast_dst_ip>, "Multicast group of the adverts.",
                     "(vrrp_mcast_group4 or vrrp_mcast_group6)")),
    decides_check(flag("track_src_ip", member<&I::track_src_ip>,
                       "Enters FAULT state while the configured source address is not on the interface.")),
    in_adverts(flag("check_unicast_src", member<&I::check_unicast_src>,
                    "Drops unicast adverts that do not come from a peer.")),
    flag("unicast_fault_no_peer", member<&I::unicast_fault_no_peer>,
         "Enters FAULT state if no unicast peer is configured."),
    in_adverts(value("unicast_ttl", exact(integer(0, 255, "TTL")), member<&I::unicast_ttl>,
                     "TTL or hop limit of unicast adverts.", "(255; 64 for IPv6)")),
    in_adverts(value(
        "old_unicast_checksum", maybe(choice(old_checksums)), member<&I::old_unicast_checksum>,
        "Calculates VRRPv3 unicast checksums as keepalived did before 1.3.6. The value never disables the automatic "
        "detection of such peers.")),
    in_adverts(value("v3_checksum_as_v2", boolean(), member<&I::v3_checksum_as_v2>,
                     "VRRPv3 checksums over IPv4 leave out the pseudo header.", "(v3_checksum_as_v2 of global_defs)",
                     "2.2.8")),
    value("skip_check_adv_addr", boolean(), member<&I::skip_check_adv_addr>,
          "Does not check the VIPs in an advert that has the same sender as the previous one.",
          "(vrrp_skip_check_adv_addr)"),
    in_adverts(blocks_vips(value(
        "strict_mode", boolean(), member<&I::strict_mode>,
        "Enforces the VRRP standard. The VIPs then stop answering, also to ping, unless the instance has priority "
        "255, or version 3 and accept.",
        "(vrrp_strict)"))),
    in_adverts(flag("native_ipv6", member<&I::native_ipv6>, "Uses IPv6 even if the instance has no IPv6 address.")),

    decides_check(items("track_interface", object<&I::track_interface>, track_interface_line,
                        "Interfaces that must be up, or whose state changes the priority.")),
    decides_check(items("track_script", object<&I::track_script>, track_script_line,
                        "vrrp_scripts that must succeed, or whose result changes the priority.")),
    decides_check(
        items("track_file", object<&I::track_file>, track_file_line, "track_files whose value changes the priority.")),
    decides_check(items("track_process", object<&I::track_process>, track_process_line,
                        "vrrp_track_processes that must run, or whose state changes the priority.")),
    decides_check(items("track_bfd", object<&I::track_bfd>, track_bfd_line,
                        "bfd_instances that must be up, or whose state changes the priority.")),
    extension(flag("fast_takeover", member<&I::fast_takeover>,
                   "Fails over as soon as BFD detects the loss of the master, without waiting for missed adverts.")),
    decides_check(flag("dont_track_primary", member<&I::dont_track_primary>,
                       "Does not enter FAULT state when the instance's own interface goes down.")),

    value("garp_master_delay", whole_seconds(0, timer_limit), member<&I::garp_master_delay>,
          "Delay before the second burst of gratuitous ARPs (GARPs) after becoming master; 0 disables it.",
          "(vrrp_garp_master_delay)"),
    value("garp_master_repeat", integer(0, uint32_limit), reset_on_error<&I::garp_master_repeat, 1U>,
          "Number of GARPs per VIP in a burst.", "(vrrp_garp_master_repeat)"),
    value("garp_master_refresh", whole_seconds(0, uint32_limit), member<&I::garp_master_refresh>,
          "Interval between GARP refreshes while master; 0 disables them.", "(vrrp_garp_master_refresh)"),
    value("garp_master_refresh_repeat", integer(0, uint32_limit), member<&I::garp_master_refresh_repeat>,
          "Number of GARPs per VIP in a refresh.", "(vrrp_garp_master_refresh_repeat)"),
    value("garp_lower_prio_delay", whole_seconds(0, timer_limit), reset_on_error<&I::garp_lower_prio_delay, 0>,
          "Delay before the second GARP burst after the master receives an advert with a lower priority.",
          "(vrrp_garp_lower_prio_delay)"),
    value("garp_lower_prio_repeat", integer(0, int32_limit), member<&I::garp_lower_prio_repeat>,
          "Number of GARPs per VIP after the master receives an advert with a lower priority.",
          "(vrrp_garp_lower_prio_repeat)"),
    value("down_timer_adverts", integer(1, 100), member<&I::down_timer_adverts>,
          "Number of missed adverts after which the master counts as down.", "(vrrp_down_timer_adverts)"),
    value("lower_prio_no_advert", boolean(), member<&I::lower_prio_no_advert>,
          "A master does not answer an advert of lower priority with one of its own.", "(vrrp_lower_prio_no_advert)"),
    value("higher_prio_send_advert", boolean(), member<&I::higher_prio_send_advert>,
          "A master sends one more advert before it yields to a higher priority.", "(vrrp_higher_prio_send_advert)"),
    value("owner_ignore_adverts", boolean(), member<&I::owner_ignore_adverts>,
          "An address owner ignores received adverts, as the standard requires.", "(vrrp_owner_ignore_adverts)",
          "2.3.3"),
    timer_expired_row,
    since("2.3.2", alias("thread_timer_expired", timer_expired_row)),

    notify_row("notify_master", member<&I::notify, &NotifyScripts::notify_master>,
               "Script to run when the instance becomes master."),
    notify_row("notify_backup", member<&I::notify, &NotifyScripts::notify_backup>,
               "Script to run when the instance becomes backup."),
    notify_row("notify_fault", member<&I::notify, &NotifyScripts::notify_fault>,
               "Script to run when the instance enters FAULT state."),
    notify_row("notify_stop", member<&I::notify, &NotifyScripts::notify_stop>, "Script to run when VRRP stops."),
    notify_row("notify", member<&I::notify, &NotifyScripts::notify>,
               "Script to run on every state change, with four more arguments: INSTANCE, the name, the state and the "
               "priority."),
    once(value("notify_deleted", maybe(command_as()), notify_deleted,
               "Script to run when a reload removes the instance. Without a script, it only changes the reported state "
               "to DELETED.")),
    notify_row("notify_master_rx_lower_pri", member<&I::notify_master_rx_lower_pri>,
               "Script to run when the master receives an advert with a lower priority."),
    value("smtp_alert", boolean(), member<&I::smtp_alert>, "Sends email on state changes.",
          "(smtp_alert_vrrp, else smtp_alert, else false)"),
    value("notify_priority_changes", boolean(), member<&I::notify_priority_changes>,
          "Writes changes of priority to the FIFOs.", "(vrrp_notify_priority_changes)"),

    options("use_vmac", object<&I::use_vmac>, vmac_line,
            "Uses a VMAC: a macvlan interface with the virtual router's MAC address."),
    once(options("use_ipvlan", object<&I::use_ipvlan>, ipvlan_line,
                 "Sends adverts from an ipvlan interface that has its own address.")),
    flag("use_vmac_addr", member<&I::use_vmac_addr>, "Also uses VMACs for the VIPs on other interfaces."),
    flag("vmac_xmit_base", member<&I::vmac_xmit_base>, "Sends adverts on the base interface instead of the VMAC."),
    once(value("vrf", interface_name(), member<&I::vrf>,
               "VRF for sending and receiving adverts if the instance has no interface.")),
    flag("accept", exclusive_flag<&I::accept, &I::no_accept>,
         "Accepts packets addressed to the VIPs. This is the default except in strict mode."),
    blocks_vips(flag("no_accept", exclusive_flag<&I::no_accept, &I::accept>,
                     "Drops packets addressed to the VIPs, unless this node is the address owner.")),
    extra_if_row,
    deprecated_alias("vmac_garp_intvl", extra_if_row),
    needless(deprecated(flag("linkbeat_use_polling", member<&I::linkbeat_use_polling>,
                             "Polls the link state of the interface; use linkbeat_interfaces."),
                        "remove it: its successor `linkbeat_interfaces` is not needed either"),
             nothing_polled),
    deprecated(value("lvs_sync_daemon_interface", interface_name(), member<&I::lvs_sync_daemon_interface>,
                     "Interface of the IPVS synchronisation; use lvs_sync_daemon of global_defs."),
               "use `lvs_sync_daemon INTERFACE inst INSTANCE id 0` in global_defs"),
    needless(value("debug", integer(0, 4, "LEVEL"), member<&I::debug>, "Debug level; has no effect."),
             "instances have no debug level"),
    no_extra_words(
        missing_not_fatal(value("kernel_rx_buf_size", exact(integer(0, uint32_limit, "BYTES")),
                                member<&I::kernel_rx_buf_size>, "Receive buffer size of the instance's socket."))),
});

}  // namespace

constexpr KeywordTable vrrp_instance_table{"vrrp_instance", instance_rows, "vrrp_instance"};

}  // namespace sempervivum::parser
