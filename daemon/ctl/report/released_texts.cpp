#include "daemon/ctl/report/released_texts.hpp"

#include <fnmatch.h>

#include <array>

namespace sempervivum::ctl {
namespace {

using vrrp::Why;

struct ReleasedText {
  Why why;
  /// A pattern for fnmatch(3).
  const char *text;
};

/// The table is closed: a new reason or a reworded text needs no row, because reports now store the reason's name.
constexpr auto released_texts = std::to_array<ReleasedText>({
    {Why::started, "started with priority *"},
    {Why::owner, "owns the addresses: priority 255"},
    {Why::master_silent, "master is silent: taking over with priority *"},
    {Why::preempted, "preempts *: priority * < *"},
    {Why::master_resigned, "master * resigned: taking over after the skew time"},
    {Why::higher_priority, "lost to *: priority * > *"},
    {Why::higher_address, "lost to *: equal priority *, higher address"},
    {Why::kept_lower_priority, "stays master against *: priority * < *"},
    {Why::kept_lower_address, "stays master against *: equal priority *, lower address"},
    {Why::rival_resigned, "stays master: * resigned"},
    {Why::preempting, "will preempt *: priority * < *"},
    {Why::following, "follows *: priority *, own *"},
    {Why::priority_changed, "priority is now *"},
    {Why::faulted, "cannot take part: fault"},
    {Why::faulted, "cannot become master: fault"},
    {Why::recovered, "fault is gone: waiting for a master with priority *"},
    {Why::yielded, "stepped down of its own accord with priority *"},
    {Why::stopped, "stopped"},
    {Why::stalled, "was not scheduled for so long that a peer may be master: listening with priority *"},
    {Why::woke_late, "was not scheduled in time: waiting for adverts that may be unread"},
    {Why::awaiting_group, "would take over with priority *, but not all of its sync group can"},
    {Why::group_faulted, "cannot take part: a fault in its sync group"},
    {Why::group_faulted, "cannot become master: a fault in its sync group"},
    {Why::group_left, "stepped down with its sync group, with priority *"},
    {Why::group_lost, "gave up mastership with its sync group, with priority *"},
    {Why::inherited, "goes on as * with priority *, as in the process before"},
    {Why::near_failover, "hears * again: one more missed advert and it would have taken over"},
    {Why::stalled_alone,
     "was not scheduled for so long that a peer may be master, but knows of none: listening, with its addresses"},
    {Why::no_other_master, "has heard nobody: goes on as master with priority *"},
    {Why::no_other_master, "has heard no other master: goes on as master with priority *"},
    {Why::stalled_owner, "was not scheduled for so long that a peer may be master: goes on, for it owns the addresses"},
    {Why::awaiting_successor, "resigned: keeps its addresses until another router takes over"},
    {Why::stopped_for_successor, "stopped: * has taken over with priority *"},
    {Why::stopped_without_successor, "stopped: nobody has taken over"},
    {Why::master_lost, "BFD does not reach master * any more: taking over after the skew time"},
    {Why::switched_over, "made room: * is master now with priority *"},
    {Why::switched_over, "handed over: * is master now with priority *"},
    {Why::released_by_force, "made room although nobody has taken over: waits for another master"},
    {Why::released_by_force, "released the VIPs although no peer has taken over: waits for another master"},
    {Why::master_left, "master resigned: taking over with priority *"},
    {Why::checks_first, "master * is gone: running the track scripts before taking over"},
    {Why::resigned_short_skew, "master * resigned: taking over after * ms"},
    {Why::lost_short_skew, "BFD does not reach master * any more: taking over after * ms"},
    {Why::fell_short_skew, "preempts * at once: its priority fell from * to *, ours is *"},
    {Why::fell_whole_skew, "preempts * after the skew time: its priority fell from * to *, ours is *"},
    {Why::successor_fails, "stays master: the checks of * seem to fail (priority *)"},
});

}  // namespace

std::optional<Why> reason_of_released_text(const std::string &text) {
  for (const auto &row : released_texts)
    if (fnmatch(row.text, text.c_str(), 0) == 0) return row.why;
  return std::nullopt;
}

}  // namespace sempervivum::ctl
