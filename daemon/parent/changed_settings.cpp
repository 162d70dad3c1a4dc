#include "daemon/parent/changed_settings.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "base/format.hpp"
#include "daemon/api/record.hpp"
#include "parser/schema/secrets.hpp"

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;

const json::object empty_block;

/// Returns the list of a repeatable block, or null for any other value. A block's first member is its header.
const json::array *blocks_of(const json::value &value) {
  const auto *list = value.if_array();
  return list != nullptr && !list->empty() && list->front().is_object() ? list : nullptr;
}

std::string header(const json::object &block) {
  const auto *text = block.empty() ? nullptr : block.begin()->value().if_string();
  return text == nullptr ? std::string{} : std::string{text->data(), text->size()};
}

/// Returns the text of a number, boolean or single word. Returns an empty string for secrets and all other values.
std::string printable_value(std::string_view keyword, const json::value &value) {
  if (parser::may_hold_secret(keyword)) return {};
  if (value.is_double()) return record::decimal_text(value.get_double());
  if (value.is_bool() || value.is_number()) return json::serialize(value);
  const auto *text = value.if_string();
  const std::string word = text == nullptr ? "" : text->c_str();
  return word.find_first_of(" \"'") == std::string::npos ? word : "";
}

std::string_view word(const json::string_view &key) { return {key.data(), key.size()}; }

const json::value &member(const json::object &object, json::string_view key) {
  static const json::value null;
  const auto *value = object.if_contains(key);
  return value == nullptr ? null : *value;
}

std::string difference(std::string_view keyword, const json::value &before, const json::value &after) {
  const auto old = printable_value(keyword, before);
  const auto fresh = printable_value(keyword, after);
  if (!old.empty() && !fresh.empty()) return base::format("{} {} -> {}", keyword, old, fresh);
  if (after.is_null()) return base::format("{} is removed", keyword);
  if (before.is_null()) return base::format("{}{}{} is new", keyword, fresh.empty() ? "" : " ", fresh);
  return base::format("{} changes", keyword);
}

void compare_blocks(std::string_view keyword, const json::object &before, const json::object &after,
                    std::vector<std::string> &changes) {
  const auto name = base::format("{} {}", keyword, header(before.empty() ? after : before));
  if (before.empty()) return changes.push_back(name + " is new");
  if (after.empty()) return changes.push_back(name + " is removed");
  for (const auto &text : changed_settings(before, after)) changes.push_back(base::format("{}: {}", name, text));
}

/// Calls visit(keyword, block, the block of the same name in `other`).
template <class Visit>
void for_each_block(const json::object &config, const json::object &other, const std::vector<std::string_view> &except,
                    Visit visit) {
  for (const auto &[key, value] : config) {
    const auto *blocks = blocks_of(value);
    const auto keyword = word(key);
    if (blocks == nullptr || std::ranges::contains(except, keyword)) continue;
    const NamedBlocks others{other, keyword};
    for (const auto &block : *blocks) visit(keyword, block.as_object(), others[header(block.as_object())]);
  }
}

json::object without_blocks(const json::object &config) {
  json::object rest;
  for (const auto &[key, value] : config)
    if (blocks_of(value) == nullptr) rest[key] = value;
  return rest;
}

}  // namespace

std::vector<std::string> changed_settings(const json::object &before, const json::object &after) {
  std::vector<std::string> changes;
  for (const auto &[key, value] : before)
    if (member(after, key) != value) changes.push_back(difference(word(key), value, member(after, key)));
  for (const auto &[key, value] : after)
    if (!before.contains(key)) changes.push_back(difference(word(key), nullptr, value));
  return changes;
}

const json::object &block_at(const json::object &config, std::string_view keyword, std::size_t index) {
  const auto *blocks = blocks_of(member(config, keyword));
  return blocks != nullptr && index < blocks->size() ? blocks->at(index).as_object() : empty_block;
}

NamedBlocks::NamedBlocks(const json::object &config, std::string_view keyword) {
  if (const auto *blocks = blocks_of(member(config, keyword)))
    for (const auto &block : *blocks) blocks_.emplace(header(block.as_object()), &block.as_object());
}

const json::object &NamedBlocks::operator[](const std::string &name) const {
  const auto found = blocks_.find(name);
  return found == blocks_.end() ? empty_block : *found->second;
}

std::vector<std::string> changed_blocks(const json::object &before, const json::object &after,
                                        const std::vector<std::string_view> &except) {
  std::vector<std::string> changes;
  for_each_block(before, after, except,
                 [&](std::string_view keyword, const json::object &old, const json::object &fresh) {
                   compare_blocks(keyword, old, fresh, changes);
                 });
  for_each_block(after, before, except,
                 [&](std::string_view keyword, const json::object &fresh, const json::object &old) {
                   if (old.empty()) compare_blocks(keyword, old, fresh, changes);
                 });
  for (const auto &text : changed_settings(without_blocks(before), without_blocks(after)))
    changes.push_back("global_defs: " + text);
  return changes;
}

}  // namespace sempervivum::daemon
