#include "daemon/config/lost_check.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "base/format.hpp"
#include "base/probation.hpp"
#include "vrrp/plan/planned_tracks.hpp"

namespace sempervivum::daemon {
namespace {

/// The name of a tracker or the program of a MISC_CHECK, and the check's description.
using CheckTitles = std::multimap<std::string, std::string>;

/// The checks of an instance or a real server.
struct OwnChecks {
  CheckTitles usable;
  CheckTitles unusable;
};

using ChecksByOwner = std::map<std::string, OwnChecks>;

std::string service_words(const parser::Service &service) {
  if (service.kind != parser::Service::Kind::address) return base::format("{} {}", service.fwmark, service.group);
  return base::format("{} {}", service.address.to_string(), service.port.value_or(0));
}

class CheckSurvey {
 public:
  explicit CheckSurvey(const Configuration &configuration)
      : config_{configuration.config}, commands_{configuration.commands}, probations_{commands_.probations()} {}

  ChecksByOwner of_instances() const {
    std::set<std::string_view> usable;
    for (const auto &script : config_.scripts)
      if (can_run(script.script, script.user)) usable.insert(script.name);
    const vrrp::GroupMembership membership{config_};
    ChecksByOwner all;
    for (const auto &instance : config_.instances) {
      auto &own = all[instance.name];
      const auto add = [&](const std::string &name, bool runs) {
        (runs ? own.usable : own.unusable).emplace(name, base::format("the check {} of {}", name, instance.name));
      };
      const auto tracks = vrrp::planned_tracks(config_, membership, instance);
      for (const auto &rule : tracks.rules)
        add(rule.name, rule.kind != vrrp::TrackKind::script || usable.contains(rule.name));
      for (const auto &name : tracks.dropped) add(name, false);
    }
    return all;
  }

  ChecksByOwner of_servers() const {
    ChecksByOwner all;
    for (const auto &service : config_.virtual_servers)
      for (const auto &server : service.real_server) {
        const auto name = service_words(server.service);
        const int protocol = service.protocol ? static_cast<int>(*service.protocol) : -1;
        auto &own = all[base::format("{} {} {}", service_words(service.service), protocol, name)];
        for (const auto &check : server.misc_check)
          if (check.misc_path)
            (can_run(check.misc_path, check.user) ? own.usable : own.unusable)
                .emplace(check.misc_path->argv.front(), "a MISC_CHECK of real_server " + name);
      }
    return all;
  }

 private:
  /// A script without its interpreter is started, but has no result.
  bool can_run(const parser::OptionalCommand &command, const std::optional<parser::Identity> &user) const {
    const auto resolved = command ? commands_.find(*command, user) : std::nullopt;
    if (!resolved || resolved->clearance != base::Clearance::granted) return false;
    const auto probation = probations_.find(base::probation_key(*resolved));
    return probation == probations_.end() || probation->second.until != base::Probation::Until::started;
  }

  const parser::Config &config_;
  const ResolvedCommands &commands_;
  base::Probations probations_;
};

/// Returns the description of the first check that `all` has more often than `others`.
std::optional<std::string> first_surplus(const CheckTitles &all, const CheckTitles &others) {
  std::vector<CheckTitles::value_type> surplus;
  std::ranges::set_difference(all, others, std::back_inserter(surplus), {}, &CheckTitles::value_type::first,
                              &CheckTitles::value_type::first);
  return surplus.empty() ? std::nullopt : std::optional{surplus.front().second};
}

std::optional<std::string> lost_by_owner(const OwnChecks &before, const OwnChecks &after) {
  if (!first_surplus(after.unusable, before.unusable)) return std::nullopt;
  return first_surplus(before.usable, after.usable);
}

/// Returns, as one set, the checks of each instance or real server that is in `owners` and not in `others`. A reload
/// may have renamed these.
OwnChecks of_unmatched_owners(const ChecksByOwner &owners, const ChecksByOwner &others) {
  OwnChecks joined;
  for (const auto &[owner, own] : owners) {
    if (others.contains(owner)) continue;
    joined.usable.insert(own.usable.begin(), own.usable.end());
    joined.unusable.insert(own.unusable.begin(), own.unusable.end());
  }
  return joined;
}

std::optional<std::string> lost_by_any_owner(const ChecksByOwner &before, const ChecksByOwner &after) {
  for (const auto &[owner, own] : before) {
    const auto kept = after.find(owner);
    if (auto lost = kept == after.end() ? std::nullopt : lost_by_owner(own, kept->second)) return lost;
  }
  return lost_by_owner(of_unmatched_owners(before, after), of_unmatched_owners(after, before));
}

}  // namespace

std::optional<std::string> find_lost_check(const Configuration &running, const Configuration &fresh,
                                           const Options &options) {
  const CheckSurvey before{running};
  const CheckSurvey after{fresh};
  if (auto lost = options.run_vrrp ? lost_by_any_owner(before.of_instances(), after.of_instances()) : std::nullopt)
    return lost;
  return options.run_checkers ? lost_by_any_owner(before.of_servers(), after.of_servers()) : std::nullopt;
}

}  // namespace sempervivum::daemon
