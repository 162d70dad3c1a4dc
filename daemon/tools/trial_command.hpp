/// `keepalivedctl try FILE SERVICE SERVER`: runs the checks of one real server once.
///
/// keepalivedctl executes the daemon's program under the name ctl::trial_name, so that it need not contain the checks
/// itself. A running daemon is neither needed nor contacted.
#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/engine/trial.hpp"
#include "checkers/plan/plan.hpp"
#include "daemon/options/command_names.hpp"

namespace sempervivum::daemon {

/// The results of a real server's checks, which trial_text() and trial_json() format. Both are pure.
///
/// The output omits anything that may be a password: the query of a URL, cookies, the arguments of programs, and the
/// payload and reply of a UDP_CHECK.
struct Trials {
  std::string service;
  std::string server;
  /// The checks and their results, in the order of the configuration.
  std::vector<std::pair<const checkers::CheckPlan *, checkers::Trial>> all;

  /// Whether no check has failed.
  bool up() const;
  /// Whether at least one check could be run, or the server has no checks.
  bool has_result() const;
};

std::string trial_text(const Trials &trials);
/// {"service":"...","server":"...","up":false,"checks":[{"check":"HTTP_CHECK","does":"connects to ...",
/// "ok":false,"why":"...","seconds":0.012,"dialogue":[{"from":"us","lines":["GET /health HTTP/1.0"]}]}]}
/// `ok` is null for a check that could not be run.
std::string trial_json(const Trials &trials);

bool is_trial(std::span<char *const> argv);
/// Returns 0 if the server is up, 1 if it is down, the configuration is unusable or the JSON is lost, 2 if there is no
/// such server, and 3 if no check could be run.
int run_trial(std::span<char *const> argv);

}  // namespace sempervivum::daemon
