/// The D-Bus service (keywords enable_dbus, dbus_service_name).
///
/// A separate thread does all communication with the bus. It receives the data to publish in messages, and posts the
/// requests of clients to the event loop. If the bus is unavailable or disconnects, it retries every 5 seconds.
///
/// Thread: the event loop. Only the destructor blocks, briefly, so that the last signal is emitted.
#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "daemon/dbus/bus_names.hpp"
#include "event/message_queue.hpp"
#include "event/service_thread.hpp"

namespace sempervivum::daemon {

struct BusSettings {
  std::string service = bus_names::service;
  BusPathSettings paths{};

  bool operator==(const BusSettings &) const = default;
};

/// A vrrp_instance and its object path.
struct BusInstance {
  std::string name;
  std::string path;
};

/// The methods that concern the whole process.
enum class BusRequest : std::uint8_t { print_data, print_statistics, print_statistics_and_clear, reload };

// Messages from the event loop to the D-Bus thread.
namespace bus_message {
/// Replaces the list of published instances.
struct Instances {
  std::vector<BusInstance> all;
};
struct StatusChange {
  std::string instance;
  std::uint32_t status;
};
struct Reloaded {};
struct Close {};
}  // namespace bus_message

using BusMessage =
    std::variant<bus_message::Instances, bus_message::StatusChange, bus_message::Reloaded, bus_message::Close>;

/// State shared by the event loop and the D-Bus thread.
struct BusChannel {
  explicit BusChannel(BusSettings what) : settings{std::move(what)} {}

  /// Called by the event loop. The message waits if the thread has not started yet.
  template <class Message>
  void post_message(Message message) {
    if (!closed) message_queue.put(std::move(message));
  }

  const BusSettings settings;
  event::MessageQueue<BusMessage> message_queue{event::OpenLater{}};
  /// The service is ending or has failed for good, so further messages are dropped.
  std::atomic<bool> closed = false;
  std::atomic<bool> lacks_library = false;
  // The thread calls these functions, which post their work to the event loop.
  std::function<void(BusRequest)> request;
  std::function<void(std::string instance)> announce;
  std::function<void(std::string line)> log_error;
};

/// The thread's main function. Returns when it receives Close.
void serve_bus(BusChannel &channel);

class Bus {
 public:
  /// Callbacks that run on the event loop.
  struct Callbacks {
    std::function<void(BusRequest)> request;
    /// Sends one round of GARP for the VIPs of this instance.
    std::function<void(const std::string &instance)> announce;
  };

  Bus(boost::asio::io_context &io, base::Log log, BusSettings settings, const Callbacks &callbacks);
  ~Bus();

  const BusSettings &settings() const { return channel_->settings; }
  void add_problems(base::Problems &problems) const {
    if (channel_->lacks_library)
      problems.warn(base::ProblemKind::feature_missing, "the library for D-Bus cannot be loaded; the log names it");
  }
  /// Replaces the published instances. An object whose path is unchanged keeps its state.
  void show(std::vector<BusInstance> instances) {
    channel_->post_message(bus_message::Instances{std::move(instances)});
  }
  /// Publishes the state of an instance. bus_status_name() lists the values of `status`.
  void publish_state(std::string_view instance, std::uint32_t status) {
    channel_->post_message(bus_message::StatusChange{std::string{instance}, status});
  }
  void announce_reload() { channel_->post_message(bus_message::Reloaded{}); }

 private:
  base::Lifeline lifeline_;
  std::shared_ptr<BusChannel> channel_;
  /// Empty in a build without this service.
  std::optional<event::ServiceThread> thread_;
};

}  // namespace sempervivum::daemon
