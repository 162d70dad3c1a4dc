/// Decides whether the errors in a new configuration would remove something that is running. Does no I/O.
///
/// A statement with an error is dropped. That is a loss if the new configuration lacks a correct statement that the
/// running one has in the same block, and the dropped statement looks like its replacement: it has the same keyword, a
/// misspelling of it, or the same values. An error in something new, in a route or in a rule is never a loss.
///
/// A block such as a vrrp_script that is gone from the file was removed on purpose, even if an unchanged line still
/// tracks it. But if a new vrrp_script is tracked by nothing, the block may have been renamed by mistake.
///
/// It is also a loss if an instance that runs would lack the active key of its auth_hmac. Other keys may go.
#pragma once

#include <optional>
#include <string>

#include "parser/load.hpp"

namespace sempervivum::parser {

/// Describes the first loss, or damage to the whole file (braces, encoding, include loops). Example: "the error in line
/// 7 of keepalived.conf would remove `priority` of `vrrp_instance VI_1`". Both must be loaded with their key files.
std::optional<std::string> find_reload_loss(const Loaded &running, const Loaded &fresh);

/// Returns whether `fresh` configures nothing because a file has lost all its statements, or is no longer included.
bool has_become_empty(const Loaded &running, const Loaded &fresh);

}  // namespace sempervivum::parser
