#include "daemon/parent/report_writer.hpp"

#include <sys/utsname.h>

#include <map>
#include <utility>

#include "base/format.hpp"
#include "base/host_name.hpp"
#include "base/wall_time.hpp"
#include "daemon/api/report_lines.hpp"
#include "daemon/ipc/report.hpp"
#include "daemon/options/version.hpp"
#include "parser/output/dump.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds record_timeout{2};
/// This is enough for thousands of instances.
constexpr std::chrono::seconds writing_timeout{10};

std::string first_line() {
  utsname kernel{};
  uname(&kernel);
  return record::to_json(ReportHeader{report_version, base::short_host_name(), std::string{own_version()},
                                      base::format("{} {}", kernel.sysname, kernel.release),
                                      base::seconds_since_1970()});
}

/// Replaces secrets by placeholders that are short enough for an auth_pass. Equal secrets get equal placeholders.
std::string configuration_line(const parser::Config &config) {
  std::map<std::string, std::string, std::less<>> marks;
  const auto conceal = [&](std::string_view secret) {
    return marks.try_emplace(std::string{secret}, base::format("secret{}", marks.size() + 1)).first->second;
  };
  return record::to_json(ReportLine{LineKind::config, parser::dump_text(config, conceal)});
}

}  // namespace

void ReportWriter::request(const Child &vrrp, HttpServer::Respond respond) {
  clients_.push_back(std::move(respond));
  if (clients_.size() > 1) return;
  last_event_ = events_.last();
  if (!vrrp.has_started()) return finish({});
  send_request(*vrrp.channel(), {ReportKind::recording});
  lifeline_.call_after(timeout_, record_timeout, [this] {
    finish(record::to_json(ReportLine{LineKind::missing, "the vrrp process does not answer"}));
  });
}

/// A side process writes the report, because that takes long with thousands of instances.
void ReportWriter::finish(const std::string &record) {
  timeout_.cancel();
  if (clients_.empty() || writing_) return;
  const auto write = [this, record] {
    auto lines = first_line() + configuration_line(configurations_.running().config);
    for (auto &event : events_.after(0)) {
      if (event.id > last_event_) break;
      // A replay compares the events with the inputs, whose times are by the present wall clock.
      if (event.instant) event.at = base::wall_time(*event.instant);
      lines += record::to_json(ReportLine{.kind = LineKind::event, .event = event});
    }
    return lines + record;
  };
  const auto done = [this](const std::optional<std::string> &report) {
    const auto respond_to = std::exchange(clients_, {});
    for (const auto &respond : respond_to) {
      if (report)
        respond({200, *report, "application/x-ndjson", {}});
      else
        respond({503, "the report cannot be written\n"});
    }
    writing_.reset();
  };
  auto begun = SideProcess::begin(io_, write, writing_timeout, done);
  if (!begun) return done(std::nullopt);
  writing_ = std::move(*begun);
}

}  // namespace sempervivum::daemon
