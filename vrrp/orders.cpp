#include "vrrp/orders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "vrrp/group.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Instant;

bool is_master(const Instance &instance) { return instance.router().state() == State::master; }

bool is_owner(const Instance &instance) { return instance.plan().router.priority == base::owner_priority; }

std::string_view group_of(const Instance &instance) {
  return instance.group() == nullptr ? std::string_view{} : std::string_view{instance.group()->plan().name};
}

/// An owner cannot be a reserve, and its group moves as a whole.
bool has_owner(const Instance &instance) {
  if (instance.group() == nullptr) return is_owner(instance);
  return std::ranges::any_of(instance.group()->members(), [](const Instance *member) { return is_owner(*member); });
}

/// A group is where it is going when its last member is.
bool is_on_its_way(const Instance &instance) {
  if (instance.group() == nullptr) return instance.router().makes_room();
  return std::ranges::any_of(instance.group()->members(), [](const Instance *it) { return it->router().makes_room(); });
}

/// Where an instance is that is not master.
std::string whereabouts(const Router &router, std::string_view when) {
  if (router.state() == State::backup && router.master())
    return fmt::format("{} is master {} ({})", router.master()->sender.to_string(), when,
                       router.master()->priority.value());
  return router.state() == State::backup ? "this node is backup, and has heard no master yet"
                                         : fmt::format("this node is in {}", to_words(router.state()));
}

std::string words_of_return(const Router &router) {
  if (router.state() == State::master) return "this node is master";
  if (router.state() != State::backup || !router.master())
    return whereabouts(router, "still") + "; it is held no longer";
  return fmt::format("{} stays master: its priority {} is not below {}", router.master()->sender.to_string(),
                     router.master()->priority.value(), router.priority().value());
}

}  // namespace

Orders::Orders(Site site) : site_{std::move(site)}, end_{site_.timers, [this](Instant now) { expire(now); }} {}

void Orders::recall(StandingOrders orders) {
  standing_ = std::move(orders);
  expire(base::Clock::now());
}

void Orders::recall_reserves() {
  for (const auto &order : standing_.held())
    if (auto *instance = find(order.instance); instance != nullptr && !is_master(*instance))
      instance->router().recall_reserve(order.awaits_other);
  follow_reserves();
}

Instance *Orders::find(std::string_view name) const {
  const auto all = site_.instances();
  const auto found = std::ranges::find(all, name, [](const auto &one) { return one->plan().name; });
  return found == all.end() ? nullptr : found->get();
}

std::optional<std::string> Orders::unknown(const Order &order) const {
  const auto all = site_.instances();
  for (const auto &name : order.names) {
    const auto has_it = [&](const auto &one) { return one->plan().name == name || group_of(*one) == name; };
    // Who is in no group is in none without a name either.
    if (name.empty() || std::ranges::none_of(all, has_it)) return name;
  }
  return std::nullopt;
}

/// Groups as a whole, in the order of the configuration.
std::vector<Instance *> Orders::chosen(const Order &order) const {
  const auto is_named = [&](const Instance &instance) {
    return order.names.empty() || std::ranges::find(order.names, instance.plan().name) != order.names.end() ||
           std::ranges::find(order.names, group_of(instance)) != order.names.end();
  };
  std::vector<Instance *> found;
  for (const auto &one : site_.instances()) {
    const auto *group = one->group();
    const bool together =
        group != nullptr && std::ranges::any_of(group->members(), [&](const Instance *it) { return is_named(*it); });
    if (together || is_named(*one)) found.push_back(one.get());
  }
  return found;
}

void Orders::obey(Order order, Done done) {
  const auto now = base::Clock::now();
  auto &pending = pending_.emplace_back(Pending{std::move(order), std::move(done), now, {}, {}});
  if (pending.order.kind == Order::Kind::end_maintenance)
    end_maintenance(pending, now);
  else
    for (auto *instance : chosen(pending.order))
      pending.order.kind == Order::Kind::back ? call_back(pending, *instance, now) : begin(pending, *instance, now);
  changed(now);
  look();
}

void Orders::begin(Pending &pending, Instance &instance, Instant now) {
  const auto &[kind, names, forced, by, until] = pending.order;
  const bool fails = kind == Order::Kind::maintenance;
  const auto &name = instance.plan().name;
  if (!fails && has_owner(instance))
    return pending.outcomes.push_back(
        {name, false, "priority 255 owns its addresses and cannot be a reserve; maintenance takes it out"});
  pending.instances.push_back({name, is_master(instance)});
  instance.make_room({.forced = forced, .for_fault = fails}, now);
  if (!fails) standing_.hold({.instance = name, .by = by, .since = base::seconds_since_1970()});
}

/// Without a name only who is held.
void Orders::call_back(Pending &pending, Instance &instance, Instant now) {
  const auto &name = instance.plan().name;
  if (pending.order.names.empty() && standing_.hold_of(name) == nullptr) return;
  instance.call_back(now);
  standing_.release(name);
  pending.instances.push_back({name, false});
}

void Orders::end_maintenance(Pending &pending, Instant now) {
  const bool whole = pending.order.names.empty();
  for (auto *instance : chosen(pending.order)) {
    const auto &name = instance->plan().name;
    if (!whole && standing_.maintains_node())
      pending.outcomes.push_back({name, false, "the whole node is in maintenance: end that, without a name"});
    else if (standing_.maintenance_of(name) != nullptr)
      pending.outcomes.push_back({name, true, "takes part again"});
    if (!whole) standing_.end_maintenance(name);
  }
  if (whole) standing_.end_maintenance({});
  changed(now);
}

/// What runs now is finished first.
void Orders::note_decision() {
  if (!pending_.empty() || !standing_.held().empty()) look_soon_.ask();
}

void Orders::look() {
  const auto now = base::Clock::now();
  std::vector<Pending> over;
  for (auto &pending : std::exchange(pending_, {}))
    (look_at(pending, now) ? over : pending_).push_back(std::move(pending));
  follow_reserves();
  changed(now);
  for (const auto &pending : over) pending.done(pending.outcomes);
}

/// Whether nothing is left to wait for.
bool Orders::look_at(Pending &pending, Instant now) {
  for (auto &waiting : pending.instances) {
    if (waiting.told) continue;
    const auto *instance = find(waiting.instance);
    if (instance != nullptr && is_on_its_way(*instance)) continue;
    waiting.told = true;
    if (instance == nullptr)
      pending.outcomes.push_back({waiting.instance, false, "a reload has removed it"});
    else
      conclude(pending, waiting, *instance, now);
  }
  if (!std::ranges::all_of(pending.instances, &Waiting::told)) return false;
  const bool all_done = std::ranges::all_of(pending.outcomes, &Outcome::done);
  const auto &order = pending.order;
  // Whatever a reload brings takes no part either.
  if (order.kind == Order::Kind::maintenance && order.names.empty() && all_done)
    standing_.maintain({.instance = {}, .by = order.by, .since = base::seconds_since_1970(), .until = order.until});
  return true;
}

void Orders::conclude(Pending &pending, Waiting &waiting, const Instance &instance, Instant now) {
  const auto &order = pending.order;
  const auto &router = instance.router();
  const auto after = base::in_seconds(now - pending.begun);
  const auto tell = [&](bool done, std::string text) {
    pending.outcomes.push_back({waiting.instance, done, std::move(text)});
  };
  if (order.kind == Order::Kind::back) return tell(true, words_of_return(router));
  if (router.state() == State::master)
    return tell(false, fmt::format("nobody took over within {:.1f} s: this node is master as before, and has answered "
                                   "all the time",
                                   after));
  if (order.kind == Order::Kind::maintenance)
    standing_.maintain(
        {.instance = waiting.instance, .by = order.by, .since = base::seconds_since_1970(), .until = order.until});
  const auto successor = router.master();
  if (waiting.was_master && successor)
    return tell(true, fmt::format("{} is master now ({}), after {:.2f} s", successor->sender.to_string(),
                                  successor->priority.value(), after));
  if (waiting.was_master && !successor) return tell(true, "nobody has taken over: its addresses are nowhere");
  if (order.kind == Order::Kind::maintenance) return tell(true, "takes no part from now on");
  tell(true, whereabouts(router, "already"));
}

/// Who has become master is no reserve any more; who has heard another one may follow it.
void Orders::follow_reserves() {
  const auto held = standing_.held();
  for (const auto &order : held) {
    const auto *instance = find(order.instance);
    if (instance == nullptr) continue;
    const auto &router = instance->router();
    if (!router.is_reserve()) standing_.release(order.instance);
    if (!router.is_reserve() || router.awaits_other() == order.awaits_other) continue;
    auto now = order;
    now.awaits_other = router.awaits_other();
    standing_.hold(std::move(now));
  }
}

/// Tells whom it concerns, if anything is otherwise than before.
void Orders::changed(Instant now) {
  if (standing_ == kept_) return;
  const auto before = std::exchange(kept_, standing_);
  arm_for_next_end();
  site_.keep(standing_);
  if (before.maintenance() == standing_.maintenance()) return;
  for (const auto &instance : site_.instances()) site_.refresh(*instance, now);
}

void Orders::arm_for_next_end() {
  const auto end = standing_.next_end();
  if (end <= 0) return end_.cancel();
  const auto left = std::chrono::duration<double>{end - base::seconds_since_1970()};
  end_.arm(base::Clock::now() + std::chrono::ceil<base::Duration>(left));
}

// An end is a time of day, so the timer can fire before it if the clock was set back.
void Orders::expire(Instant now) {
  if (!standing_.expire(base::seconds_since_1970())) arm_for_next_end();
  changed(now);
}

void Orders::forget(std::string_view instance) { standing_.release(instance); }

void Orders::retain() {
  standing_.retain([this](std::string_view instance) { return find(instance) != nullptr; });
  changed(base::Clock::now());
}

void Orders::call_off(Instant now) {
  for (const auto &instance : site_.instances())
    if (instance->router().makes_room()) instance->call_back(now);
  look();
}

}  // namespace sempervivum::vrrp
