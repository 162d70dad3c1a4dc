#include "checkers/engine/engine.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "base/format.hpp"
#include "base/shortage.hpp"
#include "checkers/engine/check_log.hpp"
#include "checkers/engine/engine_service.hpp"
#include "checkers/plan/messages.hpp"
#include "checkers/plan/probe_name.hpp"
#include "checkers/plan/succession.hpp"

namespace sempervivum::checkers {
namespace {

/// The maximum initial delay of a check that starts in an inherited down state.
constexpr base::Duration max_recheck_delay = std::chrono::seconds{1};
/// So many edited checks run at once, and the others within their warmup. Checks that start together stay together, and
/// many of them would overload a backend that the servers share.
constexpr int max_immediate_checks = 8;

std::shared_ptr<const CheckPlan> check_plan(const std::shared_ptr<const Plan> &plan, const ServicePlan &service,
                                            CheckId id) {
  return {plan, &service.servers[id.server].checks[id.check]};
}

bool pings(const Plan &plan) {
  const auto is_ping = [](const CheckPlan &check) { return std::holds_alternative<PingProbe>(check.probe); };
  return std::ranges::any_of(plan.services, [&](const ServicePlan &service) {
    return std::ranges::any_of(service.servers,
                               [&](const ServerPlan &server) { return std::ranges::any_of(server.checks, is_ping); });
  });
}

}  // namespace

base::SystemResult<std::unique_ptr<Engine>> Engine::open(const Dependencies &dependencies, const Options &options) {
  auto table = netlink::IpvsTable::open(dependencies.loop);
  if (!table) return std::unexpected(table.error());
  auto ipvs_table = table->read();
  if (!ipvs_table) return std::unexpected(ipvs_table.error());
  return std::unique_ptr<Engine>{new Engine{dependencies, options, std::move(*table), std::move(*ipvs_table)}};
}

Engine::Engine(const Dependencies &dependencies, const Options &options, netlink::IpvsTable table,
               netlink::IpvsTableState ipvs_table)
    : dependencies_{dependencies},
      options_{options},
      tools_{dependencies.loop, dependencies.runner, dependencies.pages},
      table_{dependencies.loop, std::move(table), std::move(ipvs_table), dependencies.log},
      scripts_{dependencies.loop, dependencies.runner,           timers_of(dependencies.loop),
               dependencies.log,  {.wait = options.notify_wait}, notify_callbacks()},
      files_{dependencies.loop, dependencies.log, [this](const std::string &name) { on_file_changed(name); }},
      drained_{dependencies.loop},
      random_{std::random_device{}()} {}

Engine::~Engine() = default;

/// Does all that belongs only to a cold start.
void Engine::start_cold() {
  if (options_.initialises_files) files_.initialise(plan_->files);
  if (plan_->flush_at_start) table_.flush();
}

void Engine::start(Plan plan, const std::optional<HandoverState> &inherited) {
  dependencies_.log.info(messages::initializing_ipvs);
  plan_ = std::make_shared<const Plan>(std::move(plan));
  overrides_.keep_only(*plan_);
  if (inherited)
    restore_settings(*inherited);
  else
    start_cold();
  apply_settings(*plan_);
  files_.watch(plan_->files);
  for (std::size_t index = 0; index < plan_->services.size(); ++index) services_.push_back(make_service(plan_, index));
  share_entries();
  Effects effects;
  std::set<netlink::IpvsServiceKey> enforced;
  for (std::size_t index = 0; index < services_.size(); ++index) {
    auto &service = *services_[index];
    const bool is_known = inherited && index < inherited->services.size();
    const bool is_restored = is_known && restore(service, inherited->services[index]);
    if (!is_restored) begin(service.virtual_server, table_.table_at_start(), effects);
    if (is_restored && !inherited->services[index].unsettled) continue;
    for (const auto &entry : service.plan().entries) enforced.insert(entry.key);
  }
  table_.start(desired_table(), enforced);
  apply_effects(effects);
  arm_drain_timer();
  // The checks start afterwards, because thousands of them would slow down filling the table.
  table_.drain(lifeline_.guard([this] {
    if (stage_ == Stage::filling) start_checks(std::vector<Service *>(services_.size()));
  }));
}

void Engine::begin(VirtualServer &virtual_server, const netlink::IpvsTableState &table, Effects &effects) {
  virtual_server.init_from_table(table);
  preset_verdicts(virtual_server);
  virtual_server.start(effects);
}

void Engine::when_settled(std::function<void()> done) {
  // Wait twice: a reload or a command sends its changes only after the earlier requests are answered.
  table_.drain(lifeline_.guard([this, done = std::move(done)] { table_.drain(lifeline_.guard(done)); }));
}

void Engine::start_checks(const std::vector<Service *> &before) {
  stage_ = Stage::checking;
  edited_checks_ = 0;
  for (const auto [service, predecessor] : std::views::zip(services_, before)) start_checks(*service, predecessor);
  follow_addresses();
  apply_known_verdicts();
}

void Engine::apply_settings(const Plan &plan) {
  table_.set_timeouts(plan.timeouts.value_or(netlink::IpvsTimeouts{}));
  setup_retry_.reset();
  setup_errors_.clear();
  load_tls_files();
  dependencies_.pages.configure(fetch_setup(plan, tls_files_));
  update_ping_permission();
}

std::unique_ptr<Engine::Service> Engine::make_service(const std::shared_ptr<const Plan> &plan, std::size_t index) {
  const VirtualServer::Settings settings{plan->notify_at_start, plan->no_checker_mails};
  auto service =
      std::make_unique<Service>(*this, std::shared_ptr<const ServicePlan>{plan, &plan->services[index]}, settings);
  restore_overrides(service->virtual_server);
  return service;
}

void Engine::share_entries() {
  std::map<netlink::IpvsServiceKey, Service *> owners;
  for (const auto &service : services_) {
    for (const auto &entry : service->plan().entries) {
      const auto [owner, fresh] = owners.try_emplace(entry.key, service.get());
      if (fresh || owner->second == service.get()) continue;
      if (!service->sharing.empty() && service->sharing.back() == owner->second) continue;
      owner->second->sharing.push_back(service.get());
      service->sharing.push_back(owner->second);
    }
  }
}

netlink::IpvsTableState Engine::desired_table() const {
  netlink::IpvsTableState ipvs_table;
  for (const auto &service : services_) service->virtual_server.fill(ipvs_table);
  return ipvs_table;
}

void Engine::reload(Plan plan) {
  dependencies_.log.info(messages::reinitializing_ipvs);
  auto before = std::exchange(services_, {});
  marked_.clear();
  const auto old_plan = std::exchange(plan_, std::make_shared<const Plan>(std::move(plan)));
  if (!is_on_trial_) overrides_.keep_only(*plan_);
  apply_settings(*plan_);
  files_.watch(plan_->files);
  const auto origins = predecessors(*old_plan, *plan_);
  Effects effects;
  const std::set<std::size_t> kept{origins.begin(), origins.end()};
  for (std::size_t index = 0; index < before.size(); ++index)
    if (!kept.contains(index)) before[index]->virtual_server.remove(effects);
  const auto now = base::Clock::now();
  const auto known_table = kept.contains(Predecessor::none) ? table_.known_table() : netlink::IpvsTableState{};
  std::vector<Service *> old_services;
  for (std::size_t index = 0; index < origins.size(); ++index) {
    auto &virtual_server = services_.emplace_back(make_service(plan_, index))->virtual_server;
    auto *old = origins[index] == Predecessor::none ? nullptr : before[origins[index]].get();
    old_services.push_back(stage_ == Stage::checking ? old : nullptr);
    if (old != nullptr)
      virtual_server.succeed(old->virtual_server, now, effects);
    else
      begin(virtual_server, known_table, effects);
    virtual_server.mark_added_servers();
  }
  share_entries();
  table_.reload(desired_table());
  apply_effects(effects);
  scripts_.on_reload();
  start_checks(old_services);
  arm_drain_timer();
}

// All draining servers share one timer, because they are few and rare.
void Engine::arm_drain_timer() {
  std::optional<base::Instant> next;
  for (const auto &service : services_)
    if (const auto due = service->virtual_server.next_drain_expiry()) next = std::min(*due, next.value_or(*due));
  drained_.cancel();
  if (!next) return;
  drained_.expires_at(*next);
  drained_.async_wait(lifeline_.guard([this](const boost::system::error_code &error) {
    if (!error) remove_drained();
  }));
}

void Engine::remove_drained() {
  const auto now = base::Clock::now();
  Effects effects;
  for (const auto &service : services_) {
    const auto due = service->virtual_server.next_drain_expiry();
    if (!due || *due > now) continue;
    service->virtual_server.forget(now, effects);
    mark(*service);
  }
  apply_effects(effects);
  arm_drain_timer();
}

void Engine::start_checks(Service &service, Service *before) {
  const auto &servers = service.plan().servers;
  service.suspended = before != nullptr && before->suspended && service.plan().ha_suspend;
  for (std::size_t server = 0; server < servers.size(); ++server) {
    const auto old = before != nullptr ? service.virtual_server.origin(server) : VirtualServer::npos;
    const bool as_before =
        old != VirtualServer::npos && before->virtual_server.alive(old) == service.virtual_server.alive(server);
    const bool is_restored = server < service.changed_at.size();
    if (!is_restored) service.changed_at.push_back(as_before ? before->changed_at[old] : base::Clock::now());
    const auto origins = old != VirtualServer::npos ? predecessors(before->plan().servers[old], servers[server])
                                                    : std::vector<Predecessor>{};
    for (std::size_t check = 0; check < servers[server].checks.size(); ++check) {
      const auto origin = old != VirtualServer::npos ? origins[check] : Predecessor{};
      std::unique_ptr<Checker> previous;
      if (origin.index != Predecessor::none)
        previous = std::move(before->checks[before->virtual_server.number({old, origin.index})]);
      if (origin.same)
        continue_check(service, {server, check}, std::move(previous));
      else
        start_check(service, {server, check}, previous.get());
    }
  }
  service.checks.shrink_to_fit();
}

void Engine::continue_check(Service &service, CheckId id, std::unique_ptr<Checker> unchanged) {
  const auto plan = check_plan(plan_, service.plan(), id);
  auto &checker = *service.checks.emplace_back(std::move(unchanged));
  checker.reconfigure(plan, random_delay(plan->warmup), service, id);
  // It may have been suspended by an ha_suspend that the reload has removed.
  if (!checker.running() && !service.suspended)
    checker.start(first_delay(*plan, service.virtual_server.assumption(id)));
}

void Engine::start_check(Service &service, CheckId id, const Checker *edited) {
  const auto plan = check_plan(plan_, service.plan(), id);
  const auto &assumed = service.virtual_server.assumption(id);
  auto &checker = *service.checks.emplace_back(std::make_unique<Checker>(tools_, plan, assumed, service, id));
  if (edited != nullptr) checker.succeed(*edited);
  const bool is_immediate = edited != nullptr && ++edited_checks_ <= max_immediate_checks;
  if (!service.suspended) checker.start(is_immediate ? base::Duration::zero() : first_delay(*plan, assumed));
  dependencies_.log.info(messages::activating, service.plan().servers[id.server].name(), service.plan().name);
}

/// A server that is down only because it was down before is checked soon.
base::Duration Engine::first_delay(const CheckPlan &plan, const Assumption &assumed) {
  const bool held_back = !assumed.up && (assumed.proven || !plan.verdict.alpha);
  return random_delay(held_back ? std::min(plan.warmup, max_recheck_delay) : plan.warmup);
}

base::Duration Engine::random_delay(base::Duration limit) {
  return base::Duration{std::uniform_int_distribution<base::Duration::rep>{0, limit.count()}(random_)};
}

void Engine::on_result(Service &service, CheckId id, const ProbeReport &report) {
  if (report.is_repeated_success()) return;
  const auto &server = service.plan().servers[id.server];
  const auto name = server.name();
  Effects lines;
  const CheckLocation location{server.checks[id.check], name, service.plan().name};
  log_probe_report(report, location, lines);
  if (report.changed && dependencies_.on_check_changed) dependencies_.on_check_changed(location, report);
  const auto &assumed = service.virtual_server.assumption(id);
  const bool is_retried = assumed.is_added && location.check.verdict.retry > 0;
  const bool is_unconfirmed = report.outcome.kind != Outcome::Kind::untried && !assumed.proven && !is_retried;
  if (is_unconfirmed && report.first && !report.changed && !report.up) service.virtual_server.confirm(id, lines);
  apply_effects(lines);
  change(service, id, report.up);
  if (report.outcome.contribution) set_contribution(service, id, *report.outcome.contribution);
}

void Engine::set_contribution(Service &service, CheckId id, const Contribution &contribution) {
  if (service.virtual_server.contribution(id) == contribution) return;
  Effects effects;
  service.virtual_server.set_contribution(id, contribution, effects);
  mark(service);
  apply_effects(effects);
}

void Engine::set_weight(std::size_t service, std::size_t server, std::int32_t weight) {
  auto &chosen = *services_.at(service);
  Effects effects;
  chosen.virtual_server.set_weight(server, weight, effects);
  mark(chosen);
  apply_effects(effects);
}

void Engine::change(Service &service, CheckId id, bool up) {
  if (service.virtual_server.check_up(id) == up) return;
  Effects effects;
  const bool was = service.virtual_server.alive(id.server);
  service.virtual_server.set_check_state(id, up, effects);
  if (service.virtual_server.alive(id.server) != was) service.changed_at[id.server] = base::Clock::now();
  mark(service);
  apply_effects(effects);
}

namespace {

constexpr std::chrono::seconds default_notify_wait{2};

/// Passes each effect to the component that executes it.
struct EffectExecutor {
  const Engine::Dependencies &dependencies;
  event::NotifyScripts &scripts;

  void operator()(const WriteLog &effect) const { dependencies.log.write(effect.severity, "{}", effect.line); }
  void operator()(const RunScript &effect) const {
    scripts.submit(effect.subject, {effect.command}, default_notify_wait);
  }
  void operator()(const WriteLine &effect) const { dependencies.messenger.write_line(effect.line); }
  void operator()(const SendMail &effect) const { dependencies.messenger.send(effect.mail); }
  void operator()(const ReportStateChange &effect) const {
    if (dependencies.report_state_change) dependencies.report_state_change(effect);
  }
};

}  // namespace

void Engine::apply_effects(const Effects &effects) {
  for (const auto &effect : effects) std::visit(EffectExecutor{dependencies_, scripts_}, effect);
}

event::NotifyFailures::Callbacks Engine::notify_callbacks() {
  const auto is_configured = [this](const std::string &subject, const base::Command &command) {
    return std::ranges::any_of(plan_->services,
                               [&](const ServicePlan &service) { return has_script(service, {subject, command}); });
  };
  const auto on_failure = [this](const std::string &subject, const std::string &text) {
    if (dependencies_.on_script_failed) dependencies_.on_script_failed(subject, text);
  };
  return {is_configured, on_failure};
}

// All changes of one loop iteration go to the kernel in one batch. An IPVS entry is complete only with all services
// that share it, so these are marked too, transitively.
void Engine::mark(Service &service) {
  const bool first = marked_.empty();
  std::vector<Service *> more{&service};
  while (!more.empty()) {
    auto &next = *more.back();
    more.pop_back();
    if (marked_.emplace(next.plan().given, &next).second) more.append_range(next.sharing);
  }
  if (first) boost::asio::post(dependencies_.loop, lifeline_.guard([this] { update_marked(); }));
}

void Engine::update_marked() {
  netlink::IpvsTableState ipvs_table;
  for (const auto &[location, service] : std::exchange(marked_, {})) service->virtual_server.fill(ipvs_table);
  table_.update(std::move(ipvs_table));
}

void Engine::halt() {
  stage_ = Stage::stopped;
  for (const auto &service : services_)
    for (const auto &check : service->checks) check->suspend();
  dependencies_.pages.configure(std::nullopt);
  files_.watch({});
  host_.reset();
  setup_retry_.reset();
  drained_.cancel();
  marked_.clear();
}

void Engine::stop(std::function<void()> done) {
  halt();
  Effects effects;
  for (const auto &service : services_) service->virtual_server.stop(options_.keep_table_at_stop, effects);
  scripts_.on_stop();
  apply_effects(effects);
  if (!options_.keep_table_at_stop && plan_) {
    if (plan_->flush_on_stop == parser::FlushOnStop::everything)
      table_.flush();
    else
      table_.remove_services();
  }
  // Also if the table is kept, because the next start would take the configured timeouts for the original ones.
  table_.set_timeouts({});
  table_.when_complete(lifeline_.guard([this, done = std::move(done)] { scripts_.when_settled(done); }));
}

// The resources that the checks need from the host, and their shortages.

void Engine::load_tls_files() {
  const auto setup = fetch_setup(*plan_, {});
  tls_files_ = setup && setup->uses_tls ? read_tls_files(plan_->tls, tls_files_.keys) : TlsFiles{};
  for (const auto &error : tls_files_.errors) report_setup_failure(error, true);
}

void Engine::retry_tls_files() {
  const auto before = tls_files_;
  load_tls_files();
  if (tls_files_ == before) return;
  if (tls_files_.errors.empty()) dependencies_.log.info("SSL: all files are loaded");
  dependencies_.pages.configure(fetch_setup(*plan_, tls_files_));
  repeat_untried_checks();
}

void Engine::update_ping_permission() {
  if (!pings(*plan_)) return may_ping_.reset();
  if (may_ping_) return;
  auto permission = PingPermission::get();
  if (!permission)
    return report_setup_failure("PING_CHECK: cannot " + permission.error().message(),
                                base::is_shortage(permission.error().code));
  may_ping_.emplace(std::move(*permission));
  repeat_untried_checks();
}

void Engine::repeat_untried_checks() {
  for (const auto &service : services_)
    for (const auto &check : service->checks) check->repeat_untried();
}

void Engine::report_setup_failure(const std::string &text, bool repeats) {
  if (setup_errors_.insert(text).second) dependencies_.log.error("{}", text);
  if (repeats) setup_retry_.schedule();
}

void Engine::repeat_setup() {
  if (!tls_files_.errors.empty()) retry_tls_files();
  update_ping_permission();
  if (stage_ == Stage::checking) follow_addresses();
  if (!setup_retry_.is_pending()) setup_retry_.reset();
}

void Engine::add_problems(base::Problems &problems) const {
  table_.add_problems(problems);
  for (const auto &error : tls_files_.errors) problems.warn(base::ProblemKind::ssl_file, error);
  struct Affected {
    std::string first_server;
    std::size_t count = 0;
  };
  std::map<std::pair<std::string, std::string>, Affected> by_cause;
  for (const auto &service : services_)
    for (const auto &check : service->checks) {
      if (check->shortage().empty()) continue;
      auto &affected = by_cause[{std::string{probe_name(check->plan().probe).log}, std::string{check->shortage()}}];
      if (affected.count++ == 0) affected.first_server = service->server_of(*check).name();
    }
  for (const auto &[cause, affected] : by_cause) {
    const auto more = affected.count > 1 ? base::format(" and {} more", affected.count - 1) : std::string{};
    problems.warn(base::ProblemKind::shortage,
                  base::format("{} of {}{} cannot run: {}", cause.first, affected.first_server, more, cause.second));
  }
  files_.add_problems(problems);
}

// The state that is saved and restored for a handover.

HandoverState Engine::hand_over() {
  HandoverState state{.sessions = {sessions_.begin(), sessions_.end()}};
  for (const auto &service : services_) {
    auto &servers = state.services.emplace_back(service->virtual_server.state()).servers;
    state.services.back().unsettled = !is_settled(*service);
    for (auto [server, since] : std::views::zip(servers, service->changed_at))
      server.since = std::chrono::nanoseconds{since.time_since_epoch()}.count();
    for (const auto &check : service->checks)
      if (check->verdict().checked()) servers[check->id().server].checks[check->id().check].proven = true;
  }
  if (const auto &timeouts = table_.original_timeouts())
    state.original_timeouts = {timeouts->tcp, timeouts->tcp_fin, timeouts->udp};
  halt();
  // The successor changes ping_group_range again, and must find the host's own value.
  may_ping_.reset();
  return state;
}

bool Engine::is_settled(const Service &service) const {
  return !marked_.contains(service.plan().given) &&
         std::ranges::all_of(service.plan().entries,
                             [this](const auto &entry) { return table_.is_settled(entry.key); });
}

void Engine::restore_settings(const HandoverState &state) {
  sessions_.insert_range(state.sessions);
  if (const auto &timeouts = state.original_timeouts; timeouts.size() == 3)
    table_.restore_original_timeouts({timeouts[0], timeouts[1], timeouts[2]});
}

bool Engine::restore(Service &service, const SavedService &state) {
  if (!service.virtual_server.restore(state, table_.table_at_start())) return false;
  for (const auto &server : state.servers) service.changed_at.emplace_back(std::chrono::nanoseconds{server.since});
  return true;
}

}  // namespace sempervivum::checkers
