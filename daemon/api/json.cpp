#include "daemon/api/json.hpp"

#include <boost/json/src.hpp>

namespace sempervivum {

namespace json = boost::json;

json::value read_json(std::string_view text) {
  boost::system::error_code error;
  // The state files contain instance names as they are in the configuration, whatever its encoding.
  json::parse_options options;
  options.allow_invalid_utf8 = true;
  // After an error, the result is null.
  return json::parse(text, error, {}, options);
}

std::string_view get_string(const json::object &object, std::string_view key) {
  const auto *value = object.if_contains(key);
  const auto *text = value == nullptr ? nullptr : value->if_string();
  return text == nullptr ? std::string_view{} : std::string_view{text->data(), text->size()};
}

std::optional<double> get_number(const json::object &object, std::string_view key) {
  const auto *value = object.if_contains(key);
  if (value == nullptr || !value->is_number()) return std::nullopt;
  return value->to_number<double>();
}

std::optional<bool> get_bool(const json::object &object, std::string_view key) {
  const auto *value = object.if_contains(key);
  const auto *truth = value == nullptr ? nullptr : value->if_bool();
  return truth == nullptr ? std::nullopt : std::optional{*truth};
}

const json::object &as_object(const json::value &value) {
  static const json::object none;
  const auto *object = value.if_object();
  return object == nullptr ? none : *object;
}

const json::object &get_object(const json::object &object, std::string_view key) {
  static const json::value null;
  const auto *value = object.if_contains(key);
  return as_object(value == nullptr ? null : *value);
}

const json::array &get_array(const json::object &object, std::string_view key) {
  static const json::array none;
  const auto *value = object.if_contains(key);
  const auto *array = value == nullptr ? nullptr : value->if_array();
  return array == nullptr ? none : *array;
}

}  // namespace sempervivum
