#include "parser/schema/secret_mask.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <vector>

#include "parser/grammar/characters.hpp"
#include "parser/grammar/lines.hpp"
#include "parser/grammar/words.hpp"
#include "parser/schema/secrets.hpp"

namespace sempervivum::parser {

namespace {

/// The parser may split a line at any of these characters, and a message may quote any part.
constexpr bool ends_quoted_word(char c) { return is_blank(c) || std::string_view{"\"'`\\{}#!"}.contains(c); }

/// Calls visit(offset, word).
template <class Visit>
void for_each_quoted_word(std::string_view text, Visit visit) {
  constexpr auto is_in_word = [](char c) { return !ends_quoted_word(c); };
  for (auto at = find_where(is_in_word, text); at != text.npos; at = find_where(is_in_word, text, at)) {
    const auto word = text.substr(at, find_where(ends_quoted_word, text, at) - at);
    visit(at, word);
    at += word.size();
  }
}

bool quotes_a_placeholder(const Finding &finding) {
  return finding.id == FindingId::unknown_parameter || finding.id == FindingId::unfilled_placeholder;
}

/// Text that looks like a placeholder may be a part of a password, so it is not named where its line hides it.
void mask_placeholder(Finding &finding, std::string_view clear, std::string_view masked_statement) {
  if (masked_statement.substr(finding.span.offset, finding.span.length) == clear) return;
  finding.message = "a parameter or placeholder was not filled in; it is hidden because it may be a secret";
  finding.help = "define the parameter above, or render the template; choose another password if this is a part of one";
}

/// The variable of a repetition has the position of its `~`.
void mask_origin(std::string &line, std::size_t offset, std::size_t length) {
  if (offset >= line.size() || line[offset] == '~') return;
  length = std::min(length, line.size() - offset);
  line.replace(offset, length, length, mask_character);
}

/// Any value of `~LST(NAME, VALUE ...)` may be the secret.
void mask_lists(std::string &line, std::string_view clear) {
  constexpr std::string_view list = "~LST(";
  const auto begin = clear.find(list);
  const auto end = clear.rfind(')');
  if (begin != clear.npos && end != clear.npos && end > begin)
    mask_origin(line, begin + list.size(), end - begin - list.size());
}

/// Masks all but the blanks from `offset` on.
void mask_rest(std::string &line, std::size_t offset) {
  for (auto at = offset; at < line.size(); ++at)
    if (!is_blank(line[at])) line[at] = mask_character;
}

/// Whether the finding says that its line begins with no keyword of its block.
bool is_about_stray_line(const Finding &finding) {
  return finding.id == FindingId::unknown_keyword || finding.id == FindingId::misplaced_keyword ||
         (finding.id == FindingId::extra_close_brace && finding.implied);
}

/// Returns where in its statement the words begin that a finding has not understood, or nothing.
std::optional<std::size_t> doubtful_offset(const Finding &finding, std::string_view statement) {
  using enum FindingId;
  const std::size_t begin = finding.span.offset;
  const std::size_t end = begin + finding.span.length;
  const auto end_of_word = [&](std::size_t at) {
    return std::min(find_where(is_blank, statement, at), statement.size());
  };
  switch (finding.id) {
    case unknown_keyword:
    case misplaced_keyword:
    case former_keyword:
      // The parser has recognised the keyword that was meant, and so the first value too.
      if (finding.id == unknown_keyword && finding.meant.empty()) return begin;
      return std::min(statement.find('='), end_of_word(find_where(std::not_fn(is_blank), statement, end)));
    // What follows a command is taken for its user.
    case unknown_user:
    case notify_not_found:
    case script_not_found: return end;
    case bad_repetition:
    case unterminated_quote:
    case long_line:
    case extra_open_brace:
    case extra_close_brace:
    case split_keyword:
    case superfluous_word:
    case swallowed_keyword:
    case bad_number:
    case lenient_number:
    case bad_boolean:
    case bad_address:
    case bad_word:
    case bad_value:
    case too_long:
    case tolerated:
    case unknown_tracked_object:
    case sync_group_member: return begin;
    // The line may be dropped, and then no finding judges its first word.
    case unknown_option: return 0;
    case ignored_setting: return begin == 0 ? std::nullopt : std::optional{begin};
    case ignored_value: return may_hold_secret(first_word(statement)) ? std::nullopt : std::optional{begin};
    default: break;
  }
  // A comparison of nodes quotes their lines, and does not know their own findings.
  return finding.id >= check_without_failover && finding.id <= not_compared ? std::optional{end} : std::nullopt;
}

template <class Key>
void add_doubtful_part(std::map<Key, DoubtfulPart> &parts, const Key &key, const DoubtfulPart &part) {
  auto &known = parts.try_emplace(key, part).first->second;
  known = {std::min(known.offset, part.offset), known.is_among_secrets || part.is_among_secrets};
}

/// A comment sign stays if it may be the mistake: it cuts a value, or is all that the line has.
std::size_t size_without_comment(std::string_view line, std::string_view code) {
  if (code.size() == line.size()) return line.size();
  const auto last = code.find_last_not_of(" \t");
  const bool is_escaped = line[code.size()] == '\\';
  if (!is_escaped && last != code.npos && last + 1 < code.size()) return last + 1;
  return code.size() + (is_escaped ? 2 : 1);
}

/// Returns for each logical line whether it is in a block such as `authentication`, or opens one.
std::vector<bool> lines_among_secrets(const Source &source) {
  std::vector<bool> result;
  std::vector<bool> blocks{false};
  bool opens_secrets = false;
  for (const auto &line : source.lines()) {
    if (!line.hidden && line.text == "{") blocks.push_back(opens_secrets);
    if (!line.hidden && line.text == "}" && blocks.size() > 1) blocks.pop_back();
    const auto keyword = first_word(line.text);
    opens_secrets = is_block_of_secrets(keyword);
    result.push_back(blocks.back() || opens_secrets || keyword.starts_with("auth") || keyword.ends_with("password"));
  }
  return result;
}

/// No keyword is that long without an underscore.
bool looks_like_key(std::string_view word) {
  constexpr std::size_t min_length = 24;
  return word.starts_with("hex:") || (word.size() >= min_length && word.find_first_of("_.") == word.npos);
}

/// An option, an assignment or credentials below a command are a part of it that was meant to be inside its quotes.
bool looks_like_argument(std::string_view word, std::string_view previous) {
  return may_hold_secret(first_word(previous)) && (word.starts_with('-') || word.find_first_of("=@") != word.npos);
}

}  // namespace

SecretMask::MaskedLine::MaskedLine(std::string_view clear, std::string masked) : text{std::move(masked)} {
  if (clear == text) return;
  const auto is_public = [this](std::size_t at, std::string_view word) {
    return text.compare(at, word.size(), word) == 0;
  };
  for_each_quoted_word(clear, [&](std::size_t at, std::string_view word) {
    if (!is_public(at, word)) secret_words.emplace(word, at);
  });
  for_each_quoted_word(clear, [&](std::size_t at, std::string_view word) {
    if (is_public(at, word)) secret_words.erase(word);
  });
}

std::optional<std::size_t> SecretMask::MaskedLine::find_secret(std::string_view word) const {
  if (const auto found = secret_words.find(word); found != secret_words.end()) return found->second;
  // A message may quote what precedes a port, or what follows an address.
  const auto with_port = std::string{word} + ':';
  if (const auto next = secret_words.lower_bound(with_port);
      next != secret_words.end() && next->first.starts_with(with_port) && next->first.rfind(':') == word.size())
    return next->second;
  if (word.find_first_of("/-") != 0) return std::nullopt;
  for (const auto &[secret, offset] : secret_words)
    if (secret.ends_with(word)) return offset + secret.size() - word.size();
  return std::nullopt;
}

SecretMask::SecretMask(const Source &source, const Diagnostics &diagnostics) : source_{source} {
  if (diagnostics.empty()) return;
  for (const auto &finding : diagnostics.findings()) {
    if (finding.id == FindingId::unknown_keyword) unknown_.emplace(finding.span.line, finding.meant);
    if (finding.id == FindingId::comment_in_value) mask_cut_definition(finding.span);
  }
  find_doubtful_parts(diagnostics);
  find_stray_secrets(diagnostics);
  for (std::uint32_t line = 0; line < source.lines().size(); ++line) {
    const auto pieces = source.pieces(source.lines()[line]);
    const bool is_as_written = pieces.size() == 1 && pieces.front().expansion == Piece::no_expansion;
    if (!is_as_written || unknown_.contains(line)) note_origins(line);
  }
}

void SecretMask::find_doubtful_parts(const Diagnostics &diagnostics) {
  std::vector<bool> among_secrets;
  for (const auto &finding : diagnostics.findings()) {
    if (finding.span.line >= source_.lines().size()) continue;
    const auto &line = source_.lines()[finding.span.line];
    const auto offset = doubtful_offset(finding, line.text);
    if (!offset) continue;
    if (among_secrets.empty()) among_secrets = lines_among_secrets(source_);
    const bool is_among_secrets = among_secrets[finding.span.line];
    // The finding about the placeholder itself shows only its name.
    if (!is_among_secrets && line.text.contains('{') && diagnostics.overlaps_cause(finding.span)) continue;
    add_doubtful_part(doubtful_statements_, finding.span.line, {*offset, is_among_secrets});
    // The rest of the physical line is included, because the block of an unknown keyword is skipped without findings.
    const auto trace = source_.trace({finding.span.line, static_cast<std::uint32_t>(*offset), 0});
    if (trace.empty()) continue;
    const auto &position = trace.front().position;
    add_doubtful_part(doubtful_file_lines_, {position.file, position.line}, {position.column - 1, is_among_secrets});
  }
  if (!doubtful_statements_.empty()) known_words_.emplace(source_);
}

/// A parameter with a comment sign in its value is likely a password, even if this node does not use it.
void SecretMask::mask_cut_definition(const SourceSpan &sign) {
  const auto &line = source_.lines()[sign.line];
  if (!line.hidden) return;
  const auto position = source_.pieces(line).front().position;
  const auto before = source_.file_line(position).substr(0, position.column - 1);
  if (const auto equals = before.find('=', before.find('$')); equals != before.npos)
    stray_offsets_.try_emplace({position.file, position.line}, equals + 1);
}

/// A word that resembles a keyword stays visible, unless it is inside a command whose quote is still open.
void SecretMask::find_stray_secrets(const Diagnostics &diagnostics) {
  std::map<std::uint32_t, bool> resembles_keyword;
  for (const auto &finding : diagnostics.findings())
    if (is_about_stray_line(finding))
      resembles_keyword.emplace(finding.span.line,
                                !finding.meant.empty() || finding.id == FindingId::misplaced_keyword);
  if (resembles_keyword.empty()) return;
  std::vector<std::string_view> blocks;
  std::string_view previous;
  for (std::uint32_t line = 0; line < source_.lines().size(); ++line) {
    const auto text = source_.lines()[line].text;
    if (source_.lines()[line].hidden) continue;
    if (text == "{") blocks.push_back(first_word(previous));
    if (text == "}" && !blocks.empty()) blocks.pop_back();
    const auto stray = resembles_keyword.find(line);
    const bool is_stray = stray != resembles_keyword.end();
    const bool continues = is_stray && may_continue_secret(previous);
    const bool is_quoted = continues && std::ranges::count(previous, '"') % 2 == 1;
    const bool is_suspect =
        is_stray && !stray->second &&
        (continues || (!blocks.empty() && is_block_of_secrets(blocks.back())) || looks_like_key(first_word(text)) ||
         looks_like_argument(first_word(text), previous) || follows_definition(line));
    if (!is_quoted && !is_suspect) {
      previous = text;
      continue;
    }
    stray_secrets_.insert(line);
    const auto position = source_.pieces(source_.lines()[line]).front().position;
    stray_offsets_.try_emplace({position.file, position.line}, position.column - 1);
  }
}

/// Whether the line is a single word below `$NAME=`, which may define a secret.
bool SecretMask::follows_definition(std::uint32_t line) const {
  const auto &stray = source_.lines()[line];
  auto position = source_.pieces(stray).front().position;
  if (position.line < 2 || find_where(is_blank, stray.text) != stray.text.npos) return false;
  --position.line;
  const auto above = without_outer_blanks(source_.file_line(position));
  return above.starts_with('$') && above.contains('=');
}

std::string SecretMask::mask_statement(std::uint32_t line) const {
  const auto text = source_.lines()[line].text;
  if (is_stray_secret(line)) {
    std::string masked{text};
    mask_rest(masked, 0);
    return masked;
  }
  const auto unknown = unknown_.find(line);
  auto masked = unknown == unknown_.end() ? masked_line(text) : masked_unknown_statement(text, unknown->second);
  if (const auto part = doubtful_statements_.find(line); part != doubtful_statements_.end())
    known_words_->mask_others(text, part->second, masked);
  return masked;
}

void SecretMask::note_origins(std::uint32_t line) {
  const auto &clear = source_.lines()[line];
  const auto masked = mask_statement(line);
  const auto pieces = source_.pieces(clear);
  // After a misspelt keyword, too, a secret may continue beyond a brace or a comment sign.
  if (const auto unknown = unknown_.find(line); unknown != unknown_.end() && may_hold_secret(unknown->second)) {
    const auto &last = pieces.back();
    stray_offsets_.try_emplace({last.position.file, last.position.line},
                               last.position.column - 1 + clear.text.size() - last.offset);
  }
  if (masked == clear.text) return;
  for (std::size_t index = 0; index < pieces.size(); ++index) {
    const auto &piece = pieces[index];
    const auto end = index + 1 < pieces.size() ? pieces[index + 1].offset : masked.size();
    const auto text = std::string_view{masked}.substr(0, end);
    for (auto at = text.find(mask_character, piece.offset); at != text.npos; at = text.find(mask_character, at)) {
      const auto length = std::min(text.find_first_not_of(mask_character, at), text.size()) - at;
      origins_[{piece.position.file, piece.position.line}].emplace(piece.position.column - 1 + at - piece.offset,
                                                                   length);
      at += length;
    }
  }
}

const SecretMask::MaskedLine &SecretMask::masked_statement(std::uint32_t line) {
  if (const auto known = statements_.find(line); known != statements_.end()) return known->second;
  return statements_.try_emplace(line, source_.lines()[line].text, mask_statement(line)).first->second;
}

const SecretMask::MaskedFileLine &SecretMask::masked_file_line(const Position &position) {
  const FileLine key{position.file, position.line};
  if (const auto known = file_lines_.find(key); known != file_lines_.end()) return known->second;
  const auto clear = source_.file_line(position);
  const auto code = grammar::parse_code(clear).text;
  auto masked = masked_line(clear);
  if (const auto origins = origins_.find(key); origins != origins_.end()) {
    for (const auto &[offset, length] : origins->second) mask_origin(masked, offset, length);
    mask_lists(masked, clear);
    // The secret of a definition may continue in its comment.
    mask_rest(masked, code.size() + 1);
  }
  if (const auto stray = stray_offsets_.find(key); stray != stray_offsets_.end()) mask_rest(masked, stray->second);
  if (const auto part = doubtful_file_lines_.find(key); part != doubtful_file_lines_.end())
    known_words_->mask_others(code, part->second, masked);
  return file_lines_.try_emplace(key, MaskedLine{clear, std::move(masked)}, size_without_comment(clear, code))
      .first->second;
}

std::string_view SecretMask::file_line(const Position &position) {
  const auto &[line, shown_size] = masked_file_line(position);
  return std::string_view{line.text}.substr(0, shown_size);
}

std::string SecretMask::message(const SourceSpan &span, std::string text) {
  const auto first_quote = text.find('`');
  if (first_quote == text.npos || span.line >= source_.lines().size()) return text;
  const auto &logical = masked_statement(span.line);
  const auto &physical = masked_file_line(source_.outermost(span)).line;
  if (logical.secret_words.empty() && physical.secret_words.empty()) return text;
  // A truncated text ends in a partial word, which could not be recognised as a secret.
  const bool is_clipped = text.size() + 4 > Diagnostics::max_text_size;
  if (is_clipped) text = text.substr(0, text.find_last_of(" `") + 1) + "...";
  const auto quoted = text.substr(first_quote, is_clipped ? text.npos : text.rfind('`') - first_quote);
  for_each_quoted_word(quoted, [&](std::size_t at, std::string_view word) {
    for (const auto *line : {&physical, &logical})
      if (const auto offset = line->find_secret(word))
        text.replace(first_quote + at, word.size(), line->text, *offset, word.size());
  });
  return text;
}

void mask_secrets(const Source &source, Diagnostics &diagnostics) {
  SecretMask mask{source, diagnostics};
  diagnostics.reword([&](Finding &finding) {
    if (quotes_a_placeholder(finding))
      return mask_placeholder(finding, source.text(finding.span), mask.statement(finding.span.line));
    finding.message = mask.message(finding.span, std::move(finding.message));
    if (is_about_stray_line(finding) && mask.is_stray_secret(finding.span.line)) {
      if (finding.help.empty() || !finding.meant.empty())
        finding.help = "it is hidden because it may be a secret; if it belongs to the line above, join the two";
    } else if (mask.message(finding.span, finding.help) != finding.help) {
      finding.help.clear();  // advice with a masked word cannot be followed
    }
    for (auto &related : finding.related) related.message = mask.message(related.span, std::move(related.message));
  });
}

}  // namespace sempervivum::parser
