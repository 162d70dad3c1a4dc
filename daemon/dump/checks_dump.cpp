
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <limits>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "checkers/plan/plan_check.hpp"
#include "checkers/probes/page_search.hpp"
#include "daemon/dump/checkers_dump.hpp"
#include "vrrp/dump/dump_page.hpp"
#include "vrrp/dump/dump_text.hpp"

namespace sempervivum::daemon {
namespace {

/// A check with its virtual server and real server.
struct ListedCheck {
  const checkers::ServicePlan *service;
  const checkers::ServerPlan *server;
  const parser::RealServer *given_server;
  const checkers::CheckPlan *plan;
  const checkers::CheckDetails *details;
  bool reloaded;

  template <class Probe>
  const Probe *as() const {
    return std::get_if<Probe>(&plan->probe);
  }

  /// Returns the configuration block that defines this check.
  template <class Block>
  const Block &given(const std::vector<Block> &blocks) const {
    return *std::ranges::find_if(blocks, [this](const Block &block) {
      return block.span.line == plan->span.line && block.span.offset == plan->span.offset;
    });
  }
};

/// Lists the checks as keepalived does: in configuration order, with the FILE_CHECKs last.
std::vector<ListedCheck> list_checks(const parser::Config &config, const checkers::Details &details) {
  std::vector<ListedCheck> checks;
  for (std::size_t index = 0; index < details.services.size(); ++index) {
    const auto &service = details.plan->services[index];
    for (const auto &[server, shown] : std::views::zip(service.servers, details.services[index].servers)) {
      const auto &given = config.virtual_servers[service.given].real_server[server.given];
      for (const auto &[check, shown_check] : std::views::zip(server.checks, shown.checks))
        checks.push_back({&service, &server, &given, &check, &shown_check, shown.reloaded});
    }
  }
  std::ranges::stable_sort(checks, {}, [](const ListedCheck &check) {
    return std::tuple{check.as<checkers::FileProbe>() != nullptr, check.plan->span.line, check.plan->span.offset};
  });
  return checks;
}

std::string_view dns_type_name(parser::DnsType type) {
  switch (type) {
    case parser::DnsType::a: return "A";
    case parser::DnsType::ns: return "NS";
    case parser::DnsType::cname: return "CNAME";
    case parser::DnsType::soa: return "SOA";
    case parser::DnsType::mx: return "MX";
    case parser::DnsType::txt: return "TXT";
    case parser::DnsType::aaaa: return "AAAA";
    case parser::DnsType::rrsig: return "RRSIG";
    case parser::DnsType::dnskey: break;
  }
  return "DNSKEY";
}

std::int64_t in_microseconds(base::Duration time) {
  return std::chrono::duration_cast<std::chrono::microseconds>(time).count();
}

/// keepalived starts its retry counter at the limit, so that the first failure takes effect. A failed HTTP or SMTP
/// check leaves the counter one above the limit.
unsigned retry_iterations(const ListedCheck &check) {
  const auto retry = check.plan->verdict.retry;
  if (!check.details->has_run) return retry;
  const bool stays_above = check.as<checkers::HttpProbe>() != nullptr || check.as<checkers::SmtpProbe>() != nullptr;
  return !check.details->up && stays_above ? retry + 1 : check.details->failures;
}

class ChecksPage {
 public:
  ChecksPage(const parser::Config &config, const checkers::Details &details)
      : config_{config}, details_{details}, checks_{list_checks(config, details)} {
    for (const auto &check : checks_)
      if (const auto *http = check.as<checkers::HttpProbe>())
        for (const auto &page : http->pages)
          if (page.regex) ++regex_uses_[{page.regex->text, page.regex->options}];
  }

  std::string write() {
    if (!checks_.empty()) page_.section("Health checkers");
    for (const auto &check : checks_) write_check(check);
    if (!details_.files.empty()) page_.section("Checker track files");
    for (const auto &file : config_.track_files)
      if (details_.files.contains(file.name)) write_file(file);
    write_sessions();
    return page_.take();
  }

 private:
  void write_check(const ListedCheck &check) {
    page_.line(" {} -> {}", check.service->name, check.server->name());
    page_.line("   Enabled = {}", vrrp::yes_no(check.details->enabled));
    page_.line("   Up = {}", vrrp::yes_no(check.details->up));
    page_.line("   Has run = {}", vrrp::yes_no(check.details->has_run));
    page_.line("   Current weight = {}", check.details->added_weight);
    if (check.as<checkers::FileProbe>() == nullptr) write_timing(check);
    page_.line("   Log all failures = {}", vrrp::yes_no(check.plan->log_all_failures));
    std::visit(
        [this, &check](const auto &probe) {
          if constexpr (requires { probe.target; }) this->write_target(probe.target);
          this->write_method(probe, check);
        },
        check.plan->probe);
  }

  void write_timing(const ListedCheck &check) {
    const auto &verdict = check.plan->verdict;
    // A BFD_CHECK has no timing, and keepalived prints its sentinel values for "not set".
    const bool is_timed = checkers::is_probed(check.plan->probe);
    const auto time = [=](base::Duration value) {
      return is_timed ? static_cast<std::uint64_t>(in_microseconds(value)) : std::numeric_limits<std::uint64_t>::max();
    };
    const auto count = [=](unsigned value) { return is_timed ? value : std::numeric_limits<unsigned>::max(); };
    page_.line("   Alpha = {}", vrrp::yes_no(verdict.alpha));
    page_.line("   Delay loop = {} us", time(verdict.delay_loop));
    page_.line("   Warmup = {} us", time(check.plan->warmup));
    page_.line("   Retries = {}", count(verdict.retry));
    if (count(verdict.retry) != 0) {
      page_.line("   Delay before retry = {} us", time(verdict.delay_before_retry));
      page_.line("   Retries iterations = {}", count(retry_iterations(check)));
    }
    page_.line("   Default delay before retry = {} us",
               in_microseconds(checkers::default_retry_delay(check.plan->probe).value_or(base::Duration::zero())));
  }

  void write_target(const checkers::Target &target) {
    page_.line("   Connection");
    page_.line("     Dest = [{}]:{}", target.address.to_string(), target.port);
    if (const auto &source = target.source) {
      if (source->address) page_.line("     Bind to = [{}]:{}", source->address->to_string(), source->port);
      if (!source->interface.empty()) page_.line("     Bind i/f = {}", source->interface);
      if (source->mark != 0) page_.line("     Mark = {}", source->mark);
    }
    page_.line("     Timeout = {:.6f}", base::in_seconds(target.timeout));
  }

  void write_method(const checkers::TcpProbe &, const ListedCheck &) { page_.line("   Keepalive method = TCP_CHECK"); }

  void write_method(const checkers::PingProbe &, const ListedCheck &) {
    page_.line("   Keepalive method = PING_CHECK");
  }

  void write_method(const checkers::UdpProbe &probe, const ListedCheck &) {
    page_.line("   Keepalive method = UDP_CHECK");
    if (probe.payload)
      page_.line("   Payload len = {}", probe.payload->size());
    else
      page_.line("   Payload specified = no");
    page_.line("   Require reply = {}", vrrp::yes_no(probe.require_reply));
    if (!probe.require_reply) return;
    page_.line("     Min reply length = {}", probe.min_reply_length);
    page_.line("     Max reply length = {}", probe.max_reply_length);
    page_.line("     Reply data len = {}", probe.reply ? probe.reply->bytes.size() : 0);
    if (!probe.reply) return;
    page_.line("     Reply data mask = {}",
               vrrp::yes_no(probe.reply->mask.find_first_not_of('\xff') != std::string::npos));
  }

  void write_method(const checkers::SmtpProbe &probe, const ListedCheck &) {
    page_.line("   Keepalive method = SMTP_CHECK");
    page_.line("   helo = {}", probe.helo_name);
  }

  void write_method(const checkers::DnsProbe &probe, const ListedCheck &) {
    page_.line("   Keepalive method = DNS_CHECK");
    page_.line("   Type = {}", dns_type_name(probe.type));
    page_.line("   Name = {}", probe.name ? *probe.name : "");
  }

  void write_method(const checkers::MiscProbe &probe, const ListedCheck &check) {
    const auto timeout = check.given(check.given_server->misc_check).misc_timeout.value_or(base::Duration::zero());
    const auto &last = check.details->last;
    const auto run = last && last->script ? *last->script : checkers::ScriptRun{};
    page_.line("   Keepalive method = MISC_CHECK");
    page_.line("   script = {}", vrrp::dump_text(*probe.command));
    page_.line("   timeout = {}", std::chrono::duration_cast<std::chrono::seconds>(timeout).count());
    page_.line("   dynamic = {}", probe.dynamic ? "YES" : "NO");
    page_.line("   uid:gid = {}:{}", probe.command->user, probe.command->group);
    page_.line("   Last ran = {}", vrrp::stamp_text(run.began, vrrp::StampForm::fraction_after_year));
    page_.line("   Last status = {}", run.exit_status);
  }

  void write_method(const checkers::FileProbe &probe, const ListedCheck &check) {
    page_.line("   Keepalive method = FILE_CHECK");
    page_.line("     Tracked file = {}", probe.name);
    page_.line("     Reloaded = {}", check.reloaded ? "Yes" : "No");
  }

  void write_method(const checkers::BfdProbe &probe, const ListedCheck &check) {
    page_.line("   Keepalive method = BFD_CHECK");
    page_.line("   Name = {}", probe.name);
    page_.line("   Alpha is {}", check.plan->verdict.alpha ? "ON" : "OFF");
  }

  void write_method(const checkers::HttpProbe &probe, const ListedCheck &check) {
    constexpr std::array versions{"1.0", "1.1", "1.0C"};
    const auto &given = check.given(probe.tls ? check.given_server->ssl_get : check.given_server->http_get);
    page_.line("   Keepalive method = {}_GET, http protocol {}", probe.tls ? "SSL" : "HTTP",
               versions[std::to_underlying(probe.protocol)]);
    page_.given("   Virtualhost", given.virtualhost);
    page_.line("   Enable SNI {}", given.enable_sni ? "set" : "unset");
    page_.line("   Fast recovery {}", probe.fast_recovery ? "set" : "unset");
    auto planned = probe.pages.begin();
    for (const auto &url : given.url)
      if (url.path) write_url(url, *planned++);
    if (check.details->last) page_.line("   Failed URL = {}", probe.pages[check.details->last->page].path);
  }

  void write_url(const parser::HttpUrl &given, const checkers::HttpPage &url) {
    page_.line("   Checked url = {}", url.path);
    if (!url.digest.empty()) page_.line("     digest = {}", url.digest);
    page_.line("     HTTP Status Code(s)");
    write_statuses(url.statuses);
    page_.given("     Virtual host", given.virtualhost);
    if (!url.regex) return;
    const auto &regex = *url.regex;
    page_.line("     Regex = \"{}\"", regex.text);
    if (regex.no_match) page_.line("     Regex no match");
    if (regex.max_offset)
      page_.line("     Regex min offset = {}, max_offset = {}", regex.min_offset, *regex.max_offset);
    else if (regex.min_offset != 0)
      page_.line("     Regex min offset = {}", regex.min_offset);
    // keepalived lists all options if any is set.
    if (regex.options.empty())
      page_.line("     Regex options:");
    else
      page_.line("     Regex options: {}", base::join(checkers::regex_option_names(), " "));
    page_.line("     Regex ref count = {}", regex_uses_.at({regex.text, regex.options}));
    if (given.regex_stack_start && given.regex_stack_max)
      page_.line("     Regex stack start {}, max {}", *given.regex_stack_start, *given.regex_stack_max);
  }

  /// Prints the ranges in ascending order, and merges those that overlap or are adjacent.
  void write_statuses(std::vector<parser::StatusRange> ranges) {
    std::ranges::sort(ranges, {}, &parser::StatusRange::first);
    for (auto next = ranges.begin(); next != ranges.end();) {
      auto range = *next;
      for (++next; next != ranges.end() && next->first <= range.last + 1; ++next)
        range.last = std::max(range.last, next->last);
      if (range.first == range.last)
        page_.line("       {}", range.first);
      else
        page_.line("       {}-{}", range.first, range.last);
    }
  }

  void write_file(const parser::TrackFile &file) {
    const auto words = [](const parser::Weight &weight) {
      return base::format("{}{}", weight.value, weight.reverse ? " reverse" : "");
    };
    page_.line(" Track file = {}", file.name);
    page_.given("   File", file.file);
    page_.line("   Status = {}", details_.files.at(file.name));
    page_.line("   Weight = {}", words(file.weight.value_or(parser::Weight{1})));
    page_.line("   Tracking instances :");
    for (const auto &check : checks_)
      if (const auto *probe = check.as<checkers::FileProbe>(); probe != nullptr && probe->name == file.name)
        page_.line("     {} -> {}, weight {}", check.service->name, check.server->name(), words(probe->weight));
  }

  void write_sessions() {
    std::map<std::string_view, std::string> servers;
    for (const auto &check : checks_)
      if (const auto *probe = check.as<checkers::BfdProbe>()) servers[probe->name] += "\n   " + check.server->name();
    std::string text;
    for (const auto &session : config_.bfd_instances)
      if (session.checker || !session.vrrp)
        text += base::format("\n Checker Track BFD = {}\n   Tracking RS :{}", session.name, servers[session.name]);
    if (!text.empty()) page_.line("------< Checker track BFDs >------{}", text);
  }

  const parser::Config &config_;
  const checkers::Details &details_;
  std::vector<ListedCheck> checks_;
  /// By pattern and options.
  std::map<std::pair<std::string, std::vector<std::string>>, unsigned> regex_uses_;
  vrrp::DumpPage page_;
};

}  // namespace

std::string checks_dump(const parser::Config &config, const checkers::Details &details) {
  return ChecksPage{config, details}.write();
}

}  // namespace sempervivum::daemon
