/// Declares the keyword tables, and the helpers that their rows are written with.
#pragma once

#include <algorithm>
#include <array>

#include "parser/model/model.hpp"
#include "parser/schema/fields.hpp"
#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

extern const KeywordTable global_table;
extern const KeywordTable vrrp_instance_table;
extern const KeywordTable script_table;
extern const KeywordTable sync_group_table;
extern const KeywordTable track_group_table;
extern const KeywordTable track_file_table;
extern const KeywordTable track_process_table;
extern const KeywordTable garp_group_table;

// Lines.
extern const KeywordTable virtual_address_table;
extern const KeywordTable static_address_table;
extern const KeywordTable track_interface_line;
extern const KeywordTable track_script_line;
extern const KeywordTable track_file_line;
extern const KeywordTable track_process_line;
extern const KeywordTable track_bfd_line;
extern const KeywordTable unicast_peer_line;
extern const KeywordTable interface_delay_line;
extern const KeywordTable linkbeat_line;
extern const KeywordTable extra_interfaces_line;
extern const KeywordTable default_extra_interfaces_line;
extern const KeywordTable smtp_server_line;
extern const KeywordTable fifo_line;
extern const KeywordTable timeouts_line;
extern const KeywordTable sync_line;
extern const KeywordTable rx_line;
extern const KeywordTable vmac_line;
extern const KeywordTable ipvlan_line;
extern const KeywordTable hmac_table;
extern const KeywordTable route_line;
extern const KeywordTable static_route_line;
extern const KeywordTable rule_line;
extern const KeywordTable static_rule_line;

extern const KeywordTable bfd_table;
extern const KeywordTable ssl_table;
extern const KeywordTable virtual_server_table;
extern const KeywordTable virtual_server_group_table;

// The checks of a real server.
extern const KeywordTable misc_check_table;
extern const KeywordTable smtp_check_table;
extern const KeywordTable tcp_check_table;
extern const KeywordTable ping_check_table;
extern const KeywordTable udp_check_table;
extern const KeywordTable http_get_table;
extern const KeywordTable ssl_get_table;
extern const KeywordTable dns_check_table;
extern const KeywordTable file_check_table;
extern const KeywordTable bfd_check_table;

/// A keyword without an argument.
constexpr Keyword flag(std::string_view name, Binding fills, std::string_view help) {
  return {.name = name, .takes = nothing(), .fills = fills, .help = help};
}

/// A keyword with one value.
constexpr Keyword value(std::string_view name, Argument takes, Binding fills, std::string_view help,
                        std::string_view otherwise = {}, std::string_view since = "2.2.7") {
  return {.name = name, .takes = takes, .fills = fills, .help = help, .otherwise = otherwise, .since = since};
}

/// A keyword with options on its line.
constexpr Keyword options(std::string_view name, ObjectBinding opens, const KeywordTable &inside,
                          std::string_view help) {
  return {.name = name, .shape = Shape::options, .opens = opens, .inside = &inside, .help = help};
}

/// A keyword with other keywords in braces.
constexpr Keyword block(std::string_view name, ObjectBinding opens, const KeywordTable &inside, std::string_view help) {
  return {.name = name, .shape = Shape::block, .opens = opens, .inside = &inside, .help = help};
}

/// A keyword with a list in braces, one item per line.
constexpr Keyword items(std::string_view name, ObjectBinding opens, const KeywordTable &inside, std::string_view help) {
  return {.name = name, .shape = Shape::items, .opens = opens, .inside = &inside, .help = help};
}

/// A keyword with a list in braces, where every word is an item.
constexpr Keyword word_items(std::string_view name, std::string_view shown, Binding fills, std::string_view help) {
  return {.name = name, .shape = Shape::words, .takes = words(shown), .fills = fills, .help = help};
}

// Modifiers that set the properties of a row; schema.hpp describes them.

constexpr Keyword with(bool Keyword::*property, Keyword row) {
  row.*property = true;
  return row;
}
constexpr Keyword positional(Keyword row) { return with(&Keyword::positional, row); }
constexpr Keyword fallback(Keyword row) { return with(&Keyword::fallback, row); }
constexpr Keyword drops_line_on_error(Keyword row) { return with(&Keyword::drops_line_on_error, row); }
constexpr Keyword no_extra_words(Keyword row) { return with(&Keyword::no_extra_words, row); }
constexpr Keyword must_be_last(Keyword row) { return with(&Keyword::must_be_last, row); }
constexpr Keyword unique(Keyword row) { return with(&Keyword::unique, row); }
constexpr Keyword non_empty(Keyword row) { return with(&Keyword::wants_items, row); }
constexpr Keyword zero_is_default(Keyword row) { return with(&Keyword::zero_is_default, row); }
constexpr Keyword missing_not_fatal(Keyword row) { return with(&Keyword::missing_not_fatal, row); }
constexpr Keyword silent(Keyword row) { return with(&Keyword::silent, row); }
constexpr Keyword blocks_vips(Keyword row) { return with(&Keyword::blocks_vips, row); }

/// Nodes that differ in this keyword may miss or reject each other's adverts.
constexpr Keyword in_adverts(Keyword row) {
  row.affects |= advert_caution;
  return row;
}
/// The keyword decides which checks run, how they run, or what their failure does.
constexpr Keyword decides_check(Keyword row) {
  row.affects |= check_caution;
  return row;
}

constexpr Keyword deprecated(Keyword row, std::string_view successor) {
  row.successor = successor;
  return with(&Keyword::deprecated, row);
}
constexpr Keyword discouraged(Keyword row, std::string_view successor) {
  row.successor = successor;
  return with(&Keyword::discouraged, row);
}

constexpr Keyword secret(Keyword row, Secret what = Secret::value) {
  row.secret = what;
  return row;
}

constexpr Keyword since(std::string_view version, Keyword row) {
  row.since = version;
  return row;
}
/// Marks an extension of this implementation. keepalived logs the keyword and ignores it.
constexpr Keyword extension(Keyword row) { return since({}, row); }

/// A repetition of the keyword is reported and ignored.
constexpr Keyword once(Keyword row) {
  row.repeated = Repeated::first_kept;
  return row;
}

/// A repetition of the keyword is reported, and the last value is used.
constexpr Keyword last(Keyword row) {
  row.repeated = Repeated::last_reported;
  return row;
}

/// The keyword is parsed and stored but has no effect, for the reason `why`.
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

/// A notify script.
constexpr Keyword notify_row(std::string_view name, Binding fills, std::string_view help) {
  return once(value(name, command_as(), fills, help));
}

/// A keyword without an argument that sets a member to a fixed value.
template <auto Member, auto Value>
constexpr Keyword mark(std::string_view name, std::string_view help) {
  return flag(name,
              {[](void *object, Arguments &, ReadContext &) {
                 member_of<Member>(object) = Value;
                 return true;
               },
               [](const void *object, const Keyword &, std::string &) { return member_of<Member>(object) == Value; }},
              help);
}

// Special bindings that several tables share.

/// The writer for a row whose value another row dumps.
inline bool write_nothing(const void *, const Keyword &, std::string &) { return false; }

/// `Alone` is the value to use if the keyword has no argument.
template <auto Member, auto Alone>
constexpr Binding default_if_bare{[](void *object, Arguments &arguments, ReadContext &reading) {
                                    if (!arguments.empty()) return member<Member>.read(object, arguments, reading);
                                    member_of<Member>(object) = Alone;
                                    return true;
                                  },
                                  member<Member>.write};

/// Also stores the position of the value in `Span`, for later checks. `Outer` is the path to the struct with both.
template <auto Member, auto Span, auto... Outer>
constexpr Binding with_position{[](void *object, Arguments &arguments, ReadContext &reading) {
                                  if (const auto *word = arguments.peek())
                                    member_of<Outer..., Span>(object) = word->span;
                                  return member<Outer..., Member>.read(object, arguments, reading);
                                },
                                member<Outer..., Member>.write};

/// The error and the remedy for an invalid value; empty for a valid one.
struct ValueError {
  std::string message{};
  std::string help{};
};
/// Accepts a value only if `find_fault(value, text)` returns no error.
template <auto Member, auto find_fault>
constexpr Binding checked{[](void *object, Arguments &arguments, ReadContext &reading) {
                            const auto *word = arguments.peek();
                            std::decay_t<decltype(member_of<Member>(object))> read;
                            if (!read_value(arguments, reading, read)) return false;
                            auto fault = find_fault(*read, word->text);
                            if (fault.message.empty()) {
                              member_of<Member>(object) = std::move(read);
                              return true;
                            }
                            reading.report_finding(FindingId::bad_value, word->span, std::move(fault.message),
                                                   std::move(fault.help));
                            return false;
                          },
                          member<Member>.write};

inline constexpr auto versions = std::to_array<Choice>({{"2", 2}, {"3", 3}});
inline constexpr std::string_view nothing_polled =
    "the kernel reports each change of a link at once; interface_up_down_delays hides short losses";

inline constexpr std::int64_t uint32_limit = 4294967295;
inline constexpr std::int64_t int32_limit = 2147483647;
/// The longest time that keepalived's timers accept, in seconds and in microseconds.
inline constexpr std::int64_t timer_limit = 4294;
inline constexpr std::int64_t timer_limit_micro = 4294967295;
/// That limit does not apply to the delays of checks.
inline constexpr std::int64_t delay_limit_micro = uint32_limit * 1000000;

/// Concatenates two arrays of rows.
template <std::size_t Left, std::size_t Right>
constexpr std::array<Keyword, Left + Right> operator+(const std::array<Keyword, Left> &left,
                                                      const std::array<Keyword, Right> &right) {
  std::array<Keyword, Left + Right> all{};
  std::copy(left.begin(), left.end(), all.begin());
  std::copy(right.begin(), right.end(), all.begin() + Left);
  return all;
}

}  // namespace sempervivum::parser
