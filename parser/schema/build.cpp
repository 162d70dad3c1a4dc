#include "parser/schema/build.hpp"

#include <algorithm>
#include <bitset>
#include <cctype>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/grammar/characters.hpp"
#include "parser/schema/suggest.hpp"
#include "parser/schema/swallowed.hpp"
#include "parser/schema/values.hpp"

namespace sempervivum::parser {

namespace {

/// A linked list of the tables that enclose a nested option, innermost first.
struct Outer {
  const KeywordTable *table = nullptr;
  const Outer *next = nullptr;
};

/// The options of a line that have been read so far.
struct SeenOptions {
  std::bitset<128> rows;
  /// The option that must come last, once it has been seen.
  const Keyword *last = nullptr;
};

bool repeats(const BoundStatement &statement) {
  const auto *keyword = statement.keyword;
  return keyword && keyword->shape == Shape::block && keyword->opens.repeats;
}

/// Reports `// some words` once. The words are still read as options, so the line works as meant only if none is one.
void report_foreign_comment(std::span<const Word> comment, const KeywordTable &table, const Keyword &owner,
                            Diagnostics &diagnostics) {
  const auto &marker = comment.front();
  const auto is_option = [&](const Word &word) { return find_keyword(table, word.text) != nullptr; };
  const bool is_harmless = !table.strict && !table.whole && std::ranges::none_of(comment, is_option);
  diagnostics
      .add(is_harmless ? FindingId::tolerated : FindingId::unknown_option, marker.span,
           base::format("`{}` and the words after it are read as options of `{}`", marker.text, owner.name),
           line_advice(marker.text))
      .lower_to_note_if(is_harmless);
  diagnostics.add_cause(join(marker.span, comment.back().span));
}

/// Reports and skips the next word. Its value is skipped too if the option is a misspelling or `netmask`. `line` has
/// all words of the statement, and `owner` is the keyword that the line belongs to.
void skip_unknown_option(Arguments &arguments, std::span<const Word> line, const KeywordTable &table,
                         const Keyword &owner, Diagnostics &diagnostics) {
  const auto rest = line.last(arguments.left());
  const auto &word = *arguments.take();
  if (begins_foreign_comment(word.text)) return report_foreign_comment(rest, table, owner, diagnostics);
  const auto names = names_of(table);
  const auto &mask = is_netmask_keyword(word.text) && rest.size() > 1 ? rest[1] : word;
  auto help = table.addresses ? netmask_advice(line.front().text, mask.text) : std::string{};
  if (help.empty()) help = option_advice(word.text, names);
  diagnostics.add(FindingId::unknown_option, word.span,
                  base::format("`{}` is not an option of `{}`", word.text, owner.name), std::move(help));
  const auto meant = nearest(word.text, names);
  const auto *row = meant.empty() ? nullptr : find_keyword(table, meant);
  const bool misspelt = row && row->shape == Shape::value && row->takes.kind != Argument::Kind::none;
  if (misspelt || is_netmask_keyword(word.text)) arguments.take();
}

/// A statement that has set a value of an object.
struct GivenValue {
  const void *object = nullptr;
  std::string_view keyword;
  std::uint32_t line = 0;
};

/// Returns the keyword's value in `object`, or nothing. A keyword with a list or a syntax of its own may add to what
/// earlier statements have set, so it has no such value.
std::optional<std::string> single_value(const Keyword &keyword, const void *object) {
  const auto kind = keyword.takes.kind;
  std::string text;
  const bool is_single = kind != Argument::Kind::special && kind != Argument::Kind::words;
  if (is_single && keyword.fills.write != nullptr && keyword.fills.write(object, keyword, text)) return text;
  return std::nullopt;
}

/// Returns the file of a statement that is written as it is, and for all nodes. A snapshot has no such statements.
std::optional<std::uint32_t> file_of_plain_statement(const Source &source, std::uint32_t line) {
  const auto &first = source.pieces(source.lines()[line]).front();
  const auto written = source.file_line(first.position);
  if (first.expansion != Piece::no_expansion || written.empty() ||
      written.substr(0, first.position.column - 1).contains('@'))
    return std::nullopt;
  return first.position.file;
}

class Builder {
 public:
  Builder(const Source &source, const Tree &tree, Diagnostics &diagnostics, bool testing, const Config &config)
      : source_{source}, tree_{tree}, reading_{diagnostics, testing, false, false, nullptr, nullptr, &config} {}

  void block(const KeywordTable &table, void *object, std::uint32_t begin, std::uint32_t end) {
    std::set<const Keyword *> seen;
    for (auto at = begin; at < end; at = tree_[at].end) {
      const auto &statement = tree_[at];
      if (!statement.keyword) continue;  // reported when the tree was built
      const auto &keyword = *statement.keyword;
      reading_.block = &table;
      report_split_keyword(table, statement);
      const bool again = keyword.repeated != Repeated::last_wins && !seen.insert(&keyword).second;
      if (again) repeated(keyword, span(statement));
      if (!again || keyword.repeated == Repeated::last_reported) read_statement(object, statement, at);
    }
  }

 private:
  Diagnostics &diagnostics() { return reading_.diagnostics; }
  std::string_view text(const BoundStatement &statement) const { return source_.lines()[statement.line].text; }

  SourceSpan span(const BoundStatement &statement) const {
    return {statement.line, 0, static_cast<std::uint32_t>(text(statement).size())};
  }

  void repeated(const Keyword &keyword, SourceSpan where) {
    const bool first = keyword.repeated == Repeated::first_kept;
    diagnostics().add(
        first ? FindingId::duplicate : FindingId::duplicate_ignored, where,
        base::format("`{}` is given a second time; the {} one is kept", keyword.name, first ? "first" : "last"),
        "remove one of the two");
  }

  void read_statement(void *object, const BoundStatement &statement, std::uint32_t at) {
    const auto &keyword = *statement.keyword;
    report_obsolete(keyword, {statement.line, 0, static_cast<std::uint32_t>(keyword.name.size())});
    if (keyword.fallback) return item(object, statement, keyword);
    switch (keyword.shape) {
      case Shape::value: return value(object, statement);
      case Shape::options: return options(object, statement);
      case Shape::block: return nested(object, statement, at);
      case Shape::items: return items(object, statement, at);
      case Shape::words: return words(object, statement, at);
    }
  }

  void report_obsolete(const Keyword &keyword, SourceSpan where) {
    if (keyword.deprecated || keyword.discouraged) {
      auto &finding =
          diagnostics().add(keyword.deprecated ? FindingId::deprecated : FindingId::discouraged, where,
                            base::format("`{}` is a deprecated keyword", keyword.name), successor_advice(keyword));
      // An alias keeps its meaning, but any other statement has to be rewritten.
      if (keyword.alias_of.empty()) finding.cautions = keyword.affects;
    }
    if (!keyword.needless.empty())
      diagnostics().add(FindingId::needless_setting, where,
                        base::format("`{}` has no effect: {}", keyword.name, keyword.needless), "remove it");
  }

  static bool has_command_quoting(const BoundStatement &statement) {
    const auto kind = statement.keyword ? statement.keyword->takes.kind : Argument::Kind::none;
    return kind == Argument::Kind::command || kind == Argument::Kind::pattern;
  }

  /// Splits the statement into words, which stay valid until the next call. The first word is the keyword.
  Arguments arguments_of(const BoundStatement &statement, bool skip_keyword) {
    split_words(text(statement), statement.line, words_);
    if (words_.unterminated && !has_command_quoting(statement))
      diagnostics().add(FindingId::unterminated_quote, {statement.line, *words_.unterminated, 1},
                        "this quote is never closed; the rest of the line is ignored", "close it on the same line");
    Arguments arguments{words_.words, text(statement), statement.line};
    if (skip_keyword) arguments.take();
    return arguments;
  }

  void value(void *object, const BoundStatement &statement) {
    reading_.missing_not_fatal = false;
    auto arguments = arguments_of(statement, true);
    reading_.keyword = statement.keyword;
    reading_.lenient = true;
    const bool good = read_and_compare(object, statement, arguments);
    reading_.lenient = false;
    const bool swallows = report_swallowed_keyword(statement);
    if (!good) return;
    if (!swallows || statement.keyword->no_extra_words) report_extra_words(arguments, statement);
    if (words_.unterminated && has_command_quoting(statement) && !split_escaped(text(statement)).unterminated)
      reading_.report_finding(FindingId::odd_quotes, {statement.line, *words_.unterminated, 1},
                              "keepalived 2.2.7 complains about this quote: the line has an odd number of quotes",
                              "write a quote that is meant as a character as `\\\\x22`");
    if (statement.keyword->takes.kind == Argument::Kind::word) check_free_text(arguments.last_span());
  }

  /// Reads the value, and reports if it replaces a different one that an earlier statement has given.
  bool read_and_compare(void *object, const BoundStatement &statement, Arguments &arguments) {
    const auto &keyword = *statement.keyword;
    const auto name = keyword.alias_of.empty() ? keyword.name : keyword.alias_of;
    const auto earlier = std::ranges::find_if(
        given_, [&](const GivenValue &given) { return given.object == object && given.keyword == name; });
    const bool is_repeated = earlier != given_.end() && keyword.repeated == Repeated::last_wins;
    const auto before = is_repeated ? single_value(keyword, object) : std::nullopt;
    if (!keyword.fills.read(object, arguments, reading_)) return false;
    if (before && before != single_value(keyword, object)) report_second_value(statement, earlier->line);
    if (earlier == given_.end())
      given_.push_back({object, name, statement.line});
    else
      earlier->line = statement.line;
    return true;
  }

  /// A conditional, a parameter or another file overrides a value on purpose.
  void report_second_value(const BoundStatement &statement, std::uint32_t earlier) {
    const auto file = file_of_plain_statement(source_, statement.line);
    if (!file || file != file_of_plain_statement(source_, earlier)) return;
    const SourceSpan first{earlier, 0, static_cast<std::uint32_t>(source_.lines()[earlier].text.size())};
    diagnostics()
        .add(FindingId::superseded_setting, span(statement),
             base::format("`{}` is given again with another value; the last one is used", statement.keyword->name),
             "remove one of the two")
        .related.push_back({first, "this value has no effect"});
  }

  /// Warns about typographic quotes and comment characters in a free-text value, which no other check rejects.
  void check_free_text(SourceSpan word) {
    const auto value = source_.text(word);
    if (begins_with_typographic_quote(value))
      diagnostics().add(FindingId::typographic_quotes, word, base::format("the quotes are a part of `{}`", value),
                        "only the double quote \" groups words");
    const auto text_after = source_.text_after(word);
    if (value.starts_with('"') || (!text_after.starts_with('!') && !text_after.starts_with('#'))) return;
    diagnostics().add(FindingId::comment_in_value, word,
                      base::format("the value is `{}`: `{}` begins a comment", value, text_after.front()),
                      "put the value in double quotes if the rest belongs to it");
  }

  void report_extra_words(Arguments &arguments, const BoundStatement &statement) {
    const auto *word = arguments.peek();
    if (!word) return;
    const auto &keyword = *statement.keyword;
    if (keyword.no_extra_words || keyword.shape == Shape::items)
      diagnostics().add(FindingId::tolerated, word->span, base::format("`{}` takes no more words", keyword.name),
                        "remove them: keepalived complains about this line");
    else if (keyword.shape == Shape::value || !report_swallowed_keyword(statement))
      report_superfluous_word(*word, keyword);
  }

  void report_superfluous_word(const Word &word, const Keyword &keyword) {
    const bool is_flag = keyword.shape == Shape::value && keyword.takes.kind == Argument::Kind::none;
    const bool is_comment = begins_foreign_comment(word.text);
    if (is_flag && (word.text == "0" || read_boolean(word.text) == false)) {
      diagnostics()
          .add(FindingId::superfluous_word, word.span,
               base::format("`{}` takes no value, and is on in spite of this word", keyword.name),
               "remove the word to keep it on, or the line to turn it off")
          .cautions = keyword.affects;
      return;
    }
    if (words_.words[1].text == "=" && !is_flag && keyword.shape == Shape::value) {
      diagnostics().add(FindingId::superfluous_word, word.span,
                        base::format("`{}` takes the `=` for its value; this is ignored", keyword.name),
                        value_advice("=", {}));
      return;
    }
    const bool says_on = is_flag && (word.text == "1" || read_boolean(word.text) == true);
    diagnostics()
        .add(FindingId::superfluous_word, word.span,
             base::format("`{}` takes no more words; this is ignored", keyword.name),
             is_comment ? line_advice(word.text) : "remove it")
        .lower_to_note_if(is_comment || says_on);
  }

  /// Reports the first keyword of the same block among the values, and returns whether there is one.
  bool report_swallowed_keyword(const BoundStatement &statement) {
    const auto begin = static_cast<std::uint32_t>(first_word(text(statement)).size());
    const auto found = find_swallowed_keywords(*reading_.block, *statement.keyword, text(statement).substr(begin));
    if (found.empty()) return false;
    const auto &[row, offset] = found.front();
    const bool has_semicolon = text(statement).substr(0, begin + offset).contains(';');
    diagnostics().add(
        FindingId::swallowed_keyword, {statement.line, begin + offset, static_cast<std::uint32_t>(row->name.size())},
        base::format("`{}` is on the same line as `{}` and has no effect", row->name, statement.keyword->name),
        base::format("give each statement a line of its own{}", has_semicolon ? ", without `;`" : ""));
    return true;
  }

  /// The first half of `preempt delay` or `notify master` is a keyword too, so the statement is read as that one.
  void report_split_keyword(const KeywordTable &table, const BoundStatement &statement) {
    // `virtual_server group` is valid, and so is any word as a name.
    if (statement.keyword->shape == Shape::block || statement.keyword->takes.kind == Argument::Kind::word) return;
    const auto rest = without_outer_blanks(text(statement).substr(first_word(text(statement)).size()));
    // Most values are numbers, addresses or paths, which need no search.
    if (rest.empty() || std::isalpha(static_cast<unsigned char>(rest.front())) == 0) return;
    const auto *meant = find_split_keyword(table, text(statement));
    if (meant == nullptr) return;
    diagnostics()
        .add(FindingId::split_keyword, span(statement),
             base::format("this line is read as `{}`, and the next word as its value", statement.keyword->name),
             split_keyword_advice(*meant))
        .meant = meant->name;
  }

  void options(void *parent, const BoundStatement &statement) {
    auto arguments = arguments_of(statement, true);
    const auto &keyword = *statement.keyword;
    // A refused line does not take back an earlier one.
    const bool is_new = keyword.opens.repeats || !keyword.opens.at(parent, 0);
    void *object = keyword.opens.open(parent, span(statement));
    const bool good = line(*keyword.inside, object, arguments, keyword) && !incomplete(keyword, object, arguments);
    if (!good && is_new) keyword.opens.discard(parent);
  }

  /// Reports and returns whether a required part of the line is missing.
  bool incomplete(const Keyword &keyword, const void *object, const Arguments &arguments) {
    const auto missing = keyword.inside->lacks ? keyword.inside->lacks(object) : std::string_view{};
    if (missing.empty()) return false;
    diagnostics().add(FindingId::bad_value, arguments.end_span(), base::format("`{}` needs {}", keyword.name, missing));
    return true;
  }

  void nested(void *parent, const BoundStatement &statement, std::uint32_t at) {
    auto arguments = arguments_of(statement, true);
    const auto &keyword = *statement.keyword;
    void *object = keyword.opens.open(parent, span(statement));
    if (!header(*keyword.inside, object, arguments, keyword) || is_duplicate_name(statement) ||
        has_extra_name(arguments, statement))
      return keyword.opens.discard(parent);
    report_extra_words(arguments, statement);
    reserve_nested(object, at + 1, statement.end);
    const auto outer_values = given_.size();
    block(*keyword.inside, object, at + 1, statement.end);
    // A second block of another kind, such as global_defs, continues the first one.
    if (keyword.opens.repeats) given_.resize(outer_values);
  }

  /// Reserves memory for the nested blocks, to avoid moving hundreds of them repeatedly. It covers only the first
  /// repeatable kind, because there is rarely another.
  void reserve_nested(void *object, std::uint32_t begin, std::uint32_t end) const {
    const Keyword *kind = nullptr;
    std::size_t count = 0;
    for (auto at = begin; at < end; at = tree_[at].end) {
      if (!kind && repeats(tree_[at])) kind = tree_[at].keyword;
      count += kind && tree_[at].keyword == kind;
    }
    if (count > 1) kind->opens.reserve(object, count);
  }

  /// Reports a block whose NAME is already used. Returns true if the block must be dropped.
  bool is_duplicate_name(const BoundStatement &statement) {
    const auto &rows = statement.keyword->inside->rows;
    if (rows.empty() || !rows.front().positional || rows.front().name != "NAME" || words_.words.size() < 2)
      return false;
    const auto &name = words_.words[1];
    if (names_.emplace(statement.keyword->inside, name.text).second) return false;
    const bool unique = statement.keyword->unique;
    diagnostics().add(unique ? FindingId::duplicate : FindingId::repeated_name, name.span,
                      base::format("{} `{}` is already defined; {}", statement.keyword->name, name.text,
                                   unique ? "this one is ignored" : "the name refers to the first one"));
    return unique;
  }

  /// Reports a unique block with more than one name. It is dropped, as in keepalived.
  bool has_extra_name(Arguments &arguments, const BoundStatement &statement) {
    if (!statement.keyword->unique || arguments.empty()) return false;
    diagnostics().add(FindingId::bad_value, arguments.peek()->span,
                      base::format("`{}` takes one name; the block is ignored", statement.keyword->name),
                      "put a name with blanks in double quotes");
    return true;
  }

  void items(void *parent, const BoundStatement &statement, std::uint32_t at) {
    if (auto arguments = arguments_of(statement, true); statement.has_block) report_extra_words(arguments, statement);
    for (auto child = at + 1; child < statement.end; child = tree_[child].end)
      item(parent, tree_[child], *statement.keyword);
    if (statement.keyword->wants_items && !statement.keyword->opens.at(parent, 0)) empty(statement);
  }

  void empty(const BoundStatement &statement) {
    const bool implied = diagnostics().explained(statement.keyword->name, statement.line, tree_line(statement.end));
    diagnostics()
        .add(FindingId::empty_list, span(statement), base::format("`{}` is empty", statement.keyword->name))
        .implied = implied;
  }

  /// Returns the line of the statement at that index, or UINT32_MAX past the end.
  std::uint32_t tree_line(std::uint32_t at) const { return at < tree_.size() ? tree_[at].line : UINT32_MAX; }

  /// Reads one line of a list, using the table `keyword.inside`.
  void item(void *parent, const BoundStatement &child, const Keyword &keyword) {
    auto arguments = arguments_of(child, false);
    if (arguments.empty()) return;
    void *object = keyword.opens.open(parent, span(child));
    if (line(*keyword.inside, object, arguments, keyword) && !incomplete(keyword, object, arguments)) return;
    keyword.opens.discard(parent);
    diagnostics().set_last_keyword(keyword.name);
  }

  void words(void *object, const BoundStatement &statement, std::uint32_t at) {
    for (auto child = at + 1; child < statement.end; child = tree_[child].end) {
      auto arguments = arguments_of(tree_[child], false);
      reading_.keyword = statement.keyword;
      while (!arguments.empty()) statement.keyword->fills.read(object, arguments, reading_);
    }
    if (statement.keyword->wants_items && at + 1 == statement.end) empty(statement);
  }

  /// Reads the positional values of a table, in order.
  bool header(const KeywordTable &table, void *object, Arguments &arguments, const Keyword &owner) {
    reading_.owner = &owner;
    for (const auto &row : table.rows) {
      if (!row.positional) break;
      const bool absent = arguments.empty() || find_keyword(table, arguments.peek()->text) != nullptr;
      if (absent && row.takes.optional) continue;
      reading_.keyword = arguments.empty() ? &owner : &row;
      if (arguments.empty()) return missing(row, owner, arguments);
      if (!row.fills.read(object, arguments, reading_)) return false;
    }
    return true;
  }

  bool missing(const Keyword &row, const Keyword &owner, const Arguments &arguments) {
    const auto id = owner.silent              ? FindingId::ignored_value
                    : owner.missing_not_fatal ? FindingId::missing_value
                                              : FindingId::missing_parameter;
    diagnostics().add(id, arguments.end_span(), base::format("`{}` needs {}", owner.name, row.name));
    return false;
  }

  /// Reads positional values and options. Returns false if the line must be dropped, as it is for a bad positional
  /// value. A bad option is skipped, unless the table is strict. An option of an `outer` table ends a nested line.
  bool line(const KeywordTable &table, void *object, Arguments &arguments, const Keyword &owner,
            const Outer *outer = nullptr) {
    if (!header(table, object, arguments, owner)) return false;
    bool all_valid = true;
    bool kept = true;
    SeenOptions seen;
    while (const auto *word = arguments.peek()) {
      reading_.missing_not_fatal = !table.strict;
      const auto *row = find_keyword(table, word->text);
      if (!row && is_outer_option(outer, word->text)) break;
      if (row && !accept_option(*row, table, arguments, seen)) continue;
      if (row) {
        const bool bare = arguments.left() == 1;
        const bool good = option(*row, table, object, arguments, outer);
        all_valid &= good;
        kept &= good || !(row->drops_line_on_error || (table.whole && bare));
      } else if (const auto *rest = find_fallback(table)) {
        all_valid &= read_row(*rest, object, arguments);
      } else {
        skip_unknown_option(arguments, words_.words, table, owner, diagnostics());
        all_valid = false;
        kept &= !table.whole;
      }
    }
    return kept && (all_valid || !table.strict);
  }

  /// Reports an option that is repeated or comes too late. Returns false if it is skipped.
  bool accept_option(const Keyword &row, const KeywordTable &table, Arguments &arguments, SeenOptions &seen) {
    const auto where = arguments.peek()->span;
    if (seen.last && seen.last != &row)
      diagnostics().add(FindingId::tolerated, where,
                        base::format("keepalived ignores `{}` after `{}`", row.name, seen.last->name),
                        base::format("move it before the first `{}`", seen.last->name));
    if (row.must_be_last) seen.last = &row;
    const auto index = static_cast<std::size_t>(&row - table.rows.data());
    const bool again = row.repeated != Repeated::last_wins && seen.rows.test(index);
    seen.rows.set(index);
    if (again) repeated(row, where);
    if (!again || row.repeated != Repeated::first_kept) return true;
    arguments.take();  // the option
    arguments.take();  // its value
    return false;
  }

  /// Reads one option. Returns whether it was valid, as does read_row().
  bool option(const Keyword &row, const KeywordTable &table, void *object, Arguments &arguments, const Outer *outer) {
    const auto span = arguments.take()->span;
    report_obsolete(row, span);
    if (row.shape != Shape::options) return read_row(row, object, arguments);
    const Outer here{&table, outer};
    void *inner = row.opens.open(object, span);
    const bool whole = line(*row.inside, inner, arguments, row, &here) && !incomplete(row, inner, arguments);
    if (!whole) row.opens.discard(object);
    return whole;
  }

  bool read_row(const Keyword &row, void *object, Arguments &arguments) {
    reading_.keyword = &row;
    return row.fills.read(object, arguments, reading_);
  }

  static bool is_outer_option(const Outer *outer, std::string_view name) {
    for (; outer; outer = outer->next)
      if (find_keyword(*outer->table, name)) return true;
    return false;
  }

  const Source &source_;
  const Tree &tree_;
  ReadContext reading_;
  Words words_;
  /// The values of the objects that later statements can still change.
  std::vector<GivenValue> given_;
  std::set<std::pair<const KeywordTable *, std::string_view>> names_;
};

/// Reserves memory for the top-level blocks, to avoid moving thousands of them repeatedly.
void reserve_blocks(Config &config, const Tree &tree) {
  std::map<const Keyword *, std::size_t> counts;
  for (std::uint32_t at = 0; at < tree.size(); at = tree[at].end) {
    if (repeats(tree[at])) ++counts[tree[at].keyword];
  }
  for (const auto &[keyword, count] : counts) keyword->opens.reserve(&config, count);
}

}  // namespace

Config build_config(const Source &source, const Tree &tree, Diagnostics &diagnostics, bool testing) {
  Config config;
  reserve_blocks(config, tree);
  Builder{source, tree, diagnostics, testing, config}.block(root_table, &config, 0,
                                                            static_cast<std::uint32_t>(tree.size()));
  return config;
}

}  // namespace sempervivum::parser
