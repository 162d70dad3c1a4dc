/// Tolerant access to JSON from other processes, which may be of another version. A member that is missing or has an
/// unexpected type reads as empty, and no function throws. keepalivedctl uses it too.
#pragma once

#include <boost/json.hpp>
#include <optional>
#include <string_view>

namespace sempervivum {

/// Returns null if the text is not JSON or is nested too deeply.
boost::json::value read_json(std::string_view text);

/// These return a member of an object. Views and references are valid as long as the object is.
std::string_view get_string(const boost::json::object &object, std::string_view key);
std::optional<double> get_number(const boost::json::object &object, std::string_view key);
std::optional<bool> get_bool(const boost::json::object &object, std::string_view key);
const boost::json::object &get_object(const boost::json::object &object, std::string_view key);
const boost::json::array &get_array(const boost::json::object &object, std::string_view key);

/// Returns the value as an object, or an empty object if it has another type.
const boost::json::object &as_object(const boost::json::value &value);

}  // namespace sempervivum
