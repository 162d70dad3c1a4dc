#include "daemon/ctl/tables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "daemon/status/json.hpp"
#include "daemon/status/routes.hpp"

namespace sempervivum::ctl {
namespace {

constexpr std::string_view gap = "  ";
constexpr std::string_view note_indent = "      ";

std::vector<std::size_t> widths(const std::vector<Row> &rows) {
  std::vector<std::size_t> widest;
  for (const auto &row : rows) {
    widest.resize(std::max(widest.size(), row.cells.size()));
    for (std::size_t at = 0; at < row.cells.size(); ++at) widest[at] = std::max(widest[at], row.cells[at].size());
  }
  return widest;
}

std::string csv_cell(std::string_view cell) {
  if (cell.find_first_of(",\"\n\r") == std::string_view::npos) return std::string{cell};
  std::string text{"\""};
  for (const char one : cell) text.append(one == '"' ? 2 : 1, one);
  return text + '"';
}

struct Unit {
  std::string_view name;
  double seconds;
};
constexpr std::array units{Unit{"d", 86400}, Unit{"h", 3600}, Unit{"m", 60}, Unit{"s", 1}};

namespace json = boost::json;

constexpr std::size_t most_addresses = 3;

const Row headings{
    {"NAME", "INTERFACE", "VRID", "STATE", "PRIORITY", "SINCE", "MASTER", "ADDRESSES", "SOURCE", "HEARD"}};
/// The others are for who looks at few, or at all.
constexpr std::size_t brief_columns = 8;

std::string or_none(std::string_view text) { return std::string{text.empty() ? "-" : text}; }

/// "100", or "70 (90-20)"
std::string priority(const json::object &instance, bool raw) {
  const auto &told = object_of(instance, "priority");
  const auto base = number_of(told, "base").value_or(0);
  const auto effective = number_of(told, "effective").value_or(0);
  if (raw || base == effective) return fmt::format("{:.0f}", effective);
  return fmt::format("{:.0f} ({:.0f}{:+.0f})", effective, base, effective - base);
}

std::string master(const json::object &instance, bool raw) {
  const auto &told = object_of(instance, "master");
  if (told.empty()) return "-";
  if (text_of(instance, "state") == "MASTER" && !raw) return "this node";
  if (raw) return std::string{text_of(told, "address")};
  return fmt::format("{} ({})", text_of(told, "address"), count_of(told, "priority"));
}

std::string addresses(const json::object &instance, bool all) {
  const auto &told = array_of(instance, "addresses");
  const auto shown = all ? told.size() : std::min(told.size(), most_addresses);
  std::string text;
  for (std::size_t at = 0; at < shown; ++at)
    text += fmt::format("{}{}", at > 0 ? " " : "", text_of(as_object(told[at]), "address"));
  if (shown < told.size()) text += fmt::format(" and {} more", told.size() - shown);
  return or_none(text);
}

std::string heard_router(const json::object &router, double now) {
  auto text = fmt::format("{} {} ago", text_of(router, "address"),
                          duration_in_words(now - number_of(router, "at").value_or(now)));
  const auto rejected = text_of(router, "rejected");
  return rejected.empty() ? text : text + fmt::format(" ({})", rejected);
}

/// Other routers, when they were heard last, and the peers that never were.
std::string heard(const json::object &instance, double now) {
  std::string text;
  const auto add = [&text](const std::string &one) { text += (text.empty() ? "" : ", ") + one; };
  const auto &told = array_of(instance, "heard");
  for (const auto &router : told) add(heard_router(as_object(router), now));
  for (const auto &peer : array_of(instance, "peers")) {
    const auto *address = peer.if_string();
    if (address == nullptr) continue;
    const bool known = std::ranges::any_of(told, [&](const json::value &router) {
      return text_of(as_object(router), "address") == std::string_view{*address};
    });
    if (!known) add(fmt::format("{} never", address->c_str()));
  }
  return or_none(text);
}

std::string failing(const json::object &tracked, double now) {
  auto text = fmt::format("{} fails", text_of(tracked, "name"));
  if (const auto at = number_of(tracked, "since")) text += " for " + duration_in_words(now - *at);
  const auto why = text_of(tracked, "why");
  return why.empty() ? text : text + fmt::format(": {}", why);
}

/// Whose adverts come and are of no use.
std::string dropping(const json::object &router, double now) {
  return fmt::format("drops the adverts of {}: {}, {} ago", text_of(router, "address"), text_of(router, "rejected"),
                     duration_in_words(now - number_of(router, "at").value_or(now)));
}

/// What operators have said of it.
void add_orders(const json::object &instance, double now, std::vector<std::string> &lines) {
  const auto &held = object_of(instance, "held");
  if (!held.empty())
    lines.push_back(fmt::format("held as a reserve for {} by {}: preempts nobody until it has been master",
                                duration_in_words(now - number_of(held, "since").value_or(now)), text_of(held, "by")));
  if (const auto until = number_of(object_of(instance, "maintenance"), "until"))
    lines.push_back(fmt::format("maintenance ends in {}", duration_in_words(*until - now)));
}

/// What is wrong with it, a line each.
std::vector<std::string> notes(const json::object &instance, double now) {
  std::vector<std::string> lines;
  const auto add_all = [&](std::string_view key) {
    for (const auto &line : array_of(instance, key))
      if (const auto *text = line.if_string()) lines.emplace_back(text->c_str());
  };
  add_all("faults");
  add_orders(instance, now, lines);
  for (const auto &tracked : array_of(instance, "tracked"))
    if (!truth_of(as_object(tracked), "ok").value_or(true)) lines.push_back(failing(as_object(tracked), now));
  add_all("refused");
  for (const auto &router : array_of(instance, "heard"))
    if (!text_of(as_object(router), "rejected").empty()) lines.push_back(dropping(as_object(router), now));
  if (truth_of(instance, "second_master").value_or(false)) lines.emplace_back("another master is heard");
  if (text_of(instance, "state") != "MASTER") return lines;
  for (const auto &address : array_of(instance, "addresses"))
    if (!truth_of(as_object(address), "present").value_or(true))
      lines.push_back(fmt::format("{} is not there", text_of(as_object(address), "address")));
  return lines;
}

Row row_of(const json::object &instance, double now, const TableStyle &style) {
  const bool raw = style.csv;
  Row row{{std::string{text_of(instance, "name")}, or_none(text_of(instance, "interface")), count_of(instance, "vrid"),
           or_none(text_of(instance, "state")), priority(instance, raw), since(number_of(instance, "since"), now, raw),
           master(instance, raw), addresses(instance, style.all || raw), or_none(text_of(instance, "source")),
           heard(instance, now)},
          raw ? std::vector<std::string>{} : notes(instance, now)};
  if (!raw && !style.all && style.only.empty()) row.cells.resize(brief_columns);
  return row;
}

/// The state that most are in, and how long the last one has been in it.
struct Majority {
  std::string_view state;
  std::size_t count = 0;
};

Majority majority(const std::vector<const json::object *> &instances) {
  std::map<std::string_view, std::size_t> states;
  for (const auto *instance : instances) ++states[text_of(*instance, "state")];
  const auto most = std::ranges::max_element(states, {}, [](const auto &state) { return state.second; });
  return most == states.end() ? Majority{} : Majority{most->first, most->second};
}

std::vector<const json::object *> chosen(const json::object &page, const std::vector<std::string> &only) {
  std::vector<const json::object *> all;
  for (const auto &each : array_of(page, "instances")) {
    const auto &instance = as_object(each);
    if (is_wanted(instance, only)) all.push_back(&instance);
  }
  return all;
}

const Row server_headings{{"SERVICE / SERVER", "STATE", "WEIGHT", "ACTIVE", "SINCE", "WHY"}};

/// How it is written in a table; its name in logs where nothing else is told.
std::string title(const json::object &object, std::string_view name) {
  const auto title = text_of(object, "title");
  return std::string{title.empty() ? text_of(object, name) : title};
}

/// Of all its servers that are there; "-" if nobody has told.
std::string sum_of(const json::object &service, std::string_view key) {
  std::optional<double> sum;
  for (const auto &server : array_of(service, "servers"))
    if (const auto number = number_of(as_object(server), key))
      sum = sum.value_or(0) + (text_of(as_object(server), "state") == "down" ? 0 : *number);
  return sum ? fmt::format("{:.0f}", *sum) : "-";
}

/// "10.0.0.100:443 tcp wrr"
Row service_row(const json::object &service) {
  auto name = title(service, "service");
  for (const auto *key : {"protocol", "scheduler"})
    if (const auto word = text_of(service, key); !word.empty() && word != "none") name += fmt::format(" {}", word);
  const bool up = truth_of(service, "quorum").value_or(true);
  const auto needed = number_of(service, "needs").value_or(1);
  return {{name, up ? "up" : "down", sum_of(service, "weight"), sum_of(service, "active"), "",
           fmt::format(fmt::runtime(up ? "quorum {:.0f}" : "quorum {:.0f} is lost"), needed)}};
}

Row server_row(const json::object &server, double now, bool raw) {
  return {{raw ? std::string{text_of(server, "server")} : "  " + title(server, "server"),
           std::string{text_of(server, "state")}, count_of(server, "weight"), count_of(server, "active"),
           since(number_of(server, "since"), now, raw), std::string{text_of(server, "why")}}};
}

}  // namespace

std::string layout(const std::vector<Row> &rows) {
  const auto widest = widths(rows);
  std::string text;
  for (const auto &row : rows) {
    std::string line;
    for (std::size_t at = 0; at < row.cells.size(); ++at)
      line += fmt::format("{:<{}}{}", row.cells[at], widest[at], gap);
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + "\n";
    for (const auto &note : row.notes) text += fmt::format("{}{}\n", note_indent, note);
  }
  return text;
}

std::string csv(const std::vector<Row> &rows) {
  std::string text;
  for (const auto &row : rows) {
    for (std::size_t at = 0; at < row.cells.size(); ++at) text += (at > 0 ? "," : "") + csv_cell(row.cells[at]);
    text += "\n";
  }
  return text;
}

std::string duration_in_words(double seconds) {
  if (seconds < 10) return fmt::format("{:.1f}s", std::max(seconds, 0.0));
  const auto *largest = std::ranges::find_if(units, [seconds](const Unit &unit) { return seconds >= unit.seconds; });
  const auto count = static_cast<long>(seconds / largest->seconds);
  auto text = fmt::format("{}{}", count, largest->name);
  if (largest->name == "s") return text;
  const auto &next = *(largest + 1);
  const auto rest = static_cast<long>((seconds - static_cast<double>(count) * largest->seconds) / next.seconds);
  return rest == 0 ? text : text + fmt::format("{}{}", rest, next.name);
}

std::string since(std::optional<double> at, double now, bool raw) {
  if (!at) return "-";
  return raw ? fmt::format("{:.3f}", *at) : duration_in_words(now - *at);
}

std::string count_of(const json::object &object, std::string_view key) {
  const auto number = number_of(object, key);
  return number ? fmt::format("{:.0f}", *number) : "-";
}

bool is_wanted(const json::object &instance, const std::vector<std::string> &only) {
  const auto is_it = [&](const std::string &name) {
    return text_of(instance, "name") == name || daemon::has_address(instance, name);
  };
  return only.empty() || std::ranges::any_of(only, is_it);
}

std::string instance_table(const json::object &page, const TableStyle &style) {
  const auto now = number_of(page, "time").value_or(0);
  const auto instances = chosen(page, style.only);
  if (instances.empty()) return {};
  const bool brief = instances.size() > most_rows && !style.all && !style.csv && style.only.empty();
  const auto usual = brief ? majority(instances).state : std::string_view{};
  std::vector<Row> rows;
  if (!style.csv) rows.push_back(headings);
  if (!style.csv && !style.all && style.only.empty()) rows.front().cells.resize(brief_columns);
  std::size_t left_out = 0;
  double shortest = now;
  for (const auto *instance : instances) {
    auto row = row_of(*instance, now, style);
    if (!brief || text_of(*instance, "state") != usual || !row.notes.empty()) {
      rows.push_back(std::move(row));
      continue;
    }
    ++left_out;
    shortest = std::min(shortest, now - number_of(*instance, "since").value_or(0));
  }
  if (style.csv) return csv(rows);
  if (left_out == 0) return layout(rows);
  return layout(rows) + fmt::format("{} more are {}, for {} or longer (-a lists them)\n", left_out, usual,
                                    duration_in_words(shortest));
}

std::string server_table(const json::object &page, const TableStyle &style) {
  const auto now = number_of(page, "time").value_or(0);
  std::vector<Row> rows;
  if (!style.csv) rows.push_back(server_headings);
  for (const auto &each : array_of(page, "services")) {
    const auto &service = as_object(each);
    if (!style.csv) rows.push_back(service_row(service));
    for (const auto &server : array_of(service, "servers")) {
      auto row = server_row(as_object(server), now, style.csv);
      if (style.csv) row.cells.insert(row.cells.begin(), std::string{text_of(service, "service")});
      rows.push_back(std::move(row));
    }
  }
  return style.csv ? csv(rows) : layout(rows);
}

}  // namespace sempervivum::ctl
