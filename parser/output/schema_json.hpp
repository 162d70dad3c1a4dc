/// The schema as JSON, for editors and other tools.
#pragma once

#include <string>

namespace sempervivum::parser {

inline constexpr int schema_version = 1;

/// All keywords as JSON, version 1: {version, places: [{path, title, keywords:
/// [{name, shape, value, help} and where there are any {min, max, choices,
/// default, since, alias_of, deprecated, positional, inside}]}]}. `inside` is the
/// path of the place that a block or line opens.
std::string schema_json();

}  // namespace sempervivum::parser
