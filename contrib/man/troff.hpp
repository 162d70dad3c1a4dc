/// Text for manual pages: man(7) macros.
#pragma once

#include <string>
#include <string_view>

namespace sempervivum::manual {

/// `text` as it stands: no line of it begins a request, nothing is an escape, and a hyphen is
/// the one that is typed.
std::string troff(std::string_view text);

/// The same within double quotes, as one argument of a macro.
std::string troff_argument(std::string_view text);

}  // namespace sempervivum::manual
