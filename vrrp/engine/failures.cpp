// Collects what the engine and its notify scripts have failed to do.

#include <algorithm>

#include "vrrp/engine/engine.hpp"

namespace sempervivum::vrrp {

Engine::Failures Engine::failures() const {
  Failures found{reconciler_.unremoved_vips(),
                 host_setup_.retries(),
                 scripts_.shortages(),
                 host_setup_.lacks_filter_tables(),
                 notify_scripts_.delays(base::Clock::now()),
                 notify_scripts_.failures()};
  for (const auto &texts :
       {notify_scripts_.shortages(), trackers_.files().retries(), trackers_.processes().shortages()})
    found.trackers_and_scripts.insert(found.trackers_and_scripts.end(), texts.begin(), texts.end());
  return found;
}

event::NotifyFailures::Callbacks Engine::notify_callbacks() {
  return {
      .is_configured = [this](const auto &subject, const auto &command) { return has_notify_script(subject, command); },
      .on_failure =
          [this](const auto &subject, const auto &text) {
            options_.observer.note({Remark::Kind::notify, subject, text});
          }};
}

bool Engine::has_notify_script(const std::string &subject, const base::Command &command) const {
  const auto is_of_instance = [&](const auto &instance) {
    return instance->plan().name == subject && has_notify_command(instance->plan().notify, command);
  };
  const auto is_of_group = [&](const auto &group) {
    return has_notify_command(group->plan().notify, command) &&
           queue_name({Subject::Kind::group, group->plan().name}) == subject;
  };
  return std::ranges::any_of(instances_, is_of_instance) || std::ranges::any_of(groups_.all(), is_of_group);
}

}  // namespace sempervivum::vrrp
