/// Escapes text for manual pages that use the man(7) macros.
#pragma once

#include <string>
#include <string_view>

namespace sempervivum::manual {

/// Escapes `text` so that it prints literally: no line is read as a request, and hyphens and quotes stay ASCII.
std::string troff(std::string_view text);

/// Escapes `text` and puts it in double quotes, as one argument of a macro.
std::string troff_argument(std::string_view text);

}  // namespace sempervivum::manual
