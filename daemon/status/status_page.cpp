#include "daemon/status/status_page.hpp"

#include <utility>

#include "daemon/status/health.hpp"
#include "daemon/status/json.hpp"

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;

const Report &report_of(const Reports &reports, std::string_view name) {
  static const Report none{{}, {}, true};
  const auto found = reports.find(name);
  return found == reports.end() ? none : found->second;
}

double seconds_between(base::Instant earlier, base::Instant later) { return base::in_seconds(later - earlier); }

json::value as_told(const json::object &object, std::string_view key) {
  const auto *value = object.if_contains(key);
  return value == nullptr ? json::value{} : *value;
}

json::array list_of(const Reports &reports, std::string_view name) {
  const auto &report = report_of(reports, name);
  const auto *list = report.silent ? nullptr : report.value.if_array();
  return list == nullptr ? json::array{} : *list;
}

json::value answered_ago(const Reports &reports, const PageSite &site) {
  const auto &vrrp = report_of(reports, reports.contains("vrrp") ? "vrrp" : parent_report);
  if (!vrrp.answered) return nullptr;
  return seconds_between(*vrrp.answered, site.now);
}

json::object reload_of(const json::object &parent, const PageSite &site) {
  const auto &reload = object_of(parent, "reload");
  const auto succeeded = number_of(reload, "succeeded_at").value_or(0);
  return {{"ok", as_told(reload, "ok")},
          {"at", as_told(reload, "at")},
          {"succeeded_at", as_told(reload, "succeeded_at")},
          {"file_is_newer", succeeded > 0 && site.file_changed > succeeded},
          {"skipped_errors", as_told(reload, "skipped_errors")}};
}

/// The parent's word on each process, and for how long it has been silent, if it is.
json::array processes_of(const Reports &reports, const json::object &parent, const PageSite &site) {
  json::array all;
  for (const auto &each : array_of(parent, "processes")) {
    auto process = as_object(each);
    const auto &report = report_of(reports, text_of(process, "name"));
    const bool silent = report.silent && truth_of(process, "started").value_or(false);
    const auto since = report.answered ? seconds_between(*report.answered, site.now) : 1.0;
    process["silent_for"] = silent ? json::value(since) : json::value(nullptr);
    all.push_back(std::move(process));
  }
  return all;
}

void add_health(json::object &page, double now) {
  const auto health = judge_health(page, now);
  page["health"] = to_key(health.level());
  page["live"] = health.live;
  page["ready"] = health.ready;
  auto &problems = page["problems"].emplace_array();
  for (const auto &problem : health.problems)
    problems.push_back(json::object{{"level", to_key(problem.level)}, {"text", problem.text}});
}

}  // namespace

json::object status_page(const Reports &reports, const PageSite &site) {
  const auto &from_parent = report_of(reports, parent_report);
  const auto &parent = as_object(from_parent.value);
  json::object page{{"version", 1},
                    {"node", site.node},
                    {"health", nullptr},
                    {"answered_ago", answered_ago(reports, site)},
                    {"reload", reload_of(parent, site)},
                    {"instances", list_of(reports, "vrrp")},
                    {"live", nullptr},
                    {"ready", nullptr},
                    {"problems", nullptr},
                    {"services", list_of(reports, "checkers")},
                    {"processes", processes_of(reports, parent, site)},
                    {"daemon", json::object{{"version", as_told(parent, "version")},
                                            {"pid", as_told(parent, "pid")},
                                            {"started", as_told(parent, "started")}}},
                    {"time", site.time}};
  if (from_parent.silent)
    page["processes"].as_array().push_back(
        json::object{{"name", parent_report}, {"pid", as_told(parent, "pid")}, {"silent_for", 1}});
  add_health(page, site.time);
  return page;
}

std::string configuration_path(const Reports &reports) {
  return std::string{text_of(as_object(report_of(reports, parent_report).value), "file")};
}

}  // namespace sempervivum::daemon
