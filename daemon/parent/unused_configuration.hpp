/// Finds what the daemon's options or its build keep from running, for `health`. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "daemon/api/page.hpp"
#include "daemon/options/options.hpp"
#include "daemon/options/version.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// Options that turn off only a part of the file are no problem, because two daemons may share it. `file` is the name
/// of the configuration file.
std::vector<Problem> unused_configuration(const parser::Config &config, const Options &options, std::string_view file,
                                          OptionalFeatures built_in);

}  // namespace sempervivum::daemon
