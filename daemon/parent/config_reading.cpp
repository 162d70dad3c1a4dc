#include "daemon/parent/config_reading.hpp"

#include <new>
#include <string_view>
#include <utility>
#include <vector>

#include "base/shortage.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {

BOOST_DESCRIBE_STRUCT(ConfigurationLine, (), (severity, text))

namespace {

/// A reader that dies is started again until this long after the first death.
constexpr std::chrono::seconds reader_restart_time{5};

std::string serialise_reading(const LoadedConfiguration &loaded) {
  ByteWriter out;
  out.put(loaded.shortage, loaded.exit_status, loaded.loss, loaded.silent_loss, loaded.first_new_error,
          loaded.new_errors_on_host, loaded.fails_test, loaded.lines, loaded.failure);
  if (const auto &fresh = loaded.configuration)
    out.put(fresh->snapshot, fresh->errors, fresh->digest, fresh->random_seed, fresh->unused_scripts);
  return out.take();
}

/// Returns nothing if this process is out of memory.
std::optional<ConfigReading::Result> deserialise_reading(std::string_view bytes) try {
  LoadedConfiguration loaded;
  std::string snapshot;
  std::vector<std::string> errors;
  ByteReader in{bytes};
  if (!in.read(loaded.shortage, loaded.exit_status, loaded.loss, loaded.silent_loss, loaded.first_new_error,
               loaded.new_errors_on_host, loaded.fails_test, loaded.lines, loaded.failure, snapshot, errors))
    return loaded.failure.empty() ? ConfigReading::Result{std::move(loaded)} : std::unexpected(loaded.failure);
  auto configuration = from_snapshot(std::move(snapshot));
  if (!configuration) return ConfigReading::Result{std::unexpected(std::move(configuration.error()))};
  loaded.configuration = std::move(*configuration);
  loaded.configuration->errors = std::move(errors);
  loaded.configuration->has_failed_test = loaded.fails_test;
  in.read(loaded.configuration->digest, loaded.configuration->random_seed, loaded.configuration->unused_scripts);
  return loaded;
} catch (const std::bad_alloc &) {
  return std::nullopt;
}

}  // namespace

void ConfigReading::begin(base::Duration timeout) {
  timeout_ = timeout;
  first_death_.reset();
  attempt();
}

void ConfigReading::abandon() {
  reader_.reset();
  retry_.reset();
}

void ConfigReading::attempt() {
  auto begun = SideProcess::begin(
      io_, [this] { return serialise_reading(load_()); }, timeout_,
      [this, deadline = base::Clock::now() + timeout_](const std::optional<std::string> &bytes) {
        on_reader_end(bytes, base::Clock::now() >= deadline);
      });
  if (!begun) return repeat(begun.error().message());
  reader_ = std::move(*begun);
}

void ConfigReading::on_reader_end(const std::optional<std::string> &bytes, bool timed_out) {
  reader_.reset();
  if (!bytes && timed_out) return finish(std::unexpected(std::string{"reading the configuration takes too long"}));
  auto result = bytes ? deserialise_reading(*bytes) : std::nullopt;
  if (!result) return on_reader_death();
  if (*result && !(*result)->shortage.empty()) return repeat((*result)->shortage);
  finish(std::move(*result));
}

void ConfigReading::on_reader_death() {
  if (const auto probe = base::probe_for_shortage(); !probe) return repeat(probe.error().message());
  const std::string cause = "the process that reads the configuration has crashed or run out of memory";
  const auto now = base::Clock::now();
  if (!first_death_) first_death_ = now;
  if (now - *first_death_ < reader_restart_time) return repeat(cause);
  finish(std::unexpected(cause));
}

void ConfigReading::repeat(const std::string &cause) {
  if (!retry_.is_failing()) delayed_(cause);
  retry_.schedule();
}

void ConfigReading::finish(Result result) {
  retry_.reset();
  done_(std::move(result));
}

}  // namespace sempervivum::daemon
