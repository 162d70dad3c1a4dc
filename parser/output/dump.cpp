#include "parser/output/dump.hpp"

#include <ranges>

#include "base/format.hpp"
#include "parser/output/json.hpp"
#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

namespace {

/// Aliases are not dumped.
bool is_written(const Keyword &row) { return row.alias_of.empty(); }

/// Writes a row's value to `text`, and returns whether it has one.
bool value_of(const Keyword &row, const void *object, std::string &text) {
  text.clear();
  return row.fills.write(object, row, text);
}

/// Splits the value of a repeatable keyword, which has one line for each occurrence.
std::vector<std::string_view> lines_of(std::string_view text) {
  // A keyword without a value still has its line, but split() yields nothing for an empty text.
  if (text.empty()) return {text};
  std::vector<std::string_view> lines;
  for (const auto line : std::views::split(text, '\n')) lines.emplace_back(line);
  return lines;
}

class TextDump {
 public:
  explicit TextDump(const Conceal &conceal) : conceal_{conceal} {}

  std::string take() { return std::move(out_); }

  void block(const KeywordTable &table, const void *object) {
    for (const auto &row : table.rows)
      if (is_written(row) && !row.positional) statement(row, object);
  }

 private:
  bool shown_value(const Keyword &row, const void *object, std::string &text) const {
    if (!value_of(row, object, text)) return false;
    if (conceal_) text = conceal_value(row, text, conceal_);
    return true;
  }

  void statement(const Keyword &row, const void *object) {
    switch (row.shape) {
      case Shape::value: return value(row, object);
      case Shape::options: return options(row, object);
      case Shape::block: return nested(row, object);
      case Shape::items: return items(row, object);
      case Shape::words: return words(row, object);
    }
  }

  void put(std::string_view text) {
    out_.append(depth_ * 2, ' ');
    // A lone backslash at the end of a line would be joined to the word before it.
    if (text.ends_with(" \\"))
      (out_ += text.substr(0, text.size() - 1)) += R"("\")";
    else
      out_ += text;
    out_ += '\n';
  }

  void value(const Keyword &row, const void *object) {
    std::string text;
    if (!shown_value(row, object, text)) return;
    for (const auto one : lines_of(text))
      put(one.empty() ? std::string{row.name} : base::format("{} {}", row.name, one));
  }

  /// Returns the values and options of a line, without the keyword.
  std::string line(const KeywordTable &table, const void *object) const {
    std::string out;
    const auto add = [&out](std::string_view text) {
      if (!out.empty() && !text.empty()) out += ' ';
      out += text;
    };
    std::string text;
    for (const auto &row : table.rows) {
      if (!is_written(row)) continue;
      if (row.shape == Shape::options) {
        for (std::size_t i = 0; const auto *inner = row.opens.at(object, i); ++i) {
          add(row.name);
          add(line(*row.inside, inner));
        }
      } else if (row.shape == Shape::value && shown_value(row, object, text)) {
        if (!row.positional && !row.fallback) add(row.name);
        add(text);
      }
    }
    return out;
  }

  /// Returns the positional values after a block's keyword.
  std::string header(const KeywordTable &table, const void *object) const {
    std::string out;
    std::string text;
    for (const auto &row : table.rows) {
      if (!row.positional) break;
      if (shown_value(row, object, text)) (out += ' ') += text;
    }
    return out;
  }

  void options(const Keyword &row, const void *object) {
    for (std::size_t i = 0; const auto *inner = row.opens.at(object, i); ++i) {
      const auto text = line(*row.inside, inner);
      const bool fills_parent = inner == object;
      if (text.empty() && (fills_parent || row.inside->rows.front().positional)) continue;
      put(text.empty() ? std::string{row.name} : base::format("{} {}", row.name, text));
    }
  }

  void nested(const Keyword &row, const void *object) {
    for (std::size_t i = 0; const auto *inner = row.opens.at(object, i); ++i) {
      put(base::format("{}{} {{", row.name, header(*row.inside, inner)));
      ++depth_;
      block(*row.inside, inner);
      --depth_;
      put("}");
    }
  }

  void items(const Keyword &row, const void *object) {
    if (!row.opens.at(object, 0)) return;
    if (!row.fallback) put(base::format("{} {{", row.name));
    depth_ += !row.fallback;
    for (std::size_t i = 0; const auto *item = row.opens.at(object, i); ++i) put(line(*row.inside, item));
    depth_ -= !row.fallback;
    if (!row.fallback) put("}");
  }

  void words(const Keyword &row, const void *object) {
    std::string text;
    if (!shown_value(row, object, text)) return;
    put(base::format("{} {{", row.name));
    ++depth_;
    for (const auto one : lines_of(text)) put(one);
    --depth_;
    put("}");
  }

  const Conceal &conceal_;
  std::string out_;
  std::size_t depth_ = 0;
};

class JsonDump {
 public:
  std::string take() { return json_.take(); }

  void object(const KeywordTable &table, const void *from) {
    json_.begin_object();
    members(table, from);
    json_.end_object();
  }

 private:
  void members(const KeywordTable &table, const void *from) {
    std::string text;
    for (const auto &row : table.rows) {
      if (!is_written(row)) continue;
      if (row.inside)
        inner(row, from);
      else if (value_of(row, from, text))
        value(row, text);
    }
  }

  void value(const Keyword &row, std::string_view text) {
    using Kind = Argument::Kind;
    json_.key(row.name);
    const bool numeric = row.takes.kind == Kind::integer || row.takes.kind == Kind::decimal;
    const bool number = numeric && !text.empty() && text.find_first_not_of("0123456789.-") == std::string_view::npos;
    if (row.takes.kind == Kind::none || row.takes.kind == Kind::boolean)
      json_.boolean(text != "false");
    else if (number)
      json_.raw(text);
    else if (row.shape == Shape::words)
      list(text);
    else
      json_.string(text);
  }

  void list(std::string_view text) {
    json_.begin_array();
    for (const auto one : lines_of(text)) json_.string(one);
    json_.end_array();
  }

  void inner(const Keyword &row, const void *from) {
    const auto *first = row.opens.at(from, 0);
    if (!first) return;
    if (first == from) {
      // Programs read these values from the enclosing object. A line such as smtp_server has its own key besides.
      members(*row.inside, from);
      if (std::string text; row.shape != Shape::options || !value_of(row.inside->rows.front(), from, text)) return;
    }
    const bool several = row.opens.repeats;
    json_.key(row.name);
    if (several) json_.begin_array();
    for (std::size_t i = 0; const auto *one = row.opens.at(from, i); ++i) object(*row.inside, one);
    if (several) json_.end_array();
  }

  JsonWriter json_;
};

}  // namespace

std::string dump_text(const Config &config, const Conceal &conceal) {
  TextDump dump{conceal};
  dump.block(root_table, &config);
  return dump.take();
}

std::string dump_json(const Config &config) {
  JsonDump dump;
  dump.object(root_table, &config);
  return dump.take();
}

}  // namespace sempervivum::parser
