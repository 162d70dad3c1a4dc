/// The part of keepalived_check.data after the global definitions, byte for byte as keepalived 2.2.7 writes it. Pure.
#pragma once

#include <string>

#include "checkers/service/details.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// The SSL settings, the groups, and the virtual and real servers. `details` must describe the plan of `config`.
std::string topology_dump(const parser::Config &config, const checkers::Details &details);
/// The checks, and the files and BFD sessions that they track.
std::string checks_dump(const parser::Config &config, const checkers::Details &details);

}  // namespace sempervivum::daemon
