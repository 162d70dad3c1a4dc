#include "keyword_sections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <span>
#include <vector>

#include "parser/schema/schema.hpp"
#include "troff.hpp"

namespace sempervivum::manual {

namespace {

using namespace parser;

/// The newest keepalived release that the schema covers. A keyword with a later version is unreleased.
constexpr std::string_view newest_release = "2.4.3";

/// The version given to every keyword that keepalived 2.2.7 already had.
constexpr std::string_view oldest_release = "2.2.7";

/// Returns the numbers of a version such as "2.4.10", so that versions compare in the order of their release.
constexpr std::array<int, 3> version_numbers(std::string_view version) {
  std::array<int, 3> numbers{};
  std::size_t at = 0;
  for (const char c : version) {
    if (c == '.')
      ++at;
    else
      numbers.at(at) = numbers.at(at) * 10 + (c - '0');
  }
  return numbers;
}
static_assert(version_numbers("2.4.10") > version_numbers("2.4.3"));
static_assert(version_numbers("2.3.10") < version_numbers("2.4.3"));

/// A block with more keywords gets its own section. Smaller blocks are described where they are used.
constexpr std::size_t max_inline_keywords = 10;

/// The order of the blocks in the page. Blocks that are not listed come last.
constexpr std::array<std::string_view, 14> first_blocks{
    "vrrp_instance",    "vrrp_sync_group", "vrrp_script",          "track_file", "vrrp_track_process",
    "bfd_instance",     "virtual_server",  "virtual_server_group", "SSL",        "global_defs",
    "static_ipaddress", "static_routes",   "static_rules",         "track_group"};

/// A subsection of global_defs, with the keywords whose names contain one of the `marks`.
struct Topic {
  std::string_view title;
  std::array<std::string_view, 8> marks;

  bool has(std::string_view name) const {
    return std::ranges::any_of(marks,
                               [=](auto mark) { return !mark.empty() && name.find(mark) != std::string_view::npos; });
  }
};
constexpr std::array topics{
    Topic{"Email", {"smtp", "email", "router_id"}},
    Topic{"Scripts and FIFOs", {"script", "fifo", "notif", "symlink"}},
    Topic{"Gratuitous ARP", {"garp", "gna"}},
    Topic{"Load balancing", {"lvs_", "checker_log"}},
    Topic{"Packet filter", {"nftables", "iptables", "ipsets"}},
    Topic{"Processes", {"process_name", "_priority", "no_swap", "affinity", "rlimit"}},
    Topic{"SNMP and D-Bus", {"snmp", "dbus", "traps"}},
    Topic{"Buffers", {"_bufs"}},
    Topic{"Files", {"_dir", "_file", "umask", "reload", "include_check", "json_", "data_use"}},
};

const Topic *topic_of(const Keyword &row) {
  const auto *found = std::ranges::find_if(topics, [&](const Topic &topic) { return topic.has(row.name); });
  return found == topics.end() ? nullptr : &*found;
}

using Rows = std::vector<const Keyword *>;

bool is_named(const Keyword &row) { return !row.positional && !row.fallback; }
bool is_alias(const Keyword &row) { return !row.alias_of.empty(); }
bool is_block(const Keyword &row) { return row.shape == Shape::block || row.shape == Shape::items; }
bool are_lines(const KeywordTable &place) { return place.path.ends_with("/ (line)"); }

std::string bold(std::string_view text) { return fmt::format("\\fB{}\\fR", troff(text)); }

/// Returns "url" for "virtual_server/real_server/HTTP_GET/url", and "static_routes" for "static_routes/ (line)".
std::string_view title(const KeywordTable &place) {
  auto path = place.path.substr(0, place.path.find(" (line)"));
  if (path.ends_with('/')) path.remove_suffix(1);
  return path.substr(path.rfind('/') + 1);
}

/// Whether two keywords have the same documentation.
bool same_keyword(const Keyword &a, const Keyword &b) {
  return a.name == b.name && a.help == b.help && a.otherwise == b.otherwise && a.needless == b.needless &&
         a.inside == b.inside && describe(a.takes) == describe(b.takes);
}

bool is_deprecated(const Keyword &row) { return row.deprecated || row.discouraged; }

std::string alias_text(const KeywordTable &place, const Keyword &row, std::string_view word, bool old) {
  std::string names;
  for (const auto &other : place.rows)
    if (other.alias_of == row.name && is_deprecated(other) == old)
      names += fmt::format("{} {}", names.empty() ? word : ",", bold(other.name));
  return names.empty() ? names : names + ".\n";
}

/// Whether `model` has the same keyword as `place`, with the same deprecated aliases.
bool has_same(const KeywordTable &model, const KeywordTable &place, const Keyword &row) {
  return std::ranges::any_of(model.rows, [&](const Keyword &other) {
    return same_keyword(row, other) && alias_text(model, other, "", true) == alias_text(place, row, "", true);
  });
}

bool has_name(const KeywordTable &place, std::string_view name) {
  return std::ranges::find(place.rows, name, &Keyword::name) != place.rows.end();
}

/// Returns the syntax of a line, such as "PATH [USER]" or "INTERFACE [OPTION ...]".
std::string synopsis(const KeywordTable &place) {
  std::string text;
  bool options = false;
  for (const auto &row : place.rows) {
    options = options || is_named(row);
    if (is_named(row)) continue;
    const auto word = row.fallback && !row.takes.shown.empty() ? row.takes.shown : row.name;
    text += fmt::format(fmt::runtime(row.takes.optional ? " [{}]" : " {}"), word);
  }
  return options ? text + " [OPTION ...]" : text;
}

std::string argument_text(const Keyword &row) {
  switch (row.shape) {
    case Shape::options: return synopsis(*row.inside);
    case Shape::items: return " { ... }";
    case Shape::words: return fmt::format(" {{ {} }}", row.takes.shown);
    case Shape::block: {
      const auto &rows = row.inside->rows;
      const bool has_header = !rows.empty() && rows.front().positional;
      return has_header ? fmt::format(" {} {{ ... }}", rows.front().name) : " { ... }";
    }
    case Shape::value: break;
  }
  const auto text = describe(row.takes);
  if (text.empty()) return {};
  return row.takes.optional && !text.starts_with('[') ? fmt::format(" [{}]", text) : " " + text;
}

/// Returns the heading of a positional argument, such as "METHOD: NAT|DR|TUN".
std::string positional_heading(const Keyword &row) {
  auto text = describe(row.takes);
  if (text.find(row.name) != std::string::npos) return text;
  return text.empty() ? std::string{row.name} : fmt::format("{}: {}", row.name, text);
}

std::string default_text(std::string_view text) {
  const bool described = text.starts_with('(') && text.ends_with(')');
  if (described) text = text.substr(1, text.size() - 2);
  return fmt::format("Default: {}{}\n", troff(text), text.ends_with('.') ? "" : ".");
}

/// Names the keepalived release that introduced a keyword, unless the whole block came with that release.
std::string release(const KeywordTable &place, const Keyword &row) {
  if (row.since.empty()) return "keepalived has no such keyword.\n";
  const bool all = std::ranges::all_of(place.rows, [&](const Keyword &other) { return other.since == row.since; });
  if (all) return {};
  const bool unreleased = version_numbers(row.since) > version_numbers(newest_release);
  return unreleased ? fmt::format("keepalived {} does not have it yet.\n", newest_release)
                    : fmt::format("Since keepalived {}.\n", row.since);
}

/// Returns the text after a keyword's help: its default, aliases, deprecation and release.
std::string remarks(const KeywordTable &place, const Keyword &row) {
  std::string text;
  if (!row.otherwise.empty()) text += default_text(row.otherwise);
  text += alias_text(place, row, "Also", false) + alias_text(place, row, "Formerly", true);
  if (is_deprecated(row)) text += "Deprecated.\n";
  if (row.since != oldest_release) text += release(place, row);
  return text;
}

class Sections {
 public:
  std::string run() {
    const auto blocks = ordered_blocks();
    out_ += ".SH BLOCKS\nThese are all top-level blocks. Each has a section below.\n";
    for (const auto *row : blocks) put(".TP\n.B {}\n{}\n", troff(row->name), troff(row->help));
    for (const auto *row : blocks) chapter(*row);
    out_ += ".SH \"OUTSIDE ANY BLOCK\"\n";
    Rows rows;
    for (const auto &row : root_table.rows)
      if (!is_block(row) || !row.needless.empty()) rows.push_back(&row);
    entries(root_table, rows);
    return std::move(out_);
  }

 private:
  template <class... Args>
  void put(fmt::format_string<Args...> format, Args &&...args) {
    out_ += fmt::format(format, std::forward<Args>(args)...);
  }

  static Rows ordered_blocks() {
    Rows rows;
    for (const auto &row : root_table.rows)
      if (is_block(row) && !is_alias(row) && row.needless.empty()) rows.push_back(&row);
    std::ranges::stable_sort(rows, {}, [](const Keyword *row) { return std::ranges::find(first_blocks, row->name); });
    return rows;
  }

  void chapter(const Keyword &row) {
    put(".SH {}\n{}\n{}", troff(row.name), troff(row.help), remarks(root_table, row));
    labels_.emplace(row.inside, bold(row.name));
    body(*row.inside);
    while (!waiting_.empty()) {
      const auto &place = *waiting_.front();
      waiting_.pop_front();
      put(".SS {}\n", troff(title(place)));
      body(place);
    }
  }

  /// Prints the keywords of a block, and refers to an earlier block for those that both have.
  void body(const KeywordTable &place) {
    if (are_lines(place)) put("Each line:\n.IR {} .\n", troff_argument(synopsis(place).substr(1)));
    const auto *model = model_of(place);
    printed_.push_back(&place);
    if (model != nullptr) refer(place, *model);
    const auto rows = own_rows(place, model);
    if (place.path == "global_defs")
      by_topic(place, rows);
    else
      entries(place, rows);
  }

  /// Returns the keywords of `place` that `model` does not have.
  static Rows own_rows(const KeywordTable &place, const KeywordTable *model) {
    Rows rows;
    for (const auto &row : place.rows)
      if (model == nullptr || !has_same(*model, place, row)) rows.push_back(&row);
    return rows;
  }

  /// Returns the printed block that shares the most keywords with `place`, or null if none shares enough.
  const KeywordTable *model_of(const KeywordTable &place) const {
    constexpr std::size_t threshold = 5;
    const KeywordTable *best = nullptr;
    std::size_t best_count = threshold;
    for (const auto *other : printed_) {
      const auto common = static_cast<std::size_t>(
          std::ranges::count_if(place.rows, [&](const Keyword &row) { return has_same(*other, place, row); }));
      if (common <= best_count || common * 3 < other->rows.size() * 2) continue;
      best = other;
      best_count = common;
    }
    return best;
  }

  void refer(const KeywordTable &place, const KeywordTable &model) {
    std::string missing;
    for (const auto &row : model.rows)
      if (!has_name(place, row.name)) missing += fmt::format("{}{}", missing.empty() ? "" : ", ", bold(row.name));
    put("{} the same {} as {}", are_lines(place) ? "A line takes" : "This block takes",
        are_lines(place) ? "options" : "keywords", labels_.at(&model));
    if (!missing.empty()) put(", except {}", missing);
    const bool more = std::ranges::any_of(place.rows, [&](const Keyword &row) { return !has_same(model, place, row); });
    out_ += more ? ", and:\n" : ".\n";
  }

  void by_topic(const KeywordTable &place, const Rows &rows) {
    const auto part = [&](const Topic *topic) {
      Rows chosen;
      std::ranges::copy_if(rows, std::back_inserter(chosen),
                           [=](const Keyword *row) { return topic_of(*row) == topic && row->needless.empty(); });
      entries(place, chosen);
    };
    part(nullptr);
    for (const auto &topic : topics) {
      put(".SS {}\n", topic.title);
      part(&topic);
    }
    out_ += ".SS \"Keywords without effect\"\n";
    needless(rows);
  }

  void entries(const KeywordTable &place, const Rows &rows) {
    const auto before = waiting_.size();
    for (const auto *row : rows)
      if (row->needless.empty() && !is_alias(*row)) entry(place, *row);
    needless(rows);
    // The smallest block comes first, because the others refer to it.
    std::stable_sort(waiting_.begin() + static_cast<std::ptrdiff_t>(before), waiting_.end(),
                     [](const KeywordTable *a, const KeywordTable *b) { return a->rows.size() < b->rows.size(); });
  }

  void entry(const KeywordTable &place, const Keyword &row) {
    if (row.fallback && row.inside != nullptr) return entries(*row.inside, own_rows(*row.inside, nullptr));
    if (is_named(row))
      put(".TP\n.BR {} {}\n", troff(row.name), troff_argument(argument_text(row)));
    else
      put(".TP\n.I {}\n", troff(positional_heading(row)));
    put("{}\n{}", troff(row.help), remarks(place, row));
    if (row.inside != nullptr) inside(place, row);
  }

  /// Prints the content of a block or line inline, or a reference to its section.
  void inside(const KeywordTable &place, const Keyword &row) {
    const auto &target = *row.inside;
    if (const auto known = labels_.find(&target); known != labels_.end()) return put("See {}.\n", known->second);
    if (own_rows(target, model_of(target)).size() > max_inline_keywords) {
      waiting_.push_back(&target);
      labels_.emplace(&target, bold(title(target)));
      return put("See {} below.\n", bold(title(target)));
    }
    labels_.emplace(&target, fmt::format("{} of {}", bold(row.name), bold(title(place))));
    out_ += ".RS\n";
    body(target);
    out_ += ".RE\n";
  }

  /// Prints the keywords that have no effect, grouped by reason.
  void needless(const Rows &rows) {
    std::vector<std::pair<std::string_view, std::string>> reasons;
    for (const auto *row : rows) {
      if (row->needless.empty()) continue;
      const auto found = std::ranges::find(reasons, row->needless, &std::pair<std::string_view, std::string>::first);
      if (found == reasons.end())
        reasons.emplace_back(row->needless, bold(row->name));
      else
        found->second += ", " + bold(row->name);
    }
    for (const auto &[reason, names] : reasons) put(".TP\n{}\nAccepted but has no effect: {}.\n", names, troff(reason));
  }

  std::string out_;
  std::vector<const KeywordTable *> printed_;
  /// The blocks whose sections are still to be printed in this chapter.
  std::deque<const KeywordTable *> waiting_;
  /// The label by which the text refers to each block.
  std::map<const KeywordTable *, std::string> labels_;
};

}  // namespace

std::string keyword_sections() { return Sections{}.run(); }

}  // namespace sempervivum::manual
