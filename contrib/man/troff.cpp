#include "troff.hpp"

namespace sempervivum::manual {

namespace {

std::string_view escaped(const char &c) {
  switch (c) {
    case '\\': return "\\e";
    case '-': return "\\-";
    case '\'': return "\\(aq";
    case '^': return "\\(ha";
    case '~': return "\\(ti";
    case '`': return "\\(ga";
    default: return {&c, 1};
  }
}

}  // namespace

std::string troff(std::string_view text) {
  std::string out;
  bool begins = true;
  for (const char &c : text) {
    if (begins && c == '.') out += "\\&";
    out += escaped(c);
    begins = c == '\n';
  }
  return out;
}

std::string troff_argument(std::string_view text) {
  std::string out{'"'};
  for (const char &c : text) out += c == '"' ? std::string_view{"\\(dq"} : escaped(c);
  return out += '"';
}

}  // namespace sempervivum::manual
