/// Words the problems of a node for readers who have not logged in. Pure.
///
/// The table in common/problem_kinds.cpp says which texts may be shown.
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
