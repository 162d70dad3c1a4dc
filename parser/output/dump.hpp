/// Prints the parsed configuration with all defaults filled in (--dump-config).
#pragma once

#include <string>

#include "parser/model/model.hpp"
#include "parser/schema/secrets.hpp"

namespace sempervivum::parser {

/// Returns normalised configuration text, which loads to the same Config. `conceal` hides the secrets.
std::string dump_text(const Config &config, const Conceal &conceal = {});

/// Returns a JSON object of the top-level keywords. Repeatable blocks are arrays of objects.
std::string dump_json(const Config &config);

}  // namespace sempervivum::parser
