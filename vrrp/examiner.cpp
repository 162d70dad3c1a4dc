#include "vrrp/examiner.hpp"

#include <sys/eventfd.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cerrno>
#include <exception>
#include <new>
#include <utility>

#include "event/side_thread.hpp"
#include "netlink/transient.hpp"
#include "vrrp/doctor/diagnosis.hpp"
#include "vrrp/doctor/examination.hpp"

namespace sempervivum::vrrp {
namespace {

/// A healthy peer steps down within this time.
constexpr std::chrono::seconds time_to_settle{1};
constexpr std::chrono::seconds first_repeats{10};
constexpr std::chrono::seconds later_repeats{60};
/// The delay before an examination that has failed for a shortage is repeated.
constexpr std::chrono::seconds after_shortage{2};
constexpr unsigned quick_repeats = 10;
constexpr std::size_t examined_per_link = 8;
constexpr std::size_t examined_at_once = 32;
constexpr std::size_t max_announced_vips = 4096;
constexpr std::size_t max_announcers = 8;

/// Returns whether the previous master was heard until the takeover, which proves that adverts arrive.
bool followed_heard_master(const Instance &instance) {
  return instance.mastered_by() == Why::master_resigned || instance.mastered_by() == Why::preempted;
}

}  // namespace

/// One examination. Its thread alone touches the results until it has been joined.
struct Examiner::Round {
  std::vector<ExaminedInstance> instances;
  std::vector<base::HardwareAddress> own_hardware;
  base::UniqueFd cancel{eventfd(0, EFD_CLOEXEC)};
  std::map<std::string, std::vector<DoctorFinding>> findings;
  std::string failure;
  bool must_repeat = false;
  event::SideThread thread;

  ~Round() {
    eventfd_write(cancel.number(), 1);
    thread.join();
  }

  void work() try {
    const auto seen = examine(instances, own_hardware, cancel.borrow());
    must_repeat = netlink::failed_transiently(seen);
    if (!seen)
      failure = seen.error().message();
    else
      for (const auto &instance : instances) findings[instance.plan.name] = diagnose(instance, *seen).findings;
  } catch (const std::exception &error) {
    // An examination that runs out of memory must not cost the VIPs.
    failure = error.what();
    must_repeat = dynamic_cast<const std::bad_alloc *>(&error) != nullptr;
  }
};

Examiner::Examiner(const Site &site) : site_{site}, timer_{site.io} {}

Examiner::~Examiner() = default;

void Examiner::stop() {
  stopped_ = true;
  if (round_) eventfd_write(round_->cancel.number(), 1);
}

void Examiner::note_state(std::string_view instance, State state) {
  if (const auto known = appointments_.find(instance); known != appointments_.end()) appointments_.erase(known);
  if (state != State::master) return;
  const auto due = base::Clock::now() + time_to_settle;
  appointments_.emplace(instance, Appointment{.due = due, .for_takeover = true});
  look_at(due);
}

void Examiner::note_announcement(const base::IpAddress &address, const base::HardwareAddress &sender) {
  if (announced_.size() < max_announced_vips) announced_[address] = sender;
  look_at(base::Clock::now() + time_to_settle);
}

void Examiner::look_at(base::Instant time) {
  if (armed_for_ && *armed_for_ <= time) return;
  armed_for_ = time;
  lifeline_.call_after(timer_, time - base::Clock::now(), [this] {
    armed_for_.reset();
    look();
  });
}

void Examiner::look() {
  if (stopped_ || round_) return;
  const auto now = base::Clock::now();
  take_announcements(now);
  const auto chosen = choose(now);
  if (!chosen.empty()) return begin(chosen);
  for (const auto &[name, appointment] : appointments_) look_at(appointment.due.value_or(now));
}

void Examiner::take_announcements(base::Instant now) {
  const auto announced = std::exchange(announced_, {});
  if (announced.empty()) return;
  const auto own = own_hardware_addresses(site_.picture);
  for (const auto &instance : site_.instances) {
    if (instance->router().state() != State::master) continue;
    for (const auto &vip : instance->plan().addresses) {
      const auto found = announced.find(vip.address.address);
      if (found == announced.end() || std::ranges::find(own, found->second) != own.end()) continue;
      auto &appointment = appointments_[instance->plan().name];
      if (!appointment.due) appointment.due = now;
      appointment.for_takeover = false;
      if (appointment.announcers.size() < max_announcers) appointment.announcers.insert(found->second.to_string());
    }
  }
}

/// Chooses the instances that have waited longest, and drops the entries of instances that a reload has removed.
std::vector<const Instance *> Examiner::choose(base::Instant now) {
  auto before = std::exchange(appointments_, {});
  std::multimap<base::Instant, const Instance *> waiting;
  for (const auto &instance : site_.instances) {
    const auto &name = instance->plan().name;
    auto known = before.extract(name);
    if (known.empty() && instance->findings().empty()) continue;
    if (!known.empty() && known.mapped().for_takeover && followed_heard_master(*instance)) continue;
    // An instance with findings and no entry has been renamed by a reload.
    auto &appointment = known.empty() ? appointments_[name] : appointments_.insert(std::move(known)).position->second;
    if (!appointment.due) appointment.due = now;
    if (*appointment.due <= now) waiting.emplace(*appointment.due, instance.get());
  }
  std::vector<const Instance *> chosen;
  std::map<base::InterfaceName, std::size_t> on_link;
  for (const auto &[due, instance] : waiting)
    if (chosen.size() < examined_at_once && ++on_link[instance->plan().base_interface] <= examined_per_link)
      chosen.push_back(instance);
  return chosen;
}

void Examiner::begin(std::span<const Instance *const> chosen) {
  round_ = std::make_unique<Round>();
  for (const auto *instance : chosen) {
    round_->instances.push_back(examined_instance(instance->plan(), site_.links, site_.picture, site_.own));
    appointments_[instance->plan().name].due.reset();
  }
  round_->own_hardware = own_hardware_addresses(site_.picture);
  auto work = [round = round_.get(), &io = site_.io, done = lifeline_.guard([this] { finish(); })]() mutable {
    round->work();
    boost::asio::post(io, std::move(done));
  };
  const auto begun = round_->cancel ? round_->thread.begin(std::move(work))
                                    : base::unexpected(base::SystemError{EMFILE, "make an eventfd"});
  if (begun) return;
  round_->failure = begun.error().message();
  round_->must_repeat = netlink::failed_transiently(begun);
  boost::asio::post(site_.io, lifeline_.guard([this] { finish(); }));
}

void Examiner::finish() {
  const auto round = std::move(round_);
  round->thread.join();
  if (stopped_) return;
  if (!round->failure.empty() && !std::exchange(has_complained_, true))
    site_.log.warning("Cannot check for a split brain caused by filtered adverts: {}", round->failure);
  for (const auto &instance : site_.instances) {
    const auto &name = instance->plan().name;
    const auto known = appointments_.find(name);
    if (known == appointments_.end() || known->second.due) continue;
    if (round->must_repeat) {
      known->second.due = base::Clock::now() + after_shortage;
      continue;
    }
    // An instance that a reload has changed meanwhile is examined again.
    const auto is_current = [&](const ExaminedInstance &one) { return one.plan == instance->plan(); };
    if (std::ranges::any_of(round->instances, is_current)) conclude(*instance, std::move(round->findings[name]));
  }
  look();
}

void Examiner::conclude(Instance &instance, std::vector<DoctorFinding> findings) {
  auto &appointment = appointments_[instance.plan().name];
  // The daemon learns the other kinds from the adverts that it receives, and from its own errors.
  std::erase_if(findings, [](const DoctorFinding &one) {
    return one.split_brain.empty() && one.kind != FindingKind::address_in_use;
  });
  for (auto &finding : findings)
    // Some virtual networks answer ARP on behalf of a host, but they send no GARP.
    if (finding.kind == FindingKind::address_in_use) finding.is_error = appointment.announcers.contains(finding.other);
  appointment.due = base::Clock::now() + (++appointment.repeats < quick_repeats ? first_repeats : later_repeats);
  if (findings.empty()) appointments_.erase(instance.plan().name);
  instance.note_findings(std::move(findings));
}

}  // namespace sempervivum::vrrp
