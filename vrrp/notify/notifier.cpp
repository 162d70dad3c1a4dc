#include "vrrp/notify/notifier.hpp"

#include <utility>

#include "base/format.hpp"

namespace sempervivum::vrrp {
namespace {

event::NotifyScripts::Role role_after(Event notified) {
  using enum event::NotifyScripts::Role;
  if (keeps_state(notified)) return stays_active;
  return notified == Event::master ? active : inactive;
}

}  // namespace

std::string queue_name(const Subject &subject) {
  return subject.kind == Subject::Kind::group ? base::format("group {}", subject.name) : std::string{subject.name};
}

void Notifier::notify(const Notice &notice, const NotifyPlan &plan, const Instance *instance) {
  const auto group = notice.group.empty() ? std::string{} : queue_name({Subject::Kind::group, notice.group});
  scripts_.submit(queue_name(notice.subject), notify_commands(notice, plan), plan.wait(), role_after(notice.event),
                  group);
  messenger_.write_line(fifo_line(notice, plan));
  observer_.on_notice({notice.subject, reported(notice.event, plan), notice.priority}, instance);
  if (auto letter = mail(notice, plan)) messenger_.send(std::move(*letter));
}

void Notifier::notify_priority(std::string_view instance, State state, base::Priority priority,
                               const NotifyPlan &plan) {
  if (plan.notifies_priority) messenger_.write_line(priority_line(instance, state, priority));
}

void Notifier::repeat(const Notice &notice, const NotifyPlan &plan) { messenger_.write_line(fifo_line(notice, plan)); }

}  // namespace sempervivum::vrrp
