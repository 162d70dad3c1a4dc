#include "daemon/scripts/interpreter.hpp"

#include <algorithm>
#include <cerrno>
#include <string_view>
#include <utility>

#include "base/denial.hpp"
#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/script.hpp"

namespace sempervivum::daemon {
namespace {

using Interpreter = parser::InterpreterFacts;

/// Any other error leaves it unknown whether the file exists.
bool is_absent(const SystemView &system, const std::string &path) {
  const auto resolved = system.real_path(path);
  return !resolved && base::is_missing(resolved.error());
}

/// The daemon's working directory is usually the root, and that of `--check` is not.
bool is_absent_anywhere(const SystemView &system, const std::string &path) {
  return is_absent(system, path) && (path.starts_with('/') || is_absent(system, "/" + path));
}

/// Returns the program that the line `#!/usr/bin/env PROGRAM` names, or an empty string for any other line.
std::string program_behind_env(const base::ScriptHeader &header) {
  const auto &argument = header.argument;
  const bool is_one_name = !argument.starts_with('-') && argument.find_first_of(" \t=/") == std::string::npos;
  return header.interpreter.ends_with("/env") && is_one_name ? argument : std::string{};
}

bool is_absent_from_path(const SystemView &system, const std::string &name) {
  const auto lacks = [&](const std::string &directory) { return is_absent(system, directory + "/" + name); };
  return std::ranges::all_of(system.search_path(), lacks);
}

Interpreter unusable_text(std::string reason) { return {Interpreter::Kind::wrong_text_format, std::move(reason)}; }

Interpreter missing_interpreter(std::string_view name, std::string_view what) {
  if (name.ends_with('\r')) {
    name.remove_suffix(1);
    return unusable_text(
        base::format("it has CR LF line ends, so its interpreter {} is not found", base::for_terminal(name)));
  }
  return {Interpreter::Kind::missing, base::format("its interpreter {} {}", base::for_terminal(name), what)};
}

}  // namespace

Interpreter find_interpreter(const SystemView &system, const std::string &path) {
  using Format = base::ScriptHeader::Format;
  const auto header = system.script_header(path);
  if (!header || header->format == Format::binary) return {};
  if (header->format == Format::utf16) return unusable_text("it is saved as UTF-16, which no interpreter reads");
  if (header->format == Format::plain && header->has_crlf)
    return unusable_text("it has no #! line, and CR LF line ends, which the shell does not understand");
  if (header->format == Format::plain) return {.kind = Interpreter::Kind::unnamed};
  if (is_absent_anywhere(system, header->interpreter))
    return missing_interpreter(header->interpreter, "does not exist");
  if (const auto program = program_behind_env(*header); !program.empty() && is_absent_from_path(system, program))
    return missing_interpreter(program, "is not in PATH");
  return {};
}

bool shell_lacks_connections(const SystemView &system) {
  const auto shell = system.real_path(base::fallback_shell);
  if (!shell) return false;
  const auto name = shell->substr(shell->rfind('/') + 1);
  return name != "sh" && !name.starts_with("bash") && !name.starts_with("ksh");
}

}  // namespace sempervivum::daemon
