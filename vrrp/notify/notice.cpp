#include "vrrp/notify/notice.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/format.hpp"

namespace sempervivum::vrrp {
namespace {

/// The name of each event for scripts and FIFOs.
constexpr std::array<std::string_view, event_count> event_names{
    "MASTER", "BACKUP", "FAULT", "STOP", "DELETED", "MASTER_RX_LOWER_PRI", "SECOND_MASTER"};
/// The name of each kind of subject in script arguments and FIFO lines, and in mails.
constexpr std::array<std::string_view, 2> subject_names{"INSTANCE", "GROUP"};
constexpr std::array<std::string_view, 2> mail_kinds{"Instance", "Group"};

constexpr std::string_view fifo_format = "{} \"{}\" {} {}";

std::string_view name_of(Event event) { return event_names[std::to_underlying(event)]; }

std::string_view name_of(const std::array<std::string_view, 2> &table, Subject::Kind kind) {
  return table[std::to_underlying(kind)];
}

std::string mail_subject(const Subject &subject, Event event) {
  const auto kind = name_of(mail_kinds, subject.kind);
  if (event == Event::deleted) return base::format("VRRP {} {} - Deleted", kind, subject.name);
  return base::format("VRRP {} {} - Entering {} state", kind, subject.name, name_of(event));
}

std::string mail_body(const Subject &subject, Event event) {
  if (subject.kind == Subject::Kind::group)
    return base::format("=> All VRRP group instances are now in {} state <=", name_of(event));
  return base::format("=> VRRP Instance is {} owning VRRP VIPs <=", event == Event::master ? "now" : "no longer");
}

}  // namespace

bool keeps_state(Event event) { return event == Event::master_rx_lower_priority || event == Event::second_master; }

Event reported(Event event, const NotifyPlan &plan) {
  return event == Event::deleted && !plan.reports_deleted ? Event::fault : event;
}

std::vector<base::Command> notify_commands(const Notice &notice, const NotifyPlan &plan) {
  std::vector<base::Command> commands;
  const auto event = reported(notice.event, plan);
  // A deletion does not run notify_fault, even if it is reported as FAULT.
  if (const auto *own = plan.of(notice.event)) commands.push_back(*own);
  if (plan.any() == nullptr || keeps_state(event)) return commands;
  auto command = *plan.any();
  command.argv.insert(command.argv.end(),
                      {std::string{name_of(subject_names, notice.subject.kind)}, std::string{notice.subject.name},
                       std::string{name_of(event)}, std::to_string(notice.priority.value())});
  commands.push_back(std::move(command));
  return commands;
}

bool has_notify_command(const NotifyPlan &plan, const base::Command &command) {
  if (!plan.scripts) return false;
  if (std::ranges::contains(plan.scripts->by_event, command)) return true;
  const auto *any = plan.any();
  return any != nullptr && any->path == command.path &&
         std::ranges::mismatch(any->argv, command.argv).in1 == any->argv.end();
}

std::string fifo_line(const Notice &notice, const NotifyPlan &plan) {
  return base::format(fifo_format, name_of(subject_names, notice.subject.kind), notice.subject.name,
                      name_of(reported(notice.event, plan)), notice.priority.value());
}

std::string priority_line(std::string_view instance, State state, base::Priority priority) {
  const auto *word = state == State::master ? "MASTER_PRIORITY" : "BACKUP_PRIORITY";
  return base::format(fifo_format, name_of(subject_names, Subject::Kind::instance), instance, word, priority.value());
}

std::optional<base::Mail> mail(const Notice &notice, const NotifyPlan &plan) {
  const auto event = reported(notice.event, plan);
  const bool silent = event == Event::stop || keeps_state(event) || (event == Event::fault && !plan.mails_faults);
  if (!plan.mails || silent) return std::nullopt;
  return base::Mail{mail_subject(notice.subject, event), mail_body(notice.subject, event)};
}

}  // namespace sempervivum::vrrp
