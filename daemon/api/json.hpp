/// JSON as it is read from other processes, perhaps of another version: what is missing or
/// of another type than expected reads as nothing, and nothing of it throws. For keepalivedctl as well.
#pragma once

#include <boost/json.hpp>
#include <optional>
#include <string_view>

namespace sempervivum {

/// Null if the text is no JSON, or nested deeper than anybody writes it.
boost::json::value read_json(std::string_view text);

/// Members of an object. Views and references last as long as it does.
std::string_view text_of(const boost::json::object &object, std::string_view key);
std::optional<double> number_of(const boost::json::object &object, std::string_view key);
std::optional<bool> truth_of(const boost::json::object &object, std::string_view key);
const boost::json::object &object_of(const boost::json::object &object, std::string_view key);
const boost::json::array &array_of(const boost::json::object &object, std::string_view key);

/// The value as an object; an empty one if it is none.
const boost::json::object &as_object(const boost::json::value &value);

/// The first object of the list whose member `key` is this text; an empty one if there is none.
const boost::json::object &called(const boost::json::array &list, std::string_view key, std::string_view text);

}  // namespace sempervivum
