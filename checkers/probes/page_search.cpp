#include "checkers/probes/page_search.hpp"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "base/format.hpp"

namespace sempervivum::checkers {
namespace {

/// These limits suffice for reasonable patterns. PCRE2 counts the steps anew at each position of the text.
constexpr std::uint32_t step_limit = 2'000'000;
constexpr std::uint32_t heap_limit_kib = 8192;
/// The maximum length of a UTF-8 character, in bytes.
constexpr std::size_t max_utf8_length = 4;

struct Option {
  std::string_view word;
  std::uint32_t bit;
};
constexpr auto options = std::to_array<Option>({
    {"allow_empty_class", PCRE2_ALLOW_EMPTY_CLASS},
    {"alt_bsux", PCRE2_ALT_BSUX},
    {"auto_callout", PCRE2_AUTO_CALLOUT},
    {"caseless", PCRE2_CASELESS},
    {"dollar_endonly", PCRE2_DOLLAR_ENDONLY},
    {"dotall", PCRE2_DOTALL},
    {"dupnames", PCRE2_DUPNAMES},
    {"extended", PCRE2_EXTENDED},
    {"firstline", PCRE2_FIRSTLINE},
    {"match_unset_backref", PCRE2_MATCH_UNSET_BACKREF},
    {"multiline", PCRE2_MULTILINE},
    {"never_ucp", PCRE2_NEVER_UCP},
    {"never_utf", PCRE2_NEVER_UTF},
    {"no_auto_capture", PCRE2_NO_AUTO_CAPTURE},
    {"no_auto_possess", PCRE2_NO_AUTO_POSSESS},
    {"no_dotstar_anchor", PCRE2_NO_DOTSTAR_ANCHOR},
    {"no_start_optimize", PCRE2_NO_START_OPTIMIZE},
    {"ucp", PCRE2_UCP},
    {"ungreedy", PCRE2_UNGREEDY},
    {"utf", PCRE2_UTF},
    {"never_backslash_c", PCRE2_NEVER_BACKSLASH_C},
    {"alt_circumflex", PCRE2_ALT_CIRCUMFLEX},
    {"alt_verbnames", PCRE2_ALT_VERBNAMES},
    {"use_offset_limit", PCRE2_USE_OFFSET_LIMIT},
});

std::uint32_t bits_of(const std::vector<std::string> &words) {
  std::uint32_t bits = 0;
  for (const auto &option : options)
    if (std::ranges::contains(words, option.word)) bits |= option.bit;
  return bits;
}

std::string pcre_error_text(int error) {
  std::array<unsigned char, 256> text{};
  pcre2_get_error_message(error, text.data(), text.size());
  return reinterpret_cast<const char *>(text.data());
}

PCRE2_SPTR units(std::string_view text) { return reinterpret_cast<PCRE2_SPTR>(text.data()); }

struct FreeMatch {
  void operator()(pcre2_match_data *data) const { pcre2_match_data_free(data); }
  void operator()(pcre2_match_context *context) const { pcre2_match_context_free(context); }
};

constexpr std::size_t max_match_length = PageSearch::window / 2;

/// Drops the last character, which may be incomplete.
std::string_view without_last(std::string_view text) {
  const auto continues = [](char c) { return (static_cast<unsigned char>(c) & 0xc0) == 0x80; };
  while (!text.empty() && continues(text.back())) text.remove_suffix(1);
  if (!text.empty()) text.remove_suffix(1);
  return text;
}

}  // namespace

void Regex::Free::operator()(pcre2_real_code_8 *code) const { pcre2_code_free(code); }

std::expected<Regex, std::string> Regex::compile(const PagePattern &pattern) {
  int error = 0;
  std::size_t offset = 0;
  auto bits = bits_of(pattern.options);
  if (pattern.max_offset) bits |= PCRE2_USE_OFFSET_LIMIT;
  if ((bits & PCRE2_UTF) != 0) bits |= PCRE2_MATCH_INVALID_UTF;
  auto *code = pcre2_compile(units(pattern.text), pattern.text.size(), bits, &error, &offset, nullptr);
  if (code == nullptr) return std::unexpected(base::format("{} at offset {}", pcre_error_text(error), offset));
  return Regex{code};
}

std::vector<std::string_view> regex_option_names() {
  return options | std::views::transform(&Option::word) | std::ranges::to<std::vector<std::string_view>>();
}

std::size_t Regex::look_back() const {
  std::uint32_t characters = 0;
  pcre2_pattern_info(code_.get(), PCRE2_INFO_MAXLOOKBEHIND, &characters);
  // An anchor also inspects the preceding character.
  return std::max<std::size_t>(characters, 1) * max_utf8_length;
}

Regex::Found Regex::search(std::string_view text, std::size_t first, std::optional<std::size_t> last,
                           Subject subject) const {
  const std::unique_ptr<pcre2_match_data, FreeMatch> data{pcre2_match_data_create_from_pattern(code_.get(), nullptr)};
  const std::unique_ptr<pcre2_match_context, FreeMatch> context{pcre2_match_context_create(nullptr)};
  if (!data || !context) return {Found::Kind::error, 0, "no memory"};
  pcre2_set_match_limit(context.get(), step_limit);
  pcre2_set_heap_limit(context.get(), heap_limit_kib);
  if (last) pcre2_set_offset_limit(context.get(), *last);
  const std::uint32_t partial = subject == Subject::beginning ? PCRE2_PARTIAL_HARD : 0;
  const int found = pcre2_match(code_.get(), units(text), text.size(), first, partial, data.get(), context.get());
  if (found >= 0) return {Found::Kind::match, 0, {}};
  if (found == PCRE2_ERROR_NOMATCH) return {};
  if (found != PCRE2_ERROR_PARTIAL) return {Found::Kind::error, 0, pcre_error_text(found)};
  return {Found::Kind::beginning, pcre2_get_ovector_pointer(data.get())[0], {}};
}

Outcome PageSearch::outcome(bool found) const {
  return found != pattern_->no_match ? good() : bad("Regex match failed");
}

void PageSearch::add(std::string_view bytes) {
  while (!decided_ && !bytes.empty()) {
    const auto size = std::min(bytes.size(), window - text_.size());
    text_ += bytes.substr(0, size);
    bytes.remove_prefix(size);
    if (text_.size() == window) discard_searched();
  }
}

Outcome PageSearch::evaluate() {
  if (!decided_) search(text_, Regex::Subject::whole);
  return decided_.value_or(outcome(false));
}

bool PageSearch::compile() {
  if (regex_) return true;
  auto compiled = Regex::compile(*pattern_);
  if (compiled)
    regex_ = std::move(*compiled);
  else
    decided_ = bad("Regex: " + compiled.error(), FailureKind::other);
  return regex_.has_value();
}

std::optional<std::size_t> PageSearch::search(std::string_view text, Regex::Subject subject) {
  const auto &last = pattern_->max_offset;
  if (next_ > text.size() || (last && *last < discarded_ + next_) || !compile()) return std::nullopt;
  const auto found = regex_->search(text, next_, last ? std::optional{*last - discarded_} : std::nullopt, subject);
  if (found.kind == Regex::Found::Kind::error) decided_ = untried("Regex: " + found.why);
  if (found.kind == Regex::Found::Kind::match) decided_ = outcome(true);
  if (found.kind == Regex::Found::Kind::beginning) return found.at;
  return std::nullopt;
}

// Discards the text in which no match can begin, except for what a lookbehind may need.
void PageSearch::discard_searched() {
  const auto text = without_last(text_);
  const auto begun = search(text, Regex::Subject::beginning);
  if (decided_) return text_.clear();
  next_ = std::max({next_, begun.value_or(text.size()), text.size() - std::min(text.size(), max_match_length)});
  const auto look_back = regex_ ? regex_->look_back() : 0;
  const auto size = std::min(text.size(), next_ - std::min(next_, look_back));
  text_.erase(0, size);
  next_ -= size;
  discarded_ += size;
}

}  // namespace sempervivum::checkers
