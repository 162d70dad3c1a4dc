#include "checkers/engine/check_log.hpp"

#include <optional>

#include "base/format.hpp"
#include "checkers/plan/messages.hpp"
#include "checkers/plan/probe_name.hpp"

namespace sempervivum::checkers {
namespace {

/// Returns " after 3 retries" or the like, in keepalived's wording.
std::string misc_retries(const CheckPlan &check, bool first) {
  const auto retries = check.verdict.retry;
  if (retries == 0) return " with retry disabled";
  if (first) return "";
  return base::format(" after {} {}", retries, retries == 1 ? "retry" : "retries");
}

void log_misc_result(const MiscProbe &probe, const ProbeReport &report, const CheckLocation &location,
                     Effects &effects) {
  if (report.up && (report.changed || report.first))
    log(effects, messages::misc_succeeded, location.server, location.service, probe.command->path);
  if (!report.up && (report.changed || report.first))
    log(effects, messages::misc_failed, location.server, location.service, probe.command->path,
        misc_retries(location.check, report.first), report.outcome.why);
}

/// Logs the error in the SMTP dialogue, or that the connection failed.
void log_smtp_failure(const SmtpProbe &probe, const Outcome &outcome, Effects &effects) {
  log(effects, messages::smtp_failed, outcome.in_dialogue ? outcome.bare_reason() : messages::smtp_unreachable,
      probe.target.address.to_string(), probe.target.port);
}

/// Logs keepalived's failure line for this kind of check, with or without the number of retries.
void log_failure_line(const CheckLocation &location, const Outcome &outcome, std::optional<unsigned> retries,
                      Effects &effects) {
  const auto &probe = location.check.probe;
  const auto name = probe_name(probe).log;
  if (const auto *mail = std::get_if<SmtpProbe>(&probe)) return log_smtp_failure(*mail, outcome, effects);
  if (std::holds_alternative<DnsProbe>(probe)) {
    if (retries) return log(effects, messages::dns_failed_after, location.server, outcome.bare_reason(), *retries);
    return log(effects, messages::dns_failed, location.server, outcome.bare_reason());
  }
  if (std::holds_alternative<PingProbe>(probe)) {
    if (retries) return log(effects, messages::host_failed_after, name, location.server, location.service, *retries);
    return log(effects, messages::host_failed, name, location.server, location.service);
  }
  if (retries) return log(effects, messages::check_failed_after, name, location.server, *retries);
  log(effects, messages::check_failed, name, location.server);
}

void log_failure(const ProbeReport &report, const CheckLocation &location, Effects &effects) {
  const auto &why = report.outcome.why;
  const auto retries = location.check.verdict.retry;
  // The failure line of DNS_CHECK already contains the bare reason.
  if (!std::holds_alternative<DnsProbe>(location.check.probe) || report.outcome.bare_reason() != why)
    log(effects, messages::probe_explained, probe_name(location.check.probe).log, location.server, location.service,
        why);
  const bool counted = retries != 0 && (!report.first || std::holds_alternative<HttpProbe>(location.check.probe));
  log_failure_line(location, report.outcome, counted ? std::optional<unsigned>{retries} : std::nullopt, effects);
}

void log_success(const CheckLocation &location, Effects &effects) {
  const auto &probe = location.check.probe;
  if (std::holds_alternative<TcpProbe>(probe)) return log(effects, messages::tcp_succeeded, location.server);
  if (std::holds_alternative<UdpProbe>(probe)) return log(effects, messages::udp_succeeded, location.server);
  if (std::holds_alternative<PingProbe>(probe)) return log(effects, messages::ping_succeeded, location.server);
  if (std::holds_alternative<HttpProbe>(probe)) return log(effects, messages::http_succeeded, location.server);
  if (std::holds_alternative<SmtpProbe>(probe)) return log(effects, messages::smtp_succeeded, location.server);
}

}  // namespace

void log_probe_report(const ProbeReport &report, const CheckLocation &location, Effects &effects) {
  const bool good = report.outcome.kind == Outcome::Kind::good;
  const bool tried = report.outcome.kind != Outcome::Kind::untried;
  const auto *misc = std::get_if<MiscProbe>(&location.check.probe);
  if (misc != nullptr && tried) log_misc_result(*misc, report, location, effects);
  if (misc == nullptr && good && (report.changed || report.first)) log_success(location, effects);
  // In alpha mode a server that never comes up has no state change, so its first failure is logged.
  const bool verdict = report.changed || (tried && report.first && !report.up);
  if (misc == nullptr && verdict && !good) return log_failure(report, location, effects);
  const bool logs_each = location.check.log_all_failures && !report.outcome.lacked_resources;
  if (!good && !report.changed && (logs_each || (!tried && report.first)))
    log(effects, messages::probe_explained, probe_name(location.check.probe).log, location.server, location.service,
        report.outcome.why);
}

}  // namespace sempervivum::checkers
