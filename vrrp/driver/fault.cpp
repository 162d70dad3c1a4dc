#include "vrrp/driver/fault.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>

namespace sempervivum::vrrp {
namespace {

/// One row per FaultReason.
constexpr std::array<std::string_view, 14> fault_texts{
    "interface missing",
    "interface down",
    "no source address",
    "source address {} is not on this host",
    "no socket",
    "tracked interface down",
    "tracked script failed",
    "no unicast peer",
    "no multicast",
    "tracked file",
    "tracked process",
    "tracked BFD session down",
    "maintenance, set by {}",
    "no usable auth_hmac key",
};

std::string describe_one(const Fault &fault) {
  const auto words = to_string(fault.reason);
  if (words.find("{}") != words.npos) return fmt::format(fmt::runtime(words), fault.subject);
  return fault.subject.empty() ? std::string{words} : fmt::format("{} ({})", words, fault.subject);
}

}  // namespace

std::string_view to_string(FaultReason reason) { return fault_texts[static_cast<std::size_t>(reason)]; }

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
