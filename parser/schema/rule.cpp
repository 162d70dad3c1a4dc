// virtual_rules and static_rules: the tokens of a line.
#include "parser/grammar/atoms.hpp"
#include "parser/schema/route.hpp"

namespace sempervivum::parser {

namespace {

using U = Rule;

bool read_range(Arguments &arguments, ReadContext &reading, std::optional<NumberRange> &range) {
  const auto *word = require(arguments, reading);
  if (!word) return false;
  const auto dash = word->text.find('-');
  if (dash == std::string_view::npos) return report_bad_value(*word, reading);
  const auto first = read_integer(word->text.substr(0, dash));
  const auto last = read_integer(word->text.substr(dash + 1));
  const auto &takes = reading.keyword->takes;
  const bool good = first.quality == Number::Quality::good && last.quality == Number::Quality::good &&
                    first.value >= 0 && last.value >= 0 && last.value <= uint32_limit;
  if (!good) return report_bad_value(*word, reading);
  // keepalived passes such a range to the kernel, which always rejects it.
  if (first.value > last.value || last.value > takes.max) {
    reading.report_finding(
        FindingId::ignored_value, word->span,
        base::format("`{}` is not a range of numbers up to {}; the rule is left out", word->text, takes.max));
    return false;
  }
  range = NumberRange{static_cast<std::uint32_t>(first.value), static_cast<std::uint32_t>(last.value)};
  return true;
}
template <auto Member>
constexpr Binding range{[](void *object, Arguments &arguments, ReadContext &reading) {
                          return read_range(arguments, reading, member_of<Member>(object));
                        },
                        [](const void *object, const Keyword &, std::string &out) {
                          const auto &given = member_of<Member>(object);
                          if (given) out += base::format("{}-{}", given->first, given->last);
                          return given.has_value();
                        }};
constexpr Argument range_of(std::int64_t max) { return {Argument::Kind::special, "FIRST-LAST", 0, max}; }

bool read_fwmark(void *object, Arguments &arguments, ReadContext &reading) {
  const auto *word = require(arguments, reading);
  if (!word) return false;
  const auto slash = std::min(word->text.find('/'), word->text.size());
  const auto value = read_c_integer(word->text.substr(0, slash));
  const bool masked = slash < word->text.size();
  const auto mask = masked ? read_c_integer(word->text.substr(slash + 1)) : Number{Number::Quality::good, 0};
  const auto fits = [](const Number &number) {
    return number.quality == Number::Quality::good && number.value >= 0 && number.value <= uint32_limit;
  };
  if (!fits(value) || !fits(mask)) return report_bad_value(*word, reading);
  auto &given = static_cast<U *>(object)->fwmark.emplace();
  given.mark = static_cast<std::uint32_t>(value.value);
  if (masked) given.mask = static_cast<std::uint32_t>(mask.value);
  return true;
}
bool write_fwmark(const void *object, const Keyword &, std::string &out) {
  const auto &given = static_cast<const U *>(object)->fwmark;
  if (!given) return false;
  out += std::to_string(given->mark);
  if (given->mask) out += base::format("/{}", *given->mask);
  return true;
}

/// A rule with two actions is left out.
template <RuleAction Action>
bool set_action(void *object, Arguments &arguments, ReadContext &reading) {
  auto &given = static_cast<U *>(object)->action;
  if (given) {
    reading.report_finding(FindingId::rule_conflict, arguments.last_span(),
                           "a rule has only one action; this rule is left out");
    return false;
  }
  given = Action;
  return true;
}

/// An action without a value.
template <RuleAction Action>
constexpr Keyword plain_action(std::string_view name, std::string_view help) {
  auto row = mark<&U::action, Action>(name, help);
  row.fills.read = &set_action<Action>;
  return row;
}

/// An action with a value.
template <auto Member, RuleAction Action>
constexpr Binding action{[](void *object, Arguments &arguments, ReadContext &reading) {
                           return member<Member>.read(object, arguments, reading) &&
                                  set_action<Action>(object, arguments, reading);
                         },
                         member<Member>.write};

/// `all` matches everything and is the same as not given.
template <auto Member>
bool read_any_prefix(void *object, Arguments &arguments, ReadContext &reading) {
  const auto *word = arguments.peek();
  if (!word || (word->text != "all" && word->text != "any" && word->text != "default"))
    return member<Member>.read(object, arguments, reading);
  arguments.take();
  return true;
}
template <auto Member>
constexpr Binding any_prefix{&read_any_prefix<Member>, member<Member>.write};

constexpr Keyword table_row =
    value("table", word("TABLE"), action<&U::table, RuleAction::table>, "Action: look up in this routing table.");
constexpr Keyword preference_row = value("preference", c_integer(0, uint32_limit), member<&U::preference>,
                                         "Preference of the rule; it should be unique.");
constexpr Keyword rule_tos_row =
    text("tos", "DSFIELD", member<&U::tos>, "Type of service, a number or a name of rt_dsfield.");
constexpr Keyword suppress_length_row = number("suppress_prefixlength", int32_limit, member<&U::suppress_prefixlength>,
                                               "Ignores routes whose prefix has this length or less.");
constexpr Keyword suppress_group_row = text("suppress_ifgroup", "GROUP", member<&U::suppress_ifgroup>,
                                            "Ignores routes that use an interface of this group.");
constexpr Keyword iif_row =
    value("dev", interface_name(), member<&U::iif>, "Incoming interface; its state is tracked.");

constexpr auto rule_rows = std::to_array<Keyword>({
    mark<&U::family, base::Family::ipv4>("inet", "An IPv4 rule."),
    mark<&U::family, base::Family::ipv6>("inet6", "An IPv6 rule."),
    flag("not", member<&U::inverted>, "Inverts the match."),
    value("from", prefix("ADDRESS[/LENGTH]|all"), any_prefix<&U::from>, "Source of the packets."),
    value("to", prefix("ADDRESS[/LENGTH]|all"), any_prefix<&U::to>, "Destination of the packets."),
    table_row,
    alias("lookup", table_row),
    preference_row,
    alias("order", preference_row),
    alias("priority", preference_row),
    rule_tos_row,
    alias("dsfield", rule_tos_row),
    value("fwmark", special("MARK[/MASK]"), {&read_fwmark, &write_fwmark}, "Firewall mark of the packets."),
    text("realms", "[SOURCE/]REALM", member<&U::realms>, "Realms to select if the lookup succeeds. IPv4 only."),
    suppress_length_row,
    alias("sup_pl", suppress_length_row),
    suppress_group_row,
    alias("sup_group", suppress_group_row),
    iif_row,
    alias("iif", iif_row),
    value("oif", interface_name(), member<&U::oif>, "Outgoing interface; its state is tracked."),
    value("tunnel-id", special("ID"), uint64_value<&U::tunnel_id>, "Tunnel ID of the packets."),
    value("uidrange", range_of(uint32_limit), range<&U::uidrange>, "Range of user IDs to match."),
    plain_action<RuleAction::l3mdev>("l3mdev", "Action: look up in the table of the interface's VRF."),
    value("protocol", integer(0, 255, "PROTOCOL"), number_text<&U::protocol>,
          "Routing protocol; keepalived's own unless no_track is given."),
    text("ipproto", "PROTOCOL", member<&U::ipproto>, "IP protocol of the packets, a number or a name."),
    value("sport", range_of(65535), range<&U::sport>, "Source ports of the packets."),
    value("dport", range_of(65535), range<&U::dport>, "Destination ports of the packets."),
    flag("type", {[](void *, Arguments &, ReadContext &) { return true; }, &write_nothing},
         "Optional word before an action; it has no effect."),
    plain_action<RuleAction::blackhole>("blackhole", "Action: packets are dropped silently."),
    plain_action<RuleAction::unreachable>("unreachable", "Action: packets are dropped, network unreachable is sent."),
    plain_action<RuleAction::prohibit>("prohibit", "Action: packets are dropped, prohibited is sent."),
    value("goto", c_integer(0, uint32_limit, "PREFERENCE"), action<&U::goto_preference, RuleAction::goto_>,
          "Action: continue at the rule with this preference, which must be higher."),
    plain_action<RuleAction::nop>("nop", "Action: none."),
    flag("no_track", member<&U::no_track>, "Does not restore it if it is deleted, and does not track its interface."),
});
constexpr auto static_rule_rows = rule_rows + std::array{track_group_row(member<&U::track_group>)};

std::string_view rule_lacks(const void *object) {
  return static_cast<const U *>(object)->action ? std::string_view{} : "an action such as `table main`";
}

}  // namespace

constexpr KeywordTable rule_line{
    .path = "virtual_rules/ (line)", .rows = rule_rows, .title = "a rule", .strict = true, .lacks = &rule_lacks};
constexpr KeywordTable static_rule_line{.path = "static_rules/ (line)",
                                        .rows = static_rule_rows,
                                        .title = "a static rule",
                                        .strict = true,
                                        .lacks = &rule_lacks};

}  // namespace sempervivum::parser
