#include "parser/schema/brace_repair.hpp"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "base/format.hpp"
#include "parser/grammar/characters.hpp"
#include "parser/grammar/words.hpp"
#include "parser/schema/unknown_keyword.hpp"

namespace sempervivum::parser {

namespace {

using grammar::Token;

bool is_open(std::string_view text) { return grammar::token_kind(text) == Token::Kind::open_brace; }
bool is_close(std::string_view text) { return grammar::token_kind(text) == Token::Kind::close_brace; }

/// Limits how many unclosed blocks a finding lists.
constexpr std::size_t max_related_blocks = 8;

/// A block being read.
struct Frame {
  /// Null while an unknown block is skipped.
  const KeywordTable *table = nullptr;
  Shape shape = Shape::block;
  /// Whether the block is part of the result.
  bool is_kept = false;
  std::uint32_t opened_at = 0;  // line of the statement
};

class BraceRepair {
 public:
  BraceRepair(const Source &source, const KeywordTable &root, Diagnostics &diagnostics)
      : lines_{source.lines()}, diagnostics_{diagnostics} {
    frames_.push_back({.table = &root});
    balance();
  }

  std::vector<Token> run() {
    tokens_.reserve(lines_.size());
    for (at_ = 0; at_ < lines_.size(); ++at_) {
      if (lines_[at_].hidden) continue;
      const auto text = lines_[at_].text;
      if (is_open(text))
        stray_open();
      else if (is_close(text))
        close();
      else
        statement(text);
    }
    report_unclosed();
    return std::move(tokens_);
  }

 private:
  Frame &frame() { return frames_.back(); }
  bool at_root() const { return frames_.size() == 1; }

  /// Counts the missing (positive) or extra (negative) `}` in the whole text.
  void balance() {
    for (const auto &line : lines_) {
      if (line.hidden) continue;
      missing_closes_ += is_open(line.text);
      missing_closes_ -= is_close(line.text);
    }
  }

  SourceSpan span_of(std::uint32_t line) const {
    return {line, 0, static_cast<std::uint32_t>(lines_[line].text.size())};
  }
  SourceSpan word_span(std::uint32_t line) const {
    return {line, 0, static_cast<std::uint32_t>(first_word(lines_[line].text).size())};
  }

  bool brace_follows() const {
    for (auto next = at_ + 1; next < lines_.size(); ++next)
      if (!lines_[next].hidden) return is_open(lines_[next].text);
    return false;
  }

  /// Advances to the `{` that brace_follows() found.
  void take_brace() {
    do ++at_;
    while (lines_[at_].hidden);
  }

  /// Appends a token at the current line to the result.
  void keep(Token::Kind kind) { tokens_.push_back({kind, at_}); }

  void pop() {
    if (frame().is_kept) keep(Token::Kind::close_brace);
    frames_.pop_back();
  }

  // Braces.

  void stray_open() {
    --missing_closes_;
    ++ignored_opens_;
    if (frame().table)
      diagnostics_.add(FindingId::extra_open_brace, span_of(at_), "this `{` opens nothing",
                       missing_closes_ >= 0 ? "remove it" : "remove it and its `}`");
  }

  void close() {
    if (!at_root()) {
      last_closed_ = frame();
      last_closed_at_ = at_;
      pop();
      return;
    }
    ignoring_ = false;
    if (ignored_opens_ > 0) {
      --ignored_opens_;
      return;
    }
    ++missing_closes_;
    if (explained_closes_ > 0) {
      --explained_closes_;
      return;
    }
    diagnostics_.add(FindingId::extra_close_brace, span_of(at_), "this `}` closes nothing",
                     "remove it, or look above for a block closed too early");
  }

  void report_unclosed() {
    if (!at_root()) {
      const auto &outermost = frames_[1];
      const auto count = frames_.size() - 1;
      auto &finding = diagnostics_.add(
          FindingId::missing_close_brace, word_span(outermost.opened_at),
          count == 1 ? base::format("the block of `{}` is never closed", first_word(lines_[outermost.opened_at].text))
                     : base::format("{} blocks are never closed", count),
          "add the missing `}`");
      for (std::size_t i = 2; i < std::min(frames_.size(), max_related_blocks); ++i)
        finding.related.push_back({word_span(frames_[i].opened_at), "and the one opened here"});
    }
    while (!at_root()) pop();
  }

  // Statements.

  void statement(std::string_view text) {
    if (frame().shape == Shape::items || frame().shape == Shape::words) return item(text);
    const auto word = first_word(text);
    if (!frame().table) return skipped(word);
    if (const auto *keyword = find_keyword(*frame().table, word)) {
      ignoring_ = ignoring_ && !at_root();
      return known(*keyword);
    }
    if (ignoring_) return ignore(word);
    if (belongs_outside(word, 1)) return statement(text);
    if (find_fallback(*frame().table)) return keep(Token::Kind::statement);
    unknown(word);
  }

  void known(const Keyword &keyword) {
    keep(Token::Kind::statement);
    const auto line = at_;
    const bool brace = brace_follows();
    if (!takes_block(keyword) && brace) return superfluous_block(keyword);
    if (!takes_block(keyword) || (!brace && list_without_braces(keyword))) return;
    if (brace)
      take_brace();
    else
      missing_open(keyword);
    keep(Token::Kind::open_brace);
    frames_.push_back({.table = keyword.inside, .shape = keyword.shape, .is_kept = true, .opened_at = line});
  }

  /// Reports a list without braces, such as `virtual_ipaddress 192.0.2.10/24`. If the file has no extra `}`, the list
  /// is taken to end with this line.
  bool list_without_braces(const Keyword &keyword) {
    const auto text = lines_[at_].text;
    if (keyword.shape == Shape::block || keyword.name.size() >= text.size() || missing_closes_ < 0) return false;
    const auto items = without_outer_blanks(text.substr(keyword.name.size()));
    diagnostics_
        .add(FindingId::missing_open_brace, span_of(at_), base::format("`{}` takes a block", keyword.name),
             base::format("write `{} {{`, `{}` and `}}`, each on a line of its own", keyword.name, items))
        .about = keyword.name;
    return true;
  }

  void missing_open(const Keyword &keyword) {
    ++missing_closes_;
    diagnostics_.add(FindingId::missing_open_brace, span_of(at_),
                     base::format("`{}` begins a block, but no `{{` follows", keyword.name), "add `{` at its end");
  }

  /// Handles a `{` after a keyword that takes no block. The block is skipped, unless the next line shows that the brace
  /// is merely stray.
  void superfluous_block(const Keyword &keyword) {
    take_brace();
    diagnostics_.add(FindingId::extra_open_brace, span_of(at_), base::format("`{}` takes no block", keyword.name),
                     missing_closes_ > 0 ? "remove the `{`" : "remove the `{` and its `}`");
    const auto next = at_ + 1 < lines_.size() ? lines_[at_ + 1].text : std::string_view{};
    if (find_keyword(*frame().table, first_word(next))) {
      --missing_closes_;
      ++ignored_opens_;
      return;
    }
    frames_.push_back({.opened_at = at_ - 1});
  }

  /// In a skipped block only braces matter, and keywords that reveal that the block was never closed.
  void skipped(std::string_view word) {
    if (!brace_follows()) return;
    if (belongs_outside(word, frames_.size() - 1)) return statement(lines_[at_].text);
    skip_block();
  }

  void skip_block() {
    const auto line = at_;
    if (!brace_follows()) return;
    take_brace();
    frames_.push_back({.opened_at = line});
  }

  void item(std::string_view text) {
    const auto word = first_word(text);
    const bool brace = brace_follows();
    const bool expects_address = frame().table && frame().table->addresses;
    if ((brace || expects_address) && belongs_outside(word, 1)) return statement(text);
    if (brace) return block_in_list(word);
    keep(Token::Kind::statement);
  }

  /// Returns the keyword of the blocks that a list refers to, or an empty string.
  static std::string_view defining_keyword(std::string_view list) {
    if (list == "track_script") return "vrrp_script";
    if (list == "track_process") return "vrrp_track_process";
    if (list == "track_bfd") return "bfd_instance";
    return list == "track_file" ? list : std::string_view{};
  }

  /// A list cannot contain blocks. The block is skipped together with the item that opens it.
  void block_in_list(std::string_view word) {
    const auto list = first_word(lines_[frame().opened_at].text);
    const auto home = defining_keyword(list);
    diagnostics_.add(
        FindingId::extra_open_brace, word_span(at_), base::format("`{}` takes no blocks, only names", list),
        !home.empty() ? base::format("move the block above as `{} {}`, and keep only its name here", home, word)
                      : base::format("remove the braces, and write the options on the line of `{}`", word));
    skip_block();
  }

  /// If a `}` is missing and the keyword belongs to a block at least `levels` further out, closes the blocks in between
  /// and returns true.
  bool belongs_outside(std::string_view word, std::size_t levels) {
    if (missing_closes_ <= 0) return false;
    // Within an unknown block every other one is unknown too.
    const auto known = std::ranges::partition_point(frames_, [](const Frame &f) { return f.table != nullptr; });
    for (auto outer = std::min(frames_.size() - 1, static_cast<std::size_t>(known - frames_.begin())); outer-- > 0;) {
      if (frames_.size() - 1 - outer < levels || !frames_[outer].table) continue;
      const auto *keyword = find_keyword(*frames_[outer].table, word);
      if (!keyword) continue;
      close_early(outer, word);
      return true;
    }
    return false;
  }

  void close_early(std::size_t outer, std::string_view word) {
    const auto &inner = frames_[outer + 1];
    auto &finding = diagnostics_.add(FindingId::missing_close_brace, word_span(at_),
                                     base::format("`{}` is still open here: a `}}` is missing before `{}`",
                                                  first_word(lines_[inner.opened_at].text), word),
                                     "add `}` above this line");
    finding.related.push_back({word_span(inner.opened_at), "the block was opened here"});
    while (frames_.size() > outer + 1) {
      --missing_closes_;
      pop();
    }
  }

  /// Skips a statement after a block that was closed too early. The finding is implied, because the brace was already
  /// reported; it keeps later checks from reporting the keyword as missing.
  void ignore(std::string_view word) {
    auto &finding = diagnostics_.add(FindingId::extra_close_brace, word_span(at_),
                                     base::format("`{}` is outside any block and is ignored", word));
    finding.implied = true;
    finding.about = word;
    skip_block();
  }

  void unknown(std::string_view word) {
    if (!closed_too_early(word)) report_unknown_keyword(*frame().table, lines_[at_].text, at_, diagnostics_);
    skip_block();
  }

  /// Detects an extra `}`: a top-level statement has a keyword of the block that was closed last.
  bool closed_too_early(std::string_view word) {
    if (!at_root() || missing_closes_ >= 0 || !last_closed_.table) return false;
    if (!find_keyword(*last_closed_.table, word)) return false;
    const auto block = first_word(lines_[last_closed_.opened_at].text);
    auto &finding = diagnostics_.add(FindingId::extra_close_brace, span_of(last_closed_at_),
                                     base::format("this `}}` closes `{}` before `{}`", block, word), "remove it");
    finding.related.push_back({word_span(at_), "what follows from here is outside any block and ignored"});
    finding.about = word;
    ++explained_closes_;
    ignoring_ = true;
    return true;
  }

  std::span<const Source::Line> lines_;
  Diagnostics &diagnostics_;
  std::vector<Token> tokens_;
  std::vector<Frame> frames_;
  std::uint32_t at_ = 0;
  long missing_closes_ = 0;
  unsigned ignored_opens_ = 0;
  unsigned explained_closes_ = 0;
  Frame last_closed_;
  std::uint32_t last_closed_at_ = 0;
  /// Set after a block was closed too early: statements are skipped up to the next top-level keyword.
  bool ignoring_ = false;
};

}  // namespace

std::vector<Token> repair_braces(const Source &source, const KeywordTable &root, Diagnostics &diagnostics) {
  return BraceRepair{source, root, diagnostics}.run();
}

}  // namespace sempervivum::parser
