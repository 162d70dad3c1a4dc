/// The parsers that the rules use besides X3's own. README.md explains the notation.
#pragma once

#include <boost/spirit/home/x3.hpp>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "parser/grammar/characters.hpp"
#include "parser/grammar/directives.hpp"
#include "parser/grammar/limits.hpp"

namespace sempervivum::parser::grammar::rules {

namespace x3 = boost::spirit::x3;

using x3::char_;
using x3::eoi;
using x3::lit;

/// The keys of the context: the node that field fills, and the depth that nested counts.
struct NodeKey;
struct DepthKey;

/// The base of a parser without an attribute.
template <class Derived>
struct Matcher : x3::parser<Derived> {
  using attribute_type = x3::unused_type;
  static constexpr bool has_attribute = false;
};

template <auto Member, class Subject>
struct FieldParser : Matcher<FieldParser<Member, Subject>> {
  // NOLINTNEXTLINE(performance-unnecessary-value-param): some of Spirit's parsers have no move constructor
  explicit FieldParser(Subject inner) : subject{std::move(inner)} {}

  bool parse(const char *&at, const char *end, const auto &context, auto &rule_value, auto & /*attribute*/) const {
    auto &member = x3::get<NodeKey>(context).*Member;
    using Type = std::remove_reference_t<decltype(member)>;
    constexpr bool is_flag = std::is_same_v<Type, bool>;
    constexpr bool is_text = std::is_same_v<Type, std::string_view>;
    constexpr bool is_list = std::is_same_v<Type, std::vector<std::string_view>>;
    constexpr bool is_count = std::is_same_v<Type, MatchCount>;
    if constexpr (is_flag || is_text || is_list || is_count) {
      const char *begin = at;
      if (!subject.parse(at, end, context, rule_value, x3::unused)) return false;
      if constexpr (is_flag) member = true;
      if constexpr (is_text) member = {begin, at};
      if constexpr (is_list) member.emplace_back(begin, at);
      if constexpr (is_count) ++member.value;
      return true;
    } else {
      return subject.parse(at, end, context, rule_value, member);
    }
  }

  Subject subject;
};

template <auto Member>
struct FieldDirective {
  auto operator[](const auto &subject) const {
    return FieldParser<Member, std::decay_t<decltype(x3::as_parser(subject))>>{x3::as_parser(subject)};
  }
};

/// field<&Node::member>[RULE] records a match in the node. A bool becomes true, a string_view receives the matched
/// text, a vector of them is extended by it, a MatchCount is incremented, and any other member receives the rule's
/// value. Backtracking does not undo this.
template <auto Member>
inline constexpr FieldDirective<Member> field;

struct RemainderParser : Matcher<RemainderParser> {
  bool parse(const char *&at, const char *end, const auto & /*context*/, auto & /*rule_value*/,
             auto & /*attribute*/) const {
    at = end;
    return true;
  }
};

/// Matches all remaining text, as `*char_` does, but in constant time.
inline constexpr RemainderParser remainder;

struct ContainsParser : Matcher<ContainsParser> {
  constexpr explicit ContainsParser(char byte) : wanted{byte} {}

  bool parse(const char *&at, const char *end, const auto & /*context*/, auto & /*rule_value*/,
             auto & /*attribute*/) const {
    return std::string_view{at, end}.contains(wanted);
  }

  char wanted;
};

/// Looks ahead for a byte, as `&x3::seek[byte]` does, but many times faster. The rules that search every line for
/// something rare begin with it.
constexpr ContainsParser contains(char byte) { return ContainsParser{byte}; }

struct EnclosedParser : Matcher<EnclosedParser> {
  constexpr EnclosedParser(std::string_view opening, std::string_view closing) : open{opening}, close{closing} {}

  bool parse(const char *&at, const char *end, const auto & /*context*/, auto & /*rule_value*/,
             auto & /*attribute*/) const {
    const auto text = std::string_view{at, end}.substr(0, max_enclosed_size);
    if (text.empty() || text.front() != open.front() || !text.starts_with(open)) return false;
    const auto found = text.find(close, open.size());
    if (found == text.npos) return false;
    at += found + close.size();
    return true;
  }

  std::string_view open;
  std::string_view close;
};

/// Matches `open` and all text up to and including the first `close`, if that is at most max_enclosed_size bytes.
constexpr EnclosedParser enclosed(std::string_view open, std::string_view close) { return {open, close}; }

template <class Subject>
struct NestedParser : x3::unary_parser<Subject, NestedParser<Subject>> {
  using x3::unary_parser<Subject, NestedParser>::unary_parser;
  static constexpr bool is_pass_through_unary = true;
  static constexpr bool handles_container = Subject::handles_container;

  template <class Iterator>
  bool parse(Iterator &at, const Iterator &end, const auto &context, auto &rule_value, auto &attribute) const {
    auto &depth = x3::get<DepthKey>(context);
    if (depth == max_nesting) return false;
    ++depth;
    const bool matched = this->subject.parse(at, end, context, rule_value, attribute);
    --depth;
    return matched;
  }
};

struct NestedDirective {
  template <class Subject>
  NestedParser<Subject> operator[](const Subject &subject) const {
    return {subject};
  }
};

/// nested[RULE] fails inside max_nesting others. Every recursion passes through it, so no input exhausts the stack.
inline constexpr NestedDirective nested;

/// Matches a rule at the beginning of the text, and returns the node that its fields have filled.
template <class Node>
std::optional<Node> match(const auto &rule, std::string_view text) {
  std::optional<Node> node{Node{}};
  unsigned depth = 0;
  const auto with_depth = x3::make_context<DepthKey>(depth);
  const char *at = text.data();
  const char *const end = at + text.size();
  if (!rule.parse(at, end, x3::make_context<NodeKey>(*node, with_depth), x3::unused, x3::unused)) node.reset();
  return node;
}

// Characters that all rules share.

const auto blank = char_(blank_characters);
const auto non_blank = ~blank;

}  // namespace sempervivum::parser::grammar::rules
