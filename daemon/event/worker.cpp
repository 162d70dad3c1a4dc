#include "event/worker.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <tuple>
#include <utility>

namespace sempervivum::event {

/// The state that both threads share. The worker thread may outlive the Worker.
struct Worker::Queue {
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<Job> jobs;
  bool busy = false;
  bool closed = false;

  /// Runs jobs until the queue is closed and empty.
  void run() {
    std::unique_lock lock{mutex};
    for (;;) {
      changed.wait(lock, [this] { return closed || !jobs.empty(); });
      if (jobs.empty()) return;
      const auto job = std::move(jobs.front());
      jobs.pop_front();
      busy = true;
      lock.unlock();
      const auto failure = job.work();
      lock.lock();
      busy = false;
      if (job.done && !closed) job.done(failure);
      changed.notify_all();
    }
  }
};

Worker::Worker(std::optional<std::chrono::milliseconds> timeout, std::size_t capacity)
    : timeout_{timeout}, capacity_{capacity}, queue_{std::make_shared<Queue>()} {}

Worker::~Worker() {
  {
    const std::lock_guard lock{queue_->mutex};
    queue_->closed = true;
  }
  queue_->changed.notify_all();
  if (!timeout_) {
    thread_.join();
    return;
  }
  // A thread that is late is detached.
  std::ignore = thread_.join_within(*timeout_);
}

base::SystemResult<void> Worker::begin(const char *thread_name) {
  if (thread_.begun()) return {};
  return thread_.begin([queue = queue_] { queue->run(); }, thread_name);
}

void Worker::put(Job job) {
  {
    const std::lock_guard lock{queue_->mutex};
    auto &jobs = queue_->jobs;
    if (!job.subject.empty()) std::erase_if(jobs, [&job](const Job &other) { return other.subject == job.subject; });
    if (jobs.size() == capacity_) jobs.pop_front();
    jobs.push_back(std::move(job));
  }
  queue_->changed.notify_all();
}

bool Worker::drain(std::chrono::milliseconds limit) {
  std::unique_lock lock{queue_->mutex};
  return queue_->changed.wait_for(lock, limit, [this] { return queue_->jobs.empty() && !queue_->busy; });
}

}  // namespace sempervivum::event
