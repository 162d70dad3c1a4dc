/// The sd-bus(3) functions that we use, loaded at run time.
#pragma once

#include <systemd/sd-bus.h>

#include <array>

#include "base/lazy_library.hpp"

namespace sempervivum::daemon {

struct BusLibrary {
  static constexpr std::array file_names{"libsystemd.so.0"};

  base::LazyLibrary file{file_names};

  decltype(sd_bus_open_system) *open_system = file.find("sd_bus_open_system");
  decltype(sd_bus_flush_close_unref) *close = file.find("sd_bus_flush_close_unref");
  decltype(sd_bus_request_name) *request_name = file.find("sd_bus_request_name");
  decltype(sd_bus_add_object_vtable) *add_object = file.find("sd_bus_add_object_vtable");
  decltype(sd_bus_slot_unref) *release = file.find("sd_bus_slot_unref");
  decltype(sd_bus_process) *process = file.find("sd_bus_process");
  decltype(sd_bus_get_fd) *descriptor = file.find("sd_bus_get_fd");
  decltype(sd_bus_get_events) *events = file.find("sd_bus_get_events");
  decltype(sd_bus_get_timeout) *timeout = file.find("sd_bus_get_timeout");
  decltype(sd_bus_emit_signal) *emit = file.find("sd_bus_emit_signal");
  decltype(sd_bus_emit_properties_changed) *emit_changed = file.find("sd_bus_emit_properties_changed");
  decltype(sd_bus_message_append) *append = file.find("sd_bus_message_append");
  decltype(sd_bus_message_get_member) *member = file.find("sd_bus_message_get_member");
  decltype(sd_bus_reply_method_return) *reply = file.find("sd_bus_reply_method_return");
  const unsigned *vtable_format = file.find("sd_bus_object_vtable_format");
};

}  // namespace sempervivum::daemon
