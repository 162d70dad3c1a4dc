// The parent's part of a report: what runs, what has happened, and what the VRRP process has kept.
#include <fmt/format.h>
#include <sys/utsname.h>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <map>
#include <utility>

#include "base/host_name.hpp"
#include "daemon/options/version.hpp"
#include "daemon/process/supervisor.hpp"
#include "daemon/status/report_names.hpp"
#include "parser/dump.hpp"

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;

constexpr std::chrono::seconds longest_wait{2};
/// Of thousands of instances.
constexpr std::chrono::seconds longest_report{10};

std::string text(const json::object &line) { return json::serialize(line) + "\n"; }

std::string first_line() {
  utsname kernel{};
  uname(&kernel);
  return text({{"report", 1},
               {"node", base::short_host_name()},
               {"version", own_version()},
               {"kernel", fmt::format("{} {}", kernel.sysname, kernel.release)},
               {"time", base::seconds_since_1970()}});
}

/// Equal secrets have equal marks, short enough for an auth_pass.
std::string configuration_line(const parser::Config &config) {
  std::map<std::string, std::string, std::less<>> marks;
  const auto conceal = [&](std::string_view secret) {
    return marks.try_emplace(std::string{secret}, fmt::format("secret{}", marks.size() + 1)).first->second;
  };
  return text({{"kind", "config"}, {"text", parser::dump_text(config, conceal)}});
}

/// {"kind":"event","event":...}
std::string event_lines(std::string_view events) {
  std::string all;
  while (!events.empty()) {
    const auto line = events.substr(0, events.find('\n'));
    all += fmt::format("{{\"kind\":\"event\",\"event\":{}}}\n", line);
    events.remove_prefix(std::min(line.size() + 1, events.size()));
  }
  return all;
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
    finish_report(text({{"kind", "missing"}, {"text", "the vrrp process does not answer"}}));
  });
}

/// A side process writes the report, because that takes long with thousands of instances.
void Supervisor::finish_report(const std::string &record) {
  report_limit_.cancel();
  if (waiting_for_report_.empty() || writing_report_) return;
  const auto write = [this, record] {
    return first_line() + configuration_line(running().config) + event_lines(events_.after(0)) + record;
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
