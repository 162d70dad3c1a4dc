/// Interprets the first bytes of a program, as the kernel and a shell do.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace sempervivum::base {

struct ScriptHeader {
  /// The number of bytes to read. The kernel reads 256, but a script may begin with long comments.
  static constexpr std::size_t size = 4096;

  enum class Format : std::uint8_t {
    /// The first line is `#!` and an interpreter.
    interpreted,
    /// A text without such a line. The kernel does not execute it, so a shell has to.
    plain,
    /// A text in UTF-16, which neither the kernel nor a shell reads.
    utf16,
    binary,
  };
  Format format = Format::binary;
  /// The program after `#!`, and the rest of that line. A carriage return stays a part of them.
  std::string interpreter{};
  std::string argument{};
  /// For `plain`: a line without a comment ends with CR LF, so the shell takes the CR for a part of a command.
  bool has_crlf = false;
};

/// `start` is the beginning of a file.
ScriptHeader parse_script_header(std::string_view start);

}  // namespace sempervivum::base
