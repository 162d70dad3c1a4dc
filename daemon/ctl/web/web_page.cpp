#include "daemon/ctl/web/web_page.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/local_time.hpp"
#include "daemon/api/health.hpp"
#include "daemon/api/routes.hpp"
#include "daemon/ctl/common/tables.hpp"
#include "daemon/ctl/web/document.hpp"
#include "daemon/ctl/web/history.hpp"
#include "daemon/ctl/web/problems.hpp"

namespace sempervivum::ctl::web {
namespace {

using daemon::HealthLevel;
using daemon::ServerReport;
using daemon::ServerState;
using daemon::ServiceReport;
using daemon::StatusPage;
using vrrp::InstanceStatus;

constexpr unsigned status_unavailable = 503;
constexpr std::size_t max_listed_problems = 8;
constexpr std::size_t max_listed_vips = 3;
constexpr std::size_t max_listed_good_checks = 4;
constexpr std::array phases_in_legend{Phase::master, Phase::backup,      Phase::standby,
                                      Phase::fault,  Phase::maintenance, Phase::unknown};

/// How urgently a row needs attention, the most urgent first.
enum class Urgency : std::uint8_t { critical, warning, planned, none };

template <class Item>
struct Ranked {
  Urgency urgency;
  const Item *item;
};

/// Items of equal urgency keep the order of the configuration.
template <class Item, class Judge>
std::vector<Ranked<Item>> by_urgency(const std::vector<Item> &items, Judge urgency_of) {
  std::vector<Ranked<Item>> ranked;
  ranked.reserve(items.size());
  for (const auto &item : items) ranked.push_back({urgency_of(item), &item});
  std::ranges::stable_sort(ranked, {}, &Ranked<Item>::urgency);
  return ranked;
}

/// Returns the items that need attention, and the others.
template <class Item>
std::array<std::span<const Ranked<Item>>, 2> divided(const std::vector<Ranked<Item>> &ranked) {
  const auto middle = std::ranges::find(ranked, Urgency::none, &Ranked<Item>::urgency);
  return {std::span{ranked.begin(), middle}, std::span{middle, ranked.end()}};
}

Urgency instance_urgency(const StatusPage &page, const InstanceStatus &instance) {
  if (instance.maintenance) return Urgency::planned;
  const auto level = daemon::instance_health(page, instance).level();
  if (level == HealthLevel::ok) return Urgency::none;
  return level == HealthLevel::critical ? Urgency::critical : Urgency::warning;
}

Urgency server_urgency(const ServerReport &server) {
  if (server.state == ServerState::down || server.foreign || server.not_checked) return Urgency::warning;
  return server.order ? Urgency::planned : Urgency::none;
}

bool is_out_of_service(const ServiceReport &service) {
  return !service.quorum || service.missing.value_or(false) || daemon::is_emptied(service);
}

Urgency service_urgency(const ServiceReport &service) {
  if (is_out_of_service(service)) return Urgency::critical;
  auto urgency = service.foreign_servers ? Urgency::warning : Urgency::none;
  for (const auto &server : service.servers) urgency = std::min(urgency, server_urgency(server));
  return urgency;
}

/// "2 BACKUP, 998 MASTER"
std::string counts_text(const std::map<std::string, std::size_t> &counts) {
  std::string text;
  for (const auto &[word, count] : counts) text += base::format("{}{} {}", text.empty() ? "" : ", ", count, word);
  return text;
}

/// The text alternative of a bar: "MASTER 3h2m, FAULT 4.0s, unknown 20h57m"
std::string totals_text(std::span<const Period> periods) {
  std::map<Phase, double> totals;
  double unknown = axis_ages.front();
  for (const auto &period : periods) {
    totals[period.phase] += period.end - period.begin;
    unknown -= period.end - period.begin;
  }
  // The daemon's two records of one change of state differ by milliseconds.
  if (unknown >= 1) totals[Phase::unknown] = unknown;
  std::string text;
  for (const auto phase : phases_in_legend)
    if (totals.contains(phase))
      text += base::format("{}{} {}", text.empty() ? "" : ", ", to_string(phase), duration_text(totals[phase]));
  return text;
}

void write_header(Document &html, std::string_view node, double now) {
  html.add("<header><h1>{}</h1><p class=\"note\">{}</p></header>\n<main>\n", node,
           base::local_time_text(static_cast<std::time_t>(now), "%Y-%m-%d %H:%M:%S %Z"));
}

void write_footer(Document &html) {
  html.add(
      "</main>\n<footer class=\"note\">Sempervivum. This page reloads every {} seconds. "
      "It leaves out details, which the node's log has.</footer>\n",
      refresh_seconds);
}

/// Opens the box of the health line. `line` begins with the name of the level.
void begin_health(Document &html, HealthLevel level, std::string_view line) {
  html.add("<section class=\"health {}\"><p><b>{}</b>{}</p>", record::to_text(level), to_string(level),
           line.substr(to_string(level).size()));
}

void write_health(Document &html, const StatusPage &page) {
  const auto problems = public_problems(page);
  begin_health(
      html, page.health,
      problems.empty() ? daemon::headline(page) : daemon::headline({.health = page.health, .problems = problems}));
  if (problems.size() > 1) {
    const auto listed = std::min(problems.size(), max_listed_problems);
    html.add("<ul>");
    for (const auto &problem : std::span{problems}.subspan(1, listed - 1))
      html.add("<li>{}: {}</li>", to_string(problem.level), problem.text);
    if (listed < problems.size()) html.add("<li>and {} more</li>", problems.size() - listed);
    html.add("</ul>");
  }
  if (!page.live) html.add("<p class=\"note\">This page lacks the states that the silent process would report.</p>");
  html.add("</section>\n");
}

void begin_heading(Document &html, std::string_view title, const std::map<std::string, std::size_t> &counts) {
  html.add("<div class=\"heading\"><h2>{}</h2><p class=\"note\">{}</p>", title, counts_text(counts));
}

class InstanceTable {
 public:
  InstanceTable(Document &html, const StatusPage &page, std::span<const daemon::EventRecord> events)
      : html_{html}, page_{page}, history_{events} {}

  void write(std::string_view title, std::span<const Ranked<InstanceStatus>> rows) {
    if (rows.empty()) return;
    std::map<std::string, std::size_t> states;
    for (const auto &row : rows) ++states[shown_state(*row.item)];
    begin_heading(html_, title, states);
    html_.add("<p class=\"legend note\">");
    for (const auto phase : phases_in_legend)
      if (phase != Phase::standby || has_roles_)
        html_.add("<span class=\"key\"><i class=\"{0}\"></i>{0}</span> ", to_string(phase));
    html_.add("</p></div>\n");
    html_.add(
        "<table class=\"instances\"><thead><tr><th>Instance</th><th>State</th><th>Master</th><th>Checks</th>"
        "<th>Last day");
    axis();
    html_.add("</th></tr></thead><tbody>\n");
    for (const auto &row : rows) {
      name(*row.item);
      html_.add("<td><span class=\"state {0}\">{0}</span>", shown_state(*row.item));
      if (row.item->since) html_.add(" <small>for {}</small>", since(row.item->since, page_.time, false));
      master(*row.item);
      checks(*row.item);
      if (row.urgency < Urgency::planned) problems(*row.item);
      bar(*row.item);
    }
    html_.add("</tbody></table>\n");
  }

 private:
  // Between name() and bar() a cell stays open until the next one begins.

  void name(const InstanceStatus &instance) {
    html_.add("<tr><th scope=\"row\">{} <small>{}{}VRID {}</small>", instance.name, instance.interface.view(),
              instance.interface.view().empty() ? "" : ", ", int{instance.vrid.value()});
    const auto listed = std::min(instance.addresses.size(), max_listed_vips);
    for (const auto &vip : std::span{instance.addresses}.first(listed))
      html_.add(" <small>{}</small>", vip.address.to_string());
    if (listed < instance.addresses.size())
      html_.add(" <small>and {} more</small>", instance.addresses.size() - listed);
    html_.add("</th>");
  }

  void master(const InstanceStatus &instance) {
    const int own = instance.priority.effective.value();
    if (instance.is_master())
      html_.add("</td><td>this node <small>priority {}</small>", own);
    else if (const auto other = instance.known_master())
      html_.add("</td><td>{} <small>priority {}, own {}</small>", other->address.to_string(),
                int{other->priority.value()}, own);
    else
      html_.add("</td><td>unknown <small>own priority {}</small>", own);
  }

  void checks(const InstanceStatus &instance) {
    html_.add("</td><td>");
    if (instance.tracked.empty() && instance.dropped_trackers.empty()) html_.add("<div>none</div>");
    for (const auto &check : instance.tracked) {
      if (check.cannot_run)
        html_.add("<div>{} <b class=\"warning\">CANNOT RUN</b></div>", check.name);
      else if (!check.ok.has_value())
        html_.add("<div>{} has no result</div>", check.name);
      else if (check.standby)
        html_.add("<div>{} says standby</div>", check.name);
      else if (!*check.ok && check.only_lowers_priority())
        html_.add("<div>{}</div>", check.failure_text());
      else if (!*check.ok)
        html_.add("<div>{} <b class=\"critical\">FAILS</b></div>", check.name);
    }
    std::size_t good = 0;
    for (const auto &check : instance.tracked)
      if (check.ok.value_or(false) && !check.cannot_run && ++good <= max_listed_good_checks)
        html_.add("<div>{} OK</div>", check.name);
    if (good > max_listed_good_checks) html_.add("<div>{} more OK</div>", good - max_listed_good_checks);
    // The name of a dropped tracker may be a command that stands in the wrong place.
    if (!instance.dropped_trackers.empty())
      html_.add("<div><b class=\"warning\">{} not tracked</b></div>", instance.dropped_trackers.size());
  }

  /// Adds the problems that the list of checks does not show.
  void problems(const InstanceStatus &instance) {
    using daemon::ProblemKind;
    for (const auto &problem : daemon::instance_health(page_, instance).problems) {
      if (problem.kind == ProblemKind::check_fails || problem.kind == ProblemKind::check_dropped) continue;
      html_.add(" <small>{}</small>",
                problem.kind == ProblemKind::fault ? fault_reasons(instance) : public_text(problem));
    }
  }

  void bar(const InstanceStatus &instance) {
    const auto periods = history_.periods(instance, page_.time,
                                          has_roles_ ? std::span{page_.instances} : std::span<const InstanceStatus>{});
    html_.add("</td><td><div class=\"bar\" aria-hidden=\"true\">");
    for (const auto &segment : bar_segments(periods, page_.time))
      html_.add("<i class=\"{}\" style=\"flex:{}\"></i>", to_string(segment.phase), segment.cells);
    html_.add("</div>");
    axis();
    html_.add("<small>{}</small></td></tr>\n", totals_text(periods));
  }

  void axis() {
    html_.add(
        "<div class=\"axis\" aria-hidden=\"true\"><span>{} ago</span><span>{}</span><span>{}</span>"
        "<span>{}</span><span>now</span></div>",
        marks_[0], marks_[1], marks_[2], marks_[3]);
  }

  Document &html_;
  const StatusPage &page_;
  History history_;
  bool has_roles_ = std::ranges::any_of(page_.instances, [](const InstanceStatus &one) {
    return std::ranges::any_of(one.tracked, &vrrp::TrackerStatus::tells_role);
  });
  std::array<std::string, axis_ages.size() - 1> marks_{duration_text(axis_ages[0]), duration_text(axis_ages[1]),
                                                       duration_text(axis_ages[2]), duration_text(axis_ages[3])};
};

std::string failure_words(const base::CheckFailure &failure) {
  using Kind = base::FailureKind;
  switch (failure.kind) {
    case Kind::refused: return "refused";
    case Kind::unreachable: return "unreachable";
    case Kind::closed: return "connection closed";
    case Kind::timeout: return "timeout";
    case Kind::tls: return "TLS error";
    case Kind::status: return base::format("status {}", failure.code);
    case Kind::answer: return "wrong answer";
    case Kind::exit_status: return base::format("exit status {}", failure.code);
    case Kind::signal: return base::format("signal {}", failure.code);
    case Kind::file: return "tracked file";
    case Kind::bfd: return "BFD session down";
    case Kind::pending: return "no result yet";
    case Kind::other: break;
  }
  return "check fails";
}

void write_server(Document &html, const ServerReport &server, double now, bool is_sorry = false) {
  html.add("<tr><th scope=\"row\">{}", server.title.empty() ? server.server : server.title);
  if (is_sorry) html.add(" <small>{}</small>", sorry_note);
  if (server.failure) html.add(" <small>{}</small>", failure_words(*server.failure));
  if (server.foreign) html.add(" <small>changed by another program</small>");
  html.add(
      "</th><td><span class=\"state {0}\">{0}</span></td><td class=\"number\">{1}</td>"
      "<td class=\"number\">{2}</td><td class=\"number\">{3}</td></tr>\n",
      is_sorry ? std::string{sorry_state} : shown_state(server), shown_weight(server),
      server.active ? std::to_string(*server.active) : "-", since(server.since, now, false));
}

void write_service(Document &html, const ServiceReport &service, double now) {
  html.add(
      "<tbody><tr class=\"service\"><th scope=\"rowgroup\">{0} <span class=\"note\">{1} {2}</span></th>"
      "<td><span class=\"state {3}\">{3}</span></td>",
      service.title.empty() ? service.service : service.title, service.protocol.value_or(""),
      service.scheduler.value_or(""), shown_state(service));
  if (service.missing.value_or(false))
    html.add("<td colspan=\"3\" class=\"number note\">missing from IPVS</td></tr>\n");
  else
    html.add("<td colspan=\"3\" class=\"number note\">quorum {}{}</td></tr>\n", service.needs,
             service.quorum ? "" : " is lost");
  if (service.sorry_server) write_server(html, *service.sorry_server, now, true);
  if (service.foreign_servers)
    for (const auto &server : *service.foreign_servers) write_server(html, server, now);
  for (const auto &row : by_urgency(service.servers, server_urgency)) write_server(html, *row.item, now);
  html.add("</tbody>\n");
}

void write_services(Document &html, std::string_view title, std::span<const Ranked<ServiceReport>> rows, double now) {
  if (rows.empty()) return;
  std::map<std::string, std::size_t> states;
  for (const auto &row : rows)
    for (const auto &server : row.item->servers) ++states[shown_state(server)];
  begin_heading(html, title, states);
  html.add("</div>\n");
  html.add(
      "<table class=\"servers\"><thead><tr><th>Service, server</th><th>State</th><th class=\"number\">Weight</th>"
      "<th class=\"number\">Active</th><th class=\"number\">Since</th></tr></thead>\n");
  for (const auto &row : rows) write_service(html, *row.item, now);
  html.add("</table>\n");
}

/// On a long page, a service with problems comes before the instances that have none.
void write_tables(Document &html, const StatusPage &page, std::span<const daemon::EventRecord> events) {
  const auto instances = by_urgency(page.instances, [&](const auto &one) { return instance_urgency(page, one); });
  const auto services = by_urgency(page.services, service_urgency);
  const auto [troubled_services, other_services] = divided(services);
  InstanceTable table{html, page, events};
  if (instances.size() <= max_rows || troubled_services.empty()) {
    table.write("Instances", instances);
    return write_services(html, "Real servers", services, page.time);
  }
  const auto [troubled_instances, other_instances] = divided(instances);
  table.write("Instances with problems", troubled_instances);
  write_services(html, "Real servers of services with problems", troubled_services, page.time);
  table.write("Instances without problems", other_instances);
  write_services(html, "Real servers of services without problems", other_services, page.time);
}

std::string_view absence_text(Reply::Kind reply) {
  if (reply == Reply::Kind::no_listener) return "keepalived is not running, or has no status socket";
  if (reply == Reply::Kind::forbidden) return "the metrics service has no permission to ask keepalived";
  return "keepalived does not answer";
}

}  // namespace

daemon::HttpAnswer render_page(const StatusPage &page, std::span<const daemon::EventRecord> events) {
  Document html{base::format("{}: {}", page.node, to_string(page.health))};
  write_header(html, page.node, page.time);
  write_health(html, page);
  write_tables(html, page, events);
  write_footer(html);
  return std::move(html).finish(page.live ? 200 : status_unavailable);
}

daemon::HttpAnswer render_absence(std::string_view node, Reply::Kind reply, double now) {
  const auto level = to_string(HealthLevel::unknown);
  Document html{base::format("{}: {}", node, level)};
  write_header(html, node, now);
  begin_health(html, HealthLevel::unknown, base::format("{}, {}", level, absence_text(reply)));
  html.add(
      "<p class=\"note\">It is not known whether this node holds a VIP. "
      "The states return here as soon as the daemon answers.</p></section>\n");
  write_footer(html);
  return std::move(html).finish(status_unavailable);
}

}  // namespace sempervivum::ctl::web
