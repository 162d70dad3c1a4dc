#include "parser/check/corrections.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "parser/grammar/words.hpp"
#include "parser/schema/suggest.hpp"
#include "parser/schema/swallowed.hpp"

namespace sempervivum::parser {

namespace {

/// Returns the marks of all rows that can be inside a block of this table.
Cautions marks_within(const KeywordTable &table) {
  Cautions marks;
  for (const auto &row : table.rows) {
    marks |= row.affects;
    if (row.shape == Shape::block || row.shape == Shape::items) marks |= marks_within(*row.inside);
  }
  return marks;
}

using MarksByName = std::map<std::string_view, Cautions>;

void collect_marks(const KeywordTable &table, Cautions inherited, MarksByName &marks) {
  for (const auto &row : table.rows) {
    marks[row.name] |= inherited | row.affects;
    if (row.shape == Shape::block) collect_marks(*row.inside, inherited | row.affects, marks);
    if (row.shape == Shape::items) collect_marks(*row.inside, {}, marks);
  }
}

/// Returns the marks of this keyword in `table`. If that is null or lacks it, they are those of all other blocks.
Cautions marks_of_word(std::string_view word, const KeywordTable *table) {
  static const auto everywhere = [] {
    MarksByName marks;
    collect_marks(root_table, {}, marks);
    return marks;
  }();
  if (const auto *row = table != nullptr ? find_keyword(*table, word) : nullptr) return row->affects;
  const auto found = everywhere.find(word);
  return found == everywhere.end() ? no_cautions : found->second;
}

/// Splits a line that may have the separators of another language.
std::vector<std::string_view> words_in(std::string_view text) {
  constexpr std::string_view separators = " \t;=\"";
  std::vector<std::string_view> words;
  for (auto at = text.find_first_not_of(separators); at != text.npos; at = text.find_first_not_of(separators, at)) {
    words.push_back(text.substr(at, text.find_first_of(separators, at) - at));
    at += words.back().size();
  }
  return words;
}

/// A parameter, a repetition or an include that has not been evaluated can stand for any statements.
bool may_stand_for_statements(std::string_view word) {
  constexpr auto include = std::to_array<std::string_view>({"include"});
  return word.find_first_of("$~@{<%") == 0 || !nearest(word, include).empty();
}

/// A superfluous word may belong to such a value, as to a password. After any other value it is only removed.
bool takes_free_text(const Keyword *row) {
  return row != nullptr && (row->takes.kind == Argument::Kind::word || row->takes.kind == Argument::Kind::path);
}

/// The place of a logical line in the syntax tree.
struct LinePlace {
  /// The keyword of the enclosing block; null at the top level.
  const Keyword *block = nullptr;
  /// Null for a line that is no statement of the tree, and for an item of a list.
  const Keyword *row = nullptr;
  /// The line of the top-level statement that contains or precedes it.
  std::uint32_t section = 0;
  /// The marks of the enclosing blocks.
  Cautions inherited{};
  bool is_item = false;
};

/// The marks within a top-level block that a wrong brace can concern.
struct SectionMarks {
  /// Those of the lines that are not read as statements.
  Cautions lost{};
  /// Those of the blocks that an extra `}` may have closed.
  Cautions closed_early{};
};

class Corrections {
 public:
  Corrections(const Config &config, const Source &source, const Tree &tree)
      : source_{source}, lines_{source.lines()}, tree_{tree}, places_(lines_.size()) {
    place_block(0, static_cast<std::uint32_t>(tree.size()), {});
    place_rest(static_cast<std::uint32_t>(lines_.size()), {});
    for (const auto &instance : config.instances)
      for (const auto &vip : instance.virtual_ipaddress) vip_lines_.insert(vip.span.line);
  }

  Cautions of(const Finding &finding) {
    const auto line = finding.span.line;
    if (line >= lines_.size()) return {};
    if (lines_[line].hidden) return of_hidden_line(finding);
    const auto &place = places_[line];
    switch (finding.id) {
      case FindingId::missing_open_brace:
      case FindingId::missing_close_brace:
      case FindingId::extra_open_brace:
      case FindingId::extra_close_brace: return of_brace(finding);
      case FindingId::unknown_keyword:
      case FindingId::misplaced_keyword:
      case FindingId::former_keyword:
      case FindingId::split_keyword: return of_keyword(finding);
      // These findings drop a block if they are about its first line.
      case FindingId::duplicate:
      case FindingId::missing_value:
      case FindingId::bad_value:
      case FindingId::bad_address: return of_line(line) | of_block(line);
      // The text that is not read may be any options of an item.
      case FindingId::unterminated_quote:
      case FindingId::unknown_parameter:
      case FindingId::unfilled_placeholder:
        return place.is_item ? of_anything_at(line) : of_line(line) | of_block(line);
      case FindingId::switch_changes_behaviour: return of_all_places(finding);
      // Only a `;` spoils the value before the keyword.
      case FindingId::swallowed_keyword:
        return lines_[line].text.contains(';') ? of_line(line) : place.inherited | of_swallowed(line);
      case FindingId::superfluous_word: return takes_free_text(place.row) ? of_line(line) : no_cautions;
      case FindingId::unknown_option: return of_line(line) | of_unknown_option(finding.span);
      default: return of_line(line);
    }
  }

 private:
  /// Places the statements from `begin` up to `end`, which are those of one block.
  void place_block(std::uint32_t begin, std::uint32_t end, LinePlace place) {
    for (auto at = begin; at < end; at = tree_[at].end) {
      const auto &statement = tree_[at];
      place_rest(statement.line, place);
      if (place.block == nullptr) section_ = statement.line;
      place.section = section_;
      auto &own = places_[next_++] = place;
      own.row = statement.keyword;
      own.is_item = statement.keyword == nullptr;
      if (!statement.has_block) continue;
      const LinePlace inner{.block = statement.keyword, .inherited = place.inherited | statement.keyword->affects};
      place_block(at + 1, statement.end, inner);
      place_rest(end_of_block(at), inner);
    }
  }

  /// Returns the line of the brace that closes this statement's block. The next statement ends one that lacks it.
  std::uint32_t end_of_block(std::uint32_t at) const {
    const auto next = tree_[at].end < tree_.size() ? tree_[tree_[at].end].line : lines_.size();
    return std::min(closing_line(tree_[at].line, next), static_cast<std::uint32_t>(next));
  }

  /// Returns the line of the `}` of the block after `line`, or `limit` if there is none before it.
  std::uint32_t closing_line(std::uint32_t line, std::size_t limit) const {
    int depth = 0;
    for (++line; line < limit; ++line) {
      if (lines_[line].hidden) continue;
      if (lines_[line].text == "{") ++depth;
      if (lines_[line].text == "}" && --depth <= 0) break;
    }
    return line;
  }

  /// Places the lines before `end` that are no statements of the tree.
  void place_rest(std::uint32_t end, LinePlace place) {
    place.section = section_;
    for (; next_ < end; ++next_) places_[next_] = place;
  }

  /// Returns null within a list.
  static const KeywordTable *table_at(const LinePlace &place) {
    if (place.block == nullptr) return &root_table;
    return place.block->shape == Shape::block ? place.block->inside : nullptr;
  }

  /// Returns the marks of whatever may stand at this line.
  Cautions of_anything_at(std::uint32_t line) const {
    const auto *table = places_[line].block != nullptr ? places_[line].block->inside : &root_table;
    return places_[line].inherited | (table != nullptr ? marks_within(*table) : no_cautions);
  }

  Cautions of_swallowed(std::uint32_t line) const {
    const auto &place = places_[line];
    const auto *table = table_at(place);
    Cautions marks;
    if (place.row == nullptr || table == nullptr) return marks;
    const auto text = lines_[line].text;
    for (const auto &found : find_swallowed_keywords(*table, *place.row, text.substr(first_word(text).size())))
      marks |= found.row->affects;
    return marks;
  }

  /// Returns the marks of the options that `text`, which is a part of an item, names.
  Cautions of_options(std::uint32_t line, std::string_view text) const {
    const auto *table = places_[line].is_item ? places_[line].block->inside : nullptr;
    Cautions marks;
    if (table == nullptr) return marks;
    for (const auto word : words_in(text))
      if (const auto *row = find_keyword(*table, word)) marks |= row->affects;
    return marks;
  }

  /// A word that resembles no option may be a second address, or the value of any option that lacks its name.
  Cautions of_unknown_option(SourceSpan option) const {
    const auto line = option.line;
    const auto word = source_.text(option);
    if (!places_[line].is_item || places_[line].block->inside == nullptr) return {};
    if (netmask_length(word) || is_netmask_keyword(word)) return {};
    const auto meant = nearest(word, names_of(*places_[line].block->inside));
    return meant.empty() ? of_anything_at(line) : of_options(line, meant);
  }

  Cautions of_line(std::uint32_t line) const {
    const auto &place = places_[line];
    const auto text = lines_[line].text;
    if (place.row != nullptr) return place.inherited | place.row->affects | of_swallowed(line);
    // An advert has the address of a VIP, and none of its options.
    if (vip_lines_.contains(line) || begins_foreign_comment(text)) return {};
    if (text == "{" || text == "}") return {};
    if (may_stand_for_statements(first_word(text))) return of_anything_at(line);
    // A list that lacks its `}` takes the next statements for items.
    if (place.is_item) return place.inherited | marks_of_word(first_word(text), nullptr) | of_options(line, text);
    auto marks = place.inherited;
    for (const auto word : words_in(text)) marks |= marks_of_word(word, table_at(place));
    return marks;
  }

  /// Returns the marks of the lines from `begin` up to `end`.
  Cautions of_lines(std::uint32_t begin, std::uint32_t end) const {
    Cautions marks;
    for (auto at = begin; at < end; ++at)
      if (!lines_[at].hidden) marks |= of_line(at);
    return marks;
  }

  /// Returns the marks of the lines in the block that follows this line, if there is one.
  Cautions of_block(std::uint32_t line) const {
    if (line + 1 >= lines_.size() || lines_[line + 1].text != "{") return {};
    return of_lines(line + 1, closing_line(line, std::min(lines_.size(), line + max_examined_lines)));
  }

  /// The daemon obeys the statements between `/*` and `*/`, so turning them into a real comment removes them.
  Cautions of_block_comment(std::uint32_t line) const {
    const auto limit = std::min(lines_.size(), line + max_examined_lines);
    auto last = line;
    while (last + 1 < limit && !lines_[last].text.contains("*/")) ++last;
    return of_lines(line + 1, last + 1);
  }

  /// An unknown keyword that is not a misspelling of a known one may stand for any setting of its block.
  bool may_mean_any_setting(const Finding &finding) const {
    const auto word = first_word(lines_[finding.span.line].text);
    return finding.id == FindingId::unknown_keyword && finding.meant.empty() &&
           places_[finding.span.line].block != nullptr && line_advice(word).empty();
  }

  Cautions of_keyword(const Finding &finding) const {
    const auto line = finding.span.line;
    if (lines_[line].text.starts_with("/*")) return of_block_comment(line);
    if (may_mean_any_setting(finding)) return of_anything_at(line) | of_block(line);
    return of_line(line) | of_block(line) | marks_of_word(finding.meant, table_at(places_[line]));
  }

  Cautions of_all_places(const Finding &finding) const {
    auto marks = of_line(finding.span.line) | of_block(finding.span.line);
    for (const auto &[span, message] : finding.related)
      if (span.is_set()) marks |= of_line(span.line) | of_block(span.line);
    return marks;
  }

  /// A wrong brace concerns its own statement, and all lines of its top-level block that are not read as statements.
  Cautions of_brace(const Finding &finding) {
    const auto &own = marks_of_section(places_[finding.span.line].section);
    auto marks = of_line(finding.span.line) | own.lost;
    if (finding.id == FindingId::extra_close_brace) marks |= own.closed_early;
    for (const auto &related : finding.related) marks |= marks_of_section(places_[related.span.line].section).lost;
    return marks;
  }

  /// Whether the `}` above this line may have closed its block too early: the block is empty, or the line is lost.
  bool follows_early_brace(std::uint32_t line) const {
    if (line < 2 || lines_[line - 1].text != "}") return false;
    return lines_[line - 2].text == "{" || (places_[line].row == nullptr && lines_[line].text != "}");
  }

  const SectionMarks &marks_of_section(std::uint32_t section) {
    const auto [known, is_new] = sections_.try_emplace(section);
    Cautions of_last_block;
    for (auto at = section; is_new && at < lines_.size() && places_[at].section == section; ++at) {
      const auto &place = places_[at];
      if (lines_[at].hidden) continue;
      if (follows_early_brace(at)) known->second.closed_early |= of_last_block;
      if (place.is_item)
        known->second.lost |= marks_of_word(first_word(lines_[at].text), nullptr);
      else if (place.row == nullptr)
        known->second.lost |= of_line(at);
      else if (takes_block(*place.row))
        of_last_block = of_line(at);
    }
    return known->second;
  }

  /// A hidden line is text that the reader has left out. It precedes the statements of its line in the file.
  Cautions of_hidden_line(const Finding &finding) const {
    const auto line = finding.span.line;
    const auto position = source_.outermost(finding.span);
    std::optional<Cautions> marks;
    for (auto at = line + 1; at < std::min(lines_.size(), line + max_examined_lines); ++at) {
      const auto other = source_.outermost({at, 0, 0});
      if (other.file != position.file || other.line != position.line) break;
      if (!lines_[at].hidden) marks = marks.value_or(no_cautions) | of_line(at);
    }
    return marks ? *marks : of_anything_at(line);
  }

  /// Bounds the work for one finding.
  static constexpr std::size_t max_examined_lines = 200;

  const Source &source_;
  std::span<const Source::Line> lines_;
  const Tree &tree_;
  std::vector<LinePlace> places_;
  /// The first line without a place, and the last top-level statement before it.
  std::uint32_t next_ = 0;
  std::uint32_t section_ = 0;
  std::set<std::uint32_t> vip_lines_;
  /// The results of marks_of_section().
  std::map<std::uint32_t, SectionMarks> sections_;
};

bool needs_cautions(const Finding &finding) {
  return !finding.cautions && !finding.implied && finding.severity != Severity::note;
}

}  // namespace

void derive_cautions(const Config &config, const Source &source, const Tree &tree, Diagnostics &diagnostics) {
  if (std::ranges::none_of(diagnostics.findings(), needs_cautions)) return;
  Corrections corrections{config, source, tree};
  diagnostics.reword([&](Finding &finding) {
    if (needs_cautions(finding)) finding.cautions = corrections.of(finding);
  });
}

}  // namespace sempervivum::parser
