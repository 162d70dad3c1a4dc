#include "parser/schema/schema.hpp"

#include <algorithm>

namespace sempervivum::parser {

namespace {

std::vector<const KeywordTable *> reachable_tables() {
  std::vector<const KeywordTable *> tables{&root_table};
  for (std::size_t i = 0; i < tables.size(); ++i) {
    for (const auto &row : tables[i]->rows)
      if (row.inside && !std::ranges::contains(tables, row.inside)) tables.push_back(row.inside);
  }
  return tables;
}

}  // namespace

std::span<const KeywordTable *const> all_keyword_tables() {
  static const auto tables = reachable_tables();
  return tables;
}

const Keyword *find_keyword(const KeywordTable &table, std::string_view name) {
  const auto found = std::ranges::find_if(
      table.rows, [=](const Keyword &row) { return row.name == name && !row.positional && !row.fallback; });
  return found == table.rows.end() ? nullptr : &*found;
}

const Keyword *find_fallback(const KeywordTable &table) {
  const auto found = std::ranges::find_if(table.rows, &Keyword::fallback);
  return found == table.rows.end() ? nullptr : &*found;
}

std::vector<std::string_view> names_of(const KeywordTable &table) {
  std::vector<std::string_view> names;
  names.reserve(table.rows.size());
  for (const auto &row : table.rows)
    if (!row.positional) names.push_back(row.name);
  return names;
}

}  // namespace sempervivum::parser
