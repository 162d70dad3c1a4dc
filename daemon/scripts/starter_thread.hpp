/// A side thread that starts one program at a time, for ScriptStarter.
///
/// The event loop and the thread share no lock, because the thread might be descheduled while it holds one.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <memory>
#include <optional>

#include "base/fd.hpp"
#include "base/process.hpp"
#include "base/system_error.hpp"
#include "daemon/scripts/moved_script.hpp"
#include "event/side_thread.hpp"

namespace sempervivum::daemon {

/// A start keeps its descriptors open for as long as its thread needs them.
using SharedFd = std::shared_ptr<const base::UniqueFd>;

/// Each is null for /dev/null.
struct Redirections {
  SharedFd input{};
  SharedFd output{};
};

/// base::SpawnRequest describes the members.
struct StartRequest {
  base::Command command;
  std::chrono::seconds time_limit{0};
  bool want_pidfd = true;
  Redirections streams{};
  /// The rule for a program that has moved (moved_script.hpp). ScriptStarter sets it.
  bool must_be_secure = true;
};

using StartResult = base::SystemResult<base::Spawned>;

struct StartOutcome {
  StartResult result;
  /// Set if the program has moved.
  std::optional<MovedScript> moved{};
};

/// What all starts of a process share. It does not change once open() has succeeded.
struct StartContext {
  std::unique_ptr<base::Environment> environment;
  base::InheritedLimits limits = base::current_limits();
  base::UniqueFd null{};
  /// An eventfd that becomes readable when a thread has a result.
  base::UniqueFd done{};

  /// Opens the descriptors that are not open yet.
  base::SystemResult<void> open();
  /// Blocks until the exec. It starts nothing while the host is short of descriptors, because the program would fail
  /// in a way that looks like its own result. A program whose file is gone is looked up again.
  StartOutcome spawn(base::Spawner &spawner, const StartRequest &request, base::StartingChild *starting) const;
};

class StarterThread {
 public:
  static base::SystemResult<std::unique_ptr<StarterThread>> create(std::shared_ptr<const StartContext> context);
  explicit StarterThread(std::shared_ptr<const StartContext> context);
  StarterThread(const StarterThread &) = delete;
  StarterThread &operator=(const StarterThread &) = delete;
  /// Does not wait. The thread ends after its current start.
  ~StarterThread();

  /// The previous result must have been taken.
  void start(StartRequest request);
  /// Returns nothing while the start is in progress.
  std::optional<StartOutcome> take_result();
  /// Returns the child that has not completed its exec yet.
  const base::StartingChild &child() const;
  /// Ends the thread, and waits up to `timeout` for that.
  void join_within(std::chrono::milliseconds timeout);

 private:
  struct Shared;

  std::shared_ptr<Shared> shared_;
  event::SideThread thread_;
};

}  // namespace sempervivum::daemon
