#include "vrrp/notify/notifier.hpp"

#include <fmt/format.h>

#include <utility>

namespace sempervivum::vrrp {
namespace {

/// An instance and a group may have the same name.
std::string queue_name(const Subject &subject) {
  return subject.kind == Subject::Kind::group ? fmt::format("group {}", subject.name) : std::string{subject.name};
}

}  // namespace

void Notifier::tell(const Notice &notice, const NotifyPlan &plan, const Instance *instance) {
  using AtExit = event::NotifyScripts::AtExit;
  const bool is_last = notice.event == Event::stop || notice.event == Event::deleted;
  scripts_.submit(queue_name(notice.subject), notify_commands(notice, plan),
                  is_last ? AtExit::continues : AtExit::signalled);
  messenger_.write_line(fifo_line(notice, plan));
  observer_.note({notice.subject, reported(notice.event, plan), notice.priority}, instance);
  if (auto letter = mail(notice, plan)) messenger_.send(std::move(*letter));
}

void Notifier::notify_priority(std::string_view instance, State state, base::Priority priority,
                               const NotifyPlan &plan) {
  if (plan.notifies_priority) messenger_.write_line(priority_line(instance, state, priority));
}

void Notifier::repeat(const Notice &notice, const NotifyPlan &plan) { messenger_.write_line(fifo_line(notice, plan)); }

}  // namespace sempervivum::vrrp
