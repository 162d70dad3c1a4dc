#include "vrrp/dump/statistics.hpp"

#include <array>
#include <cstdint>

#include "base/format.hpp"

namespace sempervivum::vrrp {
namespace {

/// A line of the text; one without a value is a heading.
struct Line {
  std::string_view label;
  std::uint64_t Statistics::*value = nullptr;
};

constexpr std::array layout{
    Line{"  Advertisements:"},
    Line{"    Received", &Statistics::advert_rcvd},
    Line{"    Sent", &Statistics::advert_sent},
    Line{"  Became master", &Statistics::become_master},
    Line{"  Released master", &Statistics::release_master},
    Line{"  Packet Errors:"},
    Line{"    Length", &Statistics::packet_len_err},
    Line{"    TTL", &Statistics::ip_ttl_err},
    Line{"    Invalid Type", &Statistics::invalid_type_rcvd},
    Line{"    Advertisement Interval", &Statistics::advert_interval_err},
    Line{"    Address List", &Statistics::addr_list_err},
    Line{"  Authentication Errors:"},
    Line{"    Invalid Type", &Statistics::invalid_authtype},
    Line{"    Type Mismatch", &Statistics::authtype_mismatch},
    Line{"    Failure", &Statistics::auth_failure},
    Line{"  Priority Zero:"},
    Line{"    Received", &Statistics::pri_zero_rcvd},
    Line{"    Sent", &Statistics::pri_zero_sent},
};

}  // namespace

Statistics statistics_of(const Counters &counters) {
  using enum RejectReason;
  return {.advert_rcvd = counters.adverts_received,
          .advert_sent = counters.adverts_sent,
          .become_master = counters.became_master,
          .release_master = counters.released_master,
          .packet_len_err = counters.of(truncated) + counters.of(length),
          .advert_interval_err = counters.of(interval),
          .ip_ttl_err = counters.of(ttl),
          .invalid_type_rcvd = counters.of(type),
          .addr_list_err = counters.of(address_count) + counters.of(address_list),
          .invalid_authtype = counters.of(auth_type_unknown),
          .authtype_mismatch = counters.of(auth_type_mismatch),
          .auth_failure = counters.of(auth_failure) + counters.of(auth_sequence),
          .pri_zero_rcvd = counters.zero_priority_received,
          .pri_zero_sent = counters.zero_priority_sent};
}

std::string statistics_text(std::string_view instance, const Counters &counters) {
  auto text = base::format("VRRP Instance: {}\n", instance);
  const auto statistics = statistics_of(counters);
  for (const auto &line : layout) {
    if (line.value == nullptr)
      text += base::format("{}\n", line.label);
    else
      text += base::format("{}: {}\n", line.label, statistics.*line.value);
  }
  return text;
}

void write_statistics(parser::JsonWriter &json, const Counters &counters) {
  const auto statistics = statistics_of(counters);
  json.begin_object();
  base::for_each_member(statistics,
                        [&](std::string_view name, auto count) { json.key(name).raw(std::to_string(count)); });
  json.end_object();
}

}  // namespace sempervivum::vrrp
