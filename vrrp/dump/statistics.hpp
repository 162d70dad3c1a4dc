/// An instance's counters under keepalived's names and in keepalived's orders
/// (SIGUSR2's keepalived.stats, and the stats of keepalived.json).
#pragma once

#include <string>
#include <string_view>

#include "parser/output/json.hpp"
#include "vrrp/dump/instance_status.hpp"
#include "vrrp/protocol/counters.hpp"

namespace sempervivum::vrrp {

Statistics statistics_of(const Counters &counters);

/// The lines of one instance, its headline first.
std::string statistics_text(std::string_view instance, const Counters &counters);

/// The same as an object.
void write_statistics(parser::JsonWriter &json, const Counters &counters);

}  // namespace sempervivum::vrrp
