/// `keepalivedctl try FILE SERVICE SERVER`: what the checks of one real server find, once.
///
/// keepalivedctl starts this program for it, under this name: it has the checks, and keepalivedctl
/// stays small. No daemon is needed, none is asked.
#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/plan/plan.hpp"
#include "checkers/trial.hpp"
#include "daemon/ctl/command_names.hpp"

namespace sempervivum::daemon {

/// What came of trying a real server's checks, for people and as JSON. Pure.
///
/// What may be a password is left out: the query of a URL, cookies, the arguments of programs, what a
/// UDP_CHECK is configured to send and what is answered to that.
struct Trials {
  std::string service;
  std::string server;
  /// Checks with what came of each, in their order.
  std::vector<std::pair<const checkers::CheckPlan *, checkers::Trial>> all;

  /// Whether a server of which nothing else is known counts as up.
  bool up() const;
  /// Whether at least one could be tried, or there is none.
  bool said_something() const;
};

std::string trial_text(const Trials &trials);
/// {"service":"...","server":"...","up":false,"checks":[{"check":"HTTP_CHECK","does":"connects to ...",
/// "ok":false,"why":"...","seconds":0.012,"dialogue":[{"from":"us","lines":["GET /health HTTP/1.0"]}]}]}
/// `ok` is null where nothing could be tried.
std::string trial_json(const Trials &trials);

bool is_trial(std::span<char *const> argv);
/// 0: the server is up; 1: it is down, or the file cannot be run; 2: there is no such server; 3: nothing
/// could be tried.
int run_trial(std::span<char *const> argv);

}  // namespace sempervivum::daemon
