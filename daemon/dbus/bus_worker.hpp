/// The D-Bus connection and the objects published on it.
///
/// Thread: the D-Bus thread. May block on the bus.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "daemon/dbus/bus.hpp"
#include "daemon/dbus/bus_library.hpp"
#include "daemon/dbus/bus_tables.hpp"

namespace sempervivum::daemon {

class BusWorker {
 public:
  BusWorker(const BusLibrary &library, BusChannel &channel) : library_{library}, channel_{channel} {}
  BusWorker(const BusWorker &) = delete;
  BusWorker &operator=(const BusWorker &) = delete;

  /// Returns when it receives Close.
  void run();

 private:
  struct Releaser {
    decltype(sd_bus_slot_unref) *release;
    void operator()(sd_bus_slot *slot) const { release(slot); }
  };
  struct Closer {
    decltype(sd_bus_flush_close_unref) *close;
    void operator()(sd_bus *bus) const { close(bus); }
  };
  using Slot = std::unique_ptr<sd_bus_slot, Releaser>;
  /// The user data of an sd-bus handler. `instance` is empty for the general object.
  struct Object {
    BusWorker *worker;
    std::string instance;
    std::uint32_t status;
    Slot slot;
  };

  Slot no_slot() const { return {nullptr, {library_.release}}; }

  // The int results of the publish functions come from sd-bus: a negative value is an error.

  void connect();
  void disconnect();
  int publish_all();
  int publish_general();
  int publish(const std::string &path, Object &object);
  void wait();
  int poll_timeout() const;
  void process_messages();
  void emit(const char *signal);
  void set_status(const std::string &path, Object &object, std::uint32_t status);
  /// Emits PropertiesChanged, for clients that cache the properties of an instance.
  void emit_changed(const std::string &path, const char *property);

  void handle(bus_message::Instances message);
  void handle(const bus_message::StatusChange &message);
  void handle(bus_message::Reloaded) { emit(bus_names::reloaded); }
  void handle(bus_message::Close) { closing_ = true; }

  static int on_request(sd_bus_message *message, void *object, sd_bus_error *error);
  static int on_announce(sd_bus_message *message, void *object, sd_bus_error *error);
  static int get_name(sd_bus *bus, const char *path, const char *interface, const char *property, sd_bus_message *reply,
                      void *object, sd_bus_error *error);
  static int get_state(sd_bus *bus, const char *path, const char *interface, const char *property,
                       sd_bus_message *reply, void *object, sd_bus_error *error);

  const BusLibrary &library_;
  BusChannel &channel_;
  GeneralTable general_table_{general_table(library_, on_request)};
  InstanceTable instance_table_{instance_table(library_, on_announce, get_name, get_state)};
  std::unique_ptr<sd_bus, Closer> bus_{nullptr, {library_.close}};
  Object general_{this, {}, 0U, no_slot()};
  using Instances = std::map<std::string, Object>;
  /// By path.
  Instances instances_;
  std::multimap<std::string, Instances::value_type *> by_name_;
  bool closing_ = false;
  bool connect_error_logged_ = false;
  unsigned name_conflicts_ = 0;
  bool is_retry_quick_ = false;
};

}  // namespace sempervivum::daemon
