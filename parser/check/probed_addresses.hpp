/// Guesses from the words of a check command which hosts it connects to.
#pragma once

#include <string_view>
#include <vector>

#include "parser/model/common.hpp"

namespace sempervivum::parser {

/// Splits a command into words, including those of an inline shell script.
std::vector<std::string_view> command_words(const Command &command);

/// Returns the addresses in its URLs and in the arguments of known network clients, in their order.
std::vector<base::IpAddress> probed_addresses(const Command &command);

}  // namespace sempervivum::parser
