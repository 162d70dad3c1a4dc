#include "daemon/dbus/bus_worker.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <limits>
#include <utility>

#include "base/clock.hpp"
#include "base/format.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {
namespace {

constexpr int retry_after_ms = 5000;
/// The predecessor in a handover keeps the service's name until it exits, so a name that is taken is soon tried again.
constexpr int quick_retry_after_ms = 100;
constexpr unsigned max_quick_retries = 30;

struct Request {
  std::string_view method;
  BusRequest request;
};
constexpr std::array requests{
    Request{"PrintData", BusRequest::print_data},
    Request{"PrintStats", BusRequest::print_statistics},
    Request{"PrintStatsClear", BusRequest::print_statistics_and_clear},
    Request{"ReloadConfig", BusRequest::reload},
};

std::string reason(int result) { return base::errno_text(-result); }

}  // namespace

void serve_bus(BusChannel &channel) {
  if (const auto library = event::load_library<BusLibrary>(channel.closed)) return BusWorker{*library, channel}.run();
  channel.lacks_library = true;
  if (!channel.closed.exchange(true)) channel.log_error("DBus: " + event::load_failure_text<BusLibrary>());
}

void BusWorker::run() {
  while (!closing_) {
    if (!bus_) connect();
    wait();
    for (auto &message : channel_.message_queue.take())
      std::visit([this](auto &one) { handle(std::move(one)); }, message);
    if (bus_) process_messages();
  }
  emit(bus_names::stopped);
  disconnect();
}

// The connection.

void BusWorker::connect() {
  sd_bus *bus = nullptr;
  int result = library_.open_system(&bus);
  bus_.reset(bus);
  if (result >= 0) result = library_.request_name(bus, channel_.settings.service.c_str(), 0);
  if (result >= 0) result = publish_all();
  is_retry_quick_ = result == -EEXIST && ++name_conflicts_ <= max_quick_retries;
  if (result >= 0) {
    connect_error_logged_ = false;
    return emit(bus_names::started);
  }
  disconnect();
  if (!is_retry_quick_ && !std::exchange(connect_error_logged_, true))
    channel_.log_error(base::format("DBus: cannot offer {}: {}", channel_.settings.service, reason(result)));
}

void BusWorker::disconnect() {
  general_.slot.reset();
  for (auto &[path, object] : instances_) object.slot.reset();
  bus_.reset();
}

int BusWorker::publish_all() {
  int result = publish_general();
  for (auto &[path, object] : instances_)
    if (result >= 0) result = publish(path, object);
  return result;
}

int BusWorker::publish_general() {
  sd_bus_slot *slot = nullptr;
  const int result = library_.add_object(bus_.get(), &slot, general_path(channel_.settings.paths).c_str(),
                                         bus_names::general_interface, general_table_.data(), &general_);
  general_.slot.reset(slot);
  return result;
}

int BusWorker::publish(const std::string &path, Object &object) {
  sd_bus_slot *slot = nullptr;
  const int result = library_.add_object(bus_.get(), &slot, path.c_str(), bus_names::instance_interface,
                                         instance_table_.data(), &object);
  object.slot.reset(slot);
  return result;
}

void BusWorker::wait() {
  std::array<pollfd, 2> sources{pollfd{channel_.message_queue.descriptor().number(), POLLIN, 0}, pollfd{-1, 0, 0}};
  if (bus_) sources[1] = {library_.descriptor(bus_.get()), static_cast<short>(library_.events(bus_.get())), 0};
  poll(sources.data(), sources.size(), poll_timeout());
}

/// Returns the timeout for poll(2) in milliseconds.
int BusWorker::poll_timeout() const {
  std::uint64_t deadline = std::numeric_limits<std::uint64_t>::max();
  if (!bus_) return is_retry_quick_ ? quick_retry_after_ms : retry_after_ms;
  if (library_.timeout(bus_.get(), &deadline) < 0 || deadline == std::numeric_limits<std::uint64_t>::max()) return -1;
  const auto now = std::chrono::duration_cast<std::chrono::microseconds>(base::Clock::now().time_since_epoch());
  const auto left = static_cast<std::int64_t>(deadline) - now.count();
  return static_cast<int>(std::clamp<std::int64_t>((left + 999) / 1000, 0, retry_after_ms));
}

void BusWorker::process_messages() {
  int result = 0;
  do {
    result = library_.process(bus_.get(), nullptr);
  } while (result > 0);
  if (result >= 0) return;
  channel_.log_error(base::format("DBus: the connection is lost: {}", reason(result)));
  disconnect();
}

void BusWorker::emit(const char *signal) {
  if (bus_)
    library_.emit(bus_.get(), general_path(channel_.settings.paths).c_str(), bus_names::general_interface, signal, "");
}

// Messages from the event loop.

void BusWorker::handle(bus_message::Instances message) {
  auto before = std::exchange(instances_, {});
  bool is_complete = true;
  for (auto &one : message.all) {
    if (auto kept = before.extract(one.path)) {
      const bool renamed = kept.mapped().instance != one.name;
      kept.mapped().instance = std::move(one.name);
      instances_.insert(std::move(kept));
      if (renamed) emit_changed(one.path, bus_names::name);
      continue;
    }
    const auto [at, fresh] = instances_.try_emplace(one.path, this, std::move(one.name), 0U, no_slot());
    if (fresh && bus_ && publish(at->first, at->second) == -ENOMEM) is_complete = false;
  }
  before.clear();
  // The next connection publishes all objects.
  if (!is_complete) disconnect();
  by_name_.clear();
  for (auto &entry : instances_) by_name_.emplace(entry.second.instance, &entry);
}

void BusWorker::handle(const bus_message::StatusChange &message) {
  for (auto [at, end] = by_name_.equal_range(message.instance); at != end; ++at)
    set_status(at->second->first, at->second->second, message.status);
}

void BusWorker::set_status(const std::string &path, Object &object, std::uint32_t status) {
  const bool changed = std::exchange(object.status, status) != status;
  if (!bus_) return;
  library_.emit(bus_.get(), path.c_str(), bus_names::instance_interface, bus_names::status_changed, "u", status);
  if (changed) emit_changed(path, bus_names::state);
}

void BusWorker::emit_changed(const std::string &path, const char *property) {
  constexpr const char *no_more = nullptr;
  if (bus_) library_.emit_changed(bus_.get(), path.c_str(), bus_names::instance_interface, property, no_more);
}

// Method calls and properties.

int BusWorker::on_request(sd_bus_message *message, void *object, sd_bus_error *) {
  const auto &worker = *static_cast<Object *>(object)->worker;
  const std::string_view method = worker.library_.member(message);
  for (const auto &row : requests)
    if (row.method == method) worker.channel_.request(row.request);
  return worker.library_.reply(message, "");
}

int BusWorker::on_announce(sd_bus_message *message, void *object, sd_bus_error *) {
  const auto &subject = *static_cast<Object *>(object);
  subject.worker->channel_.announce(subject.instance);
  return subject.worker->library_.reply(message, "");
}

int BusWorker::get_name(sd_bus *, const char *, const char *, const char *, sd_bus_message *reply, void *object,
                        sd_bus_error *) {
  const auto &subject = *static_cast<Object *>(object);
  return subject.worker->library_.append(reply, "(s)", subject.instance.c_str());
}

int BusWorker::get_state(sd_bus *, const char *, const char *, const char *, sd_bus_message *reply, void *object,
                         sd_bus_error *) {
  const auto &subject = *static_cast<Object *>(object);
  return subject.worker->library_.append(reply, "(us)", subject.status, bus_status_name(subject.status));
}

}  // namespace sempervivum::daemon
