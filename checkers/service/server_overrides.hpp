/// The overrides (drain, off) that operators have set for real servers. An override survives reloads and restarts of
/// the process or the daemon, as long as the server is configured. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/plan/plan.hpp"
#include "checkers/service/real_server_weight.hpp"

namespace sempervivum::checkers {

struct RealServerOverride {
  /// The names used in the plan.
  std::string service;
  std::string server;
  AdminState state = AdminState::ready;
  /// The user who sent the command: "root (login anna)".
  std::string by;
  /// Seconds since 1970.
  double at = 0;

  bool operator==(const RealServerOverride &) const = default;
};

class RealServerOverrides {
 public:
  RealServerOverrides() = default;
  /// Parses the output of text(). Damaged lines are skipped.
  explicit RealServerOverrides(std::string_view text);

  /// Returns nullptr if the server has no override.
  const RealServerOverride *find(std::string_view service, std::string_view server) const;
  const std::vector<RealServerOverride> &all() const { return overrides_; }

  /// Replaces the override of that server; the state `ready` removes it.
  void take(RealServerOverride entry);
  /// Drops the overrides of servers that are no longer configured.
  void keep_only(const Plan &plan);

  /// Returns one line per override, with tab-separated fields.
  std::string text() const;

 private:
  std::vector<RealServerOverride> overrides_;
};

}  // namespace sempervivum::checkers
