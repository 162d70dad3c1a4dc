/// An instance's counters with keepalived's names and order, for keepalived.stats (SIGUSR2) and keepalived.json.
#pragma once

#include <string>
#include <string_view>

#include "parser/output/json.hpp"
#include "vrrp/adverts/counters.hpp"
#include "vrrp/dump/instance_status.hpp"

namespace sempervivum::vrrp {

Statistics statistics_of(const Counters &counters);

/// Returns the lines of one instance, starting with its heading.
std::string statistics_text(std::string_view instance, const Counters &counters);

/// Writes the same counters as a JSON object.
void write_statistics(parser::JsonWriter &json, const Counters &counters);

}  // namespace sempervivum::vrrp
