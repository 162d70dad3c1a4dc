#include "daemon/scripts/starter_thread.hpp"

#include <fcntl.h>
#include <semaphore.h>
#include <sys/eventfd.h>

#include <atomic>
#include <cerrno>
#include <thread>
#include <tuple>
#include <utility>

#include "base/denial.hpp"
#include "base/retry.hpp"
#include "base/shortage.hpp"

namespace sempervivum::daemon {

base::SystemResult<void> StartContext::open() {
  if (done) return {};
  if (!null) null = base::UniqueFd{::open("/dev/null", O_RDWR | O_CLOEXEC)};
  // In a root without /dev/null, scripts keep the daemon's standard streams.
  if (!null && base::is_shortage(errno)) return std::unexpected(base::SystemError{errno, "open /dev/null"});
  done = base::UniqueFd{eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  if (!done) return std::unexpected(base::SystemError{errno, "create an eventfd"});
  return {};
}

StartOutcome StartContext::spawn(base::Spawner &spawner, const StartRequest &request,
                                 base::StartingChild *starting) const {
  if (const auto probed = base::probe_for_shortage(); !probed) return {std::unexpected(probed.error())};
  const auto borrow = [](const SharedFd &stream) { return stream ? stream->borrow() : base::Fd{}; };
  const auto execute = [&](const base::Command &command) {
    return spawner.spawn({&command, environment.get(), null.borrow(), request.time_limit, request.want_pidfd, starting,
                          borrow(request.streams.input), borrow(request.streams.output)});
  };
  std::optional<StartResult> spawned;
  if (request.command.clearance == base::Clearance::granted) {
    spawned = execute(request.command);
    if (*spawned || !base::is_missing(spawned->error().code)) return {std::move(*spawned)};
  }
  auto moved = find_moved_script(ThisSystem{}, request.command, request.must_be_secure);
  if (!moved) return {std::move(*spawned)};
  if (moved->path.empty())
    return {std::unexpected(base::SystemError{EACCES, "execute " + request.command.path}), std::move(moved)};
  auto command = request.command;
  command.path = moved->path;
  return {execute(command), std::move(moved)};
}

/// `request` and `result` belong to the thread from the post of `wakeup` until it sets `has_result`.
struct StarterThread::Shared {
  explicit Shared(std::shared_ptr<const StartContext> its_context) : context{std::move(its_context)} {
    sem_init(&wakeup, 0, 0);
  }
  Shared(const Shared &) = delete;
  Shared &operator=(const Shared &) = delete;
  ~Shared() { sem_destroy(&wakeup); }

  void work() {
    base::Spawner spawner{context->limits};
    for (;;) {
      if (sem_wait(&wakeup) != 0) continue;
      if (closed) return;
      result = context->spawn(spawner, request, &child);
      request.streams = {};
      has_result = true;
      while (eventfd_write(context->done.number(), 1) != 0 && !closed)
        std::this_thread::sleep_for(base::Retry::first_delay);
    }
  }

  void close() {
    closed = true;
    sem_post(&wakeup);
  }

  const std::shared_ptr<const StartContext> context;
  sem_t wakeup{};
  StartRequest request;
  std::optional<StartOutcome> result;
  std::atomic<bool> has_result = false;
  std::atomic<bool> closed = false;
  base::StartingChild child;
};

base::SystemResult<std::unique_ptr<StarterThread>> StarterThread::create(std::shared_ptr<const StartContext> context) {
  auto created = std::make_unique<StarterThread>(std::move(context));
  const auto begun = created->thread_.begin([shared = created->shared_] { shared->work(); }, "scripts");
  if (!begun) return std::unexpected(begun.error());
  return created;
}

StarterThread::StarterThread(std::shared_ptr<const StartContext> context)
    : shared_{std::make_shared<Shared>(std::move(context))} {}

StarterThread::~StarterThread() { shared_->close(); }

void StarterThread::start(StartRequest request) {
  shared_->request = std::move(request);
  sem_post(&shared_->wakeup);
}

std::optional<StartOutcome> StarterThread::take_result() {
  if (!shared_->has_result.exchange(false)) return std::nullopt;
  return std::exchange(shared_->result, std::nullopt);
}

const base::StartingChild &StarterThread::child() const { return shared_->child; }

void StarterThread::join_within(std::chrono::milliseconds timeout) {
  shared_->close();
  // A thread that is late is detached.
  std::ignore = thread_.join_within(timeout);
}

}  // namespace sempervivum::daemon
