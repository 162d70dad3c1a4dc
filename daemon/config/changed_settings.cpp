#include "daemon/config/changed_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "parser/secrets.hpp"

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;

const json::object nothing;

/// Blocks that may be repeated, with a header: its first member.
const json::array *blocks_of(const json::value &value) {
  const auto *list = value.if_array();
  return list != nullptr && !list->empty() && list->front().is_object() ? list : nullptr;
}

std::string header(const json::object &block) {
  const auto *text = block.empty() ? nullptr : block.begin()->value().if_string();
  return text == nullptr ? std::string{} : std::string{text->data(), text->size()};
}

/// Numbers, switches and single words; nothing for all else.
std::string shown(std::string_view keyword, const json::value &value) {
  if (parser::may_hold_secret(keyword)) return {};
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
  const auto old = shown(keyword, before);
  const auto fresh = shown(keyword, after);
  if (!old.empty() && !fresh.empty()) return fmt::format("{} {} -> {}", keyword, old, fresh);
  if (after.is_null()) return fmt::format("{} goes", keyword);
  if (before.is_null()) return fmt::format("{}{}{} is new", keyword, fresh.empty() ? "" : " ", fresh);
  return std::string{keyword};
}

void compare_blocks(std::string_view keyword, const json::object &before, const json::object &after,
                    std::vector<std::string> &changes) {
  const auto name = fmt::format("{} {}", keyword, header(before.empty() ? after : before));
  if (before.empty()) return changes.push_back(name + " is new");
  if (after.empty()) return changes.push_back(name + " goes");
  for (const auto &text : changed_settings(before, after)) changes.push_back(fmt::format("{}: {}", name, text));
}

template <class Visit>
void for_each_block(const json::object &config, const std::vector<std::string_view> &but, Visit visit) {
  for (const auto &[key, value] : config) {
    const auto *blocks = blocks_of(value);
    const auto keyword = word(key);
    if (blocks == nullptr || std::ranges::find(but, keyword) != but.end()) continue;
    for (const auto &block : *blocks) visit(keyword, block.as_object());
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

const json::object &block_at(const json::object &config, std::string_view keyword, std::size_t place) {
  const auto *blocks = blocks_of(member(config, keyword));
  return blocks != nullptr && place < blocks->size() ? blocks->at(place).as_object() : nothing;
}

const json::object &block_called(const json::object &config, std::string_view keyword, std::string_view name) {
  const auto *blocks = blocks_of(member(config, keyword));
  if (blocks == nullptr) return nothing;
  const auto *found =
      std::ranges::find_if(*blocks, [&](const json::value &block) { return header(block.as_object()) == name; });
  return found == blocks->end() ? nothing : found->as_object();
}

std::vector<std::string> changed_blocks(const json::object &before, const json::object &after,
                                        const std::vector<std::string_view> &but) {
  std::vector<std::string> changes;
  for_each_block(before, but, [&](std::string_view keyword, const json::object &block) {
    compare_blocks(keyword, block, block_called(after, keyword, header(block)), changes);
  });
  for_each_block(after, but, [&](std::string_view keyword, const json::object &block) {
    if (block_called(before, keyword, header(block)).empty()) compare_blocks(keyword, nothing, block, changes);
  });
  for (const auto &text : changed_settings(without_blocks(before), without_blocks(after)))
    changes.push_back("global_defs: " + text);
  return changes;
}

}  // namespace sempervivum::daemon
