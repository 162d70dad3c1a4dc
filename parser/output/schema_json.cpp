#include "parser/output/schema_json.hpp"

#include <string_view>

#include "parser/grammar/atoms.hpp"
#include "parser/output/json.hpp"
#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

namespace {

constexpr std::string_view shape_name(Shape shape) {
  switch (shape) {
    case Shape::options: return "options";
    case Shape::block: return "block";
    case Shape::items: return "items";
    case Shape::words: return "words";
    case Shape::value: break;
  }
  return "value";
}

void write_limits(JsonWriter &json, const Argument &takes) {
  if (!describe_range(takes).empty()) {
    json.key("min").raw(write_decimal(takes.min, takes.places));
    json.key("max").raw(write_decimal(takes.max, takes.places));
  }
  if (takes.choices.empty()) return;
  json.key("choices").begin_array();
  for (const auto word : words_of(takes.choices)) json.string(word);
  json.end_array();
}

void write_keyword(JsonWriter &json, const Keyword &row) {
  json.begin_object().member("name", row.name).member("shape", shape_name(row.shape));
  json.member("value", describe(row.takes));
  write_limits(json, row.takes);
  if (!row.otherwise.empty()) json.member("default", row.otherwise);
  json.member("since", row.since);
  if (!row.alias_of.empty()) json.member("alias_of", row.alias_of);
  if (row.deprecated || row.discouraged) json.key("deprecated").boolean(true);
  if (row.positional || row.fallback) json.key("positional").boolean(true);
  if (row.inside) json.member("inside", row.inside->path);
  json.member("help", row.help).end_object();
}

}  // namespace

std::string schema_json() {
  JsonWriter json;
  json.begin_object().member("version", schema_version).key("places").begin_array();
  for (const auto *table : all_keyword_tables()) {
    json.begin_object().member("path", table->path).member("title", table->title).key("keywords").begin_array();
    for (const auto &row : table->rows) write_keyword(json, row);
    json.end_array().end_object();
  }
  json.end_array().end_object();
  return json.take();
}

}  // namespace sempervivum::parser
