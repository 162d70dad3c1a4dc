#include "daemon/tools/trial_command.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <cstdio>
#include <string_view>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/text.hpp"
#include "checkers/plan/names.hpp"
#include "checkers/plan/probe_name.hpp"
#include "checkers/plan/server_choice.hpp"
#include "daemon/children/checkers_process.hpp"
#include "daemon/config/check_report.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/fetch/fetcher.hpp"
#include "daemon/host/confinement.hpp"
#include "daemon/host/net_namespace.hpp"
#include "daemon/options/options.hpp"
#include "daemon/scripts/script_runner.hpp"
#include "daemon/tools/check_command.hpp"
#include "parser/output/json.hpp"
#include "parser/output/render.hpp"
#include "parser/schema/secrets.hpp"

namespace sempervivum::daemon {
namespace {

using checkers::CheckPlan;
using checkers::Trial;

constexpr std::size_t max_dialogue_lines = 15;
constexpr std::size_t max_dialogue_line_size = 200;
constexpr std::array<std::string_view, 5> secret_headers{
    "set-cookie:", "cookie:", "authorization:", "proxy-authorization:", "x-api-key:"};

/// A request contains the URL of the check, and a reply may repeat it in a redirect or a link.
std::string with_masked_urls(std::string_view line) {
  if (const auto end = line.rfind(" HTTP/"); line.starts_with("GET ") && end != line.npos)
    return parser::masked_url(line.substr(0, end)) + std::string{line.substr(end)};
  std::string masked;
  while (!line.empty()) {
    const auto end = std::min(line.find_first_of(" \"<>"), line.size());
    const auto word = line.substr(0, end);
    masked += parser::masked_url(word);
    masked += line.substr(end, 1);
    line.remove_prefix(std::min(end + 1, line.size()));
  }
  return masked;
}

std::string masked_dialogue_line(std::string_view line) {
  const auto lower = base::lower_case(line.substr(0, line.find(':') + 1));
  if (std::ranges::contains(secret_headers, lower)) return base::format("{} ...", line.substr(0, lower.size()));
  return parser::printable(with_masked_urls(line).substr(0, max_dialogue_line_size));
}

std::vector<std::string> lines_of(std::string_view text) {
  std::vector<std::string> lines;
  for (auto line : base::split(text, '\n')) {
    if (line.ends_with('\r')) line.remove_suffix(1);
    lines.push_back(masked_dialogue_line(line));
  }
  if (text.ends_with('\n')) lines.pop_back();
  return lines;
}

/// Returns the lines to show of a request or reply. DNS and UDP payloads are binary or may be secret, so only their
/// size is shown.
std::vector<std::string> dialogue_lines(const checkers::Probe &probe, const Trial::Line &line) {
  const bool binary =
      std::holds_alternative<checkers::DnsProbe>(probe) || std::holds_alternative<checkers::UdpProbe>(probe);
  if (binary) return {base::format("{} bytes", line.bytes.size())};
  auto lines = lines_of(line.bytes);
  if (lines.size() <= max_dialogue_lines) return lines;
  const auto more = lines.size() - max_dialogue_lines;
  lines.resize(max_dialogue_lines);
  lines.push_back(base::format("... and {} more lines", more));
  return lines;
}

std::string target_description(const checkers::Target &target) {
  const auto from = target.source && target.source->address
                        ? base::format(" from {}", target.source->address->to_string())
                        : std::string{};
  return base::format("{}{}, {:g} s for each step", checkers::endpoint_text(target.address, target.port), from,
                      base::in_seconds(target.timeout));
}

/// Describes what each kind of check does.
struct ProbeDescription {
  std::string operator()(const checkers::TcpProbe &plan) const {
    return "connects to " + target_description(plan.target);
  }
  std::string operator()(const checkers::PingProbe &plan) const {
    return "sends an echo request to " + target_description(plan.target);
  }
  std::string operator()(const checkers::UdpProbe &plan) const {
    return base::format("sends a datagram to {}{}", target_description(plan.target),
                        plan.require_reply ? ", and requires a reply" : "");
  }
  std::string operator()(const checkers::SmtpProbe &plan) const {
    return "greets the mail server at " + target_description(plan.target);
  }
  std::string operator()(const checkers::DnsProbe &plan) const {
    return base::format("asks for {} at {}", plan.name ? *plan.name : ".", target_description(plan.target));
  }
  std::string operator()(const checkers::HttpProbe &plan) const {
    return base::format("fetches {} page{}{} from {}", plan.pages.size(), plan.pages.size() == 1 ? "" : "s",
                        plan.tls ? " through TLS" : "", target_description(plan.target));
  }
  std::string operator()(const checkers::MiscProbe &plan) const {
    const auto arguments = plan.command->argv.size() - 1;
    return base::format(
        "runs {} as user {}{}", plan.command->path, plan.command->user,
        arguments == 0 ? "" : base::format(" with {} argument{}", arguments, arguments == 1 ? "" : "s"));
  }
  std::string operator()(const checkers::FileProbe &plan) const { return "reads " + plan.path; }
  std::string operator()(const checkers::BfdProbe &plan) const { return "follows the BFD session " + plan.name; }
};

std::string weight(const checkers::Outcome &outcome) {
  if (!outcome.contribution) return {};
  const auto [amount, replaces] = *outcome.contribution;
  if (replaces) return base::format(", and makes the weight {}", amount);
  return amount == 0 ? "" : base::format(", and adds {} to the weight", amount);
}

std::string verdict(const CheckPlan &plan, const Trial &trial) {
  const auto &why = trial.outcome.why;
  const auto time = base::in_seconds(trial.taken);
  switch (trial.outcome.kind) {
    case checkers::Outcome::Kind::good: return base::format("succeeds after {:.3f} s{}", time, weight(trial.outcome));
    case checkers::Outcome::Kind::untried: return base::format("cannot be tried: {}", why);
    case checkers::Outcome::Kind::bad: break;
  }
  const auto retries = plan.verdict.retry;
  const auto more = retries == 0 ? "" : base::format("; {} in a row take the server down", retries + 1);
  return base::format("fails after {:.3f} s: {}{}", time, why, more);
}

void write(parser::JsonWriter &json, const CheckPlan &plan, const Trial &trial) {
  json.begin_object().member("check", checkers::probe_name(plan.probe).log);
  json.member("does", std::visit(ProbeDescription{}, plan.probe)).key("ok");
  if (trial.outcome.kind == checkers::Outcome::Kind::untried)
    json.raw("null");
  else
    json.boolean(trial.outcome.kind == checkers::Outcome::Kind::good);
  json.member("why", trial.outcome.why).key("seconds").raw(base::format("{:.6f}", base::in_seconds(trial.taken)));
  json.key("dialogue").begin_array();
  for (const auto &line : trial.dialogue) {
    json.begin_object().member("from", line.ours ? "us" : "server").key("lines").begin_array();
    for (const auto &text : dialogue_lines(plan.probe, line)) json.string(text);
    json.end_array().end_object();
  }
  json.end_array().end_object();
}

enum Status { is_up = 0, is_down = 1, is_unknown = 2, is_untried = 3 };

int fail_trial(Status status, std::string_view why) {
  std::fputs(base::format("keepalivedctl: {}\n", why).c_str(), stderr);
  return status;
}

Trials try_all(const checkers::Plan &plan, const checkers::ServerIndex &location) {
  const auto &service = plan.services[location.service];
  const auto &server = service.servers[location.server];
  boost::asio::io_context loop{1};
  ScriptRunner runner{loop};
  const auto files = checkers::read_tls_files(plan.tls);
  for (const auto &error : files.errors) fail_trial(is_untried, error);
  Fetcher fetcher{loop, {}};
  fetcher.configure(checkers::fetch_setup(plan, files));
  Trials trials{service.name, server.name(), {}};
  for (const auto &check : server.checks)
    trials.all.emplace_back(&check, checkers::try_check(check, runner, loop, fetcher));
  return trials;
}

}  // namespace

bool Trials::up() const {
  return std::ranges::none_of(all,
                              [](const auto &one) { return one.second.outcome.kind == checkers::Outcome::Kind::bad; });
}

bool Trials::has_result() const {
  const auto tried = [](const auto &one) { return one.second.outcome.kind != checkers::Outcome::Kind::untried; };
  return all.empty() || std::ranges::any_of(all, tried);
}

std::string trial_text(const Trials &trials) {
  std::string text;
  for (const auto &[plan, trial] : trials.all) {
    text += base::format("{} {}\n", checkers::probe_name(plan->probe).log,
                         base::for_terminal(std::visit(ProbeDescription{}, plan->probe)));
    for (const auto &line : trial.dialogue)
      for (const auto &one : dialogue_lines(plan->probe, line))
        text += base::format("  {} {}\n", line.ours ? '>' : '<', one);
    text += base::for_terminal(verdict(*plan, trial)) + "\n";
  }
  const auto name = base::for_terminal(base::format("{} of {}", trials.server, trials.service));
  if (trials.all.empty()) return base::format("{} has no check: it is always up\n", name);
  if (!trials.has_result()) return text + base::format("{}: nothing could be tried\n", name);
  return text + base::format("{}: {}\n", name, trials.up() ? "up" : "down");
}

std::string trial_json(const Trials &trials) {
  parser::JsonWriter json;
  json.begin_object().member("service", trials.service).member("server", trials.server).key("up");
  if (trials.has_result())
    json.boolean(trials.up());
  else
    json.raw("null");
  json.key("checks").begin_array();
  for (const auto &[plan, trial] : trials.all) write(json, *plan, trial);
  json.end_array().end_object();
  return json.take() + "\n";
}

bool is_trial(std::span<char *const> argv) { return argv.size() == 5 && argv[0] == std::string_view{ctl::trial_name}; }

int run_trial(std::span<char *const> argv) {
  Options options;
  options.config_file = argv[2];
  const auto loaded = load_configuration(options);
  if (!loaded.configuration) {
    std::fputs(findings_of(options).c_str(), stderr);
    return fail_trial(is_down, base::format("{} cannot be run", options.config_file));
  }
  const auto &process = loaded.configuration->config.process;
  const auto plan = checkers_plan(*loaded.configuration);
  const auto location = checkers::find_server(plan, argv[3], argv[4]);
  if (!location) return fail_trial(is_unknown, location.error());
  if (process.net_namespace)
    if (const auto entered = enter_network_namespace(*process.net_namespace); !entered)
      return fail_trial(is_untried, entered.error().message());
  const auto trials = try_all(plan, *location);
  // A check may have been dropped from the configuration; the findings say why.
  if (trials.all.empty()) std::fputs(findings_of(options).c_str(), stderr);
  // The output is made from what the server has sent.
  if (const auto confined = confine(); !confined) return fail_trial(is_untried, confined.error().message());
  const bool wants_json = argv[1] == std::string_view{"json"};
  const bool is_printed = print_result(wants_json ? trial_json(trials) : trial_text(trials));
  if (!trials.has_result()) exit_confined(is_untried);
  exit_confined(trials.up() && (is_printed || !wants_json) ? is_up : is_down);
}

}  // namespace sempervivum::daemon
