// The top-level keywords.
#include <array>

#include "parser/schema/tables.hpp"

namespace sempervivum::parser {

namespace {

using P = ProcessSettings;

constexpr Keyword track_file_row = decides_check(block("track_file", object<&Config::track_files>, track_file_table,
                                                       "A file with a number that adjusts priorities."));

/// The rows are in dump order: definitions come before the blocks that refer to them.
constexpr auto root_rows = std::to_array<Keyword>({
    missing_not_fatal(once(value("net_namespace", word("NAME"), member<&Config::process, &P::net_namespace>,
                                 "Network namespace to run in."))),
    missing_not_fatal(once(value("instance", word("NAME"), member<&Config::process, &P::instance>,
                                 "Name of this keepalived, for pid files and the log."))),
    flag("use_pid_dir", member<&Config::process, &P::use_pid_dir>, "Puts the pid files into their own directory."),
    value("child_wait_time", exact(whole_seconds(0, uint32_limit)), member<&Config::process, &P::child_wait_time>,
          "Timeout for the child processes to exit at shutdown. The wait for notify scripts does not count.", "5"),
    needless(flag("linkbeat_use_polling", member<&Config::process, &P::linkbeat_use_polling>,
                  "Polls the link state of interfaces."),
             nothing_polled),
    once(value("net_namespace_ipvs", maybe(word("[NAME]")), member<&Config::process, &P::net_namespace_ipvs>,
               "Network namespace for IPVS. Without a name: the namespace of process 1.")),
    needless(flag("namespace_with_ipsets", member<&Config::process, &P::namespace_with_ipsets>,
                  "Uses ipsets even in a network namespace."),
             "nftables is used, which is separate in each namespace"),
    block("global_defs", object<&Config::global>, global_table, "Global settings and defaults."),
    decides_check(
        block("vrrp_script", object<&Config::scripts>, script_table, "A health check script that runs periodically.")),

    track_file_row,
    discouraged_alias("vrrp_track_file", track_file_row),
    decides_check(block("vrrp_track_process", object<&Config::track_processes>, track_process_table,
                        "A process to monitor; whether it runs affects the instances that track it.")),
    block("garp_group", object<&Config::garp_groups>, garp_group_table,
          "Interfaces that share one rate limit for gratuitous ARPs (GARPs)."),

    unique(decides_check(block("bfd_instance", object<&Config::bfd_instances>, bfd_table,
                               "A BFD session, which detects the loss of a neighbour within milliseconds."))),
    last(decides_check(block("SSL", object<&Config::ssl>, ssl_table, "Keys and certificates of SSL_GET checks."))),
    no_extra_words(block("virtual_server_group", object<&Config::virtual_server_groups>, virtual_server_group_table,
                         "A group of addresses that form one virtual server.")),
    block("virtual_server", object<&Config::virtual_servers>, virtual_server_table, "A load-balanced service."),
    silent(items("interface_up_down_delays", object<&Config::interface_delays>, interface_delay_line,
                 "Debounce times: how long a link state change must last before it takes effect.")),
    needless(items("linkbeat_interfaces", object<&Config::linkbeat_interfaces>, linkbeat_line,
                   "Interfaces whose link state is polled."),
             nothing_polled),
    missing_not_fatal(
        unique(block("vrrp_instance", object<&Config::instances>, vrrp_instance_table, "A virtual router."))),
    missing_not_fatal(unique(block("vrrp_sync_group", object<&Config::sync_groups>, sync_group_table,
                                   "Virtual routers that change state together."))),
    missing_not_fatal(unique(block("track_group", object<&Config::track_groups>, track_group_table,
                                   "A group of instances that track static addresses, routes and rules."))),
    items("static_ipaddress", object<&Config::static_addresses>, static_address_table,
          "Addresses that are configured regardless of the VRRP state. On an interface without another address, one of "
          "them is the source of adverts."),
    items("static_routes", object<&Config::static_routes>, static_route_line,
          "Routes that are configured regardless of the VRRP state."),
    items("static_rules", object<&Config::static_rules>, static_rule_line,
          "Routing rules that are configured regardless of the VRRP state."),
});

}  // namespace

constexpr KeywordTable root_table{"", root_rows, ""};

}  // namespace sempervivum::parser
