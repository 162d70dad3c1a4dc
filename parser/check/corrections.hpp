/// Derives what the correction of each finding can change, from the schema's marks on the statements that it concerns.
#pragma once

#include "parser/findings/diagnostics.hpp"
#include "parser/model/model.hpp"
#include "parser/schema/tree.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

/// Sets the cautions of each error and warning that has none from its kind or its check. `config` is as written.
void derive_cautions(const Config &config, const Source &source, const Tree &tree, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
