#include "parser/schema/secrets.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "parser/grammar/characters.hpp"
#include "parser/grammar/lines.hpp"
#include "parser/grammar/quoting.hpp"
#include "parser/grammar/words.hpp"
#include "parser/schema/command_secrets.hpp"
#include "parser/schema/suggest.hpp"
#include "parser/schema/swallowed.hpp"

namespace sempervivum::parser {

namespace {

/// The bytes from `begin` up to `end`.
struct ByteRange {
  std::size_t begin = 0;
  std::size_t end = 0;

  std::string_view of(std::string_view text) const { return text.substr(begin, end - begin); }
};

/// Returns the ranges of the user and the query of a URL, in this order, if present.
std::vector<ByteRange> url_secrets(std::string_view url) {
  std::vector<ByteRange> secrets;
  const auto path = url.substr(0, url.find('?'));
  const auto scheme_end = path.find("://");
  const auto user_end = path.rfind('@');
  if (scheme_end != path.npos && user_end != path.npos && user_end > scheme_end)
    secrets.push_back({scheme_end + 3, user_end});
  if (path.size() + 1 < url.size()) secrets.push_back({path.size() + 1, url.size()});
  return secrets;
}

// Values of the model.

std::string conceal_url(std::string_view url, const Conceal &conceal) {
  std::string text;
  std::size_t copied = 0;
  for (const auto &secret : url_secrets(url)) {
    text += url.substr(copied, secret.begin - copied);
    text += conceal(secret.of(url));
    copied = secret.end;
  }
  return text += url.substr(copied);
}

std::vector<std::string> conceal_arguments(const std::vector<std::string> &argv, const Conceal &conceal) {
  CommandWords words;
  std::vector<std::string> shown;
  shown.reserve(argv.size());
  for (const auto &word : argv) {
    // Users also put the whole command in one pair of quotes, which makes it the first word.
    const auto blank = shown.empty() ? find_where(is_blank, word) : word.npos;
    if (blank == word.npos) {
      shown.push_back(words.is_public(word) ? word : conceal(word));
      continue;
    }
    const auto program = std::string_view{word}.substr(0, blank);
    shown.push_back(words.is_public(program) ? word.substr(0, blank + 1) + conceal(word.substr(blank + 1))
                                             : conceal(word));
    words.forget_program();
  }
  return shown;
}

/// Returns how many of the words after a command, which is the first word, are surely its user and group. After a
/// command without quotes they may as well be arguments, so only a plain user name counts, and a group of that name.
std::size_t identity_words(const EscapedWords &split, bool may_be_quoted = true) {
  const auto &words = split.words;
  if (split.unterminated || words.size() < 2) return 0;
  const auto command = words.front().written;
  const bool is_quoted = may_be_quoted && command.front() == '"' && command.back() == '"';
  const auto is_account = [is_quoted](std::string_view word) {
    return !word.starts_with('-') && std::ranges::all_of(word, [is_quoted](char c) {
      const bool is_plain = (c >= 'a' && c <= 'z') || c == '_' || c == '-';
      return is_plain || (is_quoted && ((c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || c == '.'));
    });
  };
  if (!is_account(words[1].text)) return 0;
  return words.size() > 2 && (is_quoted ? is_account(words[2].text) : words[2].text == words[1].text) ? 2 : 1;
}

std::string conceal_command(std::string_view written, const Conceal &conceal) {
  const auto split = split_escaped(written);
  const auto argv = split.words.empty() ? std::nullopt : split_command(split.words.front().text);
  if (!argv || argv->empty()) return conceal(written);
  auto text = quote_command(conceal_arguments(*argv, conceal));
  // A dump quotes every command, but only one with arguments has surely had quotes in the file.
  const auto shown = identity_words(split, argv->size() > 1);
  for (std::size_t at = 1; at < split.words.size(); ++at) {
    const auto word = split.words[at].written;
    (text += ' ') += at <= shown ? std::string{word} : conceal(word);
  }
  return text;
}

/// Masks the arguments of a program given as ordinary words.
std::string conceal_words(std::string_view written, const Conceal &conceal) {
  Words split;
  split_words(written, 0, split);
  std::vector<std::string> argv;
  for (const auto &word : split.words) argv.emplace_back(word.text);
  std::string text;
  for (const auto &word : conceal_arguments(argv, conceal)) text += (text.empty() ? "" : " ") + quote_word(word);
  return text;
}

// Lines of a file.

/// Describes which of the values after a keyword are secret.
struct SecretValues {
  Secret part = Secret::nothing;
  /// USER and GROUP may follow the command.
  std::size_t public_words_after = 0;
  /// As in `key ID VALUE`.
  bool begins_with_id = false;
  /// The keyword and its block, whose other keywords are no secrets.
  const Keyword *row = nullptr;
  const KeywordTable *table = nullptr;
};

SecretValues secret_values_of(const Keyword &row) {
  if (row.shape == Shape::options) {
    const auto holds_secret = [](const Keyword &inner) { return inner.positional && inner.secret != Secret::nothing; };
    if (std::ranges::any_of(row.inside->rows, holds_secret)) return {.part = Secret::value, .begins_with_id = true};
  }
  const bool is_command = row.takes.kind == Argument::Kind::command;
  return {.part = secret_part(row), .public_words_after = is_command ? static_cast<std::size_t>(row.takes.max) : 0};
}

using SecretKeywords = std::map<std::string_view, SecretValues>;

SecretKeywords collect_secret_keywords() {
  SecretKeywords keywords;
  for (const auto *table : all_keyword_tables())
    for (const auto &row : table->rows)
      if (auto values = secret_values_of(row); values.part != Secret::nothing && !row.positional) {
        values.row = &row;
        values.table = table;
        keywords.emplace(row.name, values);
      }
  return keywords;
}

const SecretValues *find_secret_keyword(std::string_view name) {
  static const auto keywords = collect_secret_keywords();
  const auto found = keywords.find(name);
  return found == keywords.end() ? nullptr : &found->second;
}

constexpr bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
constexpr bool is_in_keyword(char c) { return is_ascii_letter(c) || (c >= '0' && c <= '9') || c == '_'; }
constexpr bool is_multibyte(char c) { return (static_cast<unsigned char>(c) & 0x80U) != 0; }

/// `/` and `.` do not delimit a keyword, because a path may contain one.
constexpr bool may_border_keyword(char c) {
  return is_blank(c) || is_multibyte(c) || std::string_view{"{}=:\"#!$"}.contains(c);
}

/// Whether the word is a short number or one of the choices, and the value of a keyword without a secret.
bool is_plain_value(const Keyword &row, std::string_view word) {
  constexpr std::size_t max_number_size = 4;
  if (word.ends_with(';')) word.remove_suffix(1);
  const bool is_number = word.size() <= max_number_size && word.find_first_not_of("-0123456789") == word.npos;
  return secret_part(row) == Secret::nothing &&
         (is_number || std::ranges::contains(row.takes.choices, word, &Choice::word));
}

class LineMasker {
 public:
  explicit LineMasker(std::string_view line) : line_{line}, masked_{line} {}

  std::string take() { return std::move(masked_); }

  void mask_after_keywords() {
    for (auto at = find_where(is_in_keyword, line_); at != line_.npos; at = find_where(is_in_keyword, line_, at)) {
      const auto end = std::min(find_where(std::not_fn(is_in_keyword), line_, at), line_.size());
      const bool is_word =
          (at == 0 || may_border_keyword(line_[at - 1])) && end < line_.size() && may_border_keyword(line_[end]);
      const auto *values = is_word ? find_secret_keyword(line_.substr(at, end - at)) : nullptr;
      at = values == nullptr ? end : mask_values(after_separator(end), *values);
    }
  }

  /// Returns where the values end.
  std::size_t mask_values(std::size_t begin, const SecretValues &values) {
    const ByteRange range{begin, end_of_values(begin, values.part)};
    switch (values.part) {
      case Secret::nothing: break;
      case Secret::value:
        mask({values.begins_with_id ? after_id(range) : range.begin, range.end});
        show_swallowed_keywords(range, values);
        break;
      case Secret::arguments:
        mask_arguments(range, values.public_words_after);
        show_swallowed_keywords(range, values);
        mask_rest_of_command(range.end);
        return line_.size();
      case Secret::query:
        for (const auto &secret : url_secrets(range.of(line_))) mask({begin + secret.begin, begin + secret.end});
    }
    return range.end;
  }

 private:
  /// A wrong separator (`=`, a no-break space) stays visible, because it is the mistake.
  std::size_t after_separator(std::size_t at) const {
    if (line_[at] == '"') return at;
    do ++at;
    while (at < line_.size() && (static_cast<unsigned char>(line_[at]) & 0xc0U) == 0x80U);
    return at;
  }

  /// Returns where the text to mask ends. A brace or `#` that touches a word is masked too, and so is a comment after a
  /// password, because the author may have meant them as part of the secret.
  std::size_t end_of_values(std::size_t begin, Secret part) const {
    const auto is_brace = [](char c) { return c == '{' || c == '}'; };
    bool quoted = false;
    for (auto at = begin; at < line_.size(); ++at) {
      const char c = line_[at];
      quoted ^= c == '"' && line_[at - 1] != '\\';
      if (quoted || !is_blank(line_[at - 1])) continue;
      if (const auto size = grammar::placeholder_size(line_.substr(at)); size > 0) {
        at += size - 1;
        continue;
      }
      const char next = at + 1 < line_.size() ? line_[at + 1] : ' ';
      if (is_brace(c) && (is_blank(next) || is_brace(next))) return at;
      if ((c == '#' || c == '!') && part != Secret::value) return at;
    }
    return line_.size();
  }

  ByteRange word_from(std::size_t at, std::size_t end) const {
    const auto text = line_.substr(0, end);
    const auto begin = std::min(find_where(std::not_fn(is_blank), text, at), end);
    return {begin, std::min(find_where(is_blank, text, begin), end)};
  }

  std::size_t after_id(const ByteRange &values) const {
    constexpr std::size_t max_digits = 3;
    const auto word = word_from(values.begin, values.end);
    const auto id = word.of(line_);
    return id.size() <= max_digits && id.find_first_not_of("0123456789") == id.npos ? word.end : values.begin;
  }

  ByteRange without_quotes(ByteRange word) const {
    const auto is_quoting = [](char c) { return c == '"' || c == '\'' || c == '\\'; };
    while (word.begin < word.end && is_quoting(line_[word.begin])) ++word.begin;
    while (word.begin < word.end && is_quoting(line_[word.end - 1])) --word.end;
    return word;
  }

  /// Returns the range of USER and GROUP.
  ByteRange words_after_command(const ByteRange &values, std::size_t count) const {
    const auto split = count == 0 ? EscapedWords{} : split_escaped(values.of(line_));
    const auto shown = std::min(count, identity_words(split));
    if (shown == 0) return {};
    const auto &last = split.words[shown];
    return {values.begin + split.words[1].offset, values.begin + last.offset + last.written.size()};
  }

  /// Leaves out an operator that touches the closing quote, as in `"/x y"> /tmp/z`, because it is the mistake.
  ByteRange without_trailing_operator(ByteRange word) const {
    const auto quote = word.of(line_).rfind('"');
    if (quote != line_.npos && quote > 0 && is_shell_operator(word.of(line_).substr(quote + 1)))
      word.end = word.begin + quote + 1;
    return word;
  }

  void mask_arguments(const ByteRange &values, std::size_t public_words_after) {
    const auto identity = words_after_command(values, public_words_after);
    CommandWords words;
    bool is_program = true;
    bool is_text = false;
    for (auto word = word_from(values.begin, values.end); word.begin < word.end;
         word = word_from(word.end, values.end)) {
      const auto quoted = without_trailing_operator(word);
      const auto bare = without_quotes(quoted);
      if (bare.begin == bare.end) continue;
      // Words in quotes of their own are one argument, which may be any text unless it is the script of a shell.
      if (!std::exchange(is_program, false) && bare.begin > quoted.begin && !words.expects_script()) is_text = true;
      const auto text = bare.of(line_);
      const bool is_identity = word.begin >= identity.begin && word.end <= identity.end;
      if (!is_identity && !(is_text ? is_shell_operator(text) : words.is_public(text))) mask(bare);
      if (bare.end == quoted.end) continue;
      is_text = false;
      words.forget_program();
    }
  }

  /// A keyword among the values is the mistake, so it stays visible. So does its value, if that is plain.
  void show_swallowed_keywords(const ByteRange &range, const SecretValues &values) {
    if (values.row == nullptr) return;
    for (const auto &[row, offset] : find_swallowed_keywords(*values.table, *values.row, range.of(line_))) {
      const auto begin = range.begin + offset;
      const auto value = word_from(begin + row->name.size(), range.end);
      const ByteRange shown{begin, is_plain_value(*row, value.of(line_)) ? value.end : begin + row->name.size()};
      masked_.replace(begin, shown.end - begin, shown.of(line_));
    }
  }

  /// The author may have meant a brace or a comment as a part of the command. Only the braces and the comment sign
  /// stay, because they may be the mistake.
  void mask_rest_of_command(std::size_t begin) {
    for (auto word = word_from(begin + 1, line_.size()); word.begin < word.end;
         word = word_from(word.end, line_.size()))
      if (word.of(line_).find_first_not_of("{}#!") != line_.npos) mask(word);
  }

  /// Double quotes stay, because findings point at them.
  void mask(const ByteRange &range) {
    for (auto at = range.begin; at < range.end; ++at)
      if (!is_blank(line_[at]) && line_[at] != '"') masked_[at] = mask_character;
  }

  std::string_view line_;
  std::string masked_;
};

}  // namespace

Secret secret_part(const Keyword &row) {
  return row.takes.kind == Argument::Kind::command ? Secret::arguments : row.secret;
}

bool may_hold_secret(std::string_view keyword) { return find_secret_keyword(keyword) != nullptr; }

std::string conceal_value(const Keyword &row, std::string_view written, const Conceal &conceal) {
  if (written.empty()) return {};
  switch (secret_part(row)) {
    case Secret::nothing: break;
    case Secret::value: return conceal(written);
    case Secret::arguments:
      return row.takes.kind == Argument::Kind::command ? conceal_command(written, conceal)
                                                       : conceal_words(written, conceal);
    case Secret::query:
      if (!written.starts_with('"')) return conceal_url(written, conceal);
      return '"' + conceal_url(written.substr(1, written.size() - 2), conceal) + '"';
  }
  return std::string{written};
}

std::string masked_url(std::string_view url) {
  return conceal_url(url, [](std::string_view) { return std::string{"..."}; });
}

std::vector<std::string> masked_command(const std::vector<std::string> &argv) {
  return conceal_arguments(argv, [](std::string_view secret) { return std::string(secret.size(), mask_character); });
}

std::string masked_line(std::string_view line) {
  LineMasker masker{line};
  masker.mask_after_keywords();
  return masker.take();
}

bool may_continue_secret(std::string_view statement) {
  const auto keyword = statement.substr(0, statement.find_first_of(" \t\\"));
  const auto *values = find_secret_keyword(keyword);
  if (values == nullptr) return false;
  const auto value = without_outer_blanks(statement.substr(keyword.size()));
  if (values->part == Secret::value || value.empty() || value.ends_with('\\')) return true;
  if (values->part == Secret::query) return value.find_first_of("?:") != value.npos;
  const bool has_bare_arguments = !value.starts_with('"') && find_where(is_blank, value) != value.npos;
  return has_bare_arguments || split_escaped(value).unterminated.has_value();
}

bool is_block_of_secrets(std::string_view keyword) {
  static const auto blocks = [] {
    const auto is_secret = [](const Keyword &row) { return secret_values_of(row).part == Secret::value; };
    std::set<std::string_view> names;
    for (const auto *table : all_keyword_tables())
      for (const auto &row : table->rows)
        if (row.shape == Shape::block && std::ranges::any_of(row.inside->rows, is_secret)) names.insert(row.name);
    return names;
  }();
  return blocks.contains(keyword);
}

std::string masked_unknown_statement(std::string_view statement, std::string_view meant) {
  LineMasker masker{statement};
  masker.mask_after_keywords();
  const auto keyword = statement.substr(0, find_where(is_blank, statement, split_keyword_size(statement, meant)));
  // An address, or the comment of another language, is not a misspelt keyword.
  if (keyword.size() == statement.size() || std::ranges::none_of(keyword, is_ascii_letter)) return masker.take();
  if (const auto *values = find_secret_keyword(meant.empty() ? keyword : meant))
    masker.mask_values(keyword.size() + 1, *values);
  else if (meant.empty())
    masker.mask_values(keyword.size() + 1, {.part = Secret::value});
  return masker.take();
}

}  // namespace sempervivum::parser
