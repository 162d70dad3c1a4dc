#include "vrrp/kernel/reconciler.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/system_error.hpp"
#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {
namespace {

/// Appends `more` to `all`, keeping the order in which resources are set.
void append(Resources &all, const Resources &more) {
  all.addresses.append_range(more.addresses);
  all.routes.append_range(more.routes);
  all.rules.append_range(more.rules);
}

}  // namespace

// OwnedResources.

/// A request that the kernel may not have finished yet.
struct OwnedResources::PendingRequest {
  PendingRequest(OwnedResources &who, const std::string &name, ResourceBatch::Subjects what,
                 Reconciler::Extent how_much)
      : owned{&who}, requester{&who}, owner{name}, subjects{std::move(what)}, extent{how_much} {
    if (who.pending_ != nullptr) {
      then = std::exchange(who.pending_->then, nullptr);
      who.pending_->owned = nullptr;
    }
    who.pending_ = this;
  }
  PendingRequest(const PendingRequest &) = delete;
  PendingRequest &operator=(const PendingRequest &) = delete;
  ~PendingRequest() {
    if (owned != nullptr) owned->pending_ = nullptr;
  }

  /// Null once the OwnedResources is destroyed or has sent a newer request.
  OwnedResources *owned;
  /// May dangle: it is used only after a look-up among the existing OwnedResources.
  OwnedResources *requester;
  std::string owner;
  ResourceBatch::Subjects subjects;
  Reconciler::Extent extent;
  bool is_applied = false;
  std::function<void()> then;
};

OwnedResources::OwnedResources(Reconciler &reconciler, GiveUp give_up, Kind kind, Completed completed,
                               IsNotified is_notified)
    : reconciler_{reconciler},
      give_up_{std::move(give_up)},
      completed_{std::move(completed)},
      is_notified_{std::move(is_notified)},
      kind_{kind} {}

OwnedResources::~OwnedResources() {
  reconciler_.all_owned_.erase(this);
  reconciler_.refused_.erase(this);
  when_applied({});
  if (pending_ != nullptr) pending_->owned = nullptr;
}

void OwnedResources::when_applied(std::function<void()> then) {
  if (pending_ != nullptr && !pending_->is_applied)
    pending_->then = std::move(then);
  else if (then)
    then();
}

void OwnedResources::set_resolution(Resolution resolution) {
  generation_ = reconciler_.generation();
  if (absent_ || !resolution.unresolved.empty()) absent_.made().unresolved = std::move(resolution.unresolved);
  if (resolution.held || waits())
    reconciler_.all_owned_.insert(this);
  else
    reconciler_.all_owned_.erase(this);
  held_ = std::move(resolution.held);
}

RestoreLimit &OwnedResources::limit(const ResourceKey &key) {
  if (!limits_) limits_.emplace();
  return (*limits_)[key];
}

bool OwnedResources::is_refused(const ResourceKey &key, int code) const {
  if (!absent_) return false;
  const auto at = absent_->refused.find(key);
  return at != absent_->refused.end() && at->second.code == code;
}

std::vector<std::string> OwnedResources::kernel_errors() const {
  std::vector<std::string> all;
  if (!absent_) return all;
  for (const auto &[key, error] : absent_->refused)
    all.push_back(error.description + ": " + base::errno_text(error.code));
  const auto wait = [&](const auto &planned) { all.push_back(describe(planned) + ": no such interface yet"); };
  std::ranges::for_each(absent_->unresolved.addresses, wait);
  std::ranges::for_each(absent_->unresolved.routes, wait);
  std::ranges::for_each(absent_->unresolved.rules, wait);
  return all;
}

/// Returns whether a resource must stay absent, which it must once it has been `removed` on purpose.
bool OwnedResources::leaves_alone(const ResourceKey &key, bool removed) {
  if (removed && base::Clock::now() >= absent_.made().restores_all_until) absent_->left_alone.insert(key);
  return absent_ && absent_->left_alone.contains(key);
}

/// Returns whether a resource had been left alone.
bool OwnedResources::restore_all_until(base::Instant end) {
  absent_.made().restores_all_until = end;
  return !std::exchange(absent_->left_alone, {}).empty();
}

bool OwnedResources::hold(const Resources &wanted, const std::string &owner) {
  owner_ = &owner;
  auto found = reconciler_.resolve(wanted, owner);
  auto removed = held_ ? difference(held(), contents(found.held)) : Resources{};
  reconciler_.exclude_kept(removed);
  const auto added = held_ ? share(difference(contents(found.held), held())) : found.held;
  const bool new_address = !contents(added).addresses.empty();
  reconciler_.send(*this, {share(removed), added}, owner);
  set_resolution(std::move(found));
  return new_address;
}

/// Resolves the interface names again after they have changed. The owner of a master's resources without a `Completed`
/// callback does that itself.
void OwnedResources::follow_names() {
  if (kind_ == Kind::resource && !completed_) return;
  if (!waits() && reconciler_.is_in_place(held())) return;
  auto wanted = held();
  if (absent_) append(wanted, absent_->unresolved);
  if (hold(wanted, *owner_) && completed_) completed_();
}

void OwnedResources::release_unwanted(const Resources &wanted, const std::string &owner) {
  if (!held_) return;
  auto found = reconciler_.resolve(wanted, owner);
  auto removed = difference(held(), contents(found.held));
  set_resolution({share(difference(held(), removed)), std::move(found.unresolved)});
  reconciler_.exclude_kept(removed);
  reconciler_.send(*this, {share(std::move(removed)), nullptr}, owner);
}

bool OwnedResources::is_outdated() const { return !reconciler_.changes_ && generation_ != reconciler_.generation(); }

// Stale routes and rules are known only once the monitor has read them. Until then their removal is requested anyway,
// and may fail.
void OwnedResources::release(const Resources &resources, const std::string &owner) {
  auto removed = contents(reconciler_.resolve(resources, owner).held);
  reconciler_.exclude_absent(removed);
  append(removed, difference(held(), removed));
  reconciler_.exclude_kept(removed);
  absent_.reset();
  reconciler_.refused_.erase(this);
  set_resolution({});
  when_applied({});
  limits_.reset();
  reconciler_.send(*this, {share(std::move(removed)), nullptr}, owner);
}

void OwnedResources::complete() {
  if (!restoring_ || !held_) return forget_refusals();
  auto missing = reconciler_.missing(*this, {.everything = true});
  if (missing.empty()) return forget_refusals();
  reconciler_.send(*this, {nullptr, share(std::move(missing))}, *owner_, Reconciler::Extent::all_missing);
}

void OwnedResources::forget_refusals() {
  if (absent_) absent_->refused.clear();
  reconciler_.refused_.erase(this);
}

void OwnedResources::set_restoring(bool insistent) {
  if (std::exchange(restoring_, insistent) != insistent) complete();
}

// Reconciler.

Reconciler::Reconciler(boost::asio::io_context &io, netlink::Socket &socket, netlink::Monitor &monitor, base::Log log)
    : socket_{socket},
      monitor_{monitor},
      log_{log},
      retry_timer_{io},
      retry_{io, [this] { repeat(); }},
      restore_later_{io, [this] { restore_all(); }},
      subscription_{monitor.observe([this](const netlink::Change &change) { on_netlink_change(change); })},
      route_subscription_{
          monitor.observe_routes([this](const netlink::RouteChange &change) { on_netlink_change(change); })} {
  socket_.on_stall([log](const base::SystemError &error) {
    log.error("Cannot {}; changes of addresses, routes, rules and interfaces wait until that succeeds",
              error.message());
  });
}

Resolution Reconciler::resolve(const Resources &wanted, const std::string &owner) {
  if (!wanted.routes.empty() || !wanted.rules.empty()) follow_routes();
  auto resolved = vrrp::resolve(wanted, monitor_.link_cache());
  for (const auto &[what, interface] : resolved.missing)
    log_.detail("({}) {} has no interface: there is no {}", owner, what, interface);
  if (!kept_addresses_.empty())
    for (auto &planned : resolved.found.addresses)
      if (is_kept(planned)) planned.address.protocol = 0;
  return {share(std::move(resolved.found)), std::move(resolved.waiting)};
}

bool Reconciler::holds(const netlink::AddressKey &address) const {
  return std::ranges::any_of(all_owned_, [&](const OwnedResources *owned) {
    const auto same = [&](const PlannedAddress &planned) { return planned.address.key() == address; };
    return std::ranges::any_of(owned->held().addresses, same);
  });
}

bool Reconciler::is_refused(const PlannedAddress &address) const {
  // The prefix length of `address` is 0, so the first key from there on has the same address, if any has.
  return std::ranges::any_of(refused_, [&](const OwnedResources *owned) {
    if (!owned->absent_) return false;
    const auto next = owned->absent_->refused.lower_bound(resource_key(address));
    const auto *found = next == owned->absent_->refused.end() ? nullptr : std::get_if<OwnAddress>(&next->first);
    return found != nullptr && found->interface == address.interface && found->key.address == address.address.address;
  });
}

void Reconciler::exclude_kept(Resources &removed) const {
  if (kept_addresses_.empty()) return;
  std::erase_if(removed.addresses, [this](const PlannedAddress &planned) { return is_kept(planned); });
}

void Reconciler::exclude_absent(Resources &removed) const {
  const auto absent = [this](const auto &planned) { return !is_present(planned); };
  std::erase_if(removed.addresses, absent);
  std::erase_if(removed.routes, absent);
  std::erase_if(removed.rules, absent);
}

void Reconciler::follow_routes() {
  const auto following = monitor_.follow_routes();
  follows_routes_ = following.has_value();
  if (following) {
    // Routes that were refused or lost meanwhile were assumed to be present.
    if (std::exchange(follow_error_, std::nullopt)) compare_all();
    return;
  }
  if (!follow_error_)
    log_.warning("Cannot monitor routes and rules, so deleted ones will not be restored: {}",
                 following.error().message());
  follow_error_ = following.error();
  if (netlink::failed_transiently(following)) retry_.schedule();
}

void Reconciler::send(OwnedResources &owned, ResourceBatch request, const std::string &owner, Extent extent) {
  if (request.batch.empty()) return;
  if (before_request_) before_request_(request.subjects().removed(), request.subjects().added());
  expected_.expect(request.subjects().removed());
  if (const auto &removed = request.subjects().shared_removed())
    sent_removals_.push_back({owner, owned.kind_, removed});
  const auto asked = std::make_shared<OwnedResources::PendingRequest>(owned, owner, request.subjects(), extent);
  const auto done = [this, is_alive = lifeline_.watch(), asked](auto errors) {
    asked->is_applied = true;
    if (is_alive() && asked->subjects.shared_removed()) handle_removal_reply(asked->subjects, errors);
    if (is_alive() && (!errors.empty() || asked->extent == Extent::all_missing)) handle_reply(*asked, errors);
    if (asked->then) std::exchange(asked->then, nullptr)();
  };
  asked->is_applied = socket_.send(std::move(request.batch), done);
}

/// Handles the kernel's reply to additions. A refused resource is retried, and is logged only if its error is new.
void Reconciler::handle_reply(const OwnedResources::PendingRequest &asked,
                              std::span<const netlink::RequestError> errors) {
  auto *owned = all_owned_.contains(asked.requester) ? asked.requester : nullptr;
  OwnedResources::Refused refused;
  for (const auto &error : errors) {
    const auto subject = asked.subjects.at(error.index, error.code);
    if (subject.harmless || !subject.adding) continue;
    if (owned == nullptr || !owned->is_refused(subject.key, error.code)) log_failure(asked.owner, subject, error);
    refused.emplace(subject.key, OwnedResources::KernelError{subject.text, error.code});
  }
  if (owned == nullptr) return;
  if (asked.extent == Extent::all_missing) on_success(*owned, asked, refused);
  if (refused.empty()) return;
  owned->absent_.made().refused.merge(refused);
  refused_.insert(owned);
  schedule_retry(later);
}

/// Handles the reply to a request for all missing resources: each one that was not refused is now present.
void Reconciler::on_success(OwnedResources &owned, const OwnedResources::PendingRequest &asked,
                            const OwnedResources::Refused &refused) {
  bool new_address = false;
  const auto mark_present = [&](const auto &planned) {
    const auto key = resource_key(planned);
    if (refused.contains(key)) return false;
    if (owned.absent_ && owned.absent_->refused.contains(key))
      log_.info("({}) {} is set now", asked.owner, describe(planned));
    return true;
  };
  const auto &added = asked.subjects.added();
  for (const auto &planned : added.addresses) new_address |= mark_present(planned);
  for (const auto &planned : added.routes) mark_present(planned);
  for (const auto &planned : added.rules) mark_present(planned);
  owned.forget_refusals();
  if (new_address && owned.completed_) owned.completed_();
}

void Reconciler::log_failure(const std::string &owner, const ResourceBatch::Subject &subject,
                             const netlink::RequestError &error) const {
  const auto words = base::errno_text(error.code);
  const auto reason = error.text.empty() ? std::string{} : ": " + error.text;
  log_.error(messages::netlink_error, words, error.code, subject.message, owner, subject.adding ? "set" : "remove",
             subject.text, reason);
}

// Whether a resource is present, and whether it can be set.

bool Reconciler::is_present(const PlannedAddress &planned) const {
  return monitor_.link_cache().address(planned.address.key()) != nullptr;
}

// Routes and rules are assumed to be present while the monitor has not yet read them. It caches only those with
// keepalived's protocol number, so the others always seem to be missing; setting one twice is harmless.
bool Reconciler::is_present(const PlannedRoute &planned) const {
  return !monitor_.knows_routes() || monitor_.routes().find(planned.route) != nullptr;
}
bool Reconciler::is_present(const PlannedRule &planned) const {
  return !monitor_.knows_routes() || monitor_.routes().has(planned.rule);
}

bool Reconciler::can_exist(const PlannedAddress &planned) const {
  const auto *link = monitor_.link(planned.address.link);
  return link != nullptr && link->is_up();
}

bool Reconciler::can_exist(const PlannedRoute &planned) const {
  return std::ranges::all_of(planned.route.hops, [this](const netlink::NextHop &hop) {
    const auto *link = monitor_.link(hop.link);
    return hop.link.value() == 0 || (link != nullptr && link->is_up());
  });
}

bool Reconciler::is_named(base::InterfaceIndex index, std::string_view name) const {
  const auto *link = monitor_.link(index);
  return link != nullptr && link->name == name;
}

/// Returns whether each resource is on the link that currently has its interface name.
bool Reconciler::is_in_place(const Resources &held) const {
  const auto is_present = [this](const PlannedAddress &planned) {
    return is_named(planned.address.link, planned.interface.view());
  };
  const auto leads_there = [this](const PlannedRoute &planned) {
    for (const auto &[hop, interface] : std::views::zip(planned.route.hops, planned.interfaces))
      if (!interface.empty() && !is_named(hop.link, interface)) return false;
    return planned.vrf.empty() || monitor_.link(planned.vrf) != nullptr;
  };
  return std::ranges::all_of(held.addresses, is_present) && std::ranges::all_of(held.routes, leads_there);
}

}  // namespace sempervivum::vrrp
