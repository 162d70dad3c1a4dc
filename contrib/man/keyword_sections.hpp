/// The sections of keepalived.conf(5) that are generated from the parser's schema.
#pragma once

#include <string>

namespace sempervivum::manual {

/// Returns an overview of all blocks, then a section for each. A keyword that two blocks share is described in the
/// first of them.
std::string keyword_sections();

}  // namespace sempervivum::manual
