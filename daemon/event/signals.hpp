/// Delivers signals to the event loop through a signalfd. There are no signal handlers for a fork to inherit.
#pragma once

#include <signal.h>
#include <sys/signalfd.h>

#include <boost/asio/io_context.hpp>
#include <functional>
#include <span>

#include "base/descriptor.hpp"

namespace sempervivum::event {

/// Returns the signal that a child gets when its parent dies. It may arrive before the parent's descriptors are closed.
int parent_death_signal();

/// Returns the signals that any of the daemon's processes handles: SIGTERM, SIGINT, SIGHUP, SIGCHLD, SIGURG,
/// SIGXCPU, the dump signals and parent_death_signal().
sigset_t handled_signals();

/// Blocks handled_signals() in this thread and the threads that it starts. A blocked signal stays pending until a
/// SignalWatcher reads it. It also ignores the signals that a file operation can cause: SIGPIPE, SIGXFSZ, and SIGIO,
/// which the kernel sends when another process opens a file on which we have a lease. Like keepalived, it ignores the
/// signals that have no meaning for the daemon too, except those of a crash. That includes Ctrl-Z, because a master
/// that is suspended keeps its VIPs.
void block_signals();

/// Unblocks handled_signals(), for processes that need their default actions.
void unblock_signals();

/// Lets Ctrl-Z suspend a process that is no part of a daemon.
void allow_job_control();

class SignalWatcher {
 public:
  using Callback = std::function<void(const signalfd_siginfo &)>;

  /// Reports each of `numbers`, which block_signals() must have blocked.
  SignalWatcher(boost::asio::io_context &io, std::span<const int> numbers, Callback callback);
  SignalWatcher(const SignalWatcher &) = delete;
  SignalWatcher &operator=(const SignalWatcher &) = delete;

 private:
  void wait();
  void read_one();

  base::Descriptor descriptor_;
  Callback callback_;
};

}  // namespace sempervivum::event
