/// Routes and rules whose options contradict each other. The checks report them, and resolve_defaults()
/// removes them.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "parser/findings/diagnostics.hpp"
#include "parser/model/route.hpp"

namespace sempervivum::parser {

struct LineError {
  FindingId id;
  std::string_view message;
};

/// Returns why the line is dropped; nullopt if it is valid.
std::optional<LineError> error_of(const Route &route);
std::optional<LineError> error_of(const Rule &rule);

/// How many next hops come before the first one of another address family.
std::size_t usable_nexthops(const Route &route);

void remove_invalid(std::vector<Route> &routes);
void remove_invalid(std::vector<Rule> &rules);

}  // namespace sempervivum::parser
