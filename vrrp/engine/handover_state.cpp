#include "vrrp/engine/handover_state.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include "base/text.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr std::string_view version = "sempervivum estate 1";
constexpr std::string_view instance_mark = "instance";
constexpr std::string_view group_mark = "group";
constexpr std::string_view script_mark = "script";
constexpr std::string_view setting_mark = "setting";
constexpr std::string_view session_mark = "session";
constexpr std::string_view probation_mark = "is on probation";
constexpr std::string_view inheriting_mark = "has an inherited verdict";
// These add to an earlier record of an instance, which is identified by name and VRID.
constexpr std::string_view peer_mark = "knows a peer";
constexpr std::string_view listening_mark = "listens";
constexpr std::string_view several_mark = "has heard several routers";
constexpr std::string_view unsent_mark = "has yet to announce";
constexpr std::string_view entered_mark = "entered its state";
constexpr std::string_view members_mark = "has shared a VIP with";
constexpr std::string_view peak_mark = "has heard its master with priority";
constexpr std::string_view end_mark = "end";

// No interval is longer, and no host is up for longer. The router's sums and products of such times cannot overflow.
constexpr base::Duration max_saved_interval = std::chrono::hours{24};
constexpr base::Duration max_saved_time = std::chrono::years{25};

class Writer {
 public:
  Writer &text(std::string_view field) {
    text_.append(field).push_back(0);
    return *this;
  }
  Writer &number(std::int64_t value) { return text(std::to_string(value)); }
  Writer &time(base::Duration value) { return number(value.count()); }
  Writer &time(base::Instant value) { return time(value.time_since_epoch()); }
  /// A timer that is not running is an empty field.
  Writer &deadline(base::Instant value) { return value == never ? text("") : time(value); }
  std::string take() { return std::move(text_); }

 private:
  std::string text_;
};

/// A missing or invalid field reads as zero or empty, and makes good() return false from then on.
class Reader {
 public:
  explicit Reader(std::string_view text) : rest_{text} {}

  bool good() const { return good_; }

  std::string_view text() {
    const auto end = rest_.find('\0');
    if (end == std::string_view::npos) {
      fail();
      return {};
    }
    const auto field = rest_.substr(0, end);
    rest_.remove_prefix(end + 1);
    return field;
  }

  std::int64_t number() { return parse(text()); }
  std::int64_t number(std::int64_t lowest, std::int64_t highest) { return parse(text(), lowest, highest); }
  template <class Enum>
  Enum one_of(Enum last) {
    return static_cast<Enum>(number(0, static_cast<std::int64_t>(last)));
  }
  base::Duration duration() { return base::Duration{number(0, max_saved_interval.count())}; }
  base::Instant instant() { return base::Instant{base::Duration{number(0, max_saved_time.count())}}; }
  base::Instant deadline() {
    const auto field = text();
    return field.empty() ? never : base::Instant{base::Duration{parse(field, 0)}};
  }
  std::optional<base::IpAddress> address() {
    const auto field = text();
    if (field.empty()) return std::nullopt;
    const auto found = base::IpAddress::parse(field);
    if (!found) fail();
    return found;
  }

 private:
  void fail() { good_ = false; }

  std::int64_t parse(std::string_view field, std::int64_t lowest = INT64_MIN, std::int64_t highest = INT64_MAX) {
    const auto value = base::parse_number<std::int64_t>(field);
    if (value && *value >= lowest && *value <= highest) return *value;
    fail();
    return 0;
  }

  std::string_view rest_;
  bool good_ = true;
};

void write(Writer &out, const RouterState &memory) {
  out.number(static_cast<int>(memory.state)).time(memory.master_interval).time(memory.stall_deadline);
  out.number(memory.resigned ? 1 : 0).number(memory.may_preempt ? 1 : 0);
  for (const auto &deadline : memory.deadlines) out.deadline(deadline);
  out.text(memory.master ? memory.master->sender.to_string() : "");
  if (memory.master) out.number(memory.master->priority.value()).time(memory.master->interval);
}

RouterState read_router_state(Reader &in) {
  RouterState memory;
  memory.state = in.one_of(State::fault);
  memory.master_interval = in.duration();
  memory.stall_deadline = in.instant();
  memory.resigned = in.number(0, 1) == 1;
  memory.may_preempt = in.number(0, 1) == 1;
  for (auto &deadline : memory.deadlines) deadline = in.deadline();
  if (const auto sender = in.address()) {
    const base::Priority priority{static_cast<std::uint8_t>(in.number(0, 255))};
    memory.master = HeardAdvert{*sender, priority, in.duration()};
  }
  return memory;
}

HandoverState::Instance read_instance(Reader &in) {
  HandoverState::Instance instance;
  instance.name = in.text();
  instance.vrid = base::Vrid{static_cast<std::uint8_t>(in.number(1, 255))};
  instance.sequence = static_cast<std::uint32_t>(in.number(0, std::numeric_limits<std::uint32_t>::max()));
  instance.memory = read_router_state(in);
  return instance;
}

/// An empty field ends the addresses.
void write(Writer &out, const std::vector<base::IpAddress> &addresses) {
  for (const auto &address : addresses) out.text(address.to_string());
  out.text("");
}

std::vector<base::IpAddress> read_addresses(Reader &in) {
  std::vector<base::IpAddress> addresses;
  while (const auto address = in.address()) addresses.push_back(*address);
  return addresses;
}

void write(Writer &out, const UnsentAnnouncements &unsent) { write(out.number(unsent.rounds), unsent.addresses); }

UnsentAnnouncements read_unsent(Reader &in) {
  UnsentAnnouncements unsent;
  unsent.rounds = static_cast<unsigned>(in.number(1, std::numeric_limits<unsigned>::max()));
  unsent.addresses = read_addresses(in);
  return unsent;
}

/// Reads a record that adds to an instance that was read earlier. Returns false for any other record.
bool read_instance_addition(Reader &in, std::string_view mark, HandoverState &handover_state) {
  constexpr std::array marks{peer_mark,    listening_mark, several_mark, unsent_mark,
                             entered_mark, members_mark,   peak_mark};
  if (std::ranges::find(marks, mark) == marks.end()) return false;
  const auto name = in.text();
  const base::Vrid vrid{static_cast<std::uint8_t>(in.number(1, 255))};
  auto unsent = mark == unsent_mark ? read_unsent(in) : UnsentAnnouncements{};
  const std::chrono::microseconds entered{mark == entered_mark ? in.number() : 0};
  const base::Priority peak{static_cast<std::uint8_t>(mark == peak_mark ? in.number(0, 255) : 0)};
  // Only release 1.3.0 writes this record, and other records follow it.
  if (mark == members_mark) read_addresses(in);
  const auto whose = std::ranges::find_if(handover_state.instances,
                                          [&](const auto &one) { return one.name == name && one.vrid == vrid; });
  if (whose == handover_state.instances.end()) return in.good();
  if (mark == peer_mark) whose->memory.knows_peer = true;
  if (mark == several_mark) whose->memory.heard_several = true;
  if (mark == unsent_mark) whose->unsent = std::move(unsent);
  if (mark == entered_mark) whose->entered = entered;
  if (mark == peak_mark) whose->memory.master_peak = peak;
  if (mark == listening_mark) whose->memory.phase = MasterPhase::listening;
  return in.good();
}

/// Reads one record. Returns false at the end, at an unknown record and after an error.
bool read_record(Reader &in, HandoverState &handover_state) {
  const auto mark = in.text();
  if (mark == session_mark) {
    const std::string name{in.text()};
    handover_state.sessions[name] = in.number(0, 1) == 1;
    return in.good();
  }
  if (mark == probation_mark || mark == inheriting_mark) {
    auto &scripts = mark == probation_mark ? handover_state.scripts_on_probation : handover_state.scripts_inheriting;
    scripts.emplace(in.text());
    return in.good();
  }
  if (mark == instance_mark) {
    handover_state.instances.push_back(read_instance(in));
    return in.good();
  }
  const bool known = mark == group_mark || mark == script_mark || mark == setting_mark;
  if (!known) return read_instance_addition(in, mark, handover_state);
  const std::string name{in.text()};
  if (mark == group_mark) handover_state.groups[name] = in.one_of(State::fault);
  if (mark == script_mark) handover_state.scripts[name] = in.one_of(Verdict::bad);
  if (mark == setting_mark) handover_state.settings[name] = in.number();
  return in.good();
}

void write_instance_additions(Writer &out, const HandoverState::Instance &instance) {
  const auto add = [&](std::string_view mark) -> Writer & {
    return out.text(mark).text(instance.name).number(instance.vrid.value());
  };
  if (instance.memory.knows_peer) add(peer_mark);
  if (instance.memory.phase == MasterPhase::listening) add(listening_mark);
  if (instance.memory.heard_several) add(several_mark);
  if (instance.unsent.rounds > 0) write(add(unsent_mark), instance.unsent);
  if (instance.entered.count() != 0) add(entered_mark).number(instance.entered.count());
}

bool has_end_mark(std::string_view text) {
  using namespace std::string_view_literals;
  return text.ends_with("\0end\0"sv);
}

}  // namespace

const HandoverState::Instance *HandoverState::find(std::string_view name, base::Vrid vrid) const {
  const auto found =
      std::ranges::find_if(instances, [&](const Instance &one) { return one.name == name && one.vrid == vrid; });
  return found == instances.end() ? nullptr : &*found;
}

std::string encode(const HandoverState &handover_state) {
  Writer out;
  out.text(version);
  for (const auto &instance : handover_state.instances) {
    out.text(instance_mark).text(instance.name).number(instance.vrid.value()).number(instance.sequence);
    write(out, instance.memory);
  }
  for (const auto &[name, state] : handover_state.groups)
    out.text(group_mark).text(name).number(static_cast<int>(state));
  for (const auto &[name, verdict] : handover_state.scripts)
    out.text(script_mark).text(name).number(static_cast<int>(verdict));
  for (const auto &[path, value] : handover_state.settings) out.text(setting_mark).text(path).number(value);
  for (const auto &[name, up] : handover_state.sessions) out.text(session_mark).text(name).number(up ? 1 : 0);
  for (const auto &instance : handover_state.instances) write_instance_additions(out, instance);
  for (const auto &name : handover_state.scripts_on_probation) out.text(probation_mark).text(name);
  for (const auto &name : handover_state.scripts_inheriting) out.text(inheriting_mark).text(name);
  for (const auto &one : handover_state.instances)
    if (one.memory.master && one.memory.master_peak > one.memory.master->priority)
      out.text(peak_mark).text(one.name).number(one.vrid.value()).number(one.memory.master_peak.value());
  return out.text(end_mark).take();
}

std::optional<HandoverState> decode_handover_state(std::string_view text) {
  Reader in{text};
  if (in.text() != version || !has_end_mark(text)) return std::nullopt;
  HandoverState handover_state;
  while (read_record(in, handover_state)) continue;
  return in.good() ? std::optional{std::move(handover_state)} : std::nullopt;
}

}  // namespace sempervivum::vrrp
