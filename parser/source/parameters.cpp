#include "parser/source/parameters.hpp"

#include <algorithm>

#include "base/format.hpp"
#include "parser/grammar/characters.hpp"

namespace sempervivum::parser {

Finding &TextReports::add(FindingId id, const Fragment &where, std::string message) const {
  std::vector<Piece> pieces{where.first};
  pieces.append_range(where.more);
  const auto line = source.add_hidden_line(where.text, pieces);
  return diagnostics.add(id, {line, 0, static_cast<std::uint32_t>(where.text.size())}, std::move(message));
}

Parameters::Parameters(BuiltIns built_ins, const TextReports &reports, ExceedsLimits exceeds_limits)
    : built_ins_{std::move(built_ins)},
      random_{built_ins_.random_seed},
      reports_{reports},
      exceeds_limits_{std::move(exceeds_limits)} {}

void Parameters::define(std::string_view name, std::vector<Fragment> lines) {
  values_.insert_or_assign(std::string{name}, std::move(lines));
}

std::optional<std::string> Parameters::built_in(std::string_view name, std::string_view argument) {
  if (name == "_INSTANCE") return built_ins_.config_id;
  if (name == "_PWD") return directory_;
  if (name == "_HASH") return "#";
  if (name == "_BANG") return "!";
  if (name == "_RANDOM") {
    const auto range = grammar::parse_random_range(argument);
    return std::to_string(
        std::uniform_int_distribution<std::uint32_t>{range.min, std::max(range.min, range.max)}(random_));
  }
  if (name != "_ENV" || !grammar::is_environment_name(argument)) return std::nullopt;
  if (!built_ins_.environment) return "";
  return built_ins_.environment(argument).value_or("");
}

Fragment Parameters::placed(const Fragment &part, std::uint32_t expansion) const {
  Fragment copy = part;
  copy.first.expansion = expansion;
  for (auto &piece : copy.more) piece.expansion = expansion;
  return copy;
}

bool Parameters::replace(const Fragment &line, const grammar::ParameterUse &use, FragmentBuilder &out,
                         std::vector<Fragment> &rest) {
  const auto here = line.part(use.text);
  const auto found = values_.find(use.name);
  if (found != values_.end() && use.argument.empty()) {
    const auto &lines = found->second;
    if (lines.size() > 1 && !use.rest.empty()) return false;
    const auto expansion =
        reports_.source.add_expansion({base::format("${}", use.name), here.position(), here.expansion()});
    if (!lines.empty()) out.append(placed(lines.front(), expansion));
    for (std::size_t i = 1; i < lines.size(); ++i) rest.push_back(placed(lines[i], expansion));
    return true;
  }
  const auto value = built_in(use.name, use.argument);
  if (!value) return false;
  Fragment made = here;
  made.text = reports_.source.keep(*value);
  made.more.clear();
  out.append(made);
  return true;
}

std::optional<Substituted> Parameters::one_pass(const Fragment &line) {
  FragmentBuilder out;
  Substituted result;
  std::size_t copied = 0;
  bool begins_line = true;
  for (auto use = grammar::find_parameter_use(line.text); use; use = grammar::find_parameter_use(use->rest)) {
    const auto at = offset_in(line.text, use->text);
    const auto before = line.sub(copied, at - copied);
    begins_line = begins_line && without_outer_blanks(before.text).empty();
    out.append(before);
    copied = at;
    const auto value_begin = out.size();
    if (!replace(line, *use, out, result.rest)) continue;
    copied += use->text.size();
    result.changed = true;
    if (out.size() > max_line) return std::nullopt;
    const auto value = without_outer_blanks(out.text().substr(value_begin));
    // The value is a repetition, or the next pass may turn it into one.
    if (begins_line && (value.starts_with('~') || value.starts_with('$'))) break;
    begins_line = begins_line && value.empty();
  }
  if (!result.changed) return Substituted{line, {}, false};
  out.append(line.sub(copied));
  result.line = std::move(out).finish(reports_.source);
  return result;
}

std::optional<Substituted> Parameters::substitute(const Fragment &line) {
  const auto begins_with_tilde = [](const Fragment &text) { return without_outer_blanks(text.text).starts_with('~'); };
  Substituted whole{line, {}, false};
  for (unsigned pass = 0; grammar::find_parameter_use(whole.line.text); ++pass) {
    if (pass == max_passes) {
      reports_.add(FindingId::recursive_parameter, line,
                   base::format("a parameter here refers to itself, or to others more than {} deep", max_passes));
      return std::nullopt;
    }
    if (pass > 0 && exceeds_limits_(line)) return std::nullopt;
    auto next = one_pass(whole.line);
    if (!next) {
      reports_.add(FindingId::expansion_too_large, line,
                   base::format("this grows beyond {} bytes by substitution", max_line));
      return std::nullopt;
    }
    if (!next->changed) break;
    next->rest.append_range(whole.rest);
    whole = std::move(*next);
    if (!whole.rest.empty() || (begins_with_tilde(whole.line) && !begins_with_tilde(line))) break;
  }
  return whole;
}

}  // namespace sempervivum::parser
