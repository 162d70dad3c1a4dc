#include "router_bench.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <sstream>
#include <stdexcept>

#include "base/format.hpp"
#include "vrrp/packets.hpp"

namespace sempervivum::vrrp::test {
namespace {

using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr std::array<std::string_view, timer_count> timer_names{"advert",         "master_down",      "preempt_delay",
                                                                "announce_again", "announce_refresh", "announce_lower"};
constexpr std::array<std::string_view, event_count> event_names{"master", "backup",  "fault",
                                                                "stop",   "deleted", "rx_lower"};

template <class Names, class Enum>
std::string_view name_of(const Names &names, Enum value) {
  return names.at(static_cast<std::size_t>(value));
}

double milliseconds(base::Instant instant) { return Milliseconds{instant.time_since_epoch()}.count(); }

base::Duration duration(const std::string &text) {
  return std::chrono::duration_cast<base::Duration>(Milliseconds{std::stod(text)});
}

struct Text {
  std::string operator()(const SendAdvert &effect) const { return base::format("send {}", effect.priority.value()); }
  std::string operator()(const SetTimer &effect) const {
    return base::format("{}@{:g}", name_of(timer_names, effect.timer), milliseconds(effect.deadline));
  }
  std::string operator()(const CancelTimer &effect) const {
    return base::format("-{}", name_of(timer_names, effect.timer));
  }
  std::string operator()(const AddAddresses &) const { return "+addresses"; }
  std::string operator()(const RemoveAddresses &) const { return "-addresses"; }
  std::string operator()(const Announce &effect) const { return base::format("announce {}", effect.rounds); }
  std::string operator()(const RunScripts &) const { return "run scripts"; }
  std::string operator()(const Notify &effect) const {
    return base::format("notify {}", name_of(event_names, effect.event));
  }
  std::string operator()(const Explain &effect) const {
    return base::format("{} {}>{}", reason_name(effect.why), to_string(effect.from), to_string(effect.to));
  }
};

RouterConfig tweaked(const Tweak &tweak) {
  auto config = bench_config();
  if (tweak) tweak(config);
  return config;
}

std::string joined(const Effects &effects) {
  std::string text;
  for (const auto &effect : effects) text += (text.empty() ? "" : "; ") + to_text(effect);
  return text;
}

}  // namespace

Timer timer_named(std::string_view name) {
  for (std::size_t timer = 0; timer < timer_count; ++timer)
    if (timer_names.at(timer) == name) return static_cast<Timer>(timer);
  throw std::invalid_argument{base::format("no timer {}", name)};
}

std::vector<std::string> split(std::string_view line) {
  std::istringstream stream{std::string{line}};
  std::vector<std::string> words;
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

std::string to_text(const Effect &effect) { return std::visit(Text{}, effect); }

RouterConfig bench_config() {
  RouterConfig config;
  config.vrid = base::Vrid{51};
  return config;
}

Bench::Bench(const Tweak &tweak, std::string_view own_address) : router_{tweaked(tweak), address(own_address)} {}

std::string Bench::run(std::string_view inputs) {
  while (!inputs.empty()) {
    const auto line = inputs.substr(0, inputs.find("; "));
    inputs.remove_prefix(std::min(inputs.size(), line.size() + 2));
    effects_.clear();
    input(line);
  }
  return joined(effects_);
}

std::string Bench::reconfigure(const Tweak &tweak) {
  effects_.clear();
  router_.apply(input::Reconfigure{tweaked(tweak)}, now_, effects_);
  return joined(effects_);
}

double Bench::due(Timer timer) const {
  const auto deadline = router_.deadline(timer);
  return deadline ? milliseconds(*deadline) : -1;
}

void Bench::input(std::string_view line) {
  const auto words = split(line);
  const std::map<std::string_view, std::function<void()>> commands{
      {"start",
       [&] {
         router_.apply(input::Start{.ready = words.back() != "unready", .faulted = words.back() == "faulted"}, now_,
                       effects_);
       }},
      {"ready", [&] { router_.apply(input::SetReady{}, now_, effects_); }},
      {"fault", [&] { router_.apply(input::SetFault{true}, now_, effects_); }},
      {"clear", [&] { router_.apply(input::SetFault{false}, now_, effects_); }},
      {"hear", [&] { on_advert(words); }},
      {"wait", [&] { now_ += duration(words.at(1)); }},
      {"expire", [&] { expire(words); }},
      {"priority",
       [&] {
         router_.apply(input::SetPriority{base::Priority{static_cast<std::uint8_t>(std::stoi(words.at(1)))}}, now_,
                       effects_);
       }},
      {"defer", [&] { router_.apply(input::DeferPreemption{true}, now_, effects_); }},
      {"excuse", [&] { router_.apply(input::DeferPreemption{true, true, true}, now_, effects_); }},
      {"undefer", [&] { router_.apply(input::DeferPreemption{false}, now_, effects_); }},
      {"lose", [&] { router_.apply(input::LoseMaster{}, now_, effects_); }},
      {"pass", [&] { router_.apply(input::ConfirmScripts{}, now_, effects_); }},
      {"yield", [&] { router_.apply(input::Yield{}, now_, effects_); }},
      {"stop", [&] { router_.apply(input::Stop{}, now_, effects_); }},
      {"stop_gracefully", [&] { router_.apply(input::StopGracefully{}, now_, effects_); }},
      {"switchover", [&] { begin_switchover(words); }},
      {"back", [&] { router_.apply(input::ReleaseHold{}, now_, effects_); }},
      {"preempt", [&] { router_.apply(input::Preempt{}, now_, effects_); }},
      {"delete", [&] { router_.apply(input::Stop{Event::deleted}, now_, effects_); }},
  };
  commands.at(words.at(0))();
}

void Bench::begin_switchover(const std::vector<std::string> &words) {
  router_.apply(input::BeginSwitchover{{.forced = words.back() == "forced", .for_fault = words.back() == "faulted"}},
                now_, effects_);
}

void Bench::expire(const std::vector<std::string> &words) {
  const auto timer = timer_named(words.at(1));
  serve_until(router_.deadline(timer).value_or(now_));
  if (const auto deadline = router_.deadline(timer)) now_ = std::max(now_, *deadline);
  if (words.size() > 2) now_ += duration(words.at(2));
  router_.apply(input::Expire{timer}, now_, effects_);
}

void Bench::serve_until(base::Instant end) {
  const auto due = [&] { return router_.deadline(Timer::advert).value_or(end); };
  while (due() < end) {
    now_ = std::max(now_, due());
    router_.apply(input::Expire{Timer::advert}, now_, effects_);
    effects_.clear();
  }
}

void Bench::on_advert(const std::vector<std::string> &words) {
  const HeardAdvert advert{.sender = address(words.at(1)),
                           .priority = base::Priority{static_cast<std::uint8_t>(std::stoi(words.at(2)))},
                           .interval = duration(words.size() > 3 ? words[3] : "1000")};
  router_.apply(input::Advert{advert, duration(words.size() > 4 ? words[4] : "0")}, now_, effects_);
}

}  // namespace sempervivum::vrrp::test
