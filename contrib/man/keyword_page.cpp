#include "keyword_page.hpp"

#include <algorithm>
#include <cctype>
#include <span>
#include <string_view>
#include <vector>

#include "base/format.hpp"
#include "keyword_facts.hpp"
#include "parser/schema/schema.hpp"

namespace sempervivum::manual {

namespace {

using namespace parser;

constexpr std::string_view introduction = R"(# Keywords

<!-- Do not edit this page. To renew it, run: build/contrib/man/generate markdown keywords >contrib/docs/keywords.md -->

This page lists each keyword of `keepalived.conf`, and is generated from the parser's own tables. `man keepalived.conf` also
explains the syntax, weights, scripts and findings. A keyword without a remark on its release is in keepalived 2.2.7.
)";

constexpr std::string_view own_keywords_introduction = R"(
## Keywords that only Sempervivum has

keepalived reports these as unknown. It does the same for a keyword whose row names a later release than its own.

)";

/// Puts a backslash before each of the `special` characters.
std::string with_backslashes(std::string_view text, std::string_view special) {
  std::string escaped;
  for (const char c : text) {
    if (special.contains(c)) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

/// Escapes what Markdown would read as markup, or as the end of a cell.
std::string cell_text(std::string_view text) { return with_backslashes(text, "\\|*<>[]`~$"); }

/// A bar ends a cell even between backticks, unless it is escaped.
std::string code_span(std::string_view text) { return base::format("`{}`", with_backslashes(text, "|")); }

std::string code_list(std::span<const std::string_view> names) {
  std::string text;
  for (const auto name : names) text += (text.empty() ? "" : ", ") + code_span(name);
  return text;
}

/// Returns the title of a table. Where several tables have one name, it also names the block around it.
std::string heading_of(const KeywordTable &place) {
  if (&place == &root_table) return "Top level";
  const auto name = title(place);
  const auto has_that_name = [=](const KeywordTable *other) { return title(*other) == name; };
  if (std::ranges::count_if(all_keyword_tables(), has_that_name) == 1) return std::string{name};
  if (are_lines(place)) return base::format("lines of {}", name);
  const auto outer = place.path.substr(0, place.path.rfind('/'));
  return outer == place.path ? std::string{name} : base::format("{} of {}", name, outer.substr(outer.rfind('/') + 1));
}

std::string link_to(const KeywordTable &place) {
  const auto heading = heading_of(place);
  std::string anchor;
  for (const char c : heading)
    anchor += c == ' ' ? '-' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return base::format("[{}](#{})", heading, anchor);
}

/// Whether the keyword's content gets a table of its own. A line with only one value needs none.
bool has_section(const Keyword &row) {
  return row.inside != nullptr && row.needless.empty() && (row.inside->rows.size() > 1 || is_block(row));
}

std::string meaning_cell(const KeywordTable &place, const Keyword &row) {
  auto text = is_own(row) ? std::string{"**Only Sempervivum.** "} : std::string{};
  text += row.needless.empty() ? cell_text(row.help) : base::format("It has no effect: {}.", cell_text(row.needless));
  if (has_section(row)) text += base::format(" See {}.", link_to(*row.inside));
  if (const auto names = aliases(place, row, false); !names.empty())
    text += base::format(" Also {}.", code_list(names));
  if (const auto names = aliases(place, row, true); !names.empty())
    text += base::format(" Formerly {}.", code_list(names));
  if (is_deprecated(row)) text += " Deprecated.";
  if (const auto since = release_text(place, row); !since.empty()) text += " " + since;
  return text;
}

std::string table_row(const KeywordTable &place, const Keyword &row) {
  const auto syntax = is_named(row) ? std::string{row.name} + argument_text(row) : positional_heading(row);
  return base::format("| {} | {} | {} |\n", code_span(syntax), meaning_cell(place, row), cell_text(default_value(row)));
}

/// Returns the sentence by which a block refers to an earlier one for the keywords that both have.
std::string reference_to_model(const KeywordTable &place, const KeywordTable &model) {
  const auto missing = missing_names(place, model);
  return base::format("\nIt takes the same keywords as {}{}{}{}\n", link_to(model), missing.empty() ? "" : ", except ",
                      code_list(missing), own_rows(place, &model).empty() ? "." : ", and these:");
}

std::string table_section(const KeywordTable &place, const KeywordTable *model) {
  auto text = base::format("\n## {}\n", heading_of(place));
  if (are_lines(place)) text += base::format("\nEach line is `{}`.\n", synopsis(place).substr(1));
  if (model != nullptr) text += reference_to_model(place, *model);
  std::string rows;
  for (const auto *row : own_rows(place, model))
    if (!is_alias(*row)) rows += table_row(place, *row);
  return rows.empty() ? text : text + "\n| keyword | meaning | default |\n|---|---|---|\n" + rows;
}

/// Appends the table and then those inside it, unless it is listed already.
void add_with_inner_tables(std::vector<const KeywordTable *> &tables, const KeywordTable &place) {
  if (std::ranges::contains(tables, &place)) return;
  tables.push_back(&place);
  std::vector<const KeywordTable *> inner;
  for (const auto &row : place.rows)
    if (has_section(row)) inner.push_back(row.inside);
  // The smallest block comes first, because the others refer to it.
  std::ranges::stable_sort(inner, {}, [](const KeywordTable *table) { return table->rows.size(); });
  for (const auto *table : inner) add_with_inner_tables(tables, *table);
}

std::vector<const KeywordTable *> ordered_tables() {
  std::vector<const KeywordTable *> tables{&root_table};
  for (const auto *row : ordered_blocks()) add_with_inner_tables(tables, *row->inside);
  for (const auto &row : root_table.rows)
    if (has_section(row)) add_with_inner_tables(tables, *row.inside);
  return tables;
}

std::string own_keywords_section(std::span<const KeywordTable *const> tables) {
  std::string text{own_keywords_introduction};
  for (const auto *place : tables) {
    std::vector<std::string_view> names;
    for (const auto &row : place->rows)
      if (is_own(row)) names.push_back(row.name);
    if (!names.empty()) text += base::format("* In {}: {}\n", link_to(*place), code_list(names));
  }
  return text;
}

}  // namespace

std::string keyword_page() {
  const auto tables = ordered_tables();
  auto page = std::string{introduction} + own_keywords_section(tables);
  for (std::size_t index = 0; index < tables.size(); ++index)
    page += table_section(*tables[index], model_of(*tables[index], std::span{tables}.first(index)));
  return page;
}

}  // namespace sempervivum::manual
