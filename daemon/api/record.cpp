#include "daemon/api/record.hpp"

#include <algorithm>
#include <cmath>

#include "base/format.hpp"

namespace sempervivum::record {

std::string decimal_text(double value) {
  auto text = base::format("{:.6f}", value);
  text.resize(std::max(text.find_last_not_of('0'), text.find('.') + 1) + 1);
  return text;
}

void write(parser::JsonWriter &json, double value) { json.raw(std::isfinite(value) ? decimal_text(value) : "null"); }

void write(parser::JsonWriter &json, const boost::json::value &value) {
  if (const auto *object = value.if_object()) {
    json.begin_object();
    for (const auto &member : *object) write(json.key(member.key()), member.value());
    json.end_object();
  } else if (const auto *array = value.if_array()) {
    json.begin_array();
    for (const auto &element : *array) write(json, element);
    json.end_array();
  } else if (value.is_string()) {
    json.string(value.get_string());
  } else if (value.is_double()) {
    write(json, value.get_double());
  } else {
    json.raw(boost::json::serialize(value));
  }
}

}  // namespace sempervivum::record
