/// The side effects of a virtual server's state changes, as values. The engine executes them in order.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/format.hpp"
#include "base/log.hpp"
#include "base/messenger.hpp"
#include "base/script.hpp"
#include "checkers/plan/plan.hpp"

namespace sempervivum::checkers {

struct WriteLog {
  base::Severity severity = base::Severity::info;
  std::string line;

  bool operator==(const WriteLog &) const = default;
};

struct RunScript {
  /// Scripts with the same subject run one after the other.
  std::string subject;
  base::Command command;

  bool operator==(const RunScript &) const = default;
};

/// A line for the notify FIFOs.
struct WriteLine {
  std::string line;

  bool operator==(const WriteLine &) const = default;
};

struct SendMail {
  base::Mail mail;

  bool operator==(const SendMail &) const = default;
};

/// A state change of a real server or of a service's quorum, for SNMP traps and other observers.
struct ReportStateChange {
  std::shared_ptr<const ServicePlan> service;
  /// The index of the server in the plan; unset for a change of the quorum.
  std::optional<std::size_t> server;
  bool up = false;
  /// The daemon is stopping.
  bool stopping = false;
  std::size_t servers_up = 0;

  bool operator==(const ReportStateChange &) const = default;
};

using Effect = std::variant<WriteLog, RunScript, WriteLine, SendMail, ReportStateChange>;
using Effects = std::vector<Effect>;

template <class... Args>
void log(Effects &effects, base::FormatString<Args...> text, Args &&...args) {
  effects.emplace_back(WriteLog{base::Severity::info, base::format(text, std::forward<Args>(args)...)});
}

}  // namespace sempervivum::checkers
