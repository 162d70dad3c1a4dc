#include "vrrp/announce/pacer.hpp"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

#include "base/retry.hpp"

namespace sempervivum::vrrp {

/// The part of a burst that uses one lane.
struct Pacer::Job {
  Announcer::Addresses addresses;
  /// Indices into `addresses`.
  std::vector<std::size_t> indices;
  unsigned rounds = 0;
  std::size_t next = 0;
  /// Is cleared after the first round.
  bool is_urgent = true;
  /// The indices that have failed for a shortage. They get another round.
  std::set<std::size_t> unsent{};
  Announcer::Burst sent{};
  bool is_interrupted = false;

  const Announcement &due() const { return (*addresses)[indices[next]]; }

  /// Begins each round with the address that `earlier` would have announced next.
  void continue_from(const Job &earlier) {
    const auto is_due = [&](std::size_t index) { return (*addresses)[index].address == earlier.due().address; };
    std::ranges::rotate(indices, std::ranges::find_if(indices, is_due));
    is_urgent = is_urgent || earlier.is_urgent;
  }
};

class Pacer::Lane {
 public:
  Lane(event::Timers &timers, Announcer &announcer, base::Duration spacing)
      : announcer_{announcer}, spacing_{spacing}, turn_{timers, [this](base::Instant now) { serve(now); }} {}

  /// If a job of `replaced` is still queued, the new job takes its place and continues where it has stopped.
  void add(const std::shared_ptr<Job> &job, const Burst &replaced, base::Instant now) {
    if (queue_.empty() && now > free_at_ + spacing_) busy_since_ = now;
    const auto position = std::ranges::find_if(queue_, [&](const std::weak_ptr<Job> &queued) {
      return !replaced.later.empty() && std::ranges::contains(replaced.later, queued.lock());
    });
    if (position == queue_.end()) {
      queue_.push_back(job);
    } else {
      job->continue_from(*position->lock());
      *position = job;
    }
    serve(now);
  }

  void add(const Turn &request, base::Instant now) {
    request_ = request;
    serve(now);
  }

  void interrupt() {
    for (const auto &queued : std::exchange(queue_, {}))
      if (const auto job = queued.lock()) job->is_interrupted = true;
  }

 private:
  /// Sends one announcement or grants the request if that is due, and arms the timer for the next.
  void serve(base::Instant now) {
    while (!queue_.empty() && queue_.front().expired()) queue_.pop_front();
    if (now >= free_at_ && !queue_.empty()) {
      if (!request_.expired() && gives_way(now)) {
        free_at_ = now + spacing_;
        grant(now);
      } else {
        free_at_ = now + send_one();
        spare_at_ = std::max(spare_at_ + spacing_, free_at_);
      }
    }
    if (!queue_.empty()) return turn_.arm(free_at_);
    if (request_.expired()) return;
    if (now < spare_at_) return turn_.arm(spare_at_);
    grant(now);
  }

  void grant(base::Instant now) {
    const auto granted = std::exchange(request_, {}).lock();
    spare_at_ = now + spacing_;
    (*granted)();
  }

  /// Returns whether the queued announcements let a probe go first.
  bool gives_way(base::Instant now) const {
    const auto is_urgent = [](const std::weak_ptr<Job> &queued) {
      const auto job = queued.lock();
      return job && job->is_urgent;
    };
    return now - busy_since_ >= max_probe_delay && std::ranges::none_of(queue_, is_urgent);
  }

  /// Sends an announcement of the first job, and returns the pause before the next one.
  base::Duration send_one() {
    const auto job = queue_.front().lock();
    one_->front() = job->due();
    job->sent = announcer_.announce(one_, 1);
    auto pause = spacing_;
    if (job->sent.has_failed()) {
      // The announcer's own retry would ignore the interval.
      job->sent = {};
      job->unsent.insert(job->indices[job->next]);
      pause = std::max(pause, base::Retry::first_delay);
    }
    if (++job->next < job->indices.size()) return pause;
    queue_.pop_front();
    job->next = 0;
    job->is_urgent = false;
    if (--job->rounds == 0 && !job->unsent.empty()) {
      job->indices.assign(job->unsent.begin(), job->unsent.end());
      job->unsent.clear();
      job->rounds = 1;
    }
    if (job->rounds > 0) queue_.push_back(job);
    return pause;
  }

  static constexpr std::chrono::seconds max_probe_delay{10};

  Announcer &announcer_;
  base::Duration spacing_;
  /// Since when announcements have left no turn free.
  base::Instant busy_since_{};
  /// When the next announcement may be sent, and when the next probe may.
  base::Instant free_at_{};
  base::Instant spare_at_{};
  Turn::weak_type request_;
  std::deque<std::weak_ptr<Job>> queue_;
  /// Reused for every announcement, to avoid allocating a list.
  std::shared_ptr<std::vector<Announcement>> one_ = std::make_shared<std::vector<Announcement>>(1);
  event::Alarm turn_;
};

UnsentAnnouncements Pacer::Burst::unsent() const {
  UnsentAnnouncements rest;
  for (const auto &job : later) {
    if (job->rounds == 0) continue;
    rest.rounds = std::max(rest.rounds, job->rounds);
    for (std::size_t step = 0; step < job->indices.size(); ++step) {
      const auto at = (job->next + step) % job->indices.size();
      const auto index = job->indices[at];
      if (at >= job->next || job->rounds > 1 || job->unsent.contains(index))
        rest.addresses.push_back((*job->addresses)[index].address);
    }
  }
  return rest;
}

bool Pacer::Burst::is_interrupted() const {
  return std::ranges::any_of(later, [](const auto &job) { return job->is_interrupted; });
}

Pacer::Pacer(event::Timers &timers, Announcer &announcer, const netlink::LinkCache &link_cache)
    : timers_{timers}, announcer_{announcer}, link_cache_{link_cache} {}

Pacer::~Pacer() = default;

void Pacer::set(std::vector<GarpIntervals> paces) {
  if (paces == paces_) return;
  paces_ = std::move(paces);
  for (const auto &[key, lane] : std::exchange(lanes_, {})) lane->interrupt();
}

std::optional<Pacer::Key> Pacer::key_of(base::InterfaceIndex index, base::Family family) const {
  const auto *link = link_cache_.link(index);
  if (link == nullptr) return std::nullopt;
  if (const auto *lower = link_cache_.link_below(*link)) link = lower;
  const auto *pace = intervals_of(paces_, link->name);
  if (pace == nullptr) return std::nullopt;
  return Key{static_cast<std::size_t>(pace - paces_.data()), pace->interfaces.empty() ? link->name : std::string{},
             family};
}

base::Duration Pacer::interval(base::InterfaceIndex link, base::Family family) const {
  const auto key = key_of(link, family);
  if (!key) return {};
  return paces_[key->pace].of(family);
}

Pacer::Lane *Pacer::lane_of(base::InterfaceIndex link, base::Family family) {
  const auto key = key_of(link, family);
  const auto spacing = interval(link, family);
  if (!key || spacing.count() == 0) return nullptr;
  auto &lane = lanes_[*key];
  if (!lane) lane = std::make_unique<Lane>(timers_, announcer_, spacing);
  return lane.get();
}

Pacer::Burst Pacer::announce(const Announcer::Addresses &addresses, unsigned rounds, bool is_urgent,
                             const Burst &replaced) {
  if (!addresses || rounds == 0) return {};
  if (paces_.empty()) return {std::make_unique<SpreadBurst>(timers_, announcer_, addresses, rounds), {}};
  std::map<Lane *, std::vector<std::size_t>> by_lane;
  for (std::size_t at = 0; at < addresses->size(); ++at)
    by_lane[lane_of((*addresses)[at].link, (*addresses)[at].address.family())].push_back(at);
  auto unpaced = std::make_shared<std::vector<Announcement>>();
  for (const auto at : by_lane[nullptr]) unpaced->push_back((*addresses)[at]);
  Burst burst{std::make_unique<SpreadBurst>(timers_, announcer_, std::move(unpaced), rounds), {}};
  by_lane.erase(nullptr);
  const auto now = base::Clock::now();
  for (auto &[lane, indices] : by_lane) {
    const auto job = std::make_shared<Job>(Job{addresses, std::move(indices), rounds, 0, is_urgent});
    burst.later.push_back(job);
    lane->add(job, replaced, now);
  }
  return burst;
}

Pacer::Turn Pacer::request_spare_turn(base::InterfaceIndex link, base::Family family, std::function<void()> granted) {
  auto request = std::make_shared<const std::function<void()>>(std::move(granted));
  if (auto *lane = lane_of(link, family))
    lane->add(request, base::Clock::now());
  else
    (*request)();
  return request;
}

}  // namespace sempervivum::vrrp
