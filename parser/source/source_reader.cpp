#include "parser/source/source_reader.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "parser/findings/diagnostics.hpp"
#include "parser/grammar/characters.hpp"
#include "parser/grammar/directives.hpp"
#include "parser/grammar/lines.hpp"
#include "parser/source/file_reader.hpp"
#include "parser/source/include.hpp"
#include "parser/source/parameters.hpp"
#include "parser/source/repetition.hpp"

namespace sempervivum::parser {

namespace {

/// Caps the advance reservation, because a huge file may consist of empty lines.
constexpr std::size_t max_reserved_lines = 1'000'000;

std::string directory_of(const std::string &path, const std::string &otherwise) {
  const auto slash = path.rfind('/');
  return slash == std::string::npos ? otherwise : path.substr(0, slash == 0 ? 1 : slash);
}

constexpr const char *template_help = "this file is a template; give keepalived the rendered file";

SourceSpan span_in_statement(std::string_view statement, std::uint32_t line, std::string_view part) {
  return {line, static_cast<std::uint32_t>(offset_in(statement, part)), static_cast<std::uint32_t>(part.size())};
}

/// Only the name is shown. What follows it may be a secret, as the default in ${PASSWORD:-sesame} is.
void report_unresolved_use(const grammar::UnresolvedUse &use, SourceSpan span, Diagnostics &diagnostics) {
  if (use.is_shell_syntax)
    diagnostics.add(FindingId::unknown_parameter, span,
                    base::format("${{{}...}} is shell syntax that was not filled in", use.name), template_help);
  else
    diagnostics.add(FindingId::unknown_parameter, span, base::format("there is no parameter ${{{}}}", use.name),
                    base::format("define it above, in a line of its own: `${}=VALUE`", use.name));
}

std::string describe_placeholder(std::string_view shown, bool is_cut) {
  return base::format("the placeholder `{}{}` was not filled in", shown, is_cut ? "..." : "");
}

/// Reports text that should have been replaced: undefined parameters, and the placeholders of templates. `statement` is
/// a logical line, whose parameters are already substituted.
void report_unfilled_text(std::string_view statement, std::uint32_t line, Diagnostics &diagnostics) {
  if (const auto use = grammar::find_unresolved_use(statement))
    report_unresolved_use(*use, span_in_statement(statement, line, use->text), diagnostics);
  for (auto found = grammar::find_placeholder(statement); found; found = grammar::find_placeholder(found->rest)) {
    const auto name = grammar::placeholder_name(found->text);
    auto &finding = diagnostics.add(FindingId::unfilled_placeholder, span_in_statement(statement, line, found->text),
                                    describe_placeholder(name, name != found->text), template_help);
    finding.about = statement.substr(0, find_where(is_blank, statement));
  }
}

/// Reports a line that is just `@NAME@`.
void report_placeholder(const Fragment &line, const TextReports &reports) {
  reports.add(FindingId::unfilled_placeholder, line, describe_placeholder(line.text, false));
}

class SourceReader {
 public:
  SourceReader(const SourceOptions &options, FileReader &files, Diagnostics &diagnostics)
      : options_{options},
        files_{files},
        diagnostics_{diagnostics},
        parameters_{options.built_ins, reports_, [this](const Fragment &line) { return exceeds_limits(line, 0); }},
        checks_{options.all_config ? IncludeChecks::all() : IncludeChecks{}} {}

  Source read() {
    // The name of a directory on the way to an existing file may look like a pattern.
    const auto literal = literal_pattern(options_.file);
    auto matches = files_.glob(literal);
    if (matches.empty() && literal != options_.file) matches = files_.glob(options_.file);
    const auto names = matches.empty() ? std::vector{options_.file} : matches;
    for (const auto &name : names) read_main(name);
    if (names.size() > 1)
      diagnostics_.add(FindingId::several_files, {}, base::format("{} files match `{}`", names.size(), options_.file));
    return std::move(source_);
  }

 private:
  void read_main(const std::string &name) {
    auto text = files_.read(name);
    if (!text) {
      diagnostics_.add(FindingId::file_unreadable, {}, text.error().message(name), text.error().advice(name));
      return;
    }
    open_files_.assign(1, name);
    read_text(name, std::move(*text), {SourceFile::no_file, 0, 0}, 0);
  }

  void read_text(const std::string &name, std::string text, Position included_at, unsigned depth) {
    const auto outer_directory = std::exchange(directory_, directory_of(name, options_.working_directory));
    parameters_.set_directory(directory_);
    const auto encoding = encoding_of(text);
    const auto bytes = source_.keep(plain_text(std::move(text), encoding));
    file_bytes_ += bytes.size();
    const auto file = source_.add_file({name, included_at, bytes});
    report(encoding, file, bytes);
    // Each brace becomes a separate logical line, so there are more logical lines than physical ones.
    const auto line_count = static_cast<std::size_t>(std::ranges::count(bytes, '\n'));
    source_.reserve_lines(std::min(line_count * 2, max_reserved_lines));
    physical_lines(file, bytes, depth);
    directory_ = outer_directory;
    parameters_.set_directory(directory_);
  }

  void report(const Encoding &encoding, std::uint32_t file, std::string_view bytes) {
    Fragment begin;
    begin.text = bytes.substr(0, 0);
    begin.first.position = {file, 1, 1};
    if (encoding.utf_16)
      reports_.add(FindingId::utf_16, begin, "the file is in UTF-16 and is not read").help = "save it as UTF-8";
    if (encoding.blank)
      reports_.add(FindingId::nul_file, begin, "the file contains only NUL bytes, as after a crash").help =
          "restore it from a backup";
    if (encoding.marked)
      reports_
          .add(FindingId::byte_order_mark, begin,
               "the file begins with a byte order mark, which makes keepalived lose the first block")
          .help = "save it as UTF-8 without a byte order mark";
    if (encoding.old_line_ends)
      reports_
          .add(FindingId::old_line_ends, begin,
               "the lines end in a bare carriage return; keepalived reads them as one line")
          .help = "save it with Unix line endings";
  }

  void physical_lines(std::uint32_t file, std::string_view bytes, unsigned depth) {
    std::uint32_t number = 0;
    while (!bytes.empty() && !stopped_) {
      const auto parsed = grammar::parse_physical_line(bytes);
      Fragment line;
      line.text = parsed.text;
      line.first.position = {file, ++number, 1};
      // Trailing NUL bytes are not reported: a crash leaves them at the end of a file.
      if (parsed.has_text_after_nul)
        reports_.add(FindingId::nul_byte, line.sub(line.text.size()), "the line ends here, at a NUL byte").help =
            "remove the NUL byte";
      if (!line.text.empty() || open_definition_) physical_line(line, depth);
      bytes = parsed.rest;
    }
  }

  void physical_line(const Fragment &line, unsigned depth) {
    if (line.text.size() > keepalived_max_line)
      reports_.add(FindingId::long_line, line.sub(0, 1),
                   base::format("keepalived splits or ignores lines longer than {} characters", keepalived_max_line));
    const auto code = code_of_file_line(line);
    const auto continued = grammar::parse_continued_line(code.text);
    current_line_ = line.text;
    code_continues_ = continued.has_value();
    if (open_definition_) return continue_definition(code);
    statement(continued && !continued->may_be_definition ? with_backslash_joined(code, *continued) : code, depth);
  }

  /// Returns the line up to its comment, which also begins at `\#` and `\!`.
  Fragment code_of_file_line(const Fragment &line) {
    const auto code = grammar::parse_code(line.text);
    if (!code.after_escapes.empty()) report_cut_value(line.sub(code.text.size(), 2));
    return line.part(without_outer_blanks(code.text));
  }

  /// The message quotes only the sign, because the text around it may be a password.
  void report_cut_value(const Fragment &sign) {
    reports_
        .add(FindingId::comment_in_value, sign, base::format("the value ends here: `{}` begins a comment", sign.text))
        .help = "put the value in double quotes, without a backslash, if the rest belongs to it";
  }

  /// Outside a definition a trailing backslash does not continue the line. It is joined to the preceding word.
  Fragment with_backslash_joined(const Fragment &code, const grammar::ContinuedLine &continued) {
    const auto word = trimmed(code.part(continued.text));
    if (word.text.size() == continued.text.size()) return code;
    FragmentBuilder joined;
    joined.append(word);
    joined.append(code.part(continued.backslash));
    return std::move(joined).finish(source_);
  }

  // `$NAME=TEXT \` continues up to the first line without a trailing backslash.

  void begin_definition(std::string_view name, const Fragment &value) {
    definition_name_ = name;
    definition_lines_.clear();
    open_definition_ = true;
    continue_definition(value);
  }

  void continue_definition(const Fragment &line) {
    // A backslash at the end of a comment also continues a definition.
    open_definition_ = code_continues_ || grammar::parse_continued_line(current_line_);
    const auto continued = grammar::parse_continued_line(line.text);
    const auto kept = continued ? trimmed(line.part(continued->text)) : line;
    if (!kept.text.empty() || definition_lines_.empty()) definition_lines_.push_back(kept);
    if (open_definition_) return;
    // The value of `$X= \` begins on the next line.
    if (definition_lines_.size() > 1 && definition_lines_.front().text.empty())
      definition_lines_.erase(definition_lines_.begin());
    parameters_.define(definition_name_, std::move(definition_lines_));
    definition_lines_.clear();
  }

  /// Processes one line and its expansions. `depth` counts the enclosing includes, repetitions and parameters.
  void statement(const Fragment &line, unsigned depth) {
    if (exceeds_limits(line, depth)) return;
    // The rest of the line is searched only once, however many statements it contains.
    bool substituted = false;
    bool may_repeat = true;
    for (auto rest = line.text; !rest.empty() && !stopped_;) {
      if (const auto conditional = grammar::parse_conditional(rest)) {
        if (conditional->is_placeholder) report_placeholder(line.part(rest), reports_);
        if ((conditional->config_id == options_.built_ins.config_id) == conditional->negated) return;
        rest = conditional->rest;
        continue;
      }
      if (const auto definition = grammar::parse_definition(rest))
        return begin_definition(definition->name, line.part(definition->value));
      if (const auto repetition = may_repeat ? grammar::parse_repetition(rest) : std::nullopt) {
        if (!repetition->is_unclosed) return repeat(*repetition, line.part(rest), depth);
        may_repeat = false;
      }
      if (!std::exchange(substituted, true)) {
        const auto next = parameters_.substitute(line.part(rest));
        if (!next) return;
        if (next->changed) return expanded(*next, depth);
      }
      if (const auto include = grammar::parse_include(rest)) return include_files(*include, line.part(rest), depth);
      const auto part = grammar::parse_statement_or_brace(rest);
      emit(line.part(without_outer_blanks(part.text)));
      rest = part.rest;
    }
  }

  /// Stops reading if a limit is exceeded.
  bool exceeds_limits(const Fragment &line, unsigned depth) {
    const auto &maximum = options_.limits;
    if (depth > max_depth)
      stop(line, base::format("includes, repetitions and parameters are nested more than {} deep", max_depth));
    else if (source_.lines().size() >= maximum.lines)
      stop(line, base::format("the configuration has more than {} statements and braces", maximum.lines));
    else if (source_.expansions().size() >= maximum.expansions)
      stop(line, base::format("parameters are used more than {} times", maximum.expansions));
    else if (rounds_ > maximum.expansions)
      stop(line, base::format("repetitions expand to more than {} iterations", maximum.expansions));
    else if (source_.kept_bytes() - file_bytes_ + repeated_bytes_ > maximum.bytes)
      stop(line, base::format("parameters and repetitions expand to more than {} MiB of text", maximum.bytes >> 20U));
    return stopped_;
  }

  void stop(const Fragment &line, std::string_view limit) {
    if (std::exchange(stopped_, true)) return;
    diagnostics_.keep_only_next();
    // The daemon logs only the message.
    reports_.add(FindingId::expansion_too_large, line, base::format("{}; nothing is read from here on", limit));
  }

  /// Processes a line that a parameter or a repetition generated.
  void generated(const Fragment &line, unsigned depth) {
    repeated_bytes_ += line.text.size();
    statement(line, depth + 1);
  }

  void expanded(const Substituted &result, unsigned depth) {
    const auto code = grammar::parse_code(result.line.text).text;
    const auto comment = result.line.sub(code.size(), 1);
    if (!code.empty() && !is_blank(code.back()) && (comment.text == "#" || comment.text == "!"))
      report_cut_value(comment);
    const auto first = without_comment(result.line, source_);
    if (const auto repetition = grammar::parse_repetition(first.text); repetition && !repetition->is_unclosed)
      reports_
          .add(FindingId::read_otherwise, first.part(repetition->header),
               "keepalived 2.4.3 refuses a repetition at the beginning of a parameter; it is read as by 2.2.7")
          .help = "write the repetition where the parameter is used";
    // The substitution has kept this line in the source, which counts it already.
    statement(first, depth + 1);
    for (const auto &line : result.rest) generated(without_comment(line, source_), depth);
  }

  void repeat(const grammar::Repetition &repetition, const Fragment &line, unsigned depth) {
    const auto header = line.part(repetition.header);
    const auto substituted = parameters_.substitute(header);
    if (!substituted) return;
    const auto values = evaluate_repetition(grammar::parse_repetition_header(substituted->line.text));
    if (!values) {
      reports_.add(FindingId::bad_repetition, header, values.error());
      return;
    }
    const auto body = line.part(repetition.body);
    // A nest of repetitions that must exceed the limit is refused at once, and not after all the work below the limit.
    const auto limit = options_.limits.expansions;
    const auto nested_rounds = count_nested_rounds(values->rounds, body.text, limit);
    const auto own_rounds = std::uint64_t{values->rounds} * std::max<std::size_t>(values->variables.size(), 1);
    rounds_ += rounds_ + nested_rounds > limit ? nested_rounds : own_rounds;
    if (exceeds_limits(line, depth)) return;
    const bool is_outermost = !repeated_includes_;
    if (is_outermost) repeated_includes_.emplace();
    for (std::size_t round = 0; round < values->rounds && !stopped_; ++round) {
      for (std::size_t i = 0; i < values->variables.size(); ++i)
        define_variable(values->variables[i], values->value(round, i), line);
      generated(body, depth);
    }
    if (is_outermost) repeated_includes_.reset();
  }

  void define_variable(std::string_view name, std::string value, const Fragment &where) {
    repeated_bytes_ += name.size();
    Fragment text = where.sub(0, 1);
    text.text = source_.keep(std::move(value));
    parameters_.define(name, {text});
  }

  void include_files(const grammar::Include &include, const Fragment &line, unsigned depth) {
    const auto checks = checks_;
    IncludeProblems problems{include.checks | checks, line, reports_};
    for (const auto &path : problems.matches(include.pattern, directory_, files_)) {
      if (stopped_) return;
      include_file(path, problems, line, depth);
      checks_ = checks;
    }
  }

  void include_file(const std::string &path, IncludeProblems &problems, const Fragment &line, unsigned depth) {
    const auto normal = [](const std::string &name) { return std::filesystem::path{name}.lexically_normal(); };
    const bool loop = std::ranges::contains(open_files_, normal(path), normal);
    if (loop) return problems.loop(path);
    if (depth >= max_depth) return problems.too_deep(path, max_depth);
    auto text = files_.read(path);
    if (!text) return problems.unreadable(path, text.error());
    if (source_.files().size() >= max_files) return stop(line, base::format("more than {} files are read", max_files));
    if (file_bytes_ + text->size() > max_bytes)
      return stop(line, base::format("the files have more than {} MiB together", max_bytes >> 20U));
    if (repeated_includes_ && ++(*repeated_includes_)[path] == 2) problems.repeated(path);
    auto includes_of_this_file = std::exchange(repeated_includes_, std::nullopt);
    open_files_.push_back(path);
    read_text(path, std::move(*text), line.position(), depth + 1);
    open_files_.pop_back();
    repeated_includes_ = std::move(includes_of_this_file);
  }

  void emit(const Fragment &part) {
    pieces_.assign(1, part.first);
    if (!part.more.empty()) pieces_.append_range(part.more);
    source_.add_line(part.text, pieces_);
    report_unfilled_text(part.text, static_cast<std::uint32_t>(source_.lines().size() - 1), diagnostics_);
    if (const auto list = grammar::parse_include_check(part.text)) checks_ = apply_include_check(*list, checks_);
    if (source_.lines().size() >= options_.limits.lines) exceeds_limits(part, 0);
  }

  const SourceOptions &options_;
  FileReader &files_;
  Diagnostics &diagnostics_;
  Source source_;
  TextReports reports_{source_, diagnostics_};
  Parameters parameters_;
  IncludeChecks checks_;
  std::string directory_;
  /// The include stack; the file being read is last.
  std::vector<std::string> open_files_;
  /// Set during a repetition: how often it has included each file.
  std::optional<std::map<std::string, std::size_t>> repeated_includes_;
  /// The total number of iterations of all repetitions. One with several variables counts once for each.
  std::uint64_t rounds_ = 0;
  std::size_t repeated_bytes_ = 0;
  std::size_t file_bytes_ = 0;
  bool open_definition_ = false;
  /// The line of the file that was read last, and whether it has a backslash before its comment or its end.
  std::string_view current_line_;
  bool code_continues_ = false;
  std::string definition_name_;
  std::vector<Fragment> definition_lines_;
  std::vector<Piece> pieces_;
  bool stopped_ = false;
};

}  // namespace

Source read_source(const SourceOptions &options, FileReader &files, Diagnostics &diagnostics) {
  return SourceReader{options, files, diagnostics}.read();
}

}  // namespace sempervivum::parser
