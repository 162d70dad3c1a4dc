#include "daemon/config/config_reading.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <exception>
#include <optional>
#include <tuple>
#include <utility>

#include "event/worker.hpp"

namespace sempervivum::daemon {
namespace {

ConfigReading::Result result_of(const ConfigReading::Load &load) try {
  return load();
} catch (const std::exception &error) {
  return base::unexpected(fmt::format("reading the configuration has failed: {}", error.what()));
}

}  // namespace

/// The thread, as a service of the loop: those hear of every fork.
class ConfigReading::Reader final : public boost::asio::execution_context::service {
 public:
  using key_type = Reader;

  explicit Reader(boost::asio::execution_context &loop) : service{loop} {}

  event::Worker &worker() { return worker_ ? *worker_ : worker_.emplace(patience); }
  /// What it has been given it still does.
  void dismiss() { worker_.reset(); }

 private:
  /// For a thread that has nothing to do to end.
  static constexpr std::chrono::milliseconds patience{10};

  void shutdown() override { dismiss(); }
  void notify_fork(boost::asio::execution_context::fork_event) override { dismiss(); }

  std::optional<event::Worker> worker_;
};

ConfigReading::ConfigReading(boost::asio::io_context &io, Load load, Done done)
    : reader_{boost::asio::make_service<Reader>(io)},
      found_{io, fcntl(shared_->results.descriptor().number(), F_DUPFD_CLOEXEC, 0)},
      limit_{io},
      done_{std::move(done)} {
  shared_->load = std::move(load);
}

// If there can be no thread, begin() will say so.
void ConfigReading::stand_by() { std::ignore = reader_.worker().begin(); }

base::SystemResult<void> ConfigReading::begin(base::Duration limit) {
  if (auto begun = reader_.worker().begin(); !begun) return begun;
  reader_.worker().put({[shared = shared_, number = ++number_] {
    shared->results.put({number, result_of(shared->load)});
    return std::string{};
  }});
  busy_ = true;
  await_result();
  lifeline_.call_after(limit_, limit, [this, number = number_] {
    if (!busy_ || number != number_) return;
    reader_.dismiss();
    finish(base::unexpected(std::string{"reading the configuration takes too long"}));
  });
  return {};
}

void ConfigReading::abandon() {
  busy_ = false;
  limit_.cancel();
  found_.cancel();
}

void ConfigReading::await_result() {
  lifeline_.when_readable(found_, [this] {
    for (auto &[number, result] : shared_->results.take())
      if (busy_ && number == number_) return finish(std::move(result));
    if (busy_) await_result();
  });
}

void ConfigReading::finish(Result result) {
  abandon();
  done_(std::move(result));
}

}  // namespace sempervivum::daemon
