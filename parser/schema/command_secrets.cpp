#include "parser/schema/command_secrets.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "base/address.hpp"
#include "parser/findings/invisible.hpp"
#include "parser/grammar/characters.hpp"

namespace sempervivum::parser {

namespace {

using ProgramKind = CommandWords::Program;

ProgramKind kind_of_program(std::string_view path) {
  using enum CommandWords::Program;
  constexpr auto programs = std::to_array<std::pair<std::string_view, ProgramKind>>({
      {"pidof", names},   {"pkill", names},      {"killall", names},   {"kill", names},       {"systemctl", names},
      {"service", names}, {"rc-service", names}, {"ping", names},      {"ping6", names},      {"fping", names},
      {"arping", names},  {"nc", names},         {"ncat", names},      {"mountpoint", names}, {"pgrep", listing},
      {"ps", listing},    {"ss", listing},       {"netstat", listing}, {"grep", filter},      {"egrep", filter},
      {"exit", files},    {"sleep", files},      {"test", files},      {"[", files},          {"cat", files},
      {"ls", files},      {"touch", files},      {"rm", files},        {"wc", files},         {"curl", web},
      {"wget", web},      {"sh", shell},         {"bash", shell},      {"dash", shell},       {"sudo", wrapper},
      {"env", wrapper},   {"exec", wrapper},     {"timeout", wrapper}, {"!", wrapper},
  });
  const auto found = std::ranges::find(programs, program_name(path), &decltype(programs)::value_type::first);
  return found == programs.end() ? unknown : found->second;
}

bool has_only(std::string_view word, std::string_view characters) {
  return word.find_first_not_of(characters) == word.npos;
}

/// "-c" and "--verbose", but not "-psesame" or "--key=sesame".
bool is_plain_option(std::string_view word) {
  if (word.size() == 2 && word.front() == '-') return true;
  return word.starts_with("--") && has_only(word, "abcdefghijklmnopqrstuvwxyz-");
}

/// Whether the word after this option is commonly a credential or a header.
bool introduces_secret(std::string_view option) {
  constexpr auto parts = std::to_array<std::string_view>({"pass", "token", "secret", "key", "auth", "user", "header"});
  if (option == "-p" || option == "-a" || option == "-u" || option == "-H") return true;
  return option.starts_with("--") &&
         std::ranges::any_of(parts, [=](std::string_view part) { return option.contains(part); });
}

/// A name, an address or a path. It has no `=`, `:` or `@`, which assignments and credentials have.
bool is_plain_name(std::string_view word) {
  return has_only(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._/-");
}

bool is_plain_path(std::string_view word) { return word.starts_with('/') && is_plain_name(word); }

/// An exit status, a count or a timeout.
bool is_small_number(std::string_view word) { return word.size() <= 3 && has_only(word, "0123456789."); }

/// A URL of this host without user and query, whose path has only short words. Other URLs may be web hooks.
bool is_local_url(std::string_view word) {
  constexpr std::size_t max_path = 20;
  for (const std::string_view scheme : {"http://", "https://"})
    if (word.starts_with(scheme)) word.remove_prefix(scheme.size());
  const auto authority = word.substr(0, word.find('/'));
  const auto host = authority.substr(0, authority.find(':'));
  const auto path = word.substr(authority.size());
  const auto address = base::IpAddress::parse(host);
  return (host == "localhost" || (address && address->is_loopback())) &&
         has_only(authority.substr(host.size()), ":0123456789") && path.size() <= max_path &&
         has_only(path, "abcdefghijklmnopqrstuvwxyz._/-");
}

bool is_bare_redirection(std::string_view word) { return word.ends_with('>') || word == "<" || word == ">&"; }

/// ">/run/state", "</dev/tcp/127.0.0.1/80".
bool is_redirection_to_path(std::string_view word) {
  const auto arrow = word.substr(0, word.find('/'));
  return is_shell_operator(arrow) && is_bare_redirection(arrow) && is_plain_path(word.substr(arrow.size()));
}

bool separates_commands(std::string_view word) { return has_only(word, "|&;"); }

}  // namespace

std::string_view program_name(std::string_view path) { return path.substr(path.rfind('/') + 1); }

bool is_assignment(std::string_view word) {
  const auto name = word.substr(0, word.find('='));
  return !name.empty() && name.size() < word.size() && is_plain_name(name) && !name.contains('/');
}

std::string masked_program(std::string_view word) {
  const auto visible = visible_text(word);
  const auto end = find_where([](char c) { return c == '=' || c == ':' || c == ',' || is_blank(c); }, visible);
  return end == word.npos || end + 1 == visible.size() ? std::string{word} : visible.substr(0, end + 1) + "...";
}

bool is_shell_operator(std::string_view word) {
  constexpr std::string_view null_device = "/dev/null";
  constexpr std::size_t max_length = 4;
  if (word.ends_with(null_device)) word.remove_suffix(null_device.size());
  return word.size() <= max_length && has_only(word, "<>|&;12") && word.find_first_of("<>|&;") != word.npos;
}

bool CommandWords::is_public(std::string_view word) {
  const bool shown = classify(word);
  previous_ = word;
  is_first_ = false;
  return shown;
}

void CommandWords::forget_program() { program_ = Program::unknown; }

bool CommandWords::classify(std::string_view word) {
  if (word.empty()) return false;
  if (expects_script()) {
    if (find_where(is_blank, word) == word.npos) return is_public_program(word);
    forget_program();
    return is_public_script(word);
  }
  if (is_shell_operator(word)) {
    if (!separates_commands(word)) return true;
    reads_listing_ = word == "|" && program_ == Program::listing;
    program_ = Program::wrapper;
    return true;
  }
  if (is_plain_option(word) || word == "/dev/null") return true;
  if (introduces_secret(previous_)) return false;
  if (is_redirection_to_path(word)) return true;
  if (is_shell_operator(previous_) && is_bare_redirection(previous_)) return is_plain_path(word);
  if (program_ == Program::wrapper) return (!is_first_ && is_small_number(word)) || is_public_program(word);
  if (program_ == Program::shell) return is_public_program(word);
  const bool ends_command = word.ends_with(';');
  const bool shown = is_public_argument(word.substr(0, word.size() - (ends_command ? 1 : 0)));
  if (ends_command)
    program_ = Program::wrapper;
  else if (word.find_first_of("|&;`(") != word.npos)
    forget_program();  // another command begins within the word
  return shown;
}

/// The first word is the name of a file, unless it is an assignment such as `MYSQL_PWD=sesame`, a URL or a list.
bool CommandWords::is_public_program(std::string_view word) {
  if (word.contains('=')) {
    program_ = Program::wrapper;
    return false;
  }
  program_ = is_first_ || is_plain_name(word) || word.size() == 1 ? kind_of_program(word) : Program::unknown;
  if (program_ == Program::filter) program_ = reads_listing_ ? Program::listing : Program::unknown;
  const bool is_known = word == program_name(word) && kind_of_program(word) != Program::unknown;
  return (is_first_ && masked_program(word) == word) || is_known || is_plain_path(word) || is_redirection_to_path(word);
}

bool CommandWords::is_public_argument(std::string_view word) const {
  switch (program_) {
    case Program::names:
    case Program::listing: return is_plain_name(word) && !word.starts_with("-p");
    case Program::files: return is_plain_path(word) || is_small_number(word) || word == "]" || word == "!";
    case Program::web:
      return is_local_url(word) || is_small_number(word) || (word.starts_with('-') && has_only(word, "-sSfILkqv"));
    case Program::unknown:
    case Program::filter:
    case Program::shell:
    case Program::wrapper: break;
  }
  return false;
}

bool CommandWords::is_public_script(std::string_view script) {
  CommandWords inner;
  inner.is_first_ = false;
  for (auto at = find_where(std::not_fn(is_blank), script); at != script.npos;
       at = find_where(std::not_fn(is_blank), script, at)) {
    const auto word = script.substr(at, find_where(is_blank, script, at) - at);
    if (!inner.is_public(word)) return false;
    at += word.size();
  }
  return true;
}

}  // namespace sempervivum::parser
