#include "vrrp/driver/order_executor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "vrrp/driver/group_driver.hpp"

namespace sempervivum::vrrp {
namespace {

using base::Instant;

bool is_master(const InstanceDriver &instance) { return instance.router().state() == State::master; }

bool is_owner(const InstanceDriver &instance) { return instance.plan().router.priority == base::owner_priority; }

std::string_view group_of(const InstanceDriver &instance) {
  return instance.group() == nullptr ? std::string_view{} : std::string_view{instance.group()->plan().name};
}

/// An owner cannot be held, and its sync group moves as a whole.
bool has_owner(InstanceDriver &instance) {
  return std::ranges::any_of(moving_with(instance), [](const InstanceDriver *member) { return is_owner(*member); });
}

/// The switchover of a sync group ends with that of its last member.
bool is_on_its_way(InstanceDriver &instance) {
  return std::ranges::any_of(moving_with(instance), [](const InstanceDriver *it) { return it->router().makes_room(); });
}

InstanceDriver *instance_named(const OrderExecutor::Instances &all, std::string_view name) {
  const auto found = std::ranges::find_if(all, [name](const InstanceDriver *one) { return one->plan().name == name; });
  return found == all.end() ? nullptr : *found;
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

void OrderExecutor::recall(StandingOrders orders, Instant now) {
  standing_ = std::move(orders);
  expire(now);
}

void OrderExecutor::recall_reserves(Instant now) {
  const auto all = site_.instances();
  for (const auto &order : standing_.held())
    if (auto *instance = instance_named(all, order.instance); instance != nullptr && !is_master(*instance))
      instance->router().recall_reserve(order.awaits_other);
  review_holds(now);
}

std::optional<std::string> OrderExecutor::unknown(const Order &order) const {
  const auto all = site_.instances();
  for (const auto &name : order.names) {
    const auto has_it = [&](const auto &one) { return one->plan().name == name || group_of(*one) == name; };
    // Who is in no group is in none without a name either.
    if (name.empty() || std::ranges::none_of(all, has_it)) return name;
  }
  return std::nullopt;
}

/// Sync groups are chosen as a whole.
OrderExecutor::Instances OrderExecutor::chosen(const Order &order) const {
  const auto is_named = [&](const InstanceDriver *instance) {
    return order.names.empty() || std::ranges::find(order.names, instance->plan().name) != order.names.end() ||
           std::ranges::find(order.names, group_of(*instance)) != order.names.end();
  };
  auto found = site_.instances();
  std::erase_if(found, [&](InstanceDriver *one) { return std::ranges::none_of(moving_with(*one), is_named); });
  return found;
}

void OrderExecutor::execute(Order order, Done done, Instant now) {
  auto &pending = pending_.emplace_back(Pending{std::move(order), std::move(done), now, {}, {}});
  if (pending.order.kind == Order::Kind::end_maintenance)
    end_maintenance(pending, now);
  else if (pending.order.kind == Order::Kind::back)
    for (auto *instance : chosen(pending.order)) call_back(pending, *instance, now);
  else
    for (auto *instance : chosen(pending.order)) begin(pending, *instance, now);
  publish(now);
  poll(now);
}

void OrderExecutor::begin(Pending &pending, InstanceDriver &instance, Instant now) {
  const auto &[kind, names, forced, by, until] = pending.order;
  const bool fails = kind == Order::Kind::maintenance;
  const auto &name = instance.plan().name;
  if (!fails && has_owner(instance))
    return pending.outcomes.push_back(
        {name, false, "priority 255 owns its addresses and cannot be a reserve; maintenance takes it out"});
  pending.instances.push_back({name, is_master(instance)});
  instance.make_room({.forced = forced, .for_fault = fails}, now);
  if (!fails) standing_.hold({.instance = name, .by = by, .since = site_.time_of_day(now)});
}

/// Without a name only who is held.
void OrderExecutor::call_back(Pending &pending, InstanceDriver &instance, Instant now) {
  const auto &name = instance.plan().name;
  if (pending.order.names.empty() && standing_.hold_of(name) == nullptr) return;
  instance.call_back(now);
  standing_.release(name);
  pending.instances.push_back({name, false});
}

void OrderExecutor::end_maintenance(Pending &pending, Instant now) {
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
  publish(now);
}

void OrderExecutor::poll(Instant now) {
  std::vector<Pending> over;
  for (auto &pending : std::exchange(pending_, {}))
    (advance(pending, now) ? over : pending_).push_back(std::move(pending));
  review_holds(now);
  publish(now);
  for (const auto &pending : over) pending.done(pending.outcomes);
}

/// Whether nothing is left to wait for.
bool OrderExecutor::advance(Pending &pending, Instant now) {
  const auto all = site_.instances();
  for (auto &waiting : pending.instances) {
    if (waiting.told) continue;
    auto *instance = instance_named(all, waiting.instance);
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
    standing_.maintain({.instance = {}, .by = order.by, .since = site_.time_of_day(now), .until = order.until});
  return true;
}

void OrderExecutor::conclude(Pending &pending, Waiting &waiting, InstanceDriver &instance, Instant now) {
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
        {.instance = waiting.instance, .by = order.by, .since = site_.time_of_day(now), .until = order.until});
  const auto successor = router.master();
  if (waiting.was_master && successor)
    return tell(true, fmt::format("{} is master now ({}), after {:.2f} s", successor->sender.to_string(),
                                  successor->priority.value(), after));
  if (waiting.was_master && !successor) return tell(true, "nobody has taken over: its addresses are nowhere");
  if (order.kind == Order::Kind::maintenance) return tell(true, "takes no part from now on");
  tell(true, whereabouts(router, "already"));
}

/// Who has become master is no reserve any more; who has heard another one may follow it.
void OrderExecutor::review_holds(Instant) {
  const auto all = site_.instances();
  const auto held = standing_.held();
  for (const auto &order : held) {
    const auto *instance = instance_named(all, order.instance);
    if (instance == nullptr) continue;
    const auto &router = instance->router();
    if (!router.is_reserve()) standing_.release(order.instance);
    if (!router.is_reserve() || router.awaits_other() == order.awaits_other) continue;
    auto now = order;
    now.awaits_other = router.awaits_other();
    standing_.hold(std::move(now));
  }
}

void OrderExecutor::publish(Instant now) {
  if (standing_ == kept_) return;
  const auto before = std::exchange(kept_, standing_);
  schedule_next_end(now);
  site_.keep(standing_);
  if (before.maintenance() != standing_.maintenance()) site_.refresh(now);
}

void OrderExecutor::schedule_next_end(Instant now) {
  const auto end = standing_.next_end();
  if (end <= 0) return deadline_.reset();
  deadline_ = now + std::chrono::ceil<base::Duration>(std::chrono::duration<double>{end - site_.time_of_day(now)});
}

// An end is a time of day, so the timer can fire before it if the clock was set back.
void OrderExecutor::expire(Instant now) {
  standing_.expire(site_.time_of_day(now));
  schedule_next_end(now);
  publish(now);
}

void OrderExecutor::retain(Instant now) {
  const auto all = site_.instances();
  standing_.retain([&all](std::string_view instance) { return instance_named(all, instance) != nullptr; });
  publish(now);
}

void OrderExecutor::call_off(Instant now) {
  for (auto *instance : site_.instances())
    if (instance->router().makes_room()) instance->call_back(now);
  poll(now);
}

}  // namespace sempervivum::vrrp
