#include "vrrp/kernel/firewall.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "vrrp/kernel/nft.hpp"

namespace sempervivum::vrrp {
namespace {

/// For a filter that does not come.
constexpr std::chrono::seconds filter_patience{1};

}  // namespace

Firewall::Firewall(boost::asio::io_context &io, const netlink::Monitor &monitor, base::Log log)
    : io_{io}, monitor_{monitor}, log_{log}, limit_{io}, apply_anew_{io, [this] {
                                                                       commands_.clear();
                                                                       apply();
                                                                       go_on();
                                                                     }} {}

void Firewall::want(FirewallPlan plan) {
  if (plan.empty()) return release();
  former_ = commands_.empty() || plan.table == plan_.table ? std::string{} : plan_.table;
  plan_ = std::move(plan);
  apply();
}

void Firewall::release() {
  if (!commands_.empty()) order(nft_removal(plan_.table), FirewallPlan{.table = plan_.table});
  commands_.clear();
  plan_ = {};
}

// Several links that come together are one change.
void Firewall::note(const netlink::Change &change) {
  const auto *added = std::get_if<netlink::LinkAdded>(&change);
  if (added == nullptr || plan_.empty()) return;
  const auto named = plan_.interfaces();
  if (std::ranges::find(named, added->link.name) != named.end()) apply_anew_.ask();
}

void Firewall::apply() {
  if (plan_.empty()) return;
  auto commands = (former_.empty() ? std::string{} : nft_removal(former_)) +
                  nft_commands(plan_, [this](const std::string &name) { return monitor_.link(name) != nullptr; });
  if (commands == commands_) return;
  commands_ = commands;
  order(std::move(commands), plan_);
}

void Firewall::when_settled(std::function<void()> then) {
  then_ = std::move(then);
  limit_.cancel();
  if (plan_.vmacs4.empty() || is_settled()) return std::exchange(then_, nullptr)();
  limit_.expires_after(filter_patience);
  limit_.async_wait(lifeline_.guard([this](const boost::system::error_code &cancelled) {
    if (!cancelled && then_) std::exchange(then_, nullptr)();
  }));
}

void Firewall::go_on() {
  if (!then_ || !is_settled()) return;
  limit_.cancel();
  std::exchange(then_, nullptr)();
}

void Firewall::order(std::string commands, FirewallPlan plan) {
  auto work = [commands = std::move(commands), plan = std::move(plan), former = former_] {
    const auto by_library = run_nft(commands);
    const auto done = by_library ? *by_library : run_plain_filter(plan, former);
    return done ? std::string{} : done.error();
  };
  const auto done = [this, number = ++ordered_](const std::string &error) {
    boost::asio::post(io_, lifeline_.guard([this, number, error] { finish(number, error); }));
  };
  worker_.put({std::move(work), done, "filter"});
  if (const auto begun = worker_.begin(); !begun) finish(ordered_, begun.error().message());
}

void Firewall::finish(std::uint64_t number, const std::string &error) {
  finished_ = number;
  if (!error.empty()) log_.error("Packets are not filtered as no_accept, strict mode or use_vmac want it: {}", error);
  go_on();
}

}  // namespace sempervivum::vrrp
