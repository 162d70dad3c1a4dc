#include "daemon/notify/messenger.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/format.hpp"

namespace sempervivum::daemon {
namespace {

void add_fifo(MessengerSettings &settings, const parser::NotifyFifo &fifo, bool read,
              const Configuration &configuration) {
  auto &fifos = settings.fifos;
  const auto &owners = configuration.names.fifo_owners;
  if (!fifo.path || std::ranges::contains(fifos, *fifo.path, &FifoSettings::path)) return;
  const auto owner = owners.find(*fifo.path);
  if (owner == owners.end()) return settings.ownerless_fifos.push_back(*fifo.path);
  const auto reader = read && fifo.script ? configuration.commands.find(*fifo.script, std::nullopt) : std::nullopt;
  fifos.push_back({*fifo.path, owner->second, reader});
}

}  // namespace

std::optional<MailSettings> mail_settings(const Configuration &configuration) {
  const auto &global = configuration.config.global;
  const auto &names = configuration.names;
  if (!global.smtp_server || global.notification_email.empty()) return std::nullopt;
  return MailSettings{
      .server = names.mail_server,
      .port = global.smtp_server_port.value_or(default_smtp_port),
      .timeout =
          std::max<base::Duration>(global.smtp_connect_timeout.value_or(default_smtp_timeout), std::chrono::seconds{1}),
      .router = global.router_id.value_or(names.host),
      .host = global.smtp_helo_name.value_or(names.host),
      .from = global.notification_email_from.value_or(base::format("{}@{}", names.user, names.host)),
      .to = global.notification_email,
      .awaits_host_name = needs_own_name(global) && !names.is_host_resolved,
  };
}

MessengerSettings messenger_settings(const Configuration &configuration, const parser::NotifyFifo &own,
                                     bool reads_global) {
  MessengerSettings settings;
  add_fifo(settings, configuration.config.global.notify_fifo, reads_global, configuration);
  add_fifo(settings, own, true, configuration);
  settings.mail = mail_settings(configuration);
  return settings;
}

void Messenger::configure(const MessengerSettings &settings) {
  std::vector<std::unique_ptr<NotifyFifo>> kept;
  for (const auto &fifo : settings.fifos) kept.push_back(take(fifo));
  // Destroy the obsolete FIFOs first, because a new one may have the same path.
  fifos_ = std::move(kept);
  for (const auto &[fifo, wanted] : std::views::zip(fifos_, settings.fifos))
    if (fifo)
      fifo->reload(reader_grace_);
    else
      fifo = std::make_unique<NotifyFifo>(io_, log_, starter_, wanted);
  ownerless_fifos_ = settings.ownerless_fifos;
  configure_mail(settings.mail);
}

void Messenger::add_problems(base::Problems &problems) const {
  const auto add = [&](std::string_view path, std::string_view why) {
    problems.warn(base::ProblemKind::fifo_refused, base::format("notify FIFO {} gets no lines: {}", path, why));
  };
  for (const auto &fifo : fifos_)
    if (!fifo->refusal().empty()) add(fifo->settings().path, fifo->refusal());
  for (const auto &path : ownerless_fifos_) add(path, "its user or group does not exist");
}

void Messenger::configure_mail(const std::optional<MailSettings> &settings) {
  if (!settings) return mailer_.reset();
  if (!mailer_) mailer_ = std::make_unique<Mailer>(io_, log_);
  mailer_->configure(*settings);
}

/// Moves the FIFO with these settings out of `fifos_`. Returns null if there is none, or if it was refused.
std::unique_ptr<NotifyFifo> Messenger::take(const FifoSettings &settings) {
  const auto same = [&](const auto &fifo) { return fifo && fifo->settings() == settings && fifo->refusal().empty(); };
  const auto at = std::ranges::find_if(fifos_, same);
  return at == fifos_.end() ? nullptr : std::move(*at);
}

void Messenger::write_line(std::string_view line) {
  for (const auto &fifo : fifos_) fifo->write(line);
}

void Messenger::send(base::Mail mail) {
  if (mailer_) mailer_->send(mail);
}

}  // namespace sempervivum::daemon
