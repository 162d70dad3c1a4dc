#include "keyword_facts.hpp"

#include <algorithm>
#include <array>

#include "base/format.hpp"

namespace sempervivum::manual {

using namespace parser;

namespace {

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

/// The order of the blocks in the page. Blocks that are not listed come last.
constexpr std::array<std::string_view, 14> first_blocks{
    "vrrp_instance",    "vrrp_sync_group", "vrrp_script",          "track_file", "vrrp_track_process",
    "bfd_instance",     "virtual_server",  "virtual_server_group", "SSL",        "global_defs",
    "static_ipaddress", "static_routes",   "static_rules",         "track_group"};

/// Whether two keywords have the same documentation.
bool same_keyword(const Keyword &a, const Keyword &b) {
  return a.name == b.name && a.help == b.help && a.otherwise == b.otherwise && a.needless == b.needless &&
         a.inside == b.inside && describe(a.takes) == describe(b.takes);
}

/// Whether `model` has the same keyword as `place`, with the same deprecated aliases.
bool has_same(const KeywordTable &model, const KeywordTable &place, const Keyword &row) {
  return std::ranges::any_of(model.rows, [&](const Keyword &other) {
    return same_keyword(row, other) && aliases(model, other, true) == aliases(place, row, true);
  });
}

}  // namespace

Rows ordered_blocks() {
  Rows rows;
  for (const auto &row : root_table.rows)
    if (is_block(row) && !is_alias(row) && row.needless.empty()) rows.push_back(&row);
  std::ranges::stable_sort(rows, {}, [](const Keyword *row) { return std::ranges::find(first_blocks, row->name); });
  return rows;
}

std::string_view title(const KeywordTable &place) {
  auto path = place.path.substr(0, place.path.find(" (line)"));
  if (path.ends_with('/')) path.remove_suffix(1);
  return path.substr(path.rfind('/') + 1);
}

std::string synopsis(const KeywordTable &place) {
  std::string text;
  bool options = false;
  for (const auto &row : place.rows) {
    options = options || is_named(row);
    if (is_named(row)) continue;
    const auto word = row.fallback && !row.takes.shown.empty() ? row.takes.shown : row.name;
    text += base::format(base::runtime(row.takes.optional ? " [{}]" : " {}"), word);
  }
  return options ? text + " [OPTION ...]" : text;
}

std::string argument_text(const Keyword &row) {
  switch (row.shape) {
    case Shape::options: return synopsis(*row.inside);
    case Shape::items: return " { ... }";
    case Shape::words: return base::format(" {{ {} }}", row.takes.shown);
    case Shape::block: {
      const auto &rows = row.inside->rows;
      const bool has_header = !rows.empty() && rows.front().positional;
      return has_header ? base::format(" {} {{ ... }}", rows.front().name) : " { ... }";
    }
    case Shape::value: break;
  }
  const auto text = describe(row.takes);
  if (text.empty()) return {};
  return row.takes.optional && !text.starts_with('[') ? base::format(" [{}]", text) : " " + text;
}

std::string positional_heading(const Keyword &row) {
  auto text = describe(row.takes);
  if (text.contains(row.name)) return text;
  return text.empty() ? std::string{row.name} : base::format("{}: {}", row.name, text);
}

std::string_view default_value(const Keyword &row) {
  const auto text = row.otherwise;
  const bool described = text.starts_with('(') && text.ends_with(')');
  return described ? text.substr(1, text.size() - 2) : text;
}

std::vector<std::string_view> aliases(const KeywordTable &place, const Keyword &row, bool deprecated) {
  std::vector<std::string_view> names;
  for (const auto &other : place.rows)
    if (other.alias_of == row.name && is_deprecated(other) == deprecated) names.push_back(other.name);
  return names;
}

std::string release_text(const KeywordTable &place, const Keyword &row) {
  const bool all = std::ranges::all_of(place.rows, [&](const Keyword &other) { return other.since == row.since; });
  if (is_own(row) || row.since == oldest_release || all) return {};
  const bool unreleased = version_numbers(row.since) > version_numbers(newest_release);
  return unreleased ? base::format("keepalived {} does not have it yet.", newest_release)
                    : base::format("Since keepalived {}.", row.since);
}

const KeywordTable *model_of(const KeywordTable &place, std::span<const KeywordTable *const> printed) {
  constexpr std::size_t threshold = 5;
  const KeywordTable *best = nullptr;
  std::size_t best_count = threshold;
  for (const auto *other : printed) {
    const auto common = place.rows.size() - own_rows(place, other).size();
    if (common <= best_count || common * 3 < other->rows.size() * 2) continue;
    best = other;
    best_count = common;
  }
  return best;
}

Rows own_rows(const KeywordTable &place, const KeywordTable *model) {
  Rows rows;
  for (const auto &row : place.rows)
    if (model == nullptr || !has_same(*model, place, row)) rows.push_back(&row);
  return rows;
}

std::vector<std::string_view> missing_names(const KeywordTable &place, const KeywordTable &model) {
  std::vector<std::string_view> names;
  for (const auto &row : model.rows)
    if (!std::ranges::contains(place.rows, row.name, &Keyword::name)) names.push_back(row.name);
  return names;
}

}  // namespace sempervivum::manual
