#include "daemon/children/group_marker.hpp"

#include <algorithm>
#include <iterator>

#include "daemon/host/net_namespace.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::daemon {

GroupMarker::GroupMarker(boost::asio::io_context &io, base::Log log, std::function<void()> on_refused)
    : log_{log},
      on_refused_{std::move(on_refused)},
      tables_{io,
              log,
              netlink::mark_table_layout(),
              {.write = [this](auto &batch, const auto &target) { netlink::add_mark_tables(batch, target, rules_); },
               .restore = [this] { repeat(); },
               .in_namespace = [this](const auto &work) { return in_ipvs_namespace(work); }}},
      retry_{io, [this] { repeat(); }} {}

std::optional<checkers::Plan> GroupMarker::start(const parser::Config &config, checkers::Plan plan,
                                                 const std::string &pid_path) {
  tables_.set_daemon(pid_path);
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
  if (read_former()) {
    marks_.adopt(config, plan, *search_->found);
    marks_.adopt(config, {}, search_->of_others);
  }
  return reload(config, std::move(plan));
}

std::optional<checkers::Plan> GroupMarker::reload(const parser::Config &config, checkers::Plan plan) {
  if (!config.global.firewall.nftables_ipvs && !search_ && !tables_.may_exist() && failure_.empty()) return plan;
  auto rules = marks_.apply(config, plan);
  if (rules == rules_ && tables_.are_intact()) return plan;
  rules_ = std::move(rules);
  if (!install()) return std::nullopt;
  return plan;
}

base::SystemResult<void> GroupMarker::in_ipvs_namespace(const netlink::OwnTables::Work &work) const {
  if (!ipvs_namespace_) return work();
  const auto visit = ScopedNamespace::enter(*ipvs_namespace_);
  if (!visit) return std::unexpected(visit.error());
  return work();
}

base::SystemResult<void> GroupMarker::read_former() {
  if (search_->found) return {};
  const auto names = tables_.find(search_->table);
  if (!names) return std::unexpected(names.error());
  auto found = netlink::read_marks(tables_.socket(), names->replaceable);
  if (!found) return std::unexpected(found.error());
  auto of_others = netlink::read_marks(tables_.socket(), names->of_other_daemons);
  if (!of_others) return std::unexpected(of_others.error());
  search_->found = std::move(*found);
  search_->of_others = std::move(*of_others);
  return {};
}

base::SystemResult<void> GroupMarker::find_former() {
  if (!search_) return {};
  if (auto done = read_former(); !done) return done;
  const auto &found = *search_->found;
  const auto is_marked = [&](const auto &range) { return !netlink::marks_in(found, range).empty(); };
  if (!found.empty() && (has_marks() || std::ranges::any_of(search_->addresses, is_marked))) {
    tables_.adopt(search_->table);
    for (const auto &[destination, mark] : found)
      former_services_.insert(checkers::marked_service(destination.first.family(), mark));
  }
  search_.reset();
  return {};
}

base::SystemResult<void> GroupMarker::commit() {
  tables_.stop_watch();
  if (auto found = find_former(); !found) return found;
  if (!has_marks() && !tables_.may_exist()) return {};
  auto done = tables_.replace(has_marks() ? std::optional{rules_.table} : std::nullopt);
  has_worked_ = has_worked_ || (done && has_marks());
  return done;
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
  return !is_refused;
}

void GroupMarker::repeat() {
  if (!install()) on_refused_();
  if (on_removed_ && !retry_.is_failing()) std::exchange(on_removed_, nullptr)();
}

void GroupMarker::halt() {
  rules_ = {};
  tables_.stop_watch();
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
