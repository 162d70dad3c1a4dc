/// The log lines of an instance: keepalived's lines, which monitoring searches for, and the reason of each decision.
#pragma once

#include <string>
#include <string_view>

#include "base/log.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::vrrp {

void log_decision(const base::Log &log, const std::string &name, const Explain &decision, std::string_view cause);
void log_priority(const base::Log &log, const std::string &name, base::Priority before, base::Priority after);
/// Log the routes and rules that are set with the VIPs, or removed before them.
void log_setting(const base::Log &log, const InstancePlan &plan);
void log_removing(const base::Log &log, const InstancePlan &plan);
}  // namespace sempervivum::vrrp
