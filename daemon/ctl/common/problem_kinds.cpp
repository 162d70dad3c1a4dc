#include "daemon/ctl/common/problem_kinds.hpp"

#include <array>
#include <boost/describe/enumerators.hpp>
#include <boost/mp11/list.hpp>
#include <cstddef>

namespace sempervivum::ctl {
namespace {

// The namespace hides these short names from the other files of a unity build.
namespace problem_table {

using enum base::ProblemKind;
using enum ProblemTraits::Display;

constexpr std::string_view own_text{};
constexpr ProblemRanks by_level{.warning = Rank::other, .critical = Rank::state};
constexpr ProblemRanks by_master{.warning = Rank::other, .critical = Rank::other, .without_master = Rank::state};
constexpr ProblemRanks always(Rank rank) { return {rank, rank}; }

constexpr auto rows = std::to_array<ProblemTraits>({
    {other, as_line, "a problem of another kind", by_level},
    {process_hangs, as_line, own_text, always(Rank::daemon), "restart keepalived if it does not recover"},
    {waiting, as_line, own_text, by_master},
    {reload_refused, as_line, own_text, by_level, "keepalivedctl reload --dry-run compares the file with what runs"},
    {lines_skipped, as_line, "the running configuration has errors", by_level},
    {file_changed, as_line, own_text, by_level, "keepalivedctl reload --dry-run compares the file with what runs"},
    {maintenance, in_table, "maintenance", by_master, "keepalivedctl maintenance off ends it"},
    {hold, in_table, "preemption is disabled after a manual failover", by_master,
     "keepalivedctl failover --back ends the hold"},
    {fault, in_table, "fault", by_level},
    {group_fault, in_table, own_text, always(Rank::symptom)},
    {check_fails, in_table, own_text, by_level},
    {check_dropped, in_table, "a configured check is not tracked", by_level,
     "correct the cause, and run keepalivedctl reload", parser::check_caution},
    {vip_missing, in_table, own_text, by_level},
    {kernel_error, as_line, "kernel error", by_level},
    {split_brain, in_table, "split brain", always(Rank::symptom)},
    {past_split_brain, as_line, own_text, always(Rank::past), "keepalivedctl events shows what happened"},
    {near_failover, as_line, own_text, always(Rank::past), "keepalivedctl events shows what happened"},
    {quorum_lost, as_line, own_text, by_level, "keepalivedctl servers shows why"},
    {server_down, as_line, own_text, by_level, "keepalivedctl servers shows why"},
    {server_override, as_line, own_text, by_level},
    {address_in_use, as_line, "address in use", by_level},
    {process_died, as_line, "process died", always(Rank::daemon)},
    {vip_left, as_line, "vip left", by_level},
    {shortage, as_line, "the host lacks a resource", by_level},
    {filter_missing, as_line, "filter missing", by_level},
    {script_unusable, as_line, "a script cannot run", by_level,
     "correct the cause: a check then counts at once, and another script after keepalivedctl reload",
     parser::check_caution},
    {script_delayed, as_line, "script delayed", by_level},
    {notify_failed, as_line, "notify failed", by_level},
    {no_vip, as_line, own_text, by_level, "add a virtual_ipaddress block, or no_virtual_ipaddress if that is intended",
     parser::advert_caution},
    {vips_differ, as_line, own_text, by_level},
    {vip_blocked, as_line, own_text, by_level},
    {stray_vip, as_line, own_text, by_level},
    {vrid_in_use, as_line, own_text, by_level,
     "if that is another cluster, give this one a free virtual_router_id\n"
     "if it is a peer, write the same virtual_ipaddress on all nodes",
     parser::advert_caution},
    {script_overtaken, as_line, "script overtaken", by_level},
    {nothing_runs, as_line, "the daemon runs no instance and no service", always(Rank::daemon)},
    {feature_missing, as_line, "a configured feature is not available", by_level},
    {fifo_refused, as_line, "fifo refused", by_level},
    {service_missing, as_line, "a service is missing from IPVS, or empty", by_level},
    {server_missing, as_line, own_text, by_level, "keepalivedctl server ready SERVICE SERVER restores it"},
    {not_checked, as_line, "the check of a real server cannot run", by_level, "keepalivedctl servers shows why"},
    {flapping, as_line, own_text, always(Rank::symptom), "keepalivedctl events shows what happened"},
    {fetch_failed, as_line, "the process that runs web checks has failed", by_level,
     "keepalivedctl servers shows whether a real server causes it"},
    {source_missing, as_line, "source missing", by_level},
    {ssl_file, as_line, "a file of the SSL block cannot be loaded", by_level,
     "correct that file, which needs no reload; without an earlier certificate or key SSL_GET fails only if it cannot "
     "connect"},
    {no_master, as_line, own_text, by_level,
     "if no node is the primary, promote one; otherwise run keepalivedctl doctor on the primary"},
    {role_check_unknown, as_line, "role check unknown", by_level, "correct the option, and restart keepalived"},
    {link_down, as_line, own_text, by_level,
     "with dont_track_primary that is no fault, so a peer that runs is master too, unless its sync group hears "
     "this node on another link"},
    {state_unreadable, as_line, "saved holds or maintenance cannot be read", by_level,
     "give the file to the daemon's user or remove it, and restart keepalived"},
    {two_primaries, as_line, own_text, always(Rank::state)},
    {file_ignored, as_line, "file ignored", by_level,
     "make the edit in the file that the daemon reads, or name the other file with -f and restart keepalived"},
    {no_preemption, as_line, own_text, by_level,
     "correct the check; if the service runs here, keepalivedctl failover on the master moves the VIPs"},
    {edit_undone, as_line, own_text, by_level,
     "correct the files or put the old ones back, and reload all nodes; any reload applies the files as they are"},
});

constexpr bool follows_the_enumerators() {
  for (std::size_t index = 0; index < rows.size(); ++index)
    if (static_cast<std::size_t>(rows[index].kind) != index) return false;
  return rows.size() == boost::mp11::mp_size<boost::describe::describe_enumerators<base::ProblemKind>>::value;
}
static_assert(follows_the_enumerators(), "each kind of problem needs a row, in the order of ProblemKind");

}  // namespace problem_table
}  // namespace

const ProblemTraits &traits_of(base::ProblemKind kind) { return problem_table::rows[static_cast<std::size_t>(kind)]; }

}  // namespace sempervivum::ctl
