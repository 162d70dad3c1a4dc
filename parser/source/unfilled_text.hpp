/// Reports text that should have been replaced: undefined parameters, and the placeholders of templates.
#pragma once

#include <cstdint>
#include <string_view>

#include "parser/findings/diagnostics.hpp"
#include "parser/source/parameters.hpp"

namespace sempervivum::parser {

/// Checks a logical line, whose parameters are already substituted.
void report_unfilled_text(std::string_view statement, std::uint32_t line, Diagnostics &diagnostics);

/// Reports a line that is just `@NAME@`.
void report_placeholder(const Fragment &line, const TextReports &reports);

}  // namespace sempervivum::parser
