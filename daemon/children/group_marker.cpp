#include "daemon/children/group_marker.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <iterator>

#include "daemon/host/net_namespace.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::daemon {
namespace {

/// Without the tables no packet reaches a group, so their removal must not wait for an operator.
constexpr std::chrono::seconds mark_table_watch_interval{1};

}  // namespace

GroupMarker::GroupMarker(boost::asio::io_context &io, base::Log log, std::function<void()> on_refused)
    : log_{log}, on_refused_{std::move(on_refused)}, watch_timer_{io}, retry_{io, [this] { repeat(); }} {}

std::optional<checkers::Plan> GroupMarker::start(const parser::Config &config, checkers::Plan plan) {
  ipvs_namespace_ = config.process.net_namespace_ipvs;
  const auto settings = checkers::mark_settings(config);
  Search search{settings.table};
  for (const auto &service : plan.services)
    if (service.is_group || settings.enabled)
      std::ranges::copy(service.addresses(), std::back_inserter(search.addresses));
  // A director that has no use for nf_tables does not make the kernel load it.
  if (search.addresses.empty()) return plan;
  search_ = std::move(search);
  // After a failure the groups are numbered anew, and install() reports it if it lasts.
  if (connect() && read_former()) marks_.adopt(config, plan, *search_->found);
  return reload(config, std::move(plan));
}

std::optional<checkers::Plan> GroupMarker::reload(const parser::Config &config, checkers::Plan plan) {
  if (!config.global.firewall.nftables_ipvs && !search_ && tables_.empty() && failure_.empty()) return plan;
  auto rules = marks_.apply(config, plan);
  if (rules == rules_ && generation_ && generation_ == socket_.generation()) return plan;
  rules_ = std::move(rules);
  if (!install()) return std::nullopt;
  return plan;
}

/// The tables belong in the network namespace of IPVS.
base::SystemResult<void> GroupMarker::connect() {
  if (socket_.is_open() || !ipvs_namespace_) return {};
  const auto visit = ScopedNamespace::enter(*ipvs_namespace_);
  if (!visit) return std::unexpected(visit.error());
  return socket_.open();
}

base::SystemResult<void> GroupMarker::read_former() {
  if (search_->found) return {};
  auto found = netlink::read_marks(socket_, search_->table);
  if (!found) return std::unexpected(found.error());
  search_->found = std::move(*found);
  return {};
}

base::SystemResult<void> GroupMarker::find_former() {
  if (!search_) return {};
  if (auto done = read_former(); !done) return done;
  const auto &found = *search_->found;
  const auto is_marked = [&](const auto &range) { return !netlink::marks_in(found, range).empty(); };
  if (!found.empty() && (has_marks() || std::ranges::any_of(search_->addresses, is_marked))) {
    tables_.insert(search_->table);
    for (const auto &[destination, mark] : found)
      former_services_.insert(checkers::marked_service(destination.first.family(), mark));
  }
  search_.reset();
  return {};
}

base::SystemResult<void> GroupMarker::commit() {
  generation_.reset();
  if (!search_ && !has_marks() && tables_.empty()) return {};
  if (auto ready = connect().and_then([this] { return find_former(); }); !ready) return ready;
  // The generation is read first, so that a commit of another program right after ours is not taken for ours.
  const auto before = socket_.generation();
  auto replaced = tables_;
  if (has_marks()) replaced.insert(rules_.table);
  auto done = netlink::replace_mark_tables(socket_, replaced, rules_);
  if (netlink::failed_transiently(done)) tables_ = std::move(replaced);
  if (!done) return done;
  tables_.clear();
  if (!has_marks()) return {};
  tables_.insert(rules_.table);
  has_worked_ = true;
  if (before) generation_ = *before + 1;
  return {};
}

bool GroupMarker::install() {
  const auto done = commit();
  const bool repeats = netlink::failed_transiently(done) || (!done && has_worked_ && !on_removed_);
  const bool is_refused = !done && !repeats && has_marks();
  failure_ = done ? "" : "set the nftables rules of nftables_ipvs: " + done.error().message();
  if (is_refused) {
    failure_ += "; until a reload each entry of a group is a separate IPVS service";
    rules_.marks.clear();
  }
  if (!done && !(repeats && retry_.is_failing())) log_.error("Cannot {}", failure_);
  if (repeats)
    retry_.schedule();
  else
    retry_.reset();
  watch();
  return !is_refused;
}

void GroupMarker::repeat() {
  if (!install()) on_refused_();
  if (on_removed_ && !retry_.is_failing()) std::exchange(on_removed_, nullptr)();
}

void GroupMarker::watch() {
  lifeline_.call_after(watch_timer_, mark_table_watch_interval, [this] {
    if (!has_marks() || retry_.is_failing()) return;
    if (!lacks_tables()) return watch();
    log_.warning("Another program has removed the nftables table {}: restoring it", rules_.table);
    repeat();
  });
}

bool GroupMarker::lacks_tables() {
  return std::ranges::any_of(std::array{base::Family::ipv4, base::Family::ipv6}, [this](base::Family family) {
    return rules_.has(family) && !socket_.has_table(family, rules_.table).value_or(true);
  });
}

void GroupMarker::halt() {
  rules_ = {};
  retry_.reset();
}

void GroupMarker::remove(std::function<void()> done) {
  halt();
  on_removed_ = std::move(done);
  repeat();
}

void GroupMarker::add_problems(base::Problems &problems) const {
  if (!failure_.empty()) problems.warn(base::ProblemKind::kernel_error, failure_);
}

}  // namespace sempervivum::daemon
