/// Whether the errors of a new configuration would take away something that runs. Pure.
///
/// An error costs its own statement. That is a loss if the running configuration has a correct
/// statement in the same block that the new one lacks, and the wrong one looks like its successor:
/// it has the same keyword, a misspelling of it, or the same values. An error in something new, in
/// a route or in a rule is never a loss.
#pragma once

#include <optional>
#include <string>

#include "parser/load.hpp"

namespace sempervivum::parser {

/// Describes the first loss, or the damage to the file as a whole (braces, encoding, endless
/// includes): "line 7 of keepalived.conf would cost `priority` of `vrrp_instance VI_1`".
std::optional<std::string> find_reload_loss(const Loaded &running, const Loaded &fresh);

}  // namespace sempervivum::parser
