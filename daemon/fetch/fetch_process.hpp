/// The checker's side of one fetch process: it starts the process, gives it probes, and watches it.
///
/// It accepts only the messages that are due, such as one answer for each probe in flight. While probes are in flight,
/// a silent process is pinged. The silence is counted in ticks of this process's timer, so a pause of the whole machine
/// is no hang. Nor is a silence in which the process computes while a probe has a `regex`, whose search cannot be
/// interrupted. A callback may destroy the object, which kills the process.
///
/// Thread: that of the io_context. It must be the main thread, whose end kills the process.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "daemon/fetch/fetch_channel.hpp"
#include "daemon/fetch/fetch_messages.hpp"
#include "daemon/fetch/reaper.hpp"
#include "event/timers.hpp"

namespace sempervivum::daemon {

class FetchProcess {
 public:
  enum class Loss : std::uint8_t { died, hangs, wrong_message };
  struct Callbacks {
    std::function<void(const FetchReady &ready)> ready;
    /// `was_delayed`: the process was silent for a while during the probe, so the server may have given up on it.
    std::function<void(FetchAnswer answer, bool was_delayed)> answered;
    /// It must destroy the object.
    std::function<void(Loss loss)> lost;
  };

  /// `reaper` must outlive the object.
  static base::SystemResult<std::unique_ptr<FetchProcess>> start(boost::asio::io_context &io,
                                                                 const checkers::FetchSetup &setup, FetchOrigin origin,
                                                                 Reaper &reaper, Callbacks callbacks);
  FetchProcess(const FetchProcess &) = delete;
  FetchProcess &operator=(const FetchProcess &) = delete;
  ~FetchProcess() { reaper_.kill(pid_, std::move(ended_)); }

  /// It may be called before the process is ready.
  void submit(FetchId id, const checkers::PageOrder &order, base::UniqueFd socket);
  /// Sets what is called with the result of the process, after the destruction of this object.
  void when_collected(Reaper::Ended ended) { ended_ = std::move(ended); }

  pid_t pid() const { return pid_; }
  bool is_ready() const { return is_ready_; }
  /// Whether it has left a ping unanswered for a second.
  bool is_silent() const;
  std::vector<FetchId> in_flight() const;

 private:
  struct Probe {
    base::Instant end;
    bool has_regex;
    bool was_delayed = false;
  };

  FetchProcess(boost::asio::io_context &io, pid_t pid, base::UniqueFd socket, Reaper &reaper, Callbacks callbacks);

  void on_message(std::string_view message);
  void on_answer(FetchAnswer answer);
  void on_tick(base::Instant now);
  bool may_have_searched();
  void lose(Loss loss);

  pid_t pid_;
  Reaper &reaper_;
  Reaper::Ended ended_;
  Callbacks callbacks_;
  bool is_ready_ = false;
  bool awaits_ping_ = false;
  unsigned silent_ticks_ = 0;
  /// The silent ticks in a row that no search explains.
  unsigned hung_ticks_ = 0;
  std::optional<base::Duration> processor_time_;
  std::map<FetchId, Probe> probes_;
  event::Alarm tick_;
  FetchChannel channel_;
};

}  // namespace sempervivum::daemon
