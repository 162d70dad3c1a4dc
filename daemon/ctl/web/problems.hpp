/// Words the problems of a node for readers who have not logged in. Pure.
///
/// The daemon's texts may quote commands, paths, user names and secrets. So a text is passed on only if its kind is
/// known to consist of names, addresses and numbers. Any other problem, also one of a new kind, is named by its kind.
#pragma once

#include <string>
#include <vector>

#include "daemon/api/page.hpp"

namespace sempervivum::ctl::web {

/// Returns the reasons of an instance's faults, without their subjects: "interface down, tracked script failed". It
/// leaves out maintenance.
std::string fault_reasons(const vrrp::InstanceStatus &instance);

/// Returns a problem's text if it may be shown, and otherwise general words for its kind: "kernel error".
std::string public_text(const daemon::Problem &problem);

/// Returns the page's problems in their order, with texts that may be shown. Equal texts are listed once.
std::vector<daemon::Problem> public_problems(const daemon::StatusPage &page);

}  // namespace sempervivum::ctl::web
