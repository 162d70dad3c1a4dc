/// Builds the text of a dump from indented `NAME = value` lines.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/format.hpp"

namespace sempervivum::vrrp {

/// The log (--dump-conf) gets the configuration only, and a file gets the state too.
enum class DumpTarget : std::uint8_t { file, log };

class DumpPage {
 public:
  explicit DumpPage(DumpTarget target = DumpTarget::file) : target_{target} {}

  bool shows_state() const { return target_ == DumpTarget::file; }
  void section(std::string_view title) { line("------< {} >------", title); }

  template <class... Args>
  void line(base::FormatString<Args...> format, Args &&...args) {
    text_ += base::format(format, std::forward<Args>(args)...);
    text_ += '\n';
  }
  /// Writes a line only if the optional has a value.
  template <class Value>
  void given(std::string_view name, const Value &value) {
    if (value) line("{} = {}", name, *value);
  }

  std::string take() { return std::move(text_); }

 private:
  DumpTarget target_;
  std::string text_;
};

inline const char *yes_no(bool value) { return value ? "yes" : "no"; }
inline const char *true_false(bool value) { return value ? "true" : "false"; }
inline const char *enabled(bool value) { return value ? "enabled" : "disabled"; }

}  // namespace sempervivum::vrrp
