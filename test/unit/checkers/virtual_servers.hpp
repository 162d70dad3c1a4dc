/// Pools for tests, and what they do as lines of text.
#pragma once

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "checkers/service/virtual_server.hpp"
#include "plans.hpp"

namespace sempervivum::checkers::test {

using Lines = std::vector<std::string>;

// This configuration was run with keepalived 2.2.7 in a virtual machine; the expected lines and tables are
// keepalived's.
inline const char *const with_sorry = R"(
virtual_server 10.0.0.1 80 {
 lb_algo rr
 protocol TCP
 alpha
 quorum 2
 hysteresis 1
 sorry_server 10.0.0.9 81
 sorry_server_inhibit
 quorum_up "/n qup"
 quorum_down "/n qdown"
 real_server 127.0.0.1 8081 {
  notify_up "/n up1"
  notify_down "/n down1"
  TCP_CHECK {
  }
 }
 real_server 127.0.0.1 8082 {
  weight 2
  inhibit_on_failure
  notify_up "/n up2"
  notify_down "/n down2"
  TCP_CHECK {
  }
 }
}
)";

struct ToText {
  std::string operator()(const WriteLog &effect) const { return effect.line; }
  std::string operator()(const RunScript &effect) const { return "run " + effect.command.argv.back(); }
  std::string operator()(const WriteLine &effect) const { return "> " + effect.line; }
  std::string operator()(const SendMail &effect) const { return "mail " + effect.mail.subject; }
  std::string operator()(const ReportStateChange &effect) const {
    const auto who = effect.server ? effect.service->servers[*effect.server].name() : "quorum";
    return "trap " + who + (effect.up ? " up " : " down ") + std::to_string(effect.servers_up) +
           (effect.stopping ? " stopping" : "");
  }
};

inline Lines text_of(const Effects &effects, bool mails = false) {
  Lines lines;
  for (const auto &effect : effects)
    if ((mails || !std::holds_alternative<SendMail>(effect)) && !std::holds_alternative<ReportStateChange>(effect))
      lines.push_back(std::visit(ToText{}, effect));
  return lines;
}

inline Lines traps_of(const Effects &effects) {
  Lines lines;
  for (const auto &effect : effects)
    if (std::holds_alternative<ReportStateChange>(effect)) lines.push_back(std::visit(ToText{}, effect));
  return lines;
}

template <class Change>
Lines after(Change &&change) {
  Effects effects;
  change(effects);
  return text_of(effects);
}

inline Lines start(VirtualServer &service) {
  return after([&](Effects &to) { service.start(to); });
}
inline Lines set_check_state(VirtualServer &service, std::size_t server, bool up) {
  return after([&](Effects &to) { service.set_check_state({server, 0}, up, to); });
}

inline const std::string service_line = "-A -t 10.0.0.1:80 -s rr";

}  // namespace sempervivum::checkers::test
