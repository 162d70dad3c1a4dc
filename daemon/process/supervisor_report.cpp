// The parent's part of a report: what runs, what has happened, and what the VRRP process has kept.
#include <fmt/format.h>
#include <sys/utsname.h>

#include <map>
#include <utility>

#include "base/host_name.hpp"
#include "daemon/options/version.hpp"
#include "daemon/process/supervisor.hpp"
#include "daemon/status/report_lines.hpp"
#include "daemon/status/report_names.hpp"
#include "parser/dump.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds longest_wait{2};
/// Of thousands of instances.
constexpr std::chrono::seconds longest_report{10};

std::string first_line() {
  utsname kernel{};
  uname(&kernel);
  return record::to_json(ReportHeader{report_version, base::short_host_name(), std::string{own_version()},
                                      fmt::format("{} {}", kernel.sysname, kernel.release),
                                      base::seconds_since_1970()});
}

/// Equal secrets have equal marks, short enough for an auth_pass.
std::string configuration_line(const parser::Config &config) {
  std::map<std::string, std::string, std::less<>> marks;
  const auto conceal = [&](std::string_view secret) {
    return marks.try_emplace(std::string{secret}, fmt::format("secret{}", marks.size() + 1)).first->second;
  };
  return record::to_json(ReportLine{LineKind::config, parser::dump_text(config, conceal)});
}

}  // namespace

void Supervisor::write_report(HttpServer::Respond respond) {
  waiting_for_report_.push_back(std::move(respond));
  if (waiting_for_report_.size() > 1) return;
  const auto &vrrp = *find(ChildKind::vrrp);
  const bool asked =
      vrrp.running() && vrrp.started && vrrp.channel->send({ControlMessage::Kind::report_wanted, record_name});
  if (!asked) return finish_report({});
  lifeline_.call_after(report_limit_, longest_wait, [this] {
    finish_report(record::to_json(ReportLine{LineKind::missing, "the vrrp process does not answer"}));
  });
}

/// A side process writes the report, because that takes long with thousands of instances.
void Supervisor::finish_report(const std::string &record) {
  report_limit_.cancel();
  if (waiting_for_report_.empty() || writing_report_) return;
  const auto write = [this, record] {
    auto lines = first_line() + configuration_line(running().config);
    for (const auto &event : events_.after(0))
      lines += record::to_json(ReportLine{.kind = LineKind::event, .event = event});
    return lines + record;
  };
  const auto done = [this](const std::optional<std::string> &report) {
    const auto respond_to = std::exchange(waiting_for_report_, {});
    for (const auto &respond : respond_to)
      report ? respond({200, *report, "application/x-ndjson", {}}) : respond({503, "the report cannot be written\n"});
    writing_report_.reset();
  };
  auto begun = SideProcess::begin(io_, write, longest_report, done);
  if (!begun) return done(std::nullopt);
  writing_report_ = std::move(*begun);
}

}  // namespace sempervivum::daemon
