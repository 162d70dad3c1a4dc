#include "vrrp/protocol/standing_orders.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::vrrp {
namespace {

const StandingOrder *find(const StandingOrders::List &list, std::string_view instance) {
  const auto found = std::ranges::find(list, instance, &StandingOrder::instance);
  return found == list.end() ? nullptr : &*found;
}

bool remove(StandingOrders::List &list, std::string_view instance) {
  return std::erase_if(list, [&](const StandingOrder &one) { return one.instance == instance; }) > 0;
}

}  // namespace

void StandingOrders::hold(StandingOrder order) {
  remove(held_, order.instance);
  held_.push_back(std::move(order));
}

void StandingOrders::maintain(StandingOrder order) {
  remove(maintenance_, order.instance);
  const auto position = order.instance.empty() ? maintenance_.begin() : maintenance_.end();
  maintenance_.insert(position, std::move(order));
}

const StandingOrder *StandingOrders::hold_of(std::string_view instance) const { return find(held_, instance); }

const StandingOrder *StandingOrders::maintenance_of(std::string_view instance) const {
  const auto *own = find(maintenance_, instance);
  if (!maintains_node()) return own;
  const auto &node = maintenance_.front();
  const bool lasts_longer = own != nullptr && node.until > 0 && (own->until == 0 || own->until > node.until);
  return lasts_longer ? own : &node;
}

bool StandingOrders::release(std::string_view instance) { return remove(held_, instance); }

bool StandingOrders::end_maintenance(std::string_view instance) {
  if (!instance.empty()) return remove(maintenance_, instance);
  return !std::exchange(maintenance_, {}).empty();
}

bool StandingOrders::retain(const std::function<bool(std::string_view instance)> &exists) {
  const auto is_gone = [&](const StandingOrder &one) { return !one.instance.empty() && !exists(one.instance); };
  return std::erase_if(held_, is_gone) + std::erase_if(maintenance_, is_gone) > 0;
}

bool StandingOrders::expire(double now) {
  return std::erase_if(maintenance_, [now](const StandingOrder &one) { return one.until > 0 && one.until <= now; }) > 0;
}

double StandingOrders::next_end() const {
  double next = 0;
  for (const auto &one : maintenance_)
    if (one.until > 0 && (next == 0 || one.until < next)) next = one.until;
  return next;
}

}  // namespace sempervivum::vrrp
