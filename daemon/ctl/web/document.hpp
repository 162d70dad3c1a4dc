/// The HTML document around the page that `keepalivedctl metrics --listen` serves at `/`. Pure.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>

#include "base/format.hpp"
#include "daemon/api/http_server.hpp"

namespace sempervivum::ctl::web {

inline constexpr int refresh_seconds = 5;

/// Returns HTML text, or an attribute value without its double quotes. Control characters, characters that reverse the
/// direction of text and bytes that are not UTF-8 are spelt `\xNN`, as in a terminal.
std::string for_html(std::string_view text);

/// Markup must be a constant, and every text that is put into it passes through for_html().
class Document {
  template <class Value>
  using Escaped = std::conditional_t<std::is_integral_v<Value>, Value, std::string>;

 public:
  /// Writes the head, with the style sheet and the order to refresh.
  explicit Document(std::string_view title);

  /// Appends `markup`, with a text or an integer in the place of each {}.
  template <class... Values>
  void add(base::FormatString<Escaped<Values>...> markup, const Values &...values) {
    html_ += base::format(markup, escaped(values)...);
  }

  /// Ends the document. The headers of the answer forbid scripts, frames and outside files.
  daemon::HttpAnswer finish(unsigned status) &&;

 private:
  template <class Value>
  static Escaped<Value> escaped(const Value &value) {
    if constexpr (std::is_integral_v<Value>)
      return value;
    else
      return for_html(value);
  }

  std::string html_;
};

}  // namespace sempervivum::ctl::web
