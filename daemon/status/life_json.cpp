#include "daemon/status/life_json.hpp"

#include <algorithm>
#include <array>
#include <type_traits>

#include "daemon/status/json.hpp"
#include "daemon/status/record.hpp"

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;
using namespace vrrp;

constexpr std::array<std::string_view, timer_count> timer_names{"advert",         "master_down",      "preempt_delay",
                                                                "announce_again", "announce_refresh", "announce_lower"};
constexpr std::string_view beginning = "begin";

/// What a fault, or stepping down, is told to be.
struct Reason {
  Why why;
  std::string_view name;
};
constexpr std::array reasons{Reason{Why::faulted, "own"}, Reason{Why::group_faulted, "group's"},
                             Reason{Why::yielded, "own accord"}, Reason{Why::group_left, "group's accord"}};

template <class Fields, class T>
void describe(Fields &fields, T &value);

template <class T>
concept Optional = requires(const T &value) { value.has_value(); };

template <class T>
constexpr bool is_strong = requires(const T &value) { value.value(); } && !Optional<T>;

template <class T>
constexpr bool has_fields =
    std::is_same_v<T, HeardAdvert> || std::is_same_v<T, OwnerConflict> || std::is_same_v<T, AnnouncePolicy> ||
    std::is_same_v<T, vrrp::Room> || std::is_same_v<T, vrrp::MakingRoom>;

class Writer {
 public:
  Writer(json::object &out, base::Instant epoch) : out_{out}, epoch_{epoch} {}

  template <class T>
  void operator()(std::string_view key, const T &value) {
    out_[key] = written(value);
  }

 private:
  static json::value written(bool value) { return value; }
  static json::value written(base::Duration value) { return value.count(); }
  json::value written(base::Instant value) const { return (value - epoch_).count(); }
  static json::value written(const base::IpAddress &value) { return json::string{value.to_string()}; }
  template <class T>
  static json::value written(T value)
    requires std::is_integral_v<T> || std::is_enum_v<T>
  {
    return static_cast<std::int64_t>(value);
  }
  template <class T>
  static json::value written(T value)
    requires is_strong<T>
  {
    return static_cast<std::int64_t>(value.value());
  }
  json::value written(const Optional auto &value) const { return value ? written(*value) : json::value(nullptr); }
  template <class T>
  json::value written(const T &value) const
    requires has_fields<T>
  {
    json::object inner;
    Writer fields{inner, epoch_};
    describe(fields, value);
    return inner;
  }

  json::object &out_;
  base::Instant epoch_;
};

class Reader {
 public:
  explicit Reader(const json::object &in) : in_{in} {}

  template <class T>
  void operator()(std::string_view key, T &value) {
    const auto *found = in_.if_contains(key);
    if (found != nullptr && !found->is_null() && !read(*found, value)) good_ = false;
  }
  bool good() const { return good_; }

 private:
  static bool read(const json::value &from, bool &value) {
    if (from.is_bool()) value = from.get_bool();
    return from.is_bool();
  }
  template <class T>
  static bool read_number(const json::value &from, std::int64_t lowest, std::int64_t highest, T make) {
    const bool good = from.is_int64() && from.get_int64() >= lowest && from.get_int64() <= highest;
    if (good) make(from.get_int64());
    return good;
  }
  /// So that no sum of them overflows: the year 2065, and a month.
  static constexpr std::int64_t latest = 3'000'000'000'000'000'000;
  static constexpr std::int64_t longest = 2'600'000'000'000'000;

  static bool read(const json::value &from, base::Duration &value) {
    return read_number(from, 0, longest, [&](std::int64_t number) { value = base::Duration{number}; });
  }
  static bool read(const json::value &from, base::Instant &value) {
    return read_number(from, 0, latest, [&](std::int64_t number) { value = base::Instant{base::Duration{number}}; });
  }
  static bool read(const json::value &from, base::IpAddress &value) {
    const auto *text = from.if_string();
    const auto address = text == nullptr ? std::nullopt : base::IpAddress::parse({text->data(), text->size()});
    if (address) value = *address;
    return address.has_value();
  }
  template <class T>
  static bool read(const json::value &from, T &value)
    requires std::is_integral_v<T> || std::is_enum_v<T>
  {
    constexpr std::int64_t most = sizeof(T) == 1 ? 255 : sizeof(T) == 2 ? 65535 : 4'294'967'295;
    return read_number(from, 0, most, [&](std::int64_t number) { value = static_cast<T>(number); });
  }
  template <class T>
  static bool read(const json::value &from, T &value)
    requires is_strong<T>
  {
    return read_number(from, 0, 255, [&](std::int64_t number) { value = T{static_cast<std::uint8_t>(number)}; });
  }
  static bool read(const json::value &from, Optional auto &value) { return read(from, value.emplace()); }
  template <class T>
  static bool read(const json::value &from, T &value)
    requires has_fields<T>
  {
    Reader fields{as_object(from)};
    describe(fields, value);
    return from.is_object() && fields.good();
  }

  const json::object &in_;
  bool good_ = true;
};

// The fields, once for both ways. `value` is const for a Writer.

template <class Fields, class T>
void describe(Fields &fields, T &value) {
  using Plain = std::remove_const_t<T>;
  if constexpr (std::is_same_v<Plain, HeardAdvert>) {
    fields("sender", value.sender);
    fields("priority", value.priority);
    fields("interval", value.interval);
  } else if constexpr (std::is_same_v<Plain, OwnerConflict>) {
    fields("rival", value.rival);
    fields("patience_ends", value.patience_ends);
    fields("last_heard", value.last_heard);
  } else if constexpr (std::is_same_v<Plain, vrrp::Room>) {
    fields("patience", value.patience);
    fields("forced", value.forced);
    fields("for_fault", value.for_fault);
  } else if constexpr (std::is_same_v<Plain, vrrp::MakingRoom>) {
    describe(fields, value.how);
    fields("since", value.since);
  } else if constexpr (std::is_same_v<Plain, AnnouncePolicy>) {
    fields("repeat", value.repeat);
    fields("delay", value.delay);
    fields("refresh", value.refresh);
    fields("refresh_repeat", value.refresh_repeat);
    fields("lower_priority_delay", value.lower_priority_delay);
    fields("lower_priority_repeat", value.lower_priority_repeat);
  }
}

template <class Fields, class T>
void describe_config(Fields &fields, T &config) {
  fields("version", config.version);
  fields("vrid", config.vrid);
  fields("base_priority", config.priority);
  fields("advert_interval", config.advert_interval);
  fields("down_timer_adverts", config.down_timer_adverts);
  fields("nopreempt", config.nopreempt);
  fields("preempt_delay", config.preempt_delay);
  fields("lower_priority_no_advert", config.lower_priority_no_advert);
  fields("higher_priority_send_advert", config.higher_priority_send_advert);
  fields("owner_ignore_adverts", config.owner_ignore_adverts);
  fields("rival_priority", config.rival_priority);
  fields("announce", config.announce);
  fields("stop_hold", config.stop_hold);
  fields("unicast_peers", config.unicast_peers);
  fields("revision", config.revision);
}

template <class Fields, class T>
void describe_router(Fields &fields, T &router) {
  describe_config(fields, router.config);
  fields("source", router.own_address);
  fields("priority", router.priority);
  fields("place", router.place);
  fields("held_back_until", router.held_back_until);
  fields("link_blocked_at", router.link_blocked_at);
  fields("started", router.started);
  fields("ready", router.ready);
  fields("faulted", router.faulted);
  fields("gate_open", router.gate_open);
  fields("wants_master", router.wants_master);
  fields("listened", router.listened);
  fields("master_lost", router.master_lost);
  fields("preempting", router.preempting);
  fields("conflict", router.conflict);
  fields("reserve", router.reserve);
  fields("awaits_other", router.awaits_other);
  fields("room", router.room);
  auto &memory = router.memory;
  fields("state", memory.state);
  fields("master_interval", memory.master_interval);
  fields("master", memory.master);
  for (std::size_t timer = 0; timer < timer_count; ++timer) fields(timer_names[timer], memory.deadlines[timer]);
  fields("patience_ends", memory.patience_ends);
  fields("resigned", memory.resigned);
  fields("may_preempt", memory.may_preempt);
  fields("knows_peer", memory.knows_peer);
  fields("listening", memory.listening);
}

json::object line_of(const std::string &name, std::string_view what) {
  return {{"kind", "input"}, {"name", name}, {"what", what}};
}

std::string text(const json::object &line) { return record::to_json(json::value(line)); }

json::object to_object(const std::string &name, const RecordedInput &recorded, base::Instant epoch) {
  using What = RouterInput::What;
  const auto &[input, adverts, last_advert] = recorded;
  auto line = line_of(name, to_words(input.what));
  Writer fields{line, epoch};
  fields("at", input.at);
  if (adverts > 0) fields("adverts_before", adverts), fields("last_advert", last_advert);
  const auto what = input.what;
  if (what == What::start || what == What::fault || what == What::gate || what == What::recall_reserve ||
      what == What::link_passes)
    fields("yes", input.yes);
  if (what == What::make_room) fields("room", input.room);
  if (what == What::start) fields("faulted", input.faulted);
  if (what == What::timer) line["timer"] = timer_names[static_cast<std::size_t>(input.timer)];
  if (what == What::advert || what == What::priority || what == What::source) fields("advert", input.advert);
  if (what == What::fault || what == What::yield) {
    const auto *reason = std::ranges::find(reasons, input.why, &Reason::why);
    line["whose"] = reason == reasons.end() ? reasons.front().name : reason->name;
  }
  if (input.config) {
    json::object config;
    Writer inner{config, epoch};
    describe_config(inner, *input.config);
    line["config"] = std::move(config);
  }
  return line;
}

std::optional<RouterInput::What> what_of(std::string_view word) {
  for (std::size_t at = 0; at < router_input_count; ++at)
    if (to_words(static_cast<RouterInput::What>(at)) == word) return static_cast<RouterInput::What>(at);
  return std::nullopt;
}

/// Words for things that an input has; those of another version leave it as it is.
void read_words(const json::object &line, RouterInput &input) {
  const auto *timer = std::ranges::find(timer_names, text_of(line, "timer"));
  if (timer != timer_names.end()) input.timer = static_cast<Timer>(timer - timer_names.begin());
  const auto *reason = std::ranges::find(reasons, text_of(line, "whose"), &Reason::name);
  if (reason != reasons.end()) input.why = reason->why;
}

/// A router divides by its intervals.
bool is_sound(const RouterConfig &config) {
  return config.advert_interval >= std::chrono::milliseconds{1} && config.down_timer_adverts > 0 &&
         config.down_timer_adverts <= 100 && (config.version == Version::v2 || config.version == Version::v3);
}

std::optional<RecordedInput> read_input(const json::object &line) {
  const auto what = what_of(text_of(line, "what"));
  if (!what) return std::nullopt;
  RecordedInput recorded{.input = {.what = *what}};
  auto &input = recorded.input;
  Reader fields{line};
  fields("at", input.at);
  fields("adverts_before", recorded.adverts);
  fields("last_advert", recorded.last_advert);
  fields("yes", input.yes);
  fields("faulted", input.faulted);
  fields("advert", input.advert);
  fields("room", input.room);
  read_words(line, input);
  if (*what != RouterInput::What::reload) return fields.good() ? std::optional{recorded} : std::nullopt;
  RouterConfig config;
  Reader inner{object_of(line, "config")};
  describe_config(inner, config);
  input.config = std::make_shared<const RouterConfig>(config);
  return fields.good() && inner.good() && is_sound(config) ? std::optional{recorded} : std::nullopt;
}

}  // namespace

std::string to_lines(const std::vector<RecordedLife> &lives, base::Instant epoch) {
  std::string all;
  for (const auto &life : lives) {
    auto first = line_of(life.name, beginning);
    json::object router;
    Writer fields{router, epoch};
    describe_router(fields, life.before);
    first["router"] = std::move(router);
    all += text(first);
    for (const auto &recorded : life.inputs) all += text(to_object(life.name, recorded, epoch));
  }
  return all;
}

bool LifeReader::add(const json::object &line) {
  const std::string name{text_of(line, "name")};
  if (text_of(line, "what") == beginning) {
    RecordedLife life{name, {}, {}};
    Reader fields{object_of(line, "router")};
    describe_router(fields, life.before);
    if (!fields.good() || !is_sound(life.before.config) || life.before.memory.state > State::fault) return false;
    lives_.push_back(std::move(life));
    return true;
  }
  auto input = read_input(line);
  if (!input || lives_.empty() || lives_.back().name != name) return false;
  lives_.back().inputs.push_back(std::move(*input));
  return true;
}

}  // namespace sempervivum::daemon
