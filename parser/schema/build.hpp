/// Builds the typed model from the tree, using the rows of the schema.
#pragma once

#include "parser/findings/diagnostics.hpp"
#include "parser/model/model.hpp"
#include "parser/schema/tree.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

/// Invalid statements are reported and dropped. So is a vrrp_instance, bfd_instance, sync group or track group whose
/// name is already used. `testing` rejects numbers with trailing text, as `-t` does.
Config build_config(const Source &source, const Tree &tree, Diagnostics &diagnostics, bool testing);

}  // namespace sempervivum::parser
