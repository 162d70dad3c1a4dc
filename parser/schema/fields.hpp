/// Binds rows to members of the model: `member<&VrrpInstance::priority>` is a Binding.
///
/// A path of several members reaches a nested one: `member<&VrrpInstance::notify, &NotifyScripts::notify_master>`.
#pragma once

#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "parser/grammar/quoting.hpp"
#include "parser/schema/schema.hpp"
#include "parser/schema/values.hpp"

namespace sempervivum::parser {

namespace detail {

template <class Class, class Member>
Class object_of(Member Class::*);

template <auto First, auto...>
struct FirstOf {
  using Object = decltype(object_of(First));
};

template <class T>
inline constexpr bool is_vector = false;
template <class T>
inline constexpr bool is_vector<std::vector<T>> = true;

template <auto First, auto... Rest, class Object>
auto &reach(Object &object) {
  if constexpr (sizeof...(Rest) == 0)
    return object.*First;
  else
    return reach<Rest...>(object.*First);
}

template <auto... Path>
auto &member_of(void *object) {
  return reach<Path...>(*static_cast<typename FirstOf<Path...>::Object *>(object));
}
template <auto... Path>
const auto &member_of(const void *object) {
  return reach<Path...>(*static_cast<const typename FirstOf<Path...>::Object *>(object));
}

template <auto... Path>
using TypeOf = std::decay_t<decltype(member_of<Path...>(std::declval<void *>()))>;

template <class Object>
void set_span(Object &object, SourceSpan span) {
  constexpr bool has_span = requires { object.span = span; };
  if constexpr (has_span) object.span = span;
}

template <auto... Path>
bool read_member(void *object, Arguments &arguments, ReadContext &reading) {
  return read_value(arguments, reading, member_of<Path...>(object));
}

template <auto... Path>
bool write_member(const void *object, const Keyword &keyword, std::string &out) {
  return write_value(member_of<Path...>(object), keyword.takes, out);
}

/// A word list: each statement or word adds one element.
template <auto... Path>
bool append_word(void *object, Arguments &arguments, ReadContext &) {
  const auto *word = arguments.take();
  if (!word) return false;
  using Element = typename TypeOf<Path...>::value_type;
  if constexpr (std::is_same_v<Element, std::string>)
    member_of<Path...>(object).emplace_back(word->text);
  else
    member_of<Path...>(object).push_back(Element{std::string{word->text}, word->span});
  return true;
}

template <auto... Path>
bool write_words(const void *object, const Keyword &, std::string &out) {
  const auto &list = member_of<Path...>(object);
  for (const auto &element : list) {
    if (!out.empty()) out += '\n';
    if constexpr (std::is_same_v<std::decay_t<decltype(element)>, std::string>)
      out += quote_word(element);
    else
      out += quote_word(element.name);
  }
  return !list.empty();
}

template <auto... Path>
void *open_member(void *parent, SourceSpan span) {
  auto &member = member_of<Path...>(parent);
  if constexpr (is_vector<TypeOf<Path...>>) {
    auto &made = member.emplace_back();
    set_span(made, span);
    return &made;
  } else if constexpr (is_optional<TypeOf<Path...>>) {
    if (!member) set_span(member.emplace(), span);
    return &*member;
  } else {
    set_span(member, span);
    return &member;
  }
}

template <auto... Path>
void discard_member(void *parent) {
  if constexpr (is_vector<TypeOf<Path...>>)
    member_of<Path...>(parent).pop_back();
  else if constexpr (is_optional<TypeOf<Path...>>)
    member_of<Path...>(parent).reset();
}

template <auto... Path>
void reserve_members(void *parent, std::size_t count) {
  auto &member = member_of<Path...>(parent);
  if constexpr (is_vector<TypeOf<Path...>>) member.reserve(member.size() + count);
}

template <auto... Path>
const void *member_at(const void *parent, std::size_t index) {
  const auto &member = member_of<Path...>(parent);
  if constexpr (is_vector<TypeOf<Path...>>)
    return index < member.size() ? &member[index] : nullptr;
  else if constexpr (is_optional<TypeOf<Path...>>)
    return index == 0 && member ? &*member : nullptr;
  else
    return index == 0 ? &member : nullptr;
}

}  // namespace detail

/// The member that a path leads to, in a row's object.
using detail::member_of;

/// A value in a member, or in a std::optional member.
template <auto... Path>
inline constexpr Binding member{&detail::read_member<Path...>, &detail::write_member<Path...>};

/// A number on a line of options that may have trailing text, like the value of a whole statement.
template <auto... Path>
inline constexpr Binding lenient_member{[](void *object, Arguments &arguments, ReadContext &reading) {
                                          auto lenient = reading;
                                          lenient.lenient = true;
                                          return detail::read_member<Path...>(object, arguments, lenient);
                                        },
                                        &detail::write_member<Path...>};

/// Words collected in a vector of strings or Named.
template <auto... Path>
inline constexpr Binding word_list{&detail::append_word<Path...>, &detail::write_words<Path...>};

/// Binds a block or item to a member. Its object is appended to a vector, created in an optional, or is the member
/// itself.
template <auto... Path>
inline constexpr ObjectBinding object{&detail::open_member<Path...>, &detail::discard_member<Path...>,
                                      &detail::member_at<Path...>, &detail::reserve_members<Path...>,
                                      detail::is_vector<detail::TypeOf<Path...>>};

/// The nested rows write directly to the parent object.
inline constexpr ObjectBinding parent_object{
    [](void *parent, SourceSpan) { return parent; },
    [](void *) {},
    [](const void *parent, std::size_t index) { return index == 0 ? parent : nullptr; },
    [](void *, std::size_t) {},
};

}  // namespace sempervivum::parser
