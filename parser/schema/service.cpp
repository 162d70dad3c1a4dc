// virtual_server and real_server.

#include <algorithm>
#include <array>

#include "base/format.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/schema/tables.hpp"
#include "parser/schema/values_checker.hpp"

namespace sempervivum::parser {

namespace {

using M = ForwardingMethod;
using Virtual = VirtualServer;
using Real = RealServer;
using T = CheckTiming;
using Flags = SchedulerFlags;

constexpr auto methods =
    std::to_array<Choice>({{"NAT", int(M::Kind::nat)}, {"DR", int(M::Kind::dr)}, {"TUN", int(M::Kind::tun)}});
constexpr auto tunnels =
    std::to_array<Choice>({{"ipip", int(M::Tunnel::ipip)}, {"gue", int(M::Tunnel::gue)}, {"gre", int(M::Tunnel::gre)}});
constexpr auto families =
    std::to_array<Choice>({{"inet", int(base::Family::ipv4)}, {"inet6", int(base::Family::ipv6)}});
constexpr auto protocols =
    std::to_array<Choice>({{"TCP", int(Protocol::tcp)}, {"UDP", int(Protocol::udp)}, {"SCTP", int(Protocol::sctp)}});
constexpr auto schedulers = [] {
  std::array<Choice, scheduler_names.size()> choices{};
  for (std::size_t at = 0; at < choices.size(); ++at) choices[at] = {scheduler_names[at], static_cast<int>(at)};
  return choices;
}();

// Values.

constexpr Binding any_service{[](void *object, Arguments &arguments, ReadContext &reading) {
                                return read_service(arguments, reading, static_cast<Virtual *>(object)->service);
                              },
                              member<&Virtual::service>.write};

constexpr std::uint32_t default_persistence = 360;

/// An IPv4 netmask, or the length of an IPv6 prefix.
bool is_granularity(std::string_view text, const Virtual &server) {
  constexpr std::int64_t longest_prefix = 128;
  const auto length = read_integer(text);
  if (length.quality == Number::Quality::good) return length.value >= 1 && length.value <= longest_prefix;
  const auto netmask = base::IpAddress::parse(text);
  const bool by_address = server.service.kind == Service::Kind::address;
  const bool ipv6 = (by_address ? server.service.address.family() : server.ip_family) == base::Family::ipv6;
  return netmask && netmask->family() == base::Family::ipv4 && !ipv6;
}

constexpr Binding granularity{
    [](void *object, Arguments &arguments, ReadContext &reading) {
      auto &server = *static_cast<Virtual *>(object);
      const auto *word = arguments.peek();
      std::string given;
      if (!read_value(arguments, reading, given)) return false;
      if (!is_granularity(given, server)) {
        reading.report_finding(
            FindingId::bad_value, word->span,
            base::format("`{}` is neither the netmask of an IPv4 service nor a prefix length", given));
        return false;
      }
      server.persistence_granularity = std::move(given);
      if (!server.persistence_timeout) server.persistence_timeout = default_persistence;
      return true;
    },
    member<&Virtual::persistence_granularity>.write};

constexpr auto method_rows = std::to_array<Keyword>({
    positional(value("METHOD", choice(methods), member<&M::kind>, "NAT, direct routing or a tunnel.")),
    value("type", choice(tunnels), member<&M::type>, "The kind of tunnel.", "ipip"),
    value("port", integer(1, 65535, "PORT"), member<&M::port>, "Destination port of GUE."),
    mark<&M::checksum, M::Checksum::nocsum>("nocsum", "Tunnel packets have no checksum."),
    mark<&M::checksum, M::Checksum::csum>("csum", "Tunnel packets have a checksum."),
    mark<&M::checksum, M::Checksum::remcsum>("remcsum", "Remote checksum offload (GUE)."),
});

constexpr KeywordTable method_line{"virtual_server/lb_kind (line)", method_rows, "lb_kind"};

constexpr Keyword method(std::string_view name, ObjectBinding opens, std::string_view otherwise) {
  auto row = options(name, opens, method_line, "Forwarding method.");
  row.otherwise = otherwise;
  return row;
}

constexpr Keyword check_timing(std::string_view name, std::int64_t min, Binding fills, std::string_view help,
                               std::string_view otherwise) {
  return decides_check(value(name, seconds(min, name == "connect_timeout" ? timer_limit_micro : delay_limit_micro),
                             fills, help, otherwise));
}

// real_server.

constexpr auto real_rows = std::to_array<Keyword>({
    positional(value("ADDRESS [PORT]", special("ADDRESS [PORT]"), member<&Real::service>,
                     "Address of the real server. The port defaults to the virtual server's.")),
    value("weight", integer(0, int32_limit), member<&Real::weight>,
          "Weight of the server, which sets its share of the connections.", "(the virtual server's)"),
    method("lvs_method", object<&Real::lvs_method>, "(lb_kind)"),
    value("uthreshold", integer(0, uint32_limit), member<&Real::uthreshold>,
          "Upper connection threshold: at this number the server gets no new connections."),
    value("lthreshold", integer(0, uint32_limit), member<&Real::lthreshold>,
          "Lower connection threshold: below this number the server gets new connections again."),
    value("inhibit_on_failure", boolean(), member<&Real::inhibit_on_failure>,
          "A failed server gets weight 0 instead of being removed.", "(the virtual server's)"),
    notify_row("notify_up", member<&Real::notify_up>, "Script to run when the server comes up."),
    notify_row("notify_down", member<&Real::notify_down>, "Script to run when the server goes down."),
    decides_check(value("alpha", boolean(), member<&Real::alpha>,
                        "The server's checks count as failed until they first succeed.", "(the virtual server's)")),
    decides_check(value("retry", exact(integer(1, uint32_limit)), member<&Real::timing, &T::retry>,
                        "Number of retries before a check counts as failed.", "(the virtual server's)")),
    check_timing("delay_before_retry", 0, member<&Real::timing, &T::delay_before_retry>, "Delay before a retry.",
                 "(the virtual server's)"),
    check_timing("warmup", 0, member<&Real::timing, &T::warmup>, "Maximum random delay before the first check.",
                 "(the virtual server's)"),
    check_timing("connect_timeout", 1, member<&Real::timing, &T::connect_timeout>, "Connection timeout.",
                 "(the virtual server's)"),
    check_timing("delay_loop", 1, member<&Real::timing, &T::delay_loop>, "Interval between checks.",
                 "(the virtual server's)"),
    value("smtp_alert", boolean(), member<&Real::smtp_alert>, "Sends email when the server goes up or down.",
          "(smtp_alert_checker, else smtp_alert, else true)"),
    missing_not_fatal(decides_check(value("virtualhost", word("HOST"), member<&Real::virtualhost>,
                                          "Host header for the server's HTTP checks.", "(the virtual server's)"))),
    no_extra_words(
        missing_not_fatal(value("snmp_name", word("NAME"), member<&Real::snmp_name>, "Name reported in SNMP."))),
    decides_check(
        block("MISC_CHECK", object<&Real::misc_check>, misc_check_table, "Health check that runs a program.")),
    decides_check(block("SMTP_CHECK", object<&Real::smtp_check>, smtp_check_table,
                        "Health check that sends HELO to an SMTP server.")),
    decides_check(
        block("TCP_CHECK", object<&Real::tcp_check>, tcp_check_table, "Health check that opens a TCP connection.")),
    decides_check(block("PING_CHECK", object<&Real::ping_check>, ping_check_table,
                        "Health check that sends ICMP echo requests.")),
    decides_check(
        block("UDP_CHECK", object<&Real::udp_check>, udp_check_table, "Health check that sends a UDP packet.")),
    decides_check(block("HTTP_GET", object<&Real::http_get>, http_get_table, "Health check that sends HTTP requests.")),
    decides_check(block("SSL_GET", object<&Real::ssl_get>, ssl_get_table, "Health check that sends HTTPS requests.")),
    decides_check(
        block("DNS_CHECK", object<&Real::dns_check>, dns_check_table, "Health check that sends a DNS query.")),
    decides_check(block("FILE_CHECK", object<&Real::file_check>, file_check_table,
                        "Health check that takes the weight from a file.")),
    decides_check(block("BFD_CHECK", object<&Real::bfd_check>, bfd_check_table,
                        "Health check that follows the state of a BFD session.")),
});
constexpr KeywordTable real_server_table{"virtual_server/real_server", real_rows, "real_server"};

// virtual_server.

/// A flag of the scheduler sh or mh. It is accepted only after that scheduler has been selected.
template <auto Flag, Scheduler Owner>
constexpr Binding scheduler_flag{
    [](void *object, Arguments &arguments, ReadContext &reading) {
      auto &server = *static_cast<Virtual *>(object);
      if (server.lb_algo == Owner) return server.flags.*Flag = true;
      const bool hashes = server.lb_algo == Scheduler::sh || server.lb_algo == Scheduler::mh;
      reading.report_finding(hashes ? FindingId::ignored_value : FindingId::service_conflict, arguments.end_span(),
                             base::format("`{}` is ignored unless it comes after `lb_algo {}`", reading.name(),
                                          reading.name().substr(0, 2)));
      return false;
    },
    member<&Virtual::flags, Flag>.write};

constexpr Keyword scheduler_row =
    value("lb_algo", choice(schedulers), member<&Virtual::lb_algo>, "IPVS scheduling algorithm.", "wlc");
constexpr Keyword kind_row = method("lb_kind", object<&Virtual::lb_kind>, "NAT");

constexpr auto virtual_rows = std::to_array<Keyword>({
    positional(value("SERVICE", special("ADDRESS [PORT]|fwmark MARK|group NAME"), any_service,
                     "The service: an address, a firewall mark or a virtual_server_group.")),
    value("ip_family", choice(families), member<&Virtual::ip_family>, "Address family of a firewall mark service.",
          "(that of the real servers)"),
    decides_check(value("retry", exact(integer(1, uint32_limit)), member<&Virtual::timing, &T::retry>,
                        "Number of retries before a check counts as failed.", "(1; DNS_CHECK 3; MISC_CHECK 0)")),
    check_timing("delay_before_retry", 0, member<&Virtual::timing, &T::delay_before_retry>, "Delay before a retry.",
                 "(1; HTTP_GET and SSL_GET 3; DNS_CHECK delay_loop)"),
    check_timing("warmup", 0, member<&Virtual::timing, &T::warmup>, "Maximum random delay before the first check.",
                 "(delay_loop)"),
    check_timing("connect_timeout", 1, member<&Virtual::timing, &T::connect_timeout>, "Connection timeout.", "5"),
    check_timing("delay_loop", 1, member<&Virtual::timing, &T::delay_loop>, "Interval between checks.", "60"),
    flag("inhibit_on_failure", member<&Virtual::inhibit_on_failure>,
         "Failed servers get weight 0 instead of being removed."),
    scheduler_row,
    alias("lvs_sched", scheduler_row),
    needless(flag("hashed", member<&Virtual::flags, &Flags::hashed>, "Scheduler flag: hashed entries."),
             "the kernel always hashes every service"),
    flag("ops", member<&Virtual::flags, &Flags::ops>, "One-packet scheduling; UDP only."),
    flag("flag-1", member<&Virtual::flags, &Flags::flag_1>, "Scheduler flag 1."),
    flag("flag-2", member<&Virtual::flags, &Flags::flag_2>, "Scheduler flag 2."),
    flag("flag-3", member<&Virtual::flags, &Flags::flag_3>, "Scheduler flag 3."),
    flag("sh-port", scheduler_flag<&Flags::sh_port, Scheduler::sh>, "Scheduler sh hashes the port too."),
    flag("sh-fallback", scheduler_flag<&Flags::sh_fallback, Scheduler::sh>,
         "Scheduler sh picks another server if the selected one is unavailable."),
    flag("mh-port", scheduler_flag<&Flags::mh_port, Scheduler::mh>, "Scheduler mh hashes the port too."),
    flag("mh-fallback", scheduler_flag<&Flags::mh_fallback, Scheduler::mh>,
         "Scheduler mh picks another server if the selected one is unavailable."),
    kind_row,
    alias("lvs_method", kind_row),
    value("persistence_engine", word("NAME", 16), member<&Virtual::persistence_engine>,
          "Persistence engine, such as sip."),
    zero_is_default(value("persistence_timeout", exact(maybe(integer(1, 2678400, "SECONDS"))),
                          default_if_bare<&Virtual::persistence_timeout, default_persistence>,
                          "Sends a client's connections to the same real server for this time. Without a value: 360.",
                          "(none; 360 for a service of all ports)")),
    value("persistence_granularity", word("NETMASK|LENGTH"), granularity,
          "Clients within a network of this size count as one client for persistence."),
    value("protocol", any_case(protocols), member<&Virtual::protocol>, "The service's protocol.", "UDP"),
    value("drain_timeout", seconds(0, delay_limit_micro), member<&Virtual::drain_timeout>,
          "A real server that a reload removes keeps its connections, and gets no new ones, for this long. It has no "
          "effect with dh, nor with sh or mh without their fallback flag.",
          "0", ""),
    flag("ha_suspend", member<&Virtual::ha_suspend>, "Suspends the checks while the VIP is not on this node."),
    value("smtp_alert", boolean(), member<&Virtual::smtp_alert>, "Sends email when quorum is gained or lost.",
          "(smtp_alert_checker, else smtp_alert, else false)"),
    missing_not_fatal(decides_check(
        value("virtualhost", word("HOST"), member<&Virtual::virtualhost>, "Host header for HTTP checks."))),
    no_extra_words(
        missing_not_fatal(value("snmp_name", word("NAME"), member<&Virtual::snmp_name>, "Name reported in SNMP."))),
    decides_check(
        flag("alpha", member<&Virtual::alpha>, "Real servers count as down until their checks first succeed.")),
    flag("omega", member<&Virtual::omega>, "Runs quorum_down and notify_down at shutdown."),
    notify_row("quorum_up", member<&Virtual::quorum_up>, "Script to run when quorum is gained."),
    notify_row("quorum_down", member<&Virtual::quorum_down>, "Script to run when quorum is lost."),
    value("quorum", integer(1, uint32_limit), member<&Virtual::quorum>,
          "Total weight of healthy real servers that the service needs to be up.", "1"),
    value("hysteresis", integer(0, uint32_limit), member<&Virtual::hysteresis>,
          "Quorum is gained at a total weight of quorum plus this value, and lost below quorum minus this value.", "0"),
    value("weight", integer(1, int32_limit), member<&Virtual::weight>, "Default weight of the real servers.", "1"),
    value("sorry_server", special("ADDRESS [PORT]"), member<&Virtual::sorry_server>,
          "Fallback server that receives the traffic while quorum is lost."),
    flag("sorry_server_inhibit", member<&Virtual::sorry_server_inhibit>,
         "The sorry server gets weight 0 instead of being removed."),
    method("sorry_server_lvs_method", object<&Virtual::sorry_server_lvs_method>, "(lb_kind)"),
    block("real_server", object<&Virtual::real_server>, real_server_table, "A server behind the service."),
});

}  // namespace

constexpr KeywordTable virtual_server_table{"virtual_server", virtual_rows, "virtual_server"};

}  // namespace sempervivum::parser
