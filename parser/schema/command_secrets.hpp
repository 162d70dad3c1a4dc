/// Decides which words of a command line cannot be a secret. Every other word is masked.
///
/// The arguments of an unknown program may be anything, so only its plain options and the shell's operators are public.
/// The names, numbers and paths given to programs that take no credentials, such as pidof and systemctl, are public
/// too.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sempervivum::parser {

/// Returns the last component of a program's path.
std::string_view program_name(std::string_view path);

/// Whether the word is `NAME=VALUE`, which only a shell or env(1) takes for a variable.
bool is_assignment(std::string_view word);

/// Returns the first word of a command for a message that no such program runs. An assignment, a URL, a list or a whole
/// command line may stand there, so the word is cut after its first `=`, `:`, `,` or blank of any kind:
/// "PGPASSWORD=...", "/usr/bin/curl ...".
std::string masked_program(std::string_view word);

/// "|", "&&", "2>&1", ">/dev/null".
bool is_shell_operator(std::string_view word);

/// Reads the words of one command line in order, beginning with the program.
class CommandWords {
 public:
  /// What the program of the current command takes as arguments.
  enum class Program : std::uint8_t {
    unknown,
    names,    // names of processes, services and hosts, and numbers
    listing,  // the same, and its output has no secrets that a filter could search for
    filter,   // grep
    files,    // paths and numbers
    web,      // URLs, which may have secrets in every part
    shell,
    wrapper,  // another command follows
  };

  /// Consumes the next word and returns whether it may be shown. A word with blanks is public only as the script of a
  /// shell, and only if all its words are.
  bool is_public(std::string_view word);
  /// Whether the next word begins the script of `sh -c`.
  bool expects_script() const { return program_ == Program::shell && previous_ == "-c"; }
  /// Treats the remaining arguments of the current command as those of an unknown program.
  void forget_program();

 private:
  bool classify(std::string_view word);
  bool is_public_program(std::string_view word);
  bool is_public_argument(std::string_view word) const;
  static bool is_public_script(std::string_view script);

  Program program_ = Program::wrapper;
  /// Refers to the caller's text, which must outlive the next call.
  std::string_view previous_;
  bool is_first_ = true;
  bool reads_listing_ = false;
};

}  // namespace sempervivum::parser
