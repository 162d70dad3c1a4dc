/// The places that several tables share, and the names tables use.
#pragma once

#include <algorithm>
#include <array>

#include "parser/model/model.hpp"
#include "parser/schema/fields.hpp"
#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

extern const Place global_place;
extern const Place instance_place;
extern const Place script_place;
extern const Place sync_group_place;
extern const Place track_group_place;
extern const Place track_file_place;
extern const Place track_process_place;
extern const Place garp_group_place;

// Lines.
extern const Place virtual_address_place;
extern const Place static_address_place;
extern const Place track_interface_line;
extern const Place track_script_line;
extern const Place track_file_line;
extern const Place track_process_line;
extern const Place track_bfd_line;
extern const Place unicast_peer_line;
extern const Place interface_delay_line;
extern const Place linkbeat_line;
extern const Place extra_interfaces_line;
extern const Place default_extra_interfaces_line;
extern const Place smtp_server_line;
extern const Place fifo_line;
extern const Place timeouts_line;
extern const Place sync_line;
extern const Place rx_line;
extern const Place vmac_line;
extern const Place ipvlan_line;
extern const Place hmac_place;
extern const Place route_line;
extern const Place static_route_line;
extern const Place rule_line;
extern const Place static_rule_line;

extern const Place bfd_place;
extern const Place ssl_place;
extern const Place virtual_server_place;
extern const Place virtual_server_group_place;

// The checks of a real server.
extern const Place misc_place;
extern const Place smtp_place;
extern const Place tcp_place;
extern const Place ping_place;
extern const Place udp_place;
extern const Place http_place;
extern const Place ssl_get_place;
extern const Place dns_place;
extern const Place file_place;
extern const Place bfd_check_place;

/// A keyword that stands alone.
constexpr Keyword flag(std::string_view name, Binding fills, std::string_view help) {
  return {.name = name, .takes = nothing(), .fills = fills, .help = help};
}

/// A keyword with one value.
constexpr Keyword value(std::string_view name, Argument takes, Binding fills, std::string_view help,
                        std::string_view otherwise = {}, std::string_view since = "2.2.7") {
  return {.name = name, .takes = takes, .fills = fills, .help = help, .otherwise = otherwise, .since = since};
}

/// A keyword with options on its line.
constexpr Keyword options(std::string_view name, Opening opens, const Place &inside, std::string_view help) {
  return {.name = name, .shape = Shape::options, .opens = opens, .inside = &inside, .help = help};
}

/// A keyword with other keywords in braces.
constexpr Keyword block(std::string_view name, Opening opens, const Place &inside, std::string_view help) {
  return {.name = name, .shape = Shape::block, .opens = opens, .inside = &inside, .help = help};
}

/// A keyword with a list in braces, one item a line.
constexpr Keyword items(std::string_view name, Opening opens, const Place &inside, std::string_view help) {
  return {.name = name, .shape = Shape::items, .opens = opens, .inside = &inside, .help = help};
}

/// A keyword with a list in braces, where every word is an item.
constexpr Keyword word_items(std::string_view name, std::string_view shown, Binding fills, std::string_view help) {
  return {.name = name, .shape = Shape::words, .takes = words(shown), .fills = fills, .help = help};
}

// What else schema.hpp says of a row.

constexpr Keyword with(bool Keyword::*property, Keyword row) {
  row.*property = true;
  return row;
}
constexpr Keyword positional(Keyword row) { return with(&Keyword::positional, row); }
constexpr Keyword fallback(Keyword row) { return with(&Keyword::fallback, row); }
constexpr Keyword vital(Keyword row) { return with(&Keyword::vital, row); }
constexpr Keyword no_extra_words(Keyword row) { return with(&Keyword::no_extra_words, row); }
constexpr Keyword stands_last(Keyword row) { return with(&Keyword::stands_last, row); }
constexpr Keyword unique(Keyword row) { return with(&Keyword::unique, row); }
constexpr Keyword wanting(Keyword row) { return with(&Keyword::wants_items, row); }
constexpr Keyword deprecated(Keyword row) { return with(&Keyword::deprecated, row); }
constexpr Keyword discouraged(Keyword row) { return with(&Keyword::discouraged, row); }
/// Without its value the statement is only dropped.
constexpr Keyword mild(Keyword row) { return with(&Keyword::mild, row); }
/// The incumbent goes on without a word when its value is wrong or missing.
constexpr Keyword silent(Keyword row) { return with(&Keyword::silent, row); }

constexpr Keyword secret(Keyword row, Secret what = Secret::value) {
  row.secret = what;
  return row;
}

constexpr Keyword since(std::string_view version, Keyword row) {
  row.since = version;
  return row;
}
/// keepalived passes it over, with a message.
constexpr Keyword ours(Keyword row) { return since({}, row); }

/// A second one is reported and passed over.
constexpr Keyword once(Keyword row) {
  row.repeated = Repeated::first_kept;
  return row;
}

/// The last one is reported and used.
constexpr Keyword last(Keyword row) {
  row.repeated = Repeated::last_reported;
  return row;
}

/// The row, read and kept, and there is nothing to do for it.
constexpr Keyword needless(Keyword row, std::string_view why) {
  row.needless = why;
  return row;
}

// Rows that several tables have.

/// A positional NAME that fills `name`.
template <class Object>
constexpr Keyword name_row(std::string_view help, std::int64_t longest = INT64_MAX) {
  return positional(value("NAME", word("NAME", longest), member<&Object::name>, help));
}

/// A command that is run when something happens.
constexpr Keyword notify_row(std::string_view name, Binding fills, std::string_view help) {
  return once(value(name, command_as(), fills, help));
}

/// A word alone that sets a member to one value.
template <auto Member, auto Value>
constexpr Keyword mark(std::string_view name, std::string_view help) {
  return flag(name,
              {[](void *object, Arguments &, Reading &) {
                 member_of<Member>(object) = Value;
                 return true;
               },
               [](const void *object, const Keyword &, std::string &) { return member_of<Member>(object) == Value; }},
              help);
}

// Values that several tables read in a way of their own.

/// What another row writes.
inline bool unwritten(const void *, const Keyword &, std::string &) { return false; }

/// `Alone` is what the keyword means without a value.
template <auto Member, auto Alone>
constexpr Binding or_alone{[](void *object, Arguments &arguments, Reading &reading) {
                             if (!arguments.empty()) return member<Member>.read(object, arguments, reading);
                             member_of<Member>(object) = Alone;
                             return true;
                           },
                           member<Member>.write};

/// For checks that come later, `Span` says where the value stands. `Outer` leads to the struct that has both.
template <auto Member, auto Span, auto... Outer>
constexpr Binding placed{[](void *object, Arguments &arguments, Reading &reading) {
                           if (const auto *word = arguments.peek()) member_of<Outer..., Span>(object) = word->span;
                           return member<Outer..., Member>.read(object, arguments, reading);
                         },
                         member<Outer..., Member>.write};

/// What is wrong with a value, and what helps; empty when it is right.
struct Fault {
  std::string message{};
  std::string help{};
};
/// A value in which `find_fault(value, as written)` finds none.
template <auto Member, auto find_fault>
constexpr Binding checked{[](void *object, Arguments &arguments, Reading &reading) {
                            const auto *word = arguments.peek();
                            std::decay_t<decltype(member_of<Member>(object))> read;
                            if (!read_value(arguments, reading, read)) return false;
                            auto fault = find_fault(*read, word->text);
                            if (fault.message.empty()) return member_of<Member>(object) = std::move(read), true;
                            reading.complain(FindingId::bad_value, word->span, std::move(fault.message),
                                             std::move(fault.help));
                            return false;
                          },
                          member<Member>.write};

inline constexpr auto versions = std::to_array<Choice>({{"2", 2}, {"3", 3}});
inline constexpr std::string_view nothing_polled = "link states are told by the kernel; nothing is polled";

inline constexpr std::int64_t uint32_limit = 4294967295;
inline constexpr std::int64_t int32_limit = 2147483647;
/// The longest time the incumbent's timers take, in seconds and millionths.
inline constexpr std::int64_t timer_limit = 4294;
inline constexpr std::int64_t timer_limit_micro = 4294967295;
/// Delays of checks are not bound by that.
inline constexpr std::int64_t delay_limit_micro = uint32_limit * 1000000;

/// The rows of two tables in one.
template <std::size_t Left, std::size_t Right>
constexpr std::array<Keyword, Left + Right> operator+(const std::array<Keyword, Left> &left,
                                                      const std::array<Keyword, Right> &right) {
  std::array<Keyword, Left + Right> all{};
  std::copy(left.begin(), left.end(), all.begin());
  std::copy(right.begin(), right.end(), all.begin() + Left);
  return all;
}

}  // namespace sempervivum::parser
