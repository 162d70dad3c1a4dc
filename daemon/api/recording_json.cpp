#include "daemon/api/recording_json.hpp"

#include <algorithm>
#include <array>
#include <boost/mp11/algorithm.hpp>
#include <functional>
#include <type_traits>
#include <variant>

#include "daemon/api/record.hpp"

namespace sempervivum::vrrp {

BOOST_DESCRIBE_STRUCT(HeardAdvert, (), (sender, priority, interval))
BOOST_DESCRIBE_STRUCT(OwnerConflict, (), (rival, patience_ends, last_heard))
BOOST_DESCRIBE_STRUCT(Switchover, (), (patience, forced, for_fault))
BOOST_DESCRIBE_STRUCT(AnnouncePolicy, (),
                      (repeat, delay, refresh, refresh_repeat, lower_priority_delay, lower_priority_repeat))

/// The key `room` of a master in MasterPhase::switching_over.
struct RunningSwitchover : Switchover {
  base::Instant since{};
};
BOOST_DESCRIBE_STRUCT(RunningSwitchover, (Switchover), (since))

}  // namespace sempervivum::vrrp

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;
using namespace vrrp;

constexpr std::array<std::string_view, timer_count> timer_names{"advert",         "master_down",      "preempt_delay",
                                                                "announce_again", "announce_refresh", "announce_lower"};
constexpr std::string_view begin_marker = "begin";

/// The stored name of the reason for a fault or for stepping down.
struct Reason {
  Why why;
  std::string_view name;
};
constexpr std::array reasons{Reason{Why::faulted, "own"}, Reason{Why::group_faulted, "group's"},
                             Reason{Why::yielded, "own accord"}, Reason{Why::group_left, "group's accord"}};

/// Writes like record::write(), but instants relative to 1970, and enums other than Timer and Why as numbers.
class Writer {
 public:
  Writer(parser::JsonWriter &json, base::Instant epoch) : json_{json}, epoch_{epoch} {}

  template <class T>
  void operator()(std::string_view key, const T &value) const {
    if constexpr (std::is_same_v<T, base::Instant>) {
      record::write(json_.key(key), value == never ? std::nullopt : std::optional{value - epoch_});
    } else if constexpr (std::is_enum_v<T>) {
      json_.member(key, static_cast<std::int64_t>(value));
    } else if constexpr (record::Optional<T>) {
      if (value) return (*this)(key, *value);
      json_.key(key).raw("null");
    } else if constexpr (base::Described<T>) {
      json_.key(key).begin_object();
      base::for_each_member(value, *this);
      json_.end_object();
    } else {
      record::write(json_.key(key), value);
    }
  }
  void operator()(std::string_view key, Timer timer) const {
    (*this)(key, timer_names[static_cast<std::size_t>(timer)]);
  }
  void operator()(std::string_view key, Why why) const {
    const auto *reason = std::ranges::find(reasons, why, &Reason::why);
    (*this)(key, reason == reasons.end() ? reasons.front().name : reason->name);
  }
  template <class T>
  void if_positive(std::string_view key, T value) const {
    if (value > T{}) (*this)(key, value);
  }
  void config(std::string_view key, const RouterConfig &value) const;

 private:
  parser::JsonWriter &json_;
  base::Instant epoch_;
};

/// Limits times to the year 2065 and durations to a month, so that no sum of them overflows.
class Reader {
 public:
  explicit Reader(const json::object &in) : in_{in} {}

  template <class T>
  void operator()(std::string_view key, T &value) {
    const auto *found = in_.if_contains(key);
    if (found != nullptr && !found->is_null() && !read(*found, value)) good_ = false;
  }
  // An unknown name, as from another version, leaves the value unchanged.
  void operator()(std::string_view key, Timer &timer) {
    const auto *name = std::ranges::find(timer_names, get_string(in_, key));
    if (name != timer_names.end()) timer = static_cast<Timer>(name - timer_names.begin());
  }
  void operator()(std::string_view key, Why &why) {
    const auto *reason = std::ranges::find(reasons, get_string(in_, key), &Reason::name);
    if (reason != reasons.end()) why = reason->why;
  }
  void if_positive(std::string_view key, auto &value) { (*this)(key, value); }
  void config(std::string_view key, RouterConfig &value);
  bool good() const { return good_; }

 private:
  template <class T>
  static bool read(const json::value &from, T &value) {
    if constexpr (std::is_same_v<T, base::Instant>) {
      return record::read(from, value) && value >= T{} && value <= T{std::chrono::years{95}};
    } else if constexpr (std::is_same_v<T, base::Duration>) {
      return record::read(from, value) && value >= T{} && value <= std::chrono::months{1};
    } else if constexpr (std::is_enum_v<T>) {
      std::underlying_type_t<T> number{};
      const bool fits = record::read(from, number);
      value = T{number};
      return fits;
    } else if constexpr (record::Optional<T>) {
      return read(from, value.emplace());
    } else if constexpr (base::Described<T>) {
      Reader fields{as_object(from)};
      base::for_each_member(value, std::ref(fields));
      return from.is_object() && fields.good();
    } else {
      return record::read(from, value);
    }
  }

  const json::object &in_;
  bool good_ = true;
};

// The keys of version 1, for both directions. The value is const for a Writer.

template <class Fields, class T>
void describe_config(Fields &fields, T &config, std::string_view preempt_delay_key = "preempt_delay") {
  fields("version", config.version);
  fields("vrid", config.vrid);
  fields("base_priority", config.priority);
  fields("advert_interval", config.advert_interval);
  fields("down_timer_adverts", config.down_timer_adverts);
  fields("nopreempt", config.nopreempt);
  fields(preempt_delay_key, config.preempt_delay);
  fields("lower_priority_no_advert", config.lower_priority_no_advert);
  fields("higher_priority_send_advert", config.higher_priority_send_advert);
  fields("owner_ignore_adverts", config.owner_ignore_adverts);
  fields("owner_starts_as_backup", config.owner_starts_as_backup);
  fields("timer_expired_backup", config.timer_expired_backup);
  fields("rival_priority", config.rival_priority);
  fields("announce", config.announce);
  fields("stop_hold", config.successor_timeout);
  fields("unicast_peers", config.unicast_peers);
  fields("fast_failover", config.fast_failover);
  fields("tracks_scripts", config.tracks_scripts);
}

template <class Fields, class T>
void describe_router(Fields &fields, T &router) {
  // In a router, the key "preempt_delay" is the deadline of the timer.
  describe_config(fields, router.config, "configured_preempt_delay");
  fields("source", router.own_address);
  fields("priority", router.priority);
  fields("place", router.stagger_index);
  fields("held_back_until", router.startup_delay_ends);
  fields("link_blocked_at", router.link_blocked_at);
  fields("started", router.started);
  fields("ready", router.ready);
  fields("faulted", router.faulted);
  fields("gate_open", router.may_become_master);
  fields("wants_master", router.wants_master);
  fields("listened", router.listened);
  fields("master_lost", router.master_lost);
  fields("preempting", router.preempting);
  fields("conflict", router.conflict);
  fields("reserve", router.held);
  fields("awaits_other", router.awaits_other);
  fields("state", router.state);
  fields("master_interval", router.master_interval);
  fields("master", router.master);
  for (std::size_t timer = 0; timer < timer_count; ++timer) fields(timer_names[timer], router.deadlines[timer]);
  fields("patience_ends", router.stall_deadline);
  fields("successor", router.successor);
  fields("refused_until", router.refused_until);
  fields("resigned", router.resigned);
  fields("may_preempt", router.may_preempt);
  fields("knows_peer", router.knows_peer);
  fields("first_peer", router.first_peer);
  fields("heard_several", router.heard_several);
  fields("scripts_wanted_at", router.scripts_wanted_at);
  fields("full_deadline", router.full_deadline);
  fields("defers_preemption", router.defers_preemption);
  fields.if_positive("preempts_fallen_master", router.preempts_fallen_master);
  fields.if_positive("waits_longer", router.waits_longer);
  fields.if_positive("is_first_wait", router.is_first_wait);
  fields.if_positive("master_peak", router.master_peak);
}

/// Rejects settings that a router cannot run with; for example, it divides by its advert interval.
bool is_sound(const RouterConfig &config) {
  return config.advert_interval >= std::chrono::milliseconds{1} && config.down_timer_adverts > 0 &&
         config.down_timer_adverts <= 100 && (config.version == Version::v2 || config.version == Version::v3);
}

// The keys of each input. An input with members does not compile without an overload. The flags share the key "yes".

template <class Input>
  requires std::is_empty_v<Input>
void describe_input(auto &, Input &) {}

// A replay does not compare the notification of a stop, so its event is not stored.
void describe_input(auto &, input::Stop &) {}
void describe_input(auto &, input::StopGracefully &) {}

void describe_input(auto &fields, input::SetLinkPasses &input) { fields("yes", input.passes); }
void describe_input(auto &fields, input::SetMayBecomeMaster &input) { fields("yes", input.allowed); }
void describe_input(auto &fields, input::RestoreHold &input) { fields("yes", input.awaits_other); }
void describe_input(auto &fields, input::Expire &input) { fields("timer", input.timer); }
void describe_input(auto &fields, input::BeginSwitchover &input) { fields("room", input.switchover); }
void describe_input(auto &fields, input::JoinSwitchover &input) { fields("advert", input.successor); }
void describe_input(auto &fields, input::RefuseSuccessor &input) { fields("delay", input.delay); }
void describe_input(auto &fields, input::TakeBack &input) { fields("advert", input.successor); }
void describe_input(auto &fields, input::Reconfigure &input) { fields.config("config", input.config); }

void describe_input(auto &fields, input::DeferPreemption &input) {
  fields("yes", input.defers);
  fields.if_positive("unless_master_falls", input.unless_master_falls);
  fields.if_positive("waits_longer", input.waits_longer);
}

void describe_input(auto &fields, input::Start &input) {
  fields("yes", input.ready);
  fields("faulted", input.faulted);
}

void describe_input(auto &fields, input::SetFault &input) {
  fields("yes", input.faulted);
  fields("whose", input.why);
}

void describe_input(auto &fields, input::Yield &input) {
  fields("yes", input.returns_soon);
  fields("whose", input.why);
}

void describe_input(auto &fields, input::Advert &input) {
  fields("advert", input.heard);
  fields.if_positive("queued_for", input.queued_for);
}

// The format stores a priority and an address as parts of an advert.

void describe_input(auto &fields, input::SetPriority &input) {
  HeardAdvert stored{.sender = {}, .priority = input.effective, .interval = {}};
  fields("advert", stored);
  input.effective = stored.priority;
}

void describe_input(auto &fields, input::SetOwnAddress &input) {
  HeardAdvert stored{.sender = input.address, .priority = {}, .interval = {}};
  fields("advert", stored);
  input.address = stored.sender;
}

void Writer::config(std::string_view key, const RouterConfig &value) const {
  json_.key(key).begin_object();
  describe_config(*this, value);
  (*this)("revision", rules_revision);
  json_.end_object();
}

void Reader::config(std::string_view key, RouterConfig &value) {
  Reader fields{get_object(in_, key)};
  describe_config(fields, value);
  if (!fields.good() || !is_sound(value)) good_ = false;
}

void write_router(parser::JsonWriter &json, const RouterState &router, base::Instant epoch) {
  const Writer fields{json.key("router").begin_object(), epoch};
  describe_router(fields, router);
  fields("revision", rules_revision);
  fields("listening", router.phase == MasterPhase::listening);
  const RunningSwitchover switchover{router.switchover, router.resigned_at};
  fields("room", router.phase == MasterPhase::switching_over ? std::optional{switchover} : std::nullopt);
  json.end_object();
}

void write_input(parser::JsonWriter &json, const RecordedInput &recorded, base::Instant epoch) {
  const Writer fields{json, epoch};
  fields("at", recorded.at);
  if (recorded.adverts > 0) {
    fields("adverts_before", recorded.adverts);
    fields("last_advert", recorded.last_advert);
  }
  std::visit([&](auto input) { describe_input(fields, input); }, recorded.input);
}

std::optional<RouterInput> input_named(std::string_view name) {
  std::optional<RouterInput> found;
  boost::mp11::mp_for_each<RouterInput>([&]<class Input>(const Input &input) {
    if (Input::name == name) found = RouterInput{input};
  });
  return found;
}

std::optional<RouterState> read_router(const json::object &object) {
  RouterState router;
  bool listening = false;
  std::optional<RunningSwitchover> switchover;
  Reader fields{object};
  describe_router(fields, router);
  fields("listening", listening);
  fields("room", switchover);
  if (!fields.good() || !is_sound(router.config) || router.state > State::fault) return std::nullopt;
  if (router.state != State::master) return router;
  if (listening) router.phase = MasterPhase::listening;
  if (!switchover) return router;
  router.phase = MasterPhase::switching_over;
  router.switchover = *switchover;
  router.resigned_at = switchover->since;
  return router;
}

std::optional<RecordedInput> read_input(const json::object &line) {
  const auto kind = input_named(get_string(line, "what"));
  if (!kind) return std::nullopt;
  RecordedInput recorded{.input = *kind};
  Reader fields{line};
  fields("at", recorded.at);
  fields("adverts_before", recorded.adverts);
  fields("last_advert", recorded.last_advert);
  std::visit([&](auto &input) { describe_input(fields, input); }, recorded.input);
  return fields.good() ? std::optional{recorded} : std::nullopt;
}

}  // namespace

std::string to_lines(const std::vector<RecordedRun> &runs, base::Instant epoch) {
  std::string all;
  for (const auto &run : runs) {
    const auto add_line = [&](std::string_view what, auto write, const auto &value) {
      parser::JsonWriter json{parser::JsonWriter::Layout::one_line};
      json.begin_object().member("kind", "input").member("name", run.name).member("what", what);
      write(json, value, epoch);
      all += json.end_object().take();
    };
    add_line(begin_marker, write_router, run.before);
    for (const auto &recorded : run.inputs) add_line(input_name(recorded.input), write_input, recorded);
  }
  return all;
}

bool RecordingReader::add(const json::object &line) {
  const std::string name{get_string(line, "name")};
  if (get_string(line, "what") == begin_marker) {
    const auto &object = get_object(line, "router");
    const auto router = read_router(object);
    if (!router) return false;
    runs_.push_back({name, *router, {}});
    unsigned revision = 0;
    Reader{object}("revision", revision);
    if (revision != rules_revision) has_other_rules_ = true;
    return true;
  }
  const auto input = read_input(line);
  if (!input || runs_.empty() || runs_.back().name != name) return false;
  runs_.back().inputs.push_back(*input);
  return true;
}

}  // namespace sempervivum::daemon
