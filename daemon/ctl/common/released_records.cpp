#include "daemon/ctl/common/released_records.hpp"

#include <algorithm>
#include <array>
#include <string>

namespace sempervivum::ctl {
namespace {

struct ReleasedFault {
  vrrp::FaultReason reason;
  /// The text before the subject, and the text after it. A fault without a subject has only `words`.
  std::string_view words;
  std::string_view end = ")";
};

/// The table is closed: a new reason or a reworded text needs no row, because the records now have the reason.
constexpr auto released_faults = std::to_array<ReleasedFault>({
    {vrrp::FaultReason::interface_missing, "interface missing"},
    {vrrp::FaultReason::interface_down, "interface down"},
    {vrrp::FaultReason::no_source_address, "no source address"},
    {vrrp::FaultReason::source_not_here, "source address ", " is not on this host"},
    {vrrp::FaultReason::no_socket, "no socket"},
    {vrrp::FaultReason::tracked_interface_down, "tracked interface down"},
    {vrrp::FaultReason::tracked_script_failed, "tracked script failed"},
    {vrrp::FaultReason::no_unicast_peer, "no unicast peer"},
    {vrrp::FaultReason::no_multicast, "no multicast"},
    {vrrp::FaultReason::tracked_file, "tracked file"},
    {vrrp::FaultReason::tracked_process, "tracked process"},
    {vrrp::FaultReason::tracked_bfd_down, "tracked BFD session down"},
    {vrrp::FaultReason::maintenance, "maintenance, set by ", ""},
    {vrrp::FaultReason::maintenance, "maintenance, ordered by ", ""},
    {vrrp::FaultReason::no_key, "no usable auth_hmac key"},
});

/// Returns the row of the fault with which the text begins, or null.
const ReleasedFault *leading_fault(std::string_view text) {
  const auto *row = std::ranges::find_if(released_faults, [&](const auto &one) { return text.starts_with(one.words); });
  return row == released_faults.end() ? nullptr : row;
}

/// The text of an event may have been cut off, and its last fault then lacks the end.
vrrp::Fault released_fault(std::string_view text) {
  const auto *row = leading_fault(text);
  if (row != nullptr && text == row->words) return {row->reason};
  if (row == nullptr || !text.substr(row->words.size()).ends_with(row->end))
    return {vrrp::FaultReason::other, std::string{text}};
  text.remove_prefix(row->words.size());
  text.remove_suffix(row->end.size());
  if (text.starts_with(" (")) text.remove_prefix(2);
  return {row->reason, std::string{text}};
}

/// A subject may contain a comma, so only a comma before the words of a fault separates two faults.
vrrp::FaultSet released_fault_list(std::string_view text) {
  constexpr std::string_view separator = ", ";
  vrrp::FaultSet faults;
  if (text == "fault cleared") return faults;
  std::size_t begin = 0;
  for (auto comma = text.find(separator); comma != text.npos; comma = text.find(separator, comma + 1)) {
    if (leading_fault(text.substr(comma + separator.size())) == nullptr) continue;
    faults.push_back(released_fault(text.substr(begin, comma - begin)));
    begin = comma + separator.size();
  }
  faults.push_back(released_fault(text.substr(begin)));
  return faults;
}

}  // namespace

std::optional<daemon::EventRecord> read_event(std::string_view line) {
  auto event = daemon::parse_event(line);
  if (event && event->kind == daemon::EventKind::fault && !event->fault_reasons)
    event->fault_reasons = released_fault_list(event->text);
  return event;
}

}  // namespace sempervivum::ctl
