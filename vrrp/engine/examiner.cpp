#include "vrrp/engine/examiner.hpp"

#include <sys/eventfd.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cerrno>
#include <exception>
#include <new>
#include <utility>

#include "event/side_thread.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::vrrp {
namespace {

/// A healthy peer steps down within this time.
constexpr std::chrono::seconds time_to_settle{1};
/// A successor's first advert precedes its announcements, but arrives at another socket.
constexpr std::chrono::milliseconds time_to_read_advert{50};
constexpr std::chrono::seconds first_repeats{10};
constexpr std::chrono::seconds later_repeats{60};
/// The delay before an examination that has failed for a shortage, or has lacked probes, is repeated.
constexpr std::chrono::seconds after_shortage{2};
constexpr unsigned quick_repeats = 10;
/// One examination has time for all probes of so many instances (examination/probe_schedule.hpp).
constexpr std::size_t examined_at_once = 8;
constexpr std::size_t max_announced_vips = 4096;
constexpr std::size_t max_announcers = 8;

/// Returns whether the previous master was heard until the takeover, which proves that adverts arrive.
bool followed_heard_master(const Instance &instance) {
  return instance.history().mastered_by() == Why::master_resigned || instance.history().mastered_by() == Why::preempted;
}

/// A master whose adverts were dropped counts for a minute, and then for as long as the examinations confirm it.
ReportedState reported_state_of(const Instance &instance, base::Instant now) {
  ReportedState reported{instance.router().state()};
  for (const auto &router : instance.heard().all()) {
    if (!router.rejected) continue;
    const bool is_confirmed =
        std::ranges::contains(instance.history().findings(), router.address.to_string(), &DoctorFinding::other);
    if (router.rejected->is_foreign())
      reported.ignored.push_back(router.address);
    else if (router.rejected->sender == Rejection::Sender::master &&
             (now - router.at < HeardRouter::current_for || is_confirmed))
      reported.rejected.push_back({router.address, router.rejected->reason, std::string{router.rejected->text()}});
  }
  return reported;
}

/// Returns whether the router's last packet was dropped, and was no advert of a master.
bool has_ceased(const Instance &instance, const std::string &router) {
  return std::ranges::any_of(instance.heard().all(), [&](const HeardRouter &one) {
    return one.address.to_string() == router && one.rejected && one.rejected->sender != Rejection::Sender::master;
  });
}

/// Adds the earlier findings that rest on probes, because an examination that lacks probes cannot refute them.
void keep_holders(std::vector<DoctorFinding> &findings, std::span<const DoctorFinding> earlier) {
  for (const auto &one : earlier)
    if ((one.kind == FindingKind::address_in_use || one.kind == FindingKind::advert_refused) &&
        !std::ranges::contains(findings, one.other, &DoctorFinding::other))
      findings.push_back(one);
}

}  // namespace

/// One examination. Its thread alone touches the results until it has been joined.
struct Examiner::Round {
  std::vector<ExaminedInstance> instances;
  HostAddresses host;
  ProbePacing pacing;
  base::UniqueFd cancel{eventfd(0, EFD_CLOEXEC)};
  /// Open only if the probes are paced.
  base::UniqueFd turn_granted;
  /// Only the protocol thread touches it.
  Pacer::Turn turn;
  std::map<std::string, Diagnosis> diagnoses;
  std::set<base::InterfaceIndex> reflecting;
  std::string failure;
  bool must_repeat = false;
  event::SideThread thread;

  ~Round() {
    eventfd_write(cancel.number(), 1);
    thread.join();
  }

  void work() try {
    const auto seen = examine(instances, host, cancel.borrow(), pacing);
    must_repeat = netlink::failed_transiently(seen);
    if (!seen) {
      failure = seen.error().message();
      return;
    }
    reflecting = seen->reflecting;
    for (const auto &instance : instances) diagnoses[instance.plan.name] = diagnose(instance, *seen);
  } catch (const std::exception &error) {
    // An examination that runs out of memory must not cost the VIPs.
    failure = error.what();
    must_repeat = dynamic_cast<const std::bad_alloc *>(&error) != nullptr;
  }
};

Examiner::Examiner(const Dependencies &dependencies, bool enabled)
    : dependencies_{dependencies}, timer_{dependencies.io}, stopped_{!enabled} {}

Examiner::~Examiner() = default;

void Examiner::stop() {
  stopped_ = true;
  if (round_) eventfd_write(round_->cancel.number(), 1);
}

void Examiner::on_state_change(std::string_view instance, State state) {
  if (const auto known = scheduled_.find(instance); known != scheduled_.end()) scheduled_.erase(known);
  if (stopped_ || state != State::master) return;
  const auto due = base::Clock::now() + time_to_settle;
  scheduled_.emplace(instance, ScheduledExamination{.due = due, .for_takeover = true});
  schedule_check(due);
}

void Examiner::on_announcement(const base::IpAddress &address, const base::HardwareAddress &sender, bool may_be_echo,
                               bool is_urgent) {
  if (stopped_) return;
  if (announced_.size() < max_announced_vips && announced_[address].size() < max_announcers)
    announced_[address].insert({sender, may_be_echo});
  schedule_check(base::Clock::now() + (is_urgent ? time_to_read_advert : time_to_settle));
}

void Examiner::schedule_check(base::Instant time) {
  if (armed_for_ && *armed_for_ <= time) return;
  armed_for_ = time;
  lifeline_.call_after(timer_, time - base::Clock::now(), [this] {
    armed_for_.reset();
    check();
  });
}

void Examiner::check() {
  if (stopped_ || round_) return;
  const auto now = base::Clock::now();
  match_announcements(now);
  const auto chosen = choose(now);
  if (!chosen.empty()) return begin(chosen);
  for (const auto &[name, scheduled] : scheduled_) schedule_check(scheduled.due.value_or(now));
}

void Examiner::match_announcements(base::Instant now) {
  const auto announced = std::exchange(announced_, {});
  if (announced.empty()) return;
  const auto own = own_hardware_addresses(dependencies_.link_cache);
  for (const auto &instance : dependencies_.instances) {
    if (instance->router().state() != State::master) continue;
    for (const auto &vip : instance->plan().addresses) {
      const auto found = announced.find(vip.address.address);
      if (found == announced.end()) continue;
      for (const auto &sender : found->second)
        if (!std::ranges::contains(own, sender.hardware)) add_announcer(instance->plan(), sender, now);
    }
  }
}

void Examiner::add_announcer(const InstancePlan &plan, const Sender &sender, base::Instant now) {
  if (sender.may_be_echo && reflecting_.contains(plan.base_interface)) return;
  auto &scheduled = scheduled_[plan.name];
  auto &known = sender.may_be_echo ? scheduled.possible_echoes : scheduled.announcers;
  const bool is_new = known.size() < max_announcers && known.insert(sender.hardware.to_string()).second;
  // A warning that is checked once a minute must not delay the detection of a second master.
  if (!scheduled.due || (is_new && scheduled.repeats > 0)) scheduled.due = now;
  scheduled.for_takeover = false;
}

/// Chooses the instances that have waited longest, and drops the entries of instances that a reload has removed.
std::vector<const Instance *> Examiner::choose(base::Instant now) {
  auto before = std::exchange(scheduled_, {});
  std::multimap<base::Instant, const Instance *> waiting;
  for (const auto &instance : dependencies_.instances) {
    const auto &name = instance->plan().name;
    auto known = before.extract(name);
    if (known.empty() && instance->history().findings().empty()) continue;
    if (!known.empty() && known.mapped().for_takeover && followed_heard_master(*instance)) continue;
    // An instance with findings and no entry has been renamed by a reload.
    auto &scheduled = known.empty() ? scheduled_[name] : scheduled_.insert(std::move(known)).position->second;
    if (!scheduled.due) scheduled.due = now;
    if (*scheduled.due <= now) waiting.emplace(*scheduled.due, instance.get());
  }
  std::vector<const Instance *> chosen;
  for (const auto &[due, instance] : waiting)
    if (chosen.size() < examined_at_once) chosen.push_back(instance);
  return chosen;
}

void Examiner::begin(std::span<const Instance *const> chosen) {
  round_ = std::make_unique<Round>();
  for (const auto *instance : chosen) {
    round_->instances.push_back(
        examined_instance(instance->plan(), dependencies_.links, dependencies_.link_cache, dependencies_.own));
    round_->instances.back().awaits_successor = instance->router().in_switchover();
    round_->instances.back().reported = reported_state_of(*instance, base::Clock::now());
    scheduled_[instance->plan().name].due.reset();
  }
  round_->host = host_addresses(dependencies_.link_cache, dependencies_.own);
  round_->pacing = make_pacing();
  auto work = [round = round_.get(), &io = dependencies_.io, done = lifeline_.guard([this] { finish(); })]() mutable {
    round->work();
    boost::asio::post(io, std::move(done));
  };
  const bool has_descriptors = round_->cancel && (round_->turn_granted || round_->pacing.interval.count() == 0);
  const auto begun = has_descriptors ? round_->thread.begin(std::move(work))
                                     : std::unexpected(base::SystemError{EMFILE, "make an eventfd"});
  if (begun) return;
  round_->failure = begun.error().message();
  round_->must_repeat = netlink::failed_transiently(begun);
  boost::asio::post(dependencies_.io, lifeline_.guard([this] { finish(); }));
}

/// The requests of a round are posted before its finish(), so they never reach a later round.
ProbePacing Examiner::make_pacing() {
  base::Duration interval{};
  for (const auto &instance : round_->instances)
    for (const auto &probe : instance.probes)
      interval = std::max(interval, dependencies_.pacer.interval(probe.link, probe.address.family()));
  if (interval.count() == 0) return {};
  round_->turn_granted = base::UniqueFd{eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  const auto request = lifeline_.guard([this](const AddressProbe &probe) {
    round_->turn = dependencies_.pacer.request_spare_turn(probe.link, probe.address.family(),
                                                          [this] { eventfd_write(round_->turn_granted.number(), 1); });
  });
  const auto post_request = [&io = dependencies_.io, request](const AddressProbe &probe) {
    boost::asio::post(io, std::bind_front(request, probe));
  };
  return {interval, post_request, round_->turn_granted.borrow()};
}

void Examiner::finish() {
  const auto round = std::move(round_);
  round->thread.join();
  if (stopped_) return;
  if (!round->failure.empty() && !std::exchange(has_complained_, true))
    dependencies_.log.warning("Cannot check for a split brain caused by filtered adverts: {}", round->failure);
  if (round->failure.empty()) update_reflecting(*round);
  for (const auto &instance : dependencies_.instances) {
    const auto &name = instance->plan().name;
    const auto known = scheduled_.find(name);
    if (known == scheduled_.end() || known->second.due) continue;
    if (round->must_repeat) {
      known->second.due = base::Clock::now() + after_shortage;
      continue;
    }
    // An instance that a reload has changed meanwhile is examined again.
    const auto is_current = [&](const ExaminedInstance &one) { return one.plan == instance->plan(); };
    if (std::ranges::any_of(round->instances, is_current)) conclude(*instance, std::move(round->diagnoses[name]));
  }
  check();
}

void Examiner::update_reflecting(const Round &round) {
  for (const auto &instance : round.instances)
    if (!round.diagnoses.at(instance.plan.name).lacks_probes) reflecting_.erase(instance.plan.base_interface);
  for (const auto &instance : round.instances)
    for (const auto &probe : instance.probes)
      if (round.reflecting.contains(probe.link)) reflecting_.insert(instance.plan.base_interface);
}

void Examiner::conclude(Instance &instance, Diagnosis diagnosis) {
  auto &scheduled = scheduled_[instance.plan().name];
  auto &findings = diagnosis.findings;
  // The daemon learns the other kinds from the adverts that it receives, and from its own errors.
  std::erase_if(findings, [](const DoctorFinding &one) {
    return one.split_brain.empty() && one.kind != FindingKind::address_in_use;
  });
  if (diagnosis.lacks_probes) keep_holders(findings, instance.history().findings());
  // A master whose adverts were dropped may have resigned during the examination.
  std::erase_if(findings, [&](const DoctorFinding &one) {
    return one.kind == FindingKind::advert_refused && has_ceased(instance, one.other);
  });
  if (reflecting_.contains(instance.plan().base_interface)) scheduled.possible_echoes.clear();
  for (auto &finding : findings)
    // Some virtual networks answer ARP on behalf of a host, but they announce nothing.
    if (finding.kind == FindingKind::address_in_use)
      finding.is_error =
          scheduled.announcers.contains(finding.other) || scheduled.possible_echoes.contains(finding.other);
  const auto now = base::Clock::now();
  if (diagnosis.lacks_probes) {
    scheduled.due = now + (++scheduled.incomplete < quick_repeats ? after_shortage : first_repeats);
  } else if (findings.empty()) {
    scheduled_.erase(instance.plan().name);
  } else {
    scheduled.incomplete = 0;
    scheduled.due = now + (++scheduled.repeats < quick_repeats ? first_repeats : later_repeats);
  }
  instance.set_findings(std::move(findings));
}

}  // namespace sempervivum::vrrp
