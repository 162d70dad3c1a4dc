#include "checkers/table/ipvs_updater.hpp"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <utility>

#include "base/format.hpp"
#include "checkers/plan/messages.hpp"

namespace sempervivum::checkers {
namespace {

using netlink::IpvsChange;
using Kind = IpvsChange::Kind;

std::string describe_ipvs(const netlink::IpvsServiceKey &key) {
  if (key.fwmark != 0) return base::format("FWM {}", key.fwmark);
  return base::format("[{}]:{}", key.address.to_string(), key.port);
}

std::string describe_ipvs(const IpvsChange &change) {
  auto service = describe_ipvs(change.service.key);
  const auto &server = change.destination.key;
  const auto pair = base::format("server [{}]:{} of {}", server.address.to_string(), server.port, service);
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

/// Whether another program has already made this change. A server that it has added keeps its weight, as in keepalived.
bool is_done_already(const IpvsChange &change, int error) {
  if (change.kind == Kind::add_destination) return error == EEXIST;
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
  if (change.kind == Kind::set_destination && error == ENOENT) return Kind::add_destination;
  return std::nullopt;
}

}  // namespace

IpvsUpdater::IpvsUpdater(boost::asio::io_context &io, netlink::IpvsTable table, netlink::IpvsTableState ipvs_table,
                         base::Log log)
    : table_{std::move(table)}, at_start_{std::move(ipvs_table)}, log_{log}, retry_{io, [this] { repeat(); }} {
  table_.on_stall([log](const base::SystemError &error) {
    log.error(messages::ipvs_failed, error.action, base::errno_text(error.code));
  });
}

void IpvsUpdater::start(netlink::IpvsTableState desired, const std::set<netlink::IpvsServiceKey> &enforced) {
  const auto actual = std::exchange(at_start_, {});
  wanted_ = std::move(desired);
  TableScope scope;
  for (const auto &key : std::exchange(former_, {})) scope.try_emplace(key);
  for (const auto &[key, entry] : wanted_) {
    const auto found = actual.find(key);
    const auto *before = found == actual.end() ? nullptr : &found->second;
    scope[key] = enforced.contains(key) ? differences(before, entry) : ServiceScope{};
  }
  send_within(std::move(scope), actual);
}

// The table is not read, because a check changes its verdict far more often than another program changes the table.
void IpvsUpdater::update(netlink::IpvsTableState desired) {
  netlink::IpvsTableState before;
  for (const auto &[key, entry] : desired) before.insert(wanted_.extract(key));
  auto scope = differences(before, desired);
  wanted_.merge(desired);
  // The changes must not overtake those of a waiting comparison, because the order of additions matters.
  bool compares = comparison_waits_;
  for (auto &[key, service] : scope) {
    const auto refused = refused_.extract(key);
    if (refused.empty()) continue;
    service.widen(refused.mapped());
    compares = true;
  }
  if (compares) return enforce(scope);
  send_within(std::move(scope), before);
}

void IpvsUpdater::reload(netlink::IpvsTableState desired) {
  auto scope = differences(wanted_, desired);
  for (const auto &key : std::exchange(former_, {})) scope.try_emplace(key);
  for (const auto &[key, service] : std::exchange(refused_, {})) scope[key].widen(service);
  refusal_texts_.clear();
  wanted_ = std::move(desired);
  enforce(scope);
}

void IpvsUpdater::enforce(const TableScope &scope) {
  for (const auto &[key, service] : scope) doubtful_[key].widen(service);
  compare_doubtful();
}

void IpvsUpdater::remove_services() {
  const auto before = std::exchange(wanted_, {});
  send_within(differences(before, wanted_), before);
}

netlink::IpvsTableState IpvsUpdater::known_table() {
  auto known = wanted_;
  if (auto actual = table_.read()) known.merge(*actual);
  return known;
}

bool IpvsUpdater::is_settled(const netlink::IpvsServiceKey &key) const {
  return !doubts_flush_ && !doubtful_.contains(key) && !refused_.contains(key) &&
         std::ranges::none_of(unanswered_, [&key](const Batch &batch) { return batch.scope.contains(key); });
}

netlink::IpvsTableState IpvsUpdater::settled_table() const {
  netlink::IpvsTableState settled;
  for (const auto &service : wanted_)
    if (is_settled(service.first)) settled.insert(settled.end(), service);
  return settled;
}

std::map<netlink::IpvsServiceKey, std::string> IpvsUpdater::kernel_errors() const {
  auto texts = refusal_texts_;
  std::erase_if(texts, [this](const auto &text) { return !refused_.contains(text.first); });
  return texts;
}

std::shared_ptr<OwnChanges> IpvsUpdater::record_changes() {
  std::erase_if(recorders_, [](const auto &recorder) { return recorder.expired(); });
  auto recorder = std::make_shared<OwnChanges>();
  recorders_.push_back(recorder);
  return recorder;
}

void IpvsUpdater::send_within(TableScope scope, const netlink::IpvsTableState &actual, bool is_repair) {
  Batch batch{reconcile_within(scope, wanted_, actual), {}, is_repair};
  for (const auto &change : batch.changes) {
    const auto &key = change.service.key;
    if (batch.scope.contains(key)) continue;
    auto &service = batch.scope.insert(scope.extract(key)).position->second;
    if (change.kind != Kind::add_service) continue;
    if (!service.settings) log_.warning("IPVS: restoring service {}, which the table lacks", describe_ipvs(key));
    service = differences(nullptr, wanted_.at(key));
  }
  send(std::move(batch));
}

void IpvsUpdater::send(Batch batch) {
  if (batch.changes.empty()) return;
  for (const auto &weak : recorders_)
    if (const auto recorder = weak.lock()) recorder->add(batch.changes);
  const auto sent = unanswered_.insert(unanswered_.end(), std::move(batch));
  table_.apply(sent->changes, [this, sent](std::span<const netlink::RequestError> errors) {
    handle_errors(*sent, errors);
    unanswered_.erase(sent);
    on_answered();
  });
}

void IpvsUpdater::handle_errors(const Batch &batch, std::span<const netlink::RequestError> errors) {
  Batch repair{.changes = {}, .scope = {}, .is_repair = true};
  std::set<netlink::IpvsServiceKey> compared;
  for (const auto &error : errors) {
    const auto &change = batch.changes[error.index];
    const auto &key = change.service.key;
    // One failure causes others in the same service, and the comparison covers them all.
    if (is_done_already(change, error.code) || compared.contains(key)) continue;
    const auto fallback = fallback_change(change, error.code);
    const bool is_lost = lacks_service(change, error.code) && !refused_.contains(key);
    if (doubtful_.contains(key) || netlink::is_transient(error.code) || (batch.is_repair && (is_lost || fallback))) {
      if (!doubtful_.contains(key)) report_retry(describe_ipvs(change), error.message());
      compared.insert(key);
    } else if (is_lost) {
      compared.insert(key);
      comparison_waits_ = true;
    } else if (fallback) {
      repair.changes.push_back({*fallback, change.service, change.destination});
      repair.scope.try_emplace(key, batch.scope.at(key));
    } else {
      give_up(batch, error);
    }
  }
  for (const auto &key : compared) doubtful_[key].widen(batch.scope.at(key));
  send(std::move(repair));
}

// If the kernel has refused a service, that explains the failures of its servers, which are therefore not logged.
void IpvsUpdater::give_up(const Batch &batch, const netlink::RequestError &error) {
  const auto &change = batch.changes[error.index];
  if (!lacks_service(change, error.code)) log_.error(messages::ipvs_failed, describe_ipvs(change), error.message());
  const auto &scope = batch.scope.at(change.service.key);
  if (!refused_.contains(change.service.key))
    refusal_texts_[change.service.key] = describe_ipvs(change) + ": " + error.message();
  auto &refused = refused_[change.service.key];
  if (change.kind == Kind::add_service || change.kind == Kind::set_service) refused.settings = true;
  if (const auto server = scope.servers.find(change.destination.key); server != scope.servers.end())
    refused.widen(server->first, server->second);
}

void IpvsUpdater::on_answered() {
  if (comparison_waits_) compare_doubtful();
  check_complete();
}

void IpvsUpdater::flush() {
  at_start_.clear();
  for (const auto &weak : recorders_)
    if (const auto recorder = weak.lock()) recorder->add_flush();
  former_.clear();
  wanted_.clear();
  const auto sent = unanswered_.emplace(unanswered_.end());
  table_.flush([this, sent](std::span<const netlink::RequestError> errors) {
    for (const auto &error : errors) doubts_flush_ |= must_repeat("flush the table", error.code, error.message());
    unanswered_.erase(sent);
    on_answered();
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

/// Logs a failure. If it is transient, schedules a retry and returns true.
bool IpvsUpdater::must_repeat(std::string action, int code, const std::string &why) {
  if (netlink::is_transient(code)) {
    report_retry(std::move(action), why);
    return true;
  }
  log_.error(messages::ipvs_failed, action, why);
  return false;
}

/// Schedules a retry, and logs the failure unless it continues an earlier one.
void IpvsUpdater::report_retry(std::string action, const std::string &why) {
  if (!retry_.is_failing()) {
    log_.error(messages::ipvs_failed, action, why);
    failure_ = std::move(action) + ": " + why;
  }
  retry_.schedule();
}

void IpvsUpdater::repeat() {
  if (doubts_timeouts_) send_timeouts();
  compare_doubtful();
  check_complete();
}

// Pending changes must reach the kernel before the table is read.
void IpvsUpdater::compare_doubtful() {
  comparison_waits_ = !unanswered_.empty();
  if (comparison_waits_ || (doubtful_.empty() && !doubts_flush_)) return;
  const auto actual = table_.read();
  if (!actual) return report_retry("read the table", actual.error().message());
  auto scope = std::exchange(doubtful_, {});
  if (std::exchange(doubts_flush_, false))
    for (const auto &[key, service] : differences(*actual, wanted_)) scope[key].widen(service);
  send_within(std::move(scope), *actual, true);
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

void IpvsUpdater::add_problems(base::Problems &problems) const {
  if (const auto stall = table_.stall()) problems.warn(base::ProblemKind::kernel_error, "IPVS: " + stall->message());
  if (retry_.is_failing()) problems.warn(base::ProblemKind::kernel_error, "IPVS: " + failure_);
}

}  // namespace sempervivum::checkers
