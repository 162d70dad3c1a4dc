#include "daemon/parent/override_store.hpp"

#include <utility>

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds store_write_timeout{5};
/// Each attempt costs a fork, and a file system may stay read-only for good.
constexpr std::chrono::seconds max_store_retry_delay{5};

}  // namespace

OverrideStore::OverrideStore(boost::asio::io_context &io, base::Log log, const std::string &control_socket)
    : io_{io}, log_{log}, retry_{io, [this] { write(); }, max_store_retry_delay} {
  if (control_socket.empty()) return;
  files_ = migrated_override_files(control_socket);
  const auto record = load_overrides(files_);
  if (!record.damaged.empty()) log_.warning("Saved holds or maintenance are lost: {} is damaged", record.damaged);
  for (const auto &error : record.read_errors)
    log_.error("Saved holds or maintenance cannot be applied: {}", error.message());
  unreadable_ = record.unreadable;
  text_ = written_ = to_json(record.overrides);
}

void OverrideStore::add_problems(std::vector<base::Problem> &problems) const {
  if (unreadable_.empty()) return;
  problems.push_back({base::HealthLevel::warning,
                      "saved holds or maintenance are not applied: " + unreadable_ + " cannot be read",
                      base::ProblemKind::state_unreadable});
}

void OverrideStore::keep(std::string text) {
  text_ = std::move(text);
  write();
}

void OverrideStore::when_written(std::function<void(bool written)> done) {
  if (!writing_) return done(!failed_);
  waiting_.push_back(std::move(done));
}

void OverrideStore::write() {
  if (writing_ || files_.held.empty() || (text_ == written_ && !failed_)) return;
  being_written_ = text_;
  write_began_ = base::Clock::now();
  auto begun = SideProcess::begin(
      io_,
      [this]() -> std::string {
        vrrp::InstanceOverrides overrides;
        read_overrides(being_written_, overrides);
        const auto saved = save_overrides(files_, overrides);
        return saved ? "" : saved.error().message();
      },
      store_write_timeout, [this](const std::optional<std::string> &error) { finish(error); });
  if (begun)
    writing_ = std::move(*begun);
  else
    finish(begun.error().message());
}

void OverrideStore::finish(const std::optional<std::string> &error) {
  writing_.reset();
  failed_ = !error || !error->empty();
  if (failed_ && (!retry_.is_failing() || being_written_ != written_))
    log_.error("Holds and maintenance cannot be saved and will be forgotten at a restart: {}",
               error.value_or("the write did not complete within 5 s"));
  if (!failed_ && retry_.is_failing()) log_.info("Holds and maintenance are saved now");
  if (!failed_) unreadable_.clear();
  // A process that waits for a disk may not be killable, so after a timeout more of them would only pile up.
  const bool timed_out = base::Clock::now() - write_began_ >= store_write_timeout;
  if (failed_ && !timed_out)
    retry_.schedule();
  else
    retry_.reset();
  written_ = being_written_;
  if (!failed_ && text_ != written_) return write();
  for (const auto &done : std::exchange(waiting_, {})) done(!failed_);
}

}  // namespace sempervivum::daemon
