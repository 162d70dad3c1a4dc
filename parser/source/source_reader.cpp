#include "parser/source/source_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "parser/source/braces.hpp"
#include "parser/source/file_reader.hpp"
#include "parser/source/include.hpp"
#include "parser/source/repetition.hpp"

namespace sempervivum::parser {

namespace {

/// Caps the advance reservation, because a huge file may consist of empty lines.
constexpr std::size_t max_reserved_lines = 1'000'000;

std::string directory_of(const std::string &path, const std::string &otherwise) {
  const auto slash = path.rfind('/');
  return slash == std::string::npos ? otherwise : path.substr(0, slash == 0 ? 1 : slash);
}

/// Whether the statement may be a conditional, a definition, a repetition or an include.
bool may_be_directive(std::string_view statement) {
  return statement.starts_with('@') || statement.starts_with('$') || statement.starts_with('~') ||
         statement.starts_with("include");
}

/// Cuts a placeholder before its filters and arguments, as in `{{ pass | default('sesame') }}`, which may be secret.
std::string without_default(std::string_view placeholder) {
  const auto end = placeholder.find_first_of("|('\":=");
  return end == placeholder.npos ? std::string{placeholder} : fmt::format("{}...", placeholder.substr(0, end));
}

class SourceReader {
 public:
  SourceReader(const SourceOptions &options, FileReader &files, Diagnostics &diagnostics)
      : options_{options},
        files_{files},
        diagnostics_{diagnostics},
        parameters_{options.built_ins, reports_},
        checks_{options.all_config ? IncludeChecks::all() : IncludeChecks{}} {}

  Source read() {
    const auto matches = files_.glob(options_.file);
    const auto names = matches.empty() ? std::vector{options_.file} : matches;
    for (const auto &name : names) read_main(name);
    if (names.size() > 1)
      diagnostics_.add(FindingId::several_files, {}, fmt::format("{} files match `{}`", names.size(), options_.file));
    return std::move(source_);
  }

 private:
  void read_main(const std::string &name) {
    auto text = files_.read(name);
    if (!text) {
      diagnostics_.add(FindingId::file_unreadable, {}, text.error().message(name), text.error().advice(name));
      if (text.error().is_read_error()) diagnostics_.raise_class(KeepalivedClass::fatal);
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
      const auto end = std::min(bytes.find('\n'), bytes.size());
      Fragment line;
      line.text = bytes.substr(0, end);
      line.first.position = {file, ++number, 1};
      if (end > 0 || open_definition_) physical_line(line, depth);
      bytes.remove_prefix(std::min(end + 1, bytes.size()));
    }
  }

  void physical_line(const Fragment &whole, unsigned depth) {
    const auto line = whole.sub(0, whole.text.find('\0'));
    // Trailing NUL bytes are not reported: a crash leaves them at the end of a file.
    if (whole.text.find_first_not_of('\0', line.text.size()) != std::string_view::npos)
      reports_.add(FindingId::nul_byte, whole.sub(line.text.size(), 0), "the line ends here, at a NUL byte").help =
          "remove the NUL byte";
    if (line.text.size() > keepalived_max_line)
      reports_.add(FindingId::long_line, line.sub(0, 1),
                   fmt::format("keepalived splits or ignores lines longer than {} characters", keepalived_max_line));
    const auto code = without_comment(line, source_);
    // A backslash at the end of a comment also continues a definition.
    continues_ = without_outer_blanks(line.text).ends_with('\\') || code.text.ends_with('\\');
    if (open_definition_) return continue_definition(code);
    statement(begins_definition(code) ? code : with_backslash_joined(code), depth);
  }

  /// Whether the line may be a definition, possibly after a conditional.
  static bool begins_definition(const Fragment &code) {
    return code.text.starts_with('$') || code.text.starts_with('@');
  }

  /// Outside a definition a trailing backslash does not continue the line. It is joined to the preceding word.
  Fragment with_backslash_joined(const Fragment &code) {
    if (!code.text.ends_with('\\')) return code;
    const auto word = trimmed(code.sub(0, code.text.size() - 1));
    if (word.text.size() + 1 == code.text.size()) return code;
    FragmentBuilder joined;
    joined.append(word);
    joined.append(code.sub(code.text.size() - 1));
    return std::move(joined).finish(source_);
  }

  // `$NAME=TEXT \` continues up to the first line without a trailing backslash.

  void begin_definition(const Parameters::Definition &definition) {
    definition_name_ = definition.name;
    definition_lines_.clear();
    open_definition_ = true;
    continue_definition(definition.text);
  }

  void continue_definition(const Fragment &line) {
    open_definition_ = continues_;
    const auto kept = line.text.ends_with('\\') ? trimmed(line.sub(0, line.text.size() - 1)) : line;
    if (!kept.text.empty() || definition_lines_.empty()) definition_lines_.push_back(kept);
    if (open_definition_) return;
    // The value of `$X= \` begins on the next line.
    if (definition_lines_.size() > 1 && definition_lines_.front().text.empty())
      definition_lines_.erase(definition_lines_.begin());
    parameters_.define(definition_name_, std::move(definition_lines_));
    definition_lines_.clear();
  }

  /// Processes one line and its expansions. `depth` counts the enclosing includes, repetitions and parameters.
  void statement(Fragment line, unsigned depth) {
    if (exceeds_limits(line, depth)) return;
    // The rest of the line is searched only once, however many statements it contains.
    bool substituted = false;
    bool may_repeat = true;
    while (!line.text.empty() && !stopped_) {
      if (line.text.front() == '@') {
        line = conditional(line);
        continue;
      }
      if (const auto definition = Parameters::definition(line)) return begin_definition(*definition);
      if (line.text.front() == '~' && std::exchange(may_repeat, false) && repetition_size(line.text))
        return repeat(line, depth);
      if (!std::exchange(substituted, true) && line.text.find('$') != std::string_view::npos) {
        auto next = parameters_.substitute(line);
        if (!next) return;
        if (next->changed) return expanded(*next, depth);
      }
      if (const auto include = read_include(line)) return include_files(*include, line, depth);
      line = emit_up_to_directive(line);
    }
  }

  /// Stops reading if a limit is exceeded.
  bool exceeds_limits(const Fragment &line, unsigned depth) {
    const auto &maximum = options_.limits;
    if (depth > max_depth)
      stop(line, fmt::format("includes, repetitions and parameters are nested more than {} deep", max_depth));
    else if (source_.lines().size() >= maximum.lines)
      stop(line, fmt::format("the configuration has more than {} statements and braces", maximum.lines));
    else if (source_.expansions().size() >= maximum.expansions)
      stop(line, fmt::format("parameters are used more than {} times", maximum.expansions));
    else if (rounds_ > maximum.expansions)
      stop(line, fmt::format("repetitions expand to more than {} iterations", maximum.expansions));
    else if (source_.kept_bytes() - file_bytes_ + repeated_bytes_ > maximum.bytes)
      stop(line, fmt::format("parameters and repetitions expand to more than {} MiB of text", maximum.bytes >> 20U));
    return stopped_;
  }

  void stop(const Fragment &line, std::string message) {
    if (std::exchange(stopped_, true)) return;
    diagnostics_.keep_only_next();
    reports_.add(FindingId::expansion_too_large, line, std::move(message)).help = "nothing is read from here on";
  }

  /// Processes a line that a parameter or a repetition generated.
  void generated(const Fragment &line, unsigned depth) {
    repeated_bytes_ += line.text.size();
    statement(line, depth + 1);
  }

  void expanded(const Substituted &result, unsigned depth) {
    generated(without_comment(result.line, source_), depth);
    for (const auto &line : result.rest) generated(without_comment(line, source_), depth);
  }

  /// Returns REST of `@ID REST`, or an empty fragment if the condition does not match this node's config id.
  Fragment conditional(const Fragment &line) {
    const bool negated = line.text.starts_with("@^");
    const auto id_at = std::size_t{negated ? 2U : 1U};
    const auto blank = std::ranges::find_if(line.text.substr(id_at), is_blank) - line.text.substr(id_at).begin();
    const auto id = line.text.substr(id_at, static_cast<std::size_t>(blank));
    if (id.ends_with('@') && id_at + id.size() == line.text.size())
      reports_.add(FindingId::unfilled_placeholder, line,
                   fmt::format("the placeholder `{}` was not filled in", line.text));
    const bool wanted = (id == options_.built_ins.config_id) != negated;
    return wanted ? trimmed(line.sub(id_at + id.size())) : Fragment{};
  }

  void repeat(const Fragment &line, unsigned depth) {
    const auto size = *repetition_size(line.text);
    const auto arguments = parameters_.substitute(line.sub(0, size));
    if (!arguments) return;
    const auto repetition = read_repetition(arguments->line.text);
    if (!repetition) {
      reports_.add(FindingId::bad_repetition, line.sub(0, size), repetition.error());
      return;
    }
    const auto body = trimmed(line.sub(size));
    rounds_ += repetition->rounds.size();
    if (exceeds_limits(line, depth)) return;
    for (const auto &round : repetition->rounds) {
      if (stopped_) return;
      for (std::size_t i = 0; i < round.size(); ++i) define_variable(repetition->variables[i], round[i], line);
      generated(body, depth);
    }
  }

  void define_variable(const std::string &name, const std::string &value, const Fragment &where) {
    Fragment text = where.sub(0, 1);
    text.text = source_.keep(value);
    parameters_.define(name, {text});
  }

  void include_files(const Include &include, const Fragment &line, unsigned depth) {
    const auto checks = checks_;
    IncludeProblems problems{include.checks | checks, line, reports_};
    if (include.quoted) problems.quoted();
    for (const auto &path : problems.matches(include, directory_, files_)) {
      if (stopped_) return;
      include_file(path, problems, line, depth);
      checks_ = checks;
    }
  }

  void include_file(const std::string &path, IncludeProblems &problems, const Fragment &line, unsigned depth) {
    const auto normal = [](const std::string &name) { return std::filesystem::path{name}.lexically_normal(); };
    const bool loop = std::ranges::find(open_files_, normal(path), normal) != open_files_.end();
    if (loop) return problems.loop(path);
    if (depth >= max_depth) return problems.too_deep(path, max_depth);
    auto text = files_.read(path);
    if (!text) return problems.unreadable(path, text.error());
    if (source_.files().size() >= max_files) return stop(line, fmt::format("more than {} files are read", max_files));
    if (file_bytes_ + text->size() > max_bytes)
      return stop(line, fmt::format("the files have more than {} MiB together", max_bytes >> 20U));
    open_files_.push_back(path);
    read_text(path, std::move(*text), line.position(), depth + 1);
    open_files_.pop_back();
  }

  /// Adds statements and braces; returns the rest of the line from the next directive on.
  Fragment emit_up_to_directive(const Fragment &line) {
    auto rest = line.text;
    const auto offset = [&] { return static_cast<std::size_t>(rest.data() - line.text.data()); };
    do {
      const auto brace = find_brace(rest);
      const auto size = brace == 0 ? 1 : std::min(brace, rest.size());
      emit(size == line.text.size() ? line : trimmed(line.sub(offset(), size)));
      rest = without_outer_blanks(rest.substr(size));
    } while (!rest.empty() && !stopped_ && !may_be_directive(rest));
    return rest.empty() ? Fragment{} : line.sub(offset(), rest.size());
  }

  void emit(const Fragment &part) {
    pieces_.assign(1, part.first);
    if (!part.more.empty()) pieces_.insert(pieces_.end(), part.more.begin(), part.more.end());
    source_.add_line(part.text, pieces_);
    report_unknown_parameter(part.text);
    report_placeholders(part.text);
    constexpr std::string_view include_check = "include_check";
    if (part.text.starts_with(include_check)) checks_ = include_checks(part.text, checks_);
    if (source_.lines().size() >= options_.limits.lines) exceeds_limits(part, 0);
  }

  /// Reports a `${NAME}` that remains after substitution, which means that it is undefined.
  void report_unknown_parameter(std::string_view text) {
    const auto begin = text.find("${");
    const auto end = begin == std::string_view::npos ? begin : text.find('}', begin);
    if (end == std::string_view::npos) return;
    const auto size = static_cast<std::uint32_t>(end + 1 - begin);
    const auto line = static_cast<std::uint32_t>(source_.lines().size() - 1);
    const auto use = text.substr(begin, size);
    const SourceSpan span{line, static_cast<std::uint32_t>(begin), size};
    // What follows the name may be a secret, as the default in ${PASSWORD:-sesame} is.
    const auto name = use.substr(2, use.find_first_of(" \t:-=?+/%#,^}", 2) - 2);
    const char next = use[2 + name.size()];
    if (next == '}' || is_blank(next))
      diagnostics_.add(FindingId::unknown_parameter, span, fmt::format("there is no parameter ${{{}}}", name),
                       fmt::format("define it above, in a line of its own: `${}=VALUE`", name));
    else
      diagnostics_.add(FindingId::unknown_parameter, span,
                       fmt::format("${{{}...}} is shell syntax that was not filled in", name),
                       "this file is a template; give keepalived the rendered file");
  }

  /// Reports unfilled template placeholders. Quoted ones are skipped: they may be meant for a called program.
  void report_placeholders(std::string_view text) {
    bool quoted = false;
    for (auto at = find_where(is_brace_or_quote, text); at != std::string_view::npos;
         at = find_where(is_brace_or_quote, text, at + 1)) {
      quoted ^= text[at] == '"' && (at == 0 || text[at - 1] != '\\');
      const auto size = quoted ? 0 : placeholder_size(text.substr(at));
      if (size == 0) continue;
      const SourceSpan span{static_cast<std::uint32_t>(source_.lines().size() - 1), static_cast<std::uint32_t>(at),
                            static_cast<std::uint32_t>(size)};
      auto &finding = diagnostics_.add(
          FindingId::unfilled_placeholder, span,
          fmt::format("the placeholder `{}` was not filled in", without_default(text.substr(at, size))),
          "this file is a template; give keepalived the rendered file");
      finding.about = text.substr(0, std::min(find_where(is_blank, text), text.size()));
      at += size - 1;
    }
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
  /// The total number of iterations of all repetitions.
  std::size_t rounds_ = 0;
  std::size_t repeated_bytes_ = 0;
  std::size_t file_bytes_ = 0;
  bool open_definition_ = false;
  bool continues_ = false;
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
