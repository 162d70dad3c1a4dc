/// Formats findings as text. The caller prints it.
#pragma once

#include <string>
#include <string_view>

#include "parser/findings/diagnostics.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

struct RenderOptions {
  bool colours = false;
  /// Longer source lines are cut to this many columns around the finding.
  std::size_t width = 120;
};

/// Formats the findings for a terminal:
///
///     keepalived.conf:12:5: error: unknown keyword `virtual_router_ip` in vrrp_instance [unknown-keyword]
///         virtual_router_ip 51
///         ^~~~~~~~~~~~~~~~~
///       help: did you mean `virtual_router_id`?
///     1 error, 2 warnings
///
/// Without findings the text is empty.
std::string render(const Diagnostics &diagnostics, const Source &source, const RenderOptions &options = {});

/// Counts the UTF-8 characters of a text.
std::size_t characters(std::string_view text);

/// Makes configuration text safe for a terminal: it replaces control and invisible characters.
std::string printable(std::string_view text);

/// Returns the help and the caution in one line; empty if the finding has neither.
std::string help_line(const Finding &finding);

/// Formats one finding for a log: "keepalived.conf:12:5: error: … [id]", without a newline.
std::string render_line(const Finding &finding, const Source &source);

/// The result of keepalived's `-t`: "(FILE: Line N) TEXT" lines and the exit code.
struct ConfigTestResult {
  std::string text;
  int exit_code = 0;
};
ConfigTestResult render_test(const Diagnostics &diagnostics, const Source &source);

}  // namespace sempervivum::parser
