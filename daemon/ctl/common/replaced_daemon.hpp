/// Finds out which keepalived a switch would replace.
///
/// The release is read from the text in the program's file. The program is never run, because any user can start a
/// process that is named keepalived.
#pragma once

#include <sys/types.h>

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "parser/check/old_releases.hpp"

namespace sempervivum::ctl {

/// Reads "1.3.5". Text after the numbers is ignored. Pure.
parser::Release parse_release(std::string_view text);

/// These two take the bytes of a daemon's program, or the texts that grep has found in it. Pure.
bool is_sempervivum_program(std::string_view bytes);
/// Returns nothing for Sempervivum, and for a program without keepalived's version text.
std::optional<parser::Release> keepalived_release_in(std::string_view bytes);

/// Returns nothing if the process is Sempervivum. `file` is the configuration that is checked. The error is a warning
/// for the user that the release is unknown.
std::expected<std::optional<parser::ReplacedDaemon>, std::string> find_replaced_daemon(pid_t process,
                                                                                       const std::string &file);

}  // namespace sempervivum::ctl
