#include "vrrp/track/trackers.hpp"

#include <utility>

namespace sempervivum::vrrp {

Trackers::Trackers(boost::asio::io_context &io, event::Timers &timers, base::Log log, const Changed &changed,
                   base::Fd process_events)
    : changed_{changed},
      files_{io, log, [this](const std::string &name) { changed_(TrackKind::file, name); }},
      processes_{io, timers, log, [this](const std::string &name) { changed_(TrackKind::process, name); },
                 [process_events](auto &loop, const auto &buffer, auto callback) {
                   return ProcessEvents::open(loop, buffer, std::move(callback), process_events);
                 }},
      delays_{timers, [this](const std::string &name) { changed_(TrackKind::interface, name); }} {}

void Trackers::watch(const TrackerPlan &plan) {
  delays_.set(plan.delays);
  files_.watch(plan.files);
  processes_.watch(plan.processes, plan.process_buffer);
}

void Trackers::report_bfd(const std::string &session, bool good) {
  if (std::exchange(sessions_[session], good) != good) changed_(TrackKind::bfd, session);
}

void Trackers::restore_bfd(const std::string &session, bool good) { sessions_.try_emplace(session, good); }

bool Trackers::is_session_up(const std::string &name) const {
  const auto at = sessions_.find(name);
  return at != sessions_.end() && at->second;
}

TrackerResults Trackers::results(const ScriptMonitor &scripts) const {
  return {.script = [&scripts](const std::string &name) { return scripts.verdict(name); },
          .file = [this](const std::string &name) { return files_.number(name); },
          .process = [this](const std::string &name) { return processes_.verdict(name); },
          .bfd = [this](const std::string &name) { return is_session_up(name) ? Verdict::good : Verdict::bad; },
          .is_up = [this](const netlink::Link &link) { return delays_.is_up(link); },
          .trouble = [&scripts](const std::string &name) { return scripts.trouble(name); },
          .is_inherited = [&scripts](const std::string &name) { return scripts.has_inherited_verdict(name); }};
}

void LinkDelays::set(const std::vector<LinkDelay> &delays) {
  auto before = std::exchange(delayed_, {});
  for (const auto &plan : delays) {
    auto &one = delayed_[plan.interface];
    if (const auto old = before.find(plan.interface); old != before.end()) one = std::move(old->second);
    one.plan = plan;
    if (!one.alarm)
      one.alarm = std::make_unique<event::Alarm>(timers_, [this, name = plan.interface](base::Instant now) {
        if (delayed_.at(name).up->expire(now)) changed_(name);
      });
  }
}

void LinkDelays::on_link_state(const netlink::Link &link, base::Instant now) {
  const auto at = delayed_.find(link.name);
  if (at == delayed_.end()) return;
  auto &one = at->second;
  one.index = link.index;
  const bool up = link.is_up();
  if (!one.up) one.up.emplace(up);
  one.up->observe(up, up ? one.plan.up : one.plan.down, now);
  if (const auto deadline = one.up->deadline())
    one.alarm->arm(*deadline);
  else
    one.alarm->cancel();
}

bool LinkDelays::is_up(const netlink::Link &link) const {
  const auto at = delayed_.find(link.name);
  if (at != delayed_.end() && at->second.up) return at->second.up->value();
  if (link.kind != netlink::Macvlan::name && link.kind != netlink::Ipvlan::name) return link.is_up();
  // A macvlan or ipvlan has the carrier of its base.
  for (const auto &[name, delayed] : delayed_)
    if (delayed.up && delayed.index == link.lower) return link.has(netlink::LinkFlag::up) && delayed.up->value();
  return link.is_up();
}

}  // namespace sempervivum::vrrp
