#include "parser/output/json.hpp"

#include <utility>

#include "base/escape.hpp"

namespace sempervivum::parser {

void JsonWriter::separate() {
  if (std::exchange(after_key_, false)) return;
  if (filled_.empty()) return;
  if (filled_.back()) out_ += ',';
  filled_.back() = true;
  begin_line();
}

void JsonWriter::begin_line() {
  if (!indents_) return;
  out_ += '\n';
  out_.append(filled_.size() * 2, ' ');
}

JsonWriter &JsonWriter::open(char bracket) {
  separate();
  out_ += bracket;
  filled_.push_back(false);
  return *this;
}

JsonWriter &JsonWriter::close(char bracket) {
  const bool filled = filled_.back();
  filled_.pop_back();
  if (filled) begin_line();
  out_ += bracket;
  return *this;
}

JsonWriter &JsonWriter::key(std::string_view name) {
  string(name);
  out_ += indents_ ? ": " : ":";
  after_key_ = true;
  return *this;
}

JsonWriter &JsonWriter::string(std::string_view value) {
  separate();
  out_ += '"';
  out_ += base::for_json(value);
  out_ += '"';
  return *this;
}

JsonWriter &JsonWriter::raw(std::string_view value) {
  separate();
  out_ += value;
  return *this;
}

std::string JsonWriter::take() {
  out_ += '\n';
  return std::exchange(out_, {});
}

}  // namespace sempervivum::parser
