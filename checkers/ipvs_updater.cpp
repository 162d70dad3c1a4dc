#include "checkers/ipvs_updater.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include "checkers/plan/messages.hpp"
#include "checkers/reconcile.hpp"

namespace sempervivum::checkers {
namespace {

using netlink::IpvsChange;
using Kind = IpvsChange::Kind;

std::string describe_ipvs(const netlink::IpvsServiceKey &key) {
  if (key.fwmark != 0) return fmt::format("FWM {}", key.fwmark);
  return fmt::format("[{}]:{}", key.address.to_string(), key.port);
}

std::string describe_ipvs(const IpvsChange &change) {
  auto service = describe_ipvs(change.service.key);
  const auto &server = change.destination.key;
  const auto pair = fmt::format("server [{}]:{} of {}", server.address.to_string(), server.port, service);
  switch (change.kind) {
    case Kind::add_service: return "add service " + service + " with scheduler " + change.service.scheduler;
    case Kind::set_service: return "change service " + service;
    case Kind::remove_service: return "remove service " + service;
    case Kind::add_destination: return "add " + pair;
    case Kind::set_destination: return "change " + pair;
    case Kind::remove_destination: return "remove " + pair;
  }
  return service;
}

/// Whether another program has already made this removal.
bool is_done_already(const IpvsChange &change, int error) {
  if (change.kind == Kind::remove_service) return error == ESRCH;
  return change.kind == Kind::remove_destination && error == ENOENT;
}

/// Whether another program has removed the service that the change refers to.
bool lacks_service(const IpvsChange &change, int error) {
  return error == ESRCH && change.kind != Kind::add_service && change.kind != Kind::remove_service;
}

/// Returns the change to try instead when another program has added or removed the same object.
std::optional<Kind> fallback_change(const IpvsChange &change, int error) {
  if (change.kind == Kind::add_service && error == EEXIST) return Kind::set_service;
  if (change.kind == Kind::add_destination && error == EEXIST) return Kind::set_destination;
  if (change.kind == Kind::set_destination && error == ENOENT) return Kind::add_destination;
  return std::nullopt;
}

}  // namespace

void IpvsUpdater::update(netlink::IpvsTableState desired) {
  auto changes = reconcile(desired, actual_, {});
  record_desired(std::move(desired));
  send_changes(std::move(changes));
}

void IpvsUpdater::update_and_prune(netlink::IpvsTableState desired) {
  auto changes = reconcile(desired, actual_, ours_);
  for (const auto &key : std::exchange(ours_, {}))
    if (!desired.contains(key)) actual_.erase(key);
  record_desired(std::move(desired));
  send_changes(std::move(changes));
}

/// Records `desired` as the state of the table, and its services as ours.
void IpvsUpdater::record_desired(netlink::IpvsTableState &&desired) {
  for (auto &[key, entry] : desired) {
    ours_.insert(key);
    actual_.insert_or_assign(key, std::move(entry));
  }
}

void IpvsUpdater::reread_table() {
  if (auto picture = table_.read())
    actual_ = std::move(*picture);
  else
    log_.error(messages::ipvs_failed, "read the table", picture.error().message());
}

void IpvsUpdater::send_changes(std::vector<IpvsChange> changes, bool is_repair) {
  if (changes.empty()) return;
  auto held = std::make_shared<const std::vector<IpvsChange>>(std::move(changes));
  table_.apply(*held, [this, held, is_repair](std::span<const netlink::RequestError> errors) {
    handle_errors(*held, errors, is_repair);
  });
}

// Overwrites entries that other programs have added meanwhile, and restores those that they have removed.
void IpvsUpdater::handle_errors(std::span<const IpvsChange> changes, std::span<const netlink::RequestError> errors,
                                bool is_repair) {
  netlink::IpvsTableState lost;
  std::vector<IpvsChange> again;
  for (const auto &error : errors) {
    const auto &change = changes[error.index];
    const auto known = actual_.find(change.service.key);
    if (is_done_already(change, error.code)) continue;
    if (lacks_service(change, error.code) && known == actual_.end()) continue;
    if (const auto kind = fallback_change(change, error.code); kind && !is_repair)
      again.push_back({*kind, change.service, change.destination});
    else if (lacks_service(change, error.code) && !is_repair)
      lost.insert(*known);
    else
      give_up(change, error);
  }
  std::ranges::move(reconcile(lost, {}, {}), std::back_inserter(again));
  send_changes(std::move(again), true);
}

// A failed addition is dropped from the cache, so that the next update tries it again.
void IpvsUpdater::give_up(const IpvsChange &change, const netlink::RequestError &error) {
  log_.error(messages::ipvs_failed, describe_ipvs(change), error.message());
  if (change.kind == Kind::add_service) actual_.erase(change.service.key);
  const auto found = actual_.find(change.service.key);
  if (change.kind == Kind::add_destination && found != actual_.end())
    found->second.destinations.erase(change.destination);
}

netlink::Socket::Done IpvsUpdater::error_logger(std::string action) {
  return [this, action = std::move(action)](std::span<const netlink::RequestError> errors) {
    for (const auto &error : errors) log_.error(messages::ipvs_failed, action, error.message());
  };
}

void IpvsUpdater::flush() {
  actual_.clear();
  table_.flush(error_logger("flush the table"));
}

void IpvsUpdater::set_timeouts(const netlink::IpvsTimeouts &timeouts) {
  using netlink::IpvsTimeouts;
  const auto before = std::exchange(configured_timeouts_, timeouts);
  if (timeouts == IpvsTimeouts{} && before == IpvsTimeouts{}) return;
  if (!original_timeouts_) original_timeouts_ = table_.read_timeouts().value_or(IpvsTimeouts{});
  auto wanted = timeouts;
  for (const auto timeout : {&IpvsTimeouts::tcp, &IpvsTimeouts::tcp_fin, &IpvsTimeouts::udp})
    if (wanted.*timeout == 0 && before.*timeout != 0) wanted.*timeout = (*original_timeouts_).*timeout;
  table_.apply(wanted, error_logger("set timeouts"));
}

// An empty batch is answered after those before it.
void IpvsUpdater::drain(std::function<void()> done) {
  table_.apply(std::span<const IpvsChange>{},
               [done = std::move(done)](std::span<const netlink::RequestError>) { done(); });
}

}  // namespace sempervivum::checkers
