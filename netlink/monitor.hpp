/// A cache of the links and addresses, and optionally of our routes and rules, that the kernel's notifications keep up
/// to date. There is no polling.
///
/// open() subscribes to the link and address groups of both families and blocks for a first dump, so call it before the
/// event loop runs. Later changes reach the observers from the event loop. All messages read in one iteration are
/// applied to the cache before the first observer is called. When notifications are lost (ENOBUFS, a truncated
/// datagram, an inconsistent dump), the monitor dumps everything again without blocking and reports the differences.
/// Observers then miss only intermediate states. A dump or a receive that fails is repeated until it succeeds.
///
/// While another program changes addresses quickly, the kernel interrupts every dump, which may then lack an entry.
/// After a few attempts open() returns with all that they have listed. The dump is then repeated at growing intervals,
/// and only one that is not interrupted removes entries.
///
/// The monitor receives only the routes of our protocol and routes that replace others. A socket filter drops the rest
/// before they cost memory or a wake-up, and since Linux 4.20 dumps are filtered too. For a dump the kernel still walks
/// all its routes, which takes about 30 ms for a million.
#pragma once

#include <linux/filter.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/system_error.hpp"
#include "netlink/link_cache.hpp"
#include "netlink/route_cache.hpp"

namespace sempervivum::netlink {

/// Keeps an observer registered until it is destroyed. It may be destroyed at any time: also inside a callback, or
/// after the source of the events is gone.
using Subscription = std::shared_ptr<const void>;

/// A list of observers. One that is added during a callback is first called for the next event.
template <class Event>
class Observers {
 public:
  using Observer = std::function<void(const Event &)>;

  [[nodiscard]] Subscription add(Observer observer) {
    auto added = std::make_shared<const Observer>(std::move(observer));
    observers_.push_back(added);
    return added;
  }

  void notify(const Event &event) {
    std::erase_if(observers_, [](const auto &observer) { return observer.expired(); });
    const auto count = observers_.size();
    for (std::size_t i = 0; i < count && i < observers_.size(); ++i)
      if (const auto observer = observers_[i].lock()) (*observer)(event);
  }

 private:
  std::vector<std::weak_ptr<const Observer>> observers_;
};

class Monitor {
 public:
  struct Options {
    int receive_buffer = 1 << 20;
    /// The timeout of the first dump.
    base::Duration timeout = std::chrono::seconds{5};
  };
  struct Counters {
    std::uint64_t messages = 0;
    std::uint64_t overruns = 0;  // ENOBUFS or truncated
    std::uint64_t dumps = 0;     // completed dumps, including the first
    std::uint64_t foreign = 0;   // datagrams not from the kernel, dropped
  };
  using Observer = Observers<Change>::Observer;
  using RouteObserver = Observers<RouteChange>::Observer;

  static base::SystemResult<Monitor> open(boost::asio::io_context &loop, const Options &options);
  static base::SystemResult<Monitor> open(boost::asio::io_context &loop) { return open(loop, Options{}); }
  Monitor(Monitor &&) noexcept;
  Monitor &operator=(Monitor &&) noexcept;
  Monitor(const Monitor &) = delete;
  Monitor &operator=(const Monitor &) = delete;
  ~Monitor();

  const LinkCache &link_cache() const;
  const Link *link(base::InterfaceIndex index) const { return link_cache().link(index); }
  const Link *link(std::string_view name) const { return link_cache().link(name); }

  /// The observer is called until the Subscription is destroyed.
  [[nodiscard]] Subscription observe(Observer observer);

  /// Starts to monitor the routes and rules of `keepalived_protocol`. Existing ones are reported as added, from the
  /// event loop. A second call has no effect.
  base::SystemResult<void> follow_routes();
  /// Whether routes and rules are monitored and their first dump is complete.
  bool knows_routes() const;
  const RouteCache &routes() const;
  /// Route changes are reported after the link and address changes of the same loop iteration.
  [[nodiscard]] Subscription observe_routes(RouteObserver observer);

  /// Starts to monitor the IPv4 sysctls that the kernel reports, such as rp_filter. A second call has no effect.
  base::SystemResult<void> follow_settings();
  /// The observer gets the index of the link. It gets 0 for "all", and if notifications were lost.
  [[nodiscard]] Subscription observe_settings(Observers<base::InterfaceIndex>::Observer observer);

  /// Reads the notifications that have queued, and calls the observers at once. An observer must not call it.
  void receive_backlog();

  /// Dumps everything again without blocking, and reports the differences.
  void refresh();

  /// Stops all notifications. At shutdown this saves one message for each address or route that is removed. The cache
  /// keeps its contents.
  void stop_notifications();

  const Counters &counters() const;

 private:
  class Impl;
  explicit Monitor(std::shared_ptr<Impl> impl);

  std::shared_ptr<Impl> impl_;
};

/// Returns a classic BPF socket filter (linux/filter.h) for route notifications. A routing daemon may change a million
/// routes, and those must not wake this process.
///
/// The filter passes all messages other than RTM_NEWROUTE and RTM_DELROUTE. Of these two it passes routes of
/// `protocol`, replacements, and parts of a dump. It examines the first message of a datagram; a notification has only
/// one.
std::array<sock_filter, 9> route_notification_filter(std::uint8_t protocol);

}  // namespace sempervivum::netlink
