#include "parser/schema/values_global.hpp"

#include <algorithm>
#include <array>
#include <ranges>

#include "base/format.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/model/global.hpp"
#include "parser/schema/argument.hpp"
#include "parser/schema/suggest.hpp"
#include "parser/schema/values.hpp"

namespace sempervivum::parser {

namespace {

/// Names of sys/stat.h without their S_.
constexpr auto mode_names = std::to_array<Choice>({{"IRUSR", 0400},
                                                   {"IWUSR", 0200},
                                                   {"IXUSR", 0100},
                                                   {"IRWXU", 0700},
                                                   {"IRGRP", 0040},
                                                   {"IWGRP", 0020},
                                                   {"IXGRP", 0010},
                                                   {"IRWXG", 0070},
                                                   {"IROTH", 0004},
                                                   {"IWOTH", 0002},
                                                   {"IXOTH", 0001},
                                                   {"IRWXO", 0007}});

constexpr auto include_problems = std::to_array<std::string_view>({"read", "match", "wildcard_match", "brace_match"});

std::optional<unsigned> parse_mask_number(std::string_view text) {
  const auto number = read_c_integer(text);
  if (number.quality != Number::Quality::good || number.value > 0777) return std::nullopt;
  return static_cast<unsigned>(number.value);
}

std::optional<unsigned> parse_mask_names(std::string_view text) {
  if (text.empty()) return std::nullopt;
  unsigned bits = 0;
  for (const auto field : std::views::split(text, '|')) {
    std::string_view name{field};
    if (name.starts_with("S_")) name.remove_prefix(2);
    const auto found = std::ranges::find(mode_names, name, &Choice::word);
    if (found == mode_names.end()) return std::nullopt;
    bits |= static_cast<unsigned>(found->value);
  }
  return bits;
}

}  // namespace

bool read_mask(void *object, Arguments &arguments, ReadContext &reading) {
  const auto span = arguments.peek() ? arguments.peek()->span : arguments.end_span();
  std::string text;
  if (!read_value(arguments, reading, text)) return false;
  const bool is_number = text.find_first_of("0123456789") == 0;
  // Blanks are allowed around the bars.
  while (!is_number && !arguments.empty()) text += arguments.take()->text;
  const auto bits = is_number ? parse_mask_number(text) : parse_mask_names(text);
  if (!bits) {
    reading.report_finding(FindingId::bad_value, span, base::format("`{}` is not a set of mode bits", text));
    return false;
  }
  if (text.contains("S_"))
    reading.report_finding(FindingId::tolerated, span, "keepalived knows the mode bits only without `S_`",
                           "remove each `S_`");
  static_cast<GlobalDefs *>(object)->umask = bits;
  return true;
}

bool write_mask(const void *object, const Keyword &, std::string &out) {
  const auto &bits = static_cast<const GlobalDefs *>(object)->umask;
  if (bits) out += base::format("{:#o}", *bits);
  return bits.has_value();
}

bool read_include_checks(void *object, Arguments &arguments, ReadContext &reading) {
  std::vector<std::string> kept;
  while (const auto *word = arguments.take()) {
    const bool sign = word->text.starts_with('+') || word->text.starts_with('-');
    if (!sign && !kept.empty())
      reading.report_finding(FindingId::tolerated, word->span, "keepalived ignores a second check without a sign",
                             base::format("write `+{}`", word->text));
    if (std::ranges::contains(include_problems, word->text.substr(sign)))
      kept.emplace_back(word->text);
    else
      reading.report_finding(FindingId::bad_word, word->span,
                             base::format("`include_check` does not accept `{}`", word->text),
                             did_you_mean(word->text, include_problems));
  }
  static_cast<GlobalDefs *>(object)->files.include_check = std::move(kept);
  return true;
}

void report_iptables(const Arguments &arguments, ReadContext &reading) {
  const auto name = reading.keyword->name;
  reading.report_finding(FindingId::iptables_not_supported,
                         {arguments.line(), 0, static_cast<std::uint32_t>(name.size())},
                         "iptables and ipsets are not supported, nftables is used",
                         "replace the line with `nftables`, or remove it if global_defs has that already");
}

}  // namespace sempervivum::parser
