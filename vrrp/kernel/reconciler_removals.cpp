// Repeats the removals that have failed; see reconciler.hpp.

#include <algorithm>
#include <utility>

#include "base/format.hpp"
#include "vrrp/kernel/reconciler.hpp"

namespace sempervivum::vrrp {

/// An index of the resources that all OwnedResources hold. It is valid until one of them changes.
class Reconciler::Wanted {
 public:
  explicit Wanted(const Reconciler &reconciler) : reconciler_{reconciler} {
    for (const auto *owned : reconciler.all_owned_) {
      const auto &held = owned->held();
      for (const auto &planned : held.addresses) addresses_.emplace(planned.address.key(), &planned);
      for (const auto &planned : held.routes) routes_.emplace(planned.route.key(), &planned);
      for (const auto &planned : held.rules) rules_.insert(planned.rule);
    }
  }

  /// Returns the resources of `removed` that are not wanted again.
  Resources unwanted(Resources removed) const {
    reconciler_.exclude_kept(removed);
    std::erase_if(removed.addresses, [this](const PlannedAddress &planned) {
      const auto held = addresses_.find(planned.address.key());
      return held != addresses_.end() && held->second->address == planned.address;
    });
    std::erase_if(removed.routes, [this](const PlannedRoute &planned) {
      const auto *held = replacement(planned);
      return held != nullptr && held->route == planned.route;
    });
    std::erase_if(removed.rules, [this](const PlannedRule &planned) { return rules_.contains(planned.rule); });
    return removed;
  }

  /// Returns whether the address is held, with whichever options.
  bool has(const PlannedAddress &planned) const { return addresses_.contains(planned.address.key()); }

  /// Returns the held route that a request to remove `planned` would match too, or null.
  const PlannedRoute *replacement(const PlannedRoute &planned) const {
    const auto [first, last] = routes_.equal_range(planned.route.key());
    const auto same = std::find_if(
        first, last, [&](const auto &held) { return netlink::is_same_route(held.second->route, planned.route); });
    return same == last ? nullptr : same->second;
  }

 private:
  const Reconciler &reconciler_;
  std::map<netlink::AddressKey, const PlannedAddress *> addresses_;
  std::multimap<netlink::RouteKey, const PlannedRoute *> routes_;
  std::set<netlink::Rule> rules_;
};

/// The socket answers in order, so the reply belongs to the oldest of `sent_removals_`.
void Reconciler::handle_removal_reply(const ResourceBatch::Subjects &subjects,
                                      std::span<const netlink::RequestError> errors) {
  const auto sent = std::move(sent_removals_.front());
  sent_removals_.pop_front();
  std::map<int, Resources> failed;
  for (const auto &error : errors) {
    const auto one = subjects.removed_by(error.index);
    expected_.cancel(one);
    const auto subject = subjects.at(error.index, error.code);
    if (subject.adding || subject.harmless) continue;
    if (sent.error == 0) log_failure(sent.owner, subject, error);
    auto &all = failed[error.code];
    all.addresses.append_range(one.addresses);
    all.routes.append_range(one.routes);
    all.rules.append_range(one.rules);
  }
  for (auto &[code, resources] : failed) {
    // Routes are removed from the end of their list.
    std::ranges::reverse(resources.routes);
    failed_removals_.push_back({sent.owner, sent.kind, share(std::move(resources)), code});
    retry_.schedule();
  }
  if (sent.error != 0 && failed.empty()) log_.info("({}) the removal that had failed has succeeded", sent.owner);
  end_retries_if_done();
}

// After a shortage the cache is not asked whether a resource is still there, because it may have missed its addition.
// A resource that is wanted again with other options is removed in both forms, and then restored like a missing one.
void Reconciler::repeat_removals() {
  if (failed_removals_.empty()) return;
  const Wanted wanted{*this};
  for (auto &removal : std::exchange(failed_removals_, {})) {
    auto left = wanted.unwanted(contents(removal.resources));
    if (!netlink::is_transient(removal.error)) exclude_absent(left);
    bool is_replaced = std::ranges::any_of(left.addresses, [&](const auto &planned) { return wanted.has(planned); });
    for (const auto &planned : std::vector{left.routes}) {
      const auto *held = wanted.replacement(planned);
      if (held != nullptr) left.routes.push_back(*held);
      is_replaced |= held != nullptr;
    }
    if (is_replaced) compare_all();
    removal.resources = share(std::move(left));
    send_removal(std::move(removal));
  }
}

void Reconciler::remove(Resources resources, const std::string &owner) {
  send_removal({owner, OwnedResources::Kind::static_resource, share(std::move(resources))});
}

void Reconciler::send_removal(Removal removal) {
  if (!removal.resources) return;
  expected_.expect(*removal.resources);
  ResourceBatch request{removal.resources, nullptr};
  sent_removals_.push_back(std::move(removal));
  socket_.send(std::move(request.batch), lifeline_.guard([this, subjects = request.subjects()](auto errors) {
    handle_removal_reply(subjects, errors);
  }));
}

bool Reconciler::idle() const {
  return socket_.idle() && std::ranges::none_of(failed_removals_, netlink::is_transient, &Removal::error);
}

/// Returns the removals that have failed or are held up, without the resources that are wanted again.
std::vector<Reconciler::Removal> Reconciler::overdue_removals() const {
  auto overdue = failed_removals_;
  const auto stall = socket_.stall();
  for (const auto &sent : sent_removals_)
    if (stall || sent.error != 0) overdue.emplace_back(sent).error = stall ? stall->code : sent.error;
  if (overdue.empty()) return overdue;
  const Wanted wanted{*this};
  for (auto &removal : overdue) {
    auto left = wanted.unwanted(contents(removal.resources));
    std::erase_if(left.addresses, [&](const auto &planned) { return wanted.has(planned) || !is_present(planned); });
    removal.resources = share(std::move(left));
  }
  return overdue;
}

void Reconciler::add_problems(base::Problems &problems) const {
  if (const auto stall = socket_.stall()) problems.warn(base::ProblemKind::kernel_error, stall->message());
  if (follow_error_ && netlink::is_transient(follow_error_->code))
    problems.warn(base::ProblemKind::kernel_error, "monitor routes and rules: " + follow_error_->message());
  std::set<netlink::AddressKey> seen;
  for (const auto &removal : overdue_removals()) {
    const auto error = base::errno_text(removal.error);
    const auto add = [&](const auto &planned) {
      problems.warn(base::ProblemKind::kernel_error,
                    base::format("({}) remove {}: {}", removal.owner, describe(planned), error));
    };
    const auto &left = contents(removal.resources);
    for (const auto &planned : left.addresses)
      if (removal.kind == OwnedResources::Kind::resource && seen.insert(planned.address.key()).second)
        problems.fail(base::ProblemKind::vip_left,
                      base::format("{} cannot remove {}: {}", removal.owner, describe(planned), error));
    if (removal.kind == OwnedResources::Kind::static_resource) std::ranges::for_each(left.addresses, add);
    std::ranges::for_each(left.routes, add);
    std::ranges::for_each(left.rules, add);
  }
}

}  // namespace sempervivum::vrrp
