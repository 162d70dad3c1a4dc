#include "parser/reload_loss.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <vector>

#include "base/format.hpp"
#include "parser/check/tracked.hpp"
#include "parser/grammar/words.hpp"
#include "parser/schema/schema.hpp"

namespace sempervivum::parser {
namespace {

/// After one of these errors the rest of the file cannot be interpreted reliably.
constexpr std::array file_damage{FindingId::missing_open_brace,
                                 FindingId::missing_close_brace,
                                 FindingId::extra_open_brace,
                                 FindingId::extra_close_brace,
                                 FindingId::nul_file,
                                 FindingId::utf_16,
                                 FindingId::include_too_deep,
                                 FindingId::expansion_too_large,
                                 FindingId::unfilled_placeholder};

bool is_routing_keyword(std::string_view keyword) {
  return keyword.ends_with("_routes") || keyword.ends_with("_rules");
}

bool is_shown_error(const Finding &finding) { return !finding.implied && finding.kind().severity == Severity::error; }

struct OutlineStatement {
  /// Empty for an item of a list.
  std::string keyword;
  /// The other words, with single blanks between them.
  std::string values;

  auto operator<=>(const OutlineStatement &) const = default;
};

struct OutlineBlock {
  /// The header of the block: "real_server 10.0.0.1 80".
  std::string title;
  std::set<OutlineStatement> correct;
  std::set<OutlineStatement> wrong;
};

/// The statements of a configuration, by block. Blocks of routes and rules are left out.
class Outline {
 public:
  struct Line {
    /// The headers of all enclosing blocks.
    std::string path;
    OutlineStatement statement;
    bool opens_block = false;
  };

  explicit Outline(const Loaded &loaded) {
    std::set<std::uint32_t> wrong_lines;
    for (const auto &finding : loaded.diagnostics.findings())
      if (finding.kind().severity == Severity::error) wrong_lines.insert(finding.span.line);
    const auto lines = loaded.source.lines();
    for (std::uint32_t number = 0; number < lines.size(); ++number)
      read(lines[number], number, wrong_lines.contains(number));
  }

  /// Returns null if there is no such block.
  const OutlineBlock *block(const std::string &path) const {
    const auto at = blocks_.find(path);
    return at == blocks_.end() ? nullptr : &at->second;
  }

  /// Returns null for a line without an error.
  const Line *wrong_line(std::uint32_t number) const {
    const auto at = wrong_lines_.find(number);
    return at == wrong_lines_.end() ? nullptr : &at->second;
  }

 private:
  struct Frame {
    std::string path;
    std::string title;
    /// Null in a list.
    const KeywordTable *table = nullptr;
    bool is_routing = false;
  };

  void read(const Source::Line &line, std::uint32_t number, bool is_wrong) {
    if (!line.hidden && line.text == "{") return open_block();
    if (!line.hidden && line.text == "}") {
      if (frames_.size() > 1) frames_.pop_back();
      return;
    }
    const auto &frame = frames_.back();
    if (frame.is_routing) return;
    auto statement = split_statement(line.text, frame.table == nullptr);
    auto &block = blocks_.try_emplace(frame.path, OutlineBlock{frame.title, {}, {}}).first->second;
    if (is_wrong) wrong_lines_.emplace(number, Line{frame.path, statement});
    auto &statements = is_wrong || line.hidden ? block.wrong : block.correct;
    statements.insert(statement);
    if (line.hidden) return;
    last_ = std::move(statement);
    last_number_ = number;
  }

  void open_block() {
    const auto &outer = frames_.back();
    const auto *keyword = outer.table == nullptr ? nullptr : find_keyword(*outer.table, last_.keyword);
    const auto title = last_.values.empty() ? last_.keyword : last_.keyword + ' ' + last_.values;
    if (const auto header = wrong_lines_.find(last_number_); header != wrong_lines_.end())
      header->second.opens_block = true;
    frames_.push_back({.path = outer.path + title + '\n',
                       .title = title,
                       .table = keyword != nullptr && keyword->shape == Shape::block ? keyword->inside : nullptr,
                       .is_routing = outer.is_routing || is_routing_keyword(last_.keyword)});
  }

  static OutlineStatement split_statement(std::string_view text, bool is_item) {
    Words words;
    split_words(text, 0, words);
    OutlineStatement statement;
    for (const auto &word : words.words) {
      auto &part = is_item || &word != words.words.data() ? statement.values : statement.keyword;
      if (!part.empty()) part += ' ';
      part += word.text;
    }
    return statement;
  }

  std::vector<Frame> frames_{{.path = {}, .title = {}, .table = &root_table}};
  OutlineStatement last_;
  std::uint32_t last_number_ = SourceSpan::no_line;
  std::map<std::string, OutlineBlock> blocks_;
  std::map<std::uint32_t, Line> wrong_lines_;
};

/// Returns the lines that yield an address, even if their options have errors.
std::set<std::uint32_t> address_lines(const Config &config) {
  std::set<std::uint32_t> lines;
  for (const auto &instance : config.instances)
    for (const auto *address : all_addresses(instance)) lines.insert(address->span.line);
  for (const auto &address : config.static_addresses) lines.insert(address.span.line);
  return lines;
}

/// Whether the line with the error was meant to replace `lost`.
bool was_meant_as(const Outline::Line &line, const Finding &error, const OutlineStatement &lost) {
  const auto &wrong = line.statement;
  if (wrong == lost) return true;
  // A repetition or a parameter can expand to anything.
  if (wrong.keyword.starts_with('~') || wrong.keyword.starts_with('$')) return true;
  if (error.id == FindingId::unknown_keyword || error.id == FindingId::misplaced_keyword)
    return error.meant == lost.keyword || (line.opens_block && !wrong.values.empty() && wrong.values == lost.values);
  // An error about a whole new block does not imply that it replaces a removed block.
  if (line.opens_block && error.span.offset == 0) return false;
  return wrong.keyword == lost.keyword;
}

/// Returns whether `fresh` has a vrrp_script that is new and that nothing tracks.
bool has_new_untracked_script(const Config &running, const Config &fresh) {
  auto known = tracked_script_names(fresh);
  for (const auto &script : running.scripts) known.insert(script.name);
  return std::ranges::any_of(fresh.scripts, [&](const Script &script) { return !known.contains(script.name); });
}

/// The values of a setting are left out, because they may be secret.
std::string describe_loss(const OutlineStatement &lost, const OutlineBlock &block) {
  const auto what = lost.keyword.empty() ? first_word(lost.values) : std::string_view{lost.keyword};
  return block.title.empty() ? base::format("a `{}`", what) : base::format("`{}` of `{}`", what, block.title);
}

std::string describe_line(const Source &source, const Finding &error) {
  const auto position = source.outermost(error.span);
  return base::format("the error in line {} of {}", position.line, source.files()[position.file].name);
}

std::optional<std::string> find_damage(const Diagnostics &running, const Diagnostics &fresh) {
  if (fresh.full(Severity::error)) return "the file has too many errors to tell what a reload would remove";
  for (const auto &error : fresh.findings()) {
    if (error.implied || !std::ranges::contains(file_damage, error.id)) continue;
    const auto known = std::ranges::count(running.findings(), error.message, &Finding::message);
    if (std::ranges::count(fresh.findings(), error.message, &Finding::message) > known)
      return "the file is damaged: " + error.message;
  }
  return std::nullopt;
}

/// Returns whether a reload would continue `before` as `after`, or replace it by `after`.
bool is_same_instance(const VrrpInstance &before, const VrrpInstance &after) {
  return before.name == after.name || (before.virtual_router_id == after.virtual_router_id &&
                                       before.interface == after.interface && before.family == after.family);
}

/// An instance without its active key goes to FAULT, also if auth_hmac or that key is new.
std::optional<std::string> find_lost_key(const Loaded &running, const Loaded &fresh) {
  for (const auto &after : fresh.config.instances) {
    const auto problem = active_key_problem(after, fresh.key_files);
    const auto runs = [&](const VrrpInstance &before) {
      return is_same_instance(before, after) && active_key_problem(before, running.key_files).empty();
    };
    if (!problem.empty() && std::ranges::any_of(running.config.instances, runs))
      return base::format("`vrrp_instance {}` would have no active key: {}", after.name, problem);
  }
  return std::nullopt;
}

std::size_t files_with_statements(const Source &source) {
  std::set<std::string_view> names;
  for (const auto &line : source.lines())
    if (const auto pieces = source.pieces(line); !line.hidden && !pieces.empty())
      names.insert(source.files()[pieces.front().position.file].name);
  return names.size();
}

bool is_idle(const Config &config) { return configures_nothing(config) && config.bfd_instances.empty(); }

}  // namespace

bool has_become_empty(const Loaded &running, const Loaded &fresh) {
  const auto files = files_with_statements(fresh.source);
  return is_idle(fresh.config) && files < files_with_statements(running.source) &&
         (files == 0 || !is_idle(running.config));
}

std::optional<std::string> find_reload_loss(const Loaded &running, const Loaded &fresh) {
  if (auto damage = find_damage(running.diagnostics, fresh.diagnostics)) return damage;
  if (auto lost = find_lost_key(running, fresh)) return lost;
  const Outline before{running};
  const Outline after{fresh};
  const auto addresses = address_lines(fresh.config);
  const bool may_be_renamed = has_new_untracked_script(running.config, fresh.config);
  for (const auto &error : fresh.diagnostics.findings()) {
    // A key that does not sign may be deleted before its line is.
    if (error.id == FindingId::hmac_key) continue;
    const auto *line = is_shown_error(error) ? after.wrong_line(error.span.line) : nullptr;
    const auto *old_block = line == nullptr ? nullptr : before.block(line->path);
    if (old_block == nullptr || old_block->wrong.contains(line->statement)) continue;
    const bool is_unchanged = old_block->correct.contains(line->statement);
    const bool keeps_its_address = addresses.contains(error.span.line) && !is_unchanged;
    const bool names_removed_block = error.id == FindingId::unknown_tracked_object && is_unchanged && !may_be_renamed;
    if (keeps_its_address || names_removed_block) continue;
    const auto &kept = after.block(line->path)->correct;
    for (const auto &lost : old_block->correct)
      if (!kept.contains(lost) && !is_routing_keyword(lost.keyword) && was_meant_as(*line, error, lost))
        return base::format("{} would remove {}", describe_line(fresh.source, error), describe_loss(lost, *old_block));
  }
  return std::nullopt;
}

}  // namespace sempervivum::parser
