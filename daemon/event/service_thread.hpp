/// The side thread of an optional service such as D-Bus, which runs a library that is loaded on demand.
///
/// If a shortage keeps the thread from starting or the library from loading, each is tried again. Other failures are
/// final.
///
/// Thread: that of the io_context, except for load_library().
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "base/format.hpp"
#include "base/log.hpp"
#include "base/process.hpp"
#include "base/retry.hpp"
#include "base/system_error.hpp"
#include "event/side_thread.hpp"

namespace sempervivum::event {

class ServiceThread {
 public:
  struct Service {
    /// The name in the log.
    const char *title;
    const char *thread_name;
    /// Creates what the thread needs. It is called before each attempt to start it.
    std::function<base::SystemResult<void>()> prepare;
    /// The thread's main function. It must share ownership of its data.
    std::function<void()> work;
    /// Called if the thread will never start.
    std::function<void()> give_up;
  };

  ServiceThread(boost::asio::io_context &io, base::Log log, Service service);

  /// Waits up to `timeout` for the thread to end. A thread that is late is detached.
  void join_within(std::chrono::milliseconds timeout);

 private:
  void start();

  base::Log log_;
  Service service_;
  SideThread thread_;
  base::Retry retry_;
};

/// Loads a struct of symbols whose member `file` is a base::LazyLibrary, and sleeps while a shortage prevents that.
/// Returns null if the library is unusable, or once `closed` is set.
template <class Library>
std::unique_ptr<const Library> load_library(const std::atomic<bool> &closed) {
  for (;;) {
    const bool was_short = !base::probe_for_loading();
    auto library = std::make_unique<const Library>();
    if (library->file.complete()) return library;
    if (!was_short && base::probe_for_loading()) return nullptr;
    std::this_thread::sleep_for(base::Retry::default_max_delay);
    if (closed) return nullptr;
  }
}

/// Returns the log text for a failure of load_library(). It names each possible cause, because the dynamic loader
/// reports a file that it may not open as a missing one.
template <class Library>
std::string load_failure_text() {
  return base::format("cannot load {}: it is missing or incompatible, or access to it is denied",
                      base::join(Library::file_names, " or "));
}

}  // namespace sempervivum::event
