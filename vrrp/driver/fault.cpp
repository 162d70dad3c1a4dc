#include "vrrp/driver/fault.hpp"

#include <string_view>

#include "base/format.hpp"

namespace sempervivum::vrrp {
namespace {

/// "{}" marks the position of the subject. Without that mark the subject is appended in parentheses.
std::string_view fault_text(FaultReason reason) {
  switch (reason) {
    case FaultReason::interface_missing: return "interface missing";
    case FaultReason::interface_down: return "interface down";
    case FaultReason::no_source_address: return "no source address";
    case FaultReason::source_not_here: return "source address {} is not on this host";
    case FaultReason::no_socket: return "no socket";
    case FaultReason::tracked_interface_down: return "tracked interface down";
    case FaultReason::tracked_script_failed: return "tracked script failed";
    case FaultReason::no_unicast_peer: return "no unicast peer";
    case FaultReason::no_multicast: return "no multicast";
    case FaultReason::tracked_file: return "tracked file";
    case FaultReason::tracked_process: return "tracked process";
    case FaultReason::tracked_bfd_down: return "tracked BFD session down";
    case FaultReason::maintenance: return "maintenance, set by {}";
    case FaultReason::no_key: return "no usable auth_hmac key";
    case FaultReason::other: break;
  }
  return "another fault";
}

constexpr std::string_view subject_mark = " {}";

std::string describe_one(const Fault &fault) {
  const auto words = fault_text(fault.reason);
  if (words.contains(subject_mark)) return base::format(base::runtime(words), fault.subject);
  return fault.subject.empty() ? std::string{words} : base::format("{} ({})", words, fault.subject);
}

}  // namespace

std::string describe(FaultReason reason) {
  std::string words{fault_text(reason)};
  if (const auto at = words.find(subject_mark); at != words.npos) words.erase(at, subject_mark.size());
  return words;
}

bool needs_polling(FaultReason reason) {
  return reason == FaultReason::source_not_here || reason == FaultReason::no_socket;
}

bool blocks_adverts(FaultReason reason) {
  return reason <= FaultReason::no_socket || reason == FaultReason::no_multicast || reason == FaultReason::no_key;
}

std::string describe(const FaultSet &faults) {
  std::string text;
  for (const auto &fault : faults) text += (text.empty() ? "" : ", ") + describe_one(fault);
  return text;
}

}  // namespace sempervivum::vrrp
