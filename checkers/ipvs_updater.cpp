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

IpvsUpdater::IpvsUpdater(boost::asio::io_context &io, netlink::IpvsTable table, netlink::IpvsTableState ipvs_table,
                         base::Log log)
    : table_{std::move(table)}, actual_{std::move(ipvs_table)}, log_{log}, retry_{io, [this] { repeat(); }} {
  table_.on_stall([log](const base::SystemError &error) {
    log.error(messages::ipvs_failed, error.action, base::errno_text(error.code));
  });
}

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
  if (auto ipvs_table = table_.read())
    actual_ = std::move(*ipvs_table);
  else if (must_repeat("read the table", ipvs_table.error().code, ipvs_table.error().message()))
    doubts_ours_ = true;
}

void IpvsUpdater::send_changes(std::vector<IpvsChange> changes, bool is_repair) {
  if (changes.empty()) return;
  auto held = std::make_shared<const std::vector<IpvsChange>>(std::move(changes));
  table_.apply(*held, [this, held, is_repair](std::span<const netlink::RequestError> errors) {
    handle_errors(*held, errors, is_repair);
    check_complete();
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
    // One failure causes others in the same service, and the comparison covers them all.
    if (is_done_already(change, error.code) || doubtful_.contains(change.service.key)) continue;
    if (netlink::is_transient(error.code)) {
      if (must_repeat(describe_ipvs(change), error.code, error.message())) doubtful_.insert(change.service.key);
      continue;
    }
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

void IpvsUpdater::flush() {
  actual_.clear();
  ours_.clear();
  table_.flush([this](std::span<const netlink::RequestError> errors) {
    for (const auto &error : errors) doubts_flush_ |= must_repeat("flush the table", error.code, error.message());
    check_complete();
  });
}

void IpvsUpdater::set_timeouts(const netlink::IpvsTimeouts &timeouts) {
  configured_timeouts_ = timeouts;
  send_timeouts();
}

void IpvsUpdater::send_timeouts() {
  using netlink::IpvsTimeouts;
  doubts_timeouts_ = false;
  if (configured_timeouts_ == IpvsTimeouts{} && changed_timeouts_ == IpvsTimeouts{}) return;
  if (!original_timeouts_) {
    const auto read = table_.read_timeouts();
    doubts_timeouts_ = !read && must_repeat("read timeouts", read.error().code, read.error().message());
    if (doubts_timeouts_) return;
    original_timeouts_ = read.value_or(IpvsTimeouts{});
  }
  auto wanted = configured_timeouts_;
  for (const auto timeout : {&IpvsTimeouts::tcp, &IpvsTimeouts::tcp_fin, &IpvsTimeouts::udp})
    if (wanted.*timeout == 0 && changed_timeouts_.*timeout != 0) wanted.*timeout = (*original_timeouts_).*timeout;
  changed_timeouts_ = wanted;
  table_.apply(wanted, [this, sent = configured_timeouts_](std::span<const netlink::RequestError> errors) {
    for (const auto &error : errors) doubts_timeouts_ |= must_repeat("set timeouts", error.code, error.message());
    if (!doubts_timeouts_ && sent == configured_timeouts_) changed_timeouts_ = sent;
    check_complete();
  });
}

// An empty batch is answered after those before it.
void IpvsUpdater::drain(std::function<void()> done) {
  table_.apply(std::span<const IpvsChange>{}, [this, is_alive = lifeline_.watch(), done = std::move(done)](auto) {
    done();
    if (is_alive()) check_complete();
  });
}

// Retries.

/// Logs a failure, unless it continues a transient one. If it is transient, schedules a retry and returns true.
bool IpvsUpdater::must_repeat(std::string action, int code, const std::string &why) {
  const bool is_transient = netlink::is_transient(code);
  if (!is_transient || !retry_.is_failing()) log_.error(messages::ipvs_failed, action, why);
  if (!is_transient) return false;
  if (!retry_.is_failing()) failure_ = std::move(action) + ": " + why;
  retry_.schedule();
  return true;
}

// Pending changes must reach the kernel before the table is read.
void IpvsUpdater::repeat() {
  if (!table_.idle()) return drain([this] { compare_doubtful(); });
  compare_doubtful();
  check_complete();
}

void IpvsUpdater::compare_doubtful() {
  if (!table_.idle()) return retry_.schedule();
  if (doubts_timeouts_) send_timeouts();
  if (doubtful_.empty() && !doubts_ours_ && !doubts_flush_) return;
  const auto table = table_.read();
  if (!table && must_repeat("read the table", table.error().code, table.error().message())) return;
  auto doubtful = std::exchange(doubtful_, {});
  if (std::exchange(doubts_ours_, false)) doubtful.insert(ours_.begin(), ours_.end());
  const bool flushes = std::exchange(doubts_flush_, false);
  if (!table) return;
  if (flushes)
    for (const auto &[key, entry] : *table) doubtful.insert(key);
  netlink::IpvsTableState desired;
  std::set<netlink::IpvsServiceKey> removed;
  for (const auto &key : doubtful) {
    if (!ours_.contains(key)) {
      removed.insert(key);
      actual_.erase(key);
    } else if (const auto known = actual_.find(key); known != actual_.end()) {
      desired.insert(*known);
    }
  }
  send_changes(reconcile(desired, *table, removed), true);
}

void IpvsUpdater::when_complete(std::function<void()> done) {
  on_complete_ = std::move(done);
  drain([] {});
}

void IpvsUpdater::check_complete() {
  if (!table_.idle() || has_doubts()) return;
  retry_.reset();
  if (on_complete_) std::exchange(on_complete_, nullptr)();
}

std::vector<std::string> IpvsUpdater::retries() const {
  std::vector<std::string> all;
  if (const auto stall = table_.stall()) all.push_back("IPVS: " + stall->message());
  if (retry_.is_failing()) all.push_back("IPVS: " + failure_);
  return all;
}

}  // namespace sempervivum::checkers
