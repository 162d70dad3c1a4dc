#include "daemon/parent/event_store.hpp"

#include <unistd.h>

#include <chrono>
#include <utility>

#include "base/directory.hpp"
#include "base/whole_file.hpp"
#include "daemon/api/event_file.hpp"

namespace sempervivum::daemon {
namespace {

/// The delay leaves the CPU to a failover, and limits the forks to one a second.
constexpr std::chrono::seconds event_write_delay{1};
/// The daemon's exit waits for the write.
constexpr std::chrono::seconds event_write_timeout{1};

}  // namespace

std::string event_file_text(const EventHistory &history, const std::string &boot) {
  return event_file_header(boot) + history.lines_after(0);
}

void read_event_file(std::string_view text, const std::string &boot, EventHistory &history) {
  history.inherit(stored_event_lines(text, boot));
}

EventStore::EventStore(boost::asio::io_context &io, base::Log log, std::string path, EventHistory &history)
    : io_{io}, log_{log}, path_{std::move(path)}, history_{history}, boot_{boot_id()} {
  if (const auto text = base::read_optional_file(path_))
    read_event_file(*text, boot_, history);
  else
    log_.warning("The events of earlier runs are lost: {}", text.error().message());
}

void EventStore::on_change() {
  if (!std::exchange(has_changed_, true)) lifeline_.call_after(timer_, event_write_delay, [this] { write(); });
}

void EventStore::discard() {
  is_discarded_ = true;
  on_change();
}

void EventStore::flush(std::function<void()> done) {
  on_flushed_ = std::move(done);
  has_changed_ = has_changed_ || has_failed_;
  write();
}

void EventStore::write() {
  if (writing_) return;
  if (!std::exchange(has_changed_, false)) {
    if (on_flushed_) std::exchange(on_flushed_, nullptr)();
    return;
  }
  const auto save = [this]() -> std::string {
    if (is_discarded_) {
      base::discard_file(path_);
      return "";
    }
    if (const auto created = base::create_directory_of(path_); !created) return created.error().message();
    const auto saved =
        base::replace_file(path_, event_file_text(history_, boot_), {.mode = base::owner_only, .sync = false});
    return saved ? "" : saved.error().message();
  };
  auto begun = SideProcess::begin(io_, save, event_write_timeout,
                                  [this](const std::optional<std::string> &error) { finish(error); });
  if (begun)
    writing_ = std::move(*begun);
  else
    finish(begun.error().message());
}

void EventStore::finish(const std::optional<std::string> &error) {
  writing_.reset();
  const bool had_failed = std::exchange(has_failed_, !error || !error->empty());
  if (has_failed_ && !had_failed)
    log_.info("The events cannot be saved for now: {}", error.value_or("the write has not completed"));
  if (on_flushed_) return write();
  // The timer of a change during the write may have expired already.
  if (std::exchange(has_changed_, false)) on_change();
}

}  // namespace sempervivum::daemon
