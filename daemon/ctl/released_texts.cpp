#include "daemon/ctl/released_texts.hpp"

#include <algorithm>
#include <array>

namespace sempervivum::ctl {
namespace {

using vrrp::Why;

struct ReleasedText {
  Why why;
  std::string_view text;
};

/// The table is closed: a new reason or a reworded text needs no row, because reports now store the reason's name.
constexpr auto released_texts = std::to_array<ReleasedText>({
    {Why::started, "started with priority {own}"},
    {Why::owner, "owns the addresses: priority 255"},
    {Why::master_silent, "master is silent: taking over with priority {own}"},
    {Why::preempted, "preempts {sender}: priority {their} < {own}"},
    {Why::master_resigned, "master {sender} resigned: taking over after the skew time"},
    {Why::higher_priority, "lost to {sender}: priority {their} > {own}"},
    {Why::higher_address, "lost to {sender}: equal priority {own}, higher address"},
    {Why::kept_lower_priority, "stays master against {sender}: priority {their} < {own}"},
    {Why::kept_lower_address, "stays master against {sender}: equal priority {own}, lower address"},
    {Why::rival_resigned, "stays master: {sender} resigned"},
    {Why::preempting, "will preempt {sender}: priority {their} < {own}"},
    {Why::following, "follows {sender}: priority {their}, own {own}"},
    {Why::priority_changed, "priority is now {own}"},
    {Why::faulted, "cannot take part: fault"},
    {Why::faulted, "cannot become master: fault"},
    {Why::recovered, "fault is gone: waiting for a master with priority {own}"},
    {Why::yielded, "stepped down of its own accord with priority {own}"},
    {Why::stopped, "stopped"},
    {Why::stalled, "was not scheduled for so long that a peer may be master: listening with priority {own}"},
    {Why::woke_late, "was not scheduled in time: waiting for adverts that may be unread"},
    {Why::awaiting_group, "would take over with priority {own}, but not all of its sync group can"},
    {Why::group_faulted, "cannot take part: a fault in its sync group"},
    {Why::group_faulted, "cannot become master: a fault in its sync group"},
    {Why::group_left, "stepped down with its sync group, with priority {own}"},
    {Why::group_lost, "gave up mastership with its sync group, with priority {own}"},
    {Why::inherited, "goes on as {state} with priority {own}, as in the process before"},
    {Why::near_failover, "hears {sender} again: one more missed advert and it would have taken over"},
    {Why::stalled_alone,
     "was not scheduled for so long that a peer may be master, but knows of none: listening, with its addresses"},
    {Why::no_other_master, "has heard nobody: goes on as master with priority {own}"},
    {Why::no_other_master, "has heard no other master: goes on as master with priority {own}"},
    {Why::stalled_owner, "was not scheduled for so long that a peer may be master: goes on, for it owns the addresses"},
    {Why::awaiting_successor, "resigned: keeps its addresses until another router takes over"},
    {Why::stopped_for_successor, "stopped: {sender} has taken over with priority {their}"},
    {Why::stopped_without_successor, "stopped: nobody has taken over"},
    {Why::master_lost, "BFD does not reach master {sender} any more: taking over after the skew time"},
    {Why::switched_over, "made room: {sender} is master now with priority {their}"},
    {Why::switched_over, "handed over: {sender} is master now with priority {their}"},
    {Why::released_by_force, "made room although nobody has taken over: waits for another master"},
    {Why::released_by_force, "released the VIPs although no peer has taken over: waits for another master"},
    {Why::master_left, "master resigned: taking over with priority {own}"},
    {Why::checks_first, "master {sender} is gone: running the track scripts before taking over"},
    {Why::resigned_short_skew, "master {sender} resigned: taking over after {wait} ms"},
    {Why::lost_short_skew, "BFD does not reach master {sender} any more: taking over after {wait} ms"},
    {Why::fell_short_skew, "preempts {sender} at once: its priority fell from {former} to {their}, ours is {own}"},
    {Why::fell_whole_skew,
     "preempts {sender} after the skew time: its priority fell from {former} to {their}, ours is {own}"},
    {Why::successor_fails, "stays master: the checks of {sender} seem to fail (priority {their})"},
});

}  // namespace

bool is_released_text(std::string_view text, const vrrp::Explain &decision) {
  return std::ranges::any_of(released_texts, [&](const ReleasedText &row) {
    return row.why == decision.why && vrrp::format_decision(row.text, decision) == text;
  });
}

}  // namespace sempervivum::ctl
