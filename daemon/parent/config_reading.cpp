#include "daemon/parent/config_reading.hpp"

#include <string_view>
#include <utility>
#include <vector>

#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {

BOOST_DESCRIBE_STRUCT(ConfigurationLine, (), (severity, text))

namespace {

std::string serialise_reading(const LoadedConfiguration &loaded) {
  ByteWriter out;
  out.put(loaded.exit_status, loaded.loss, loaded.lines);
  if (const auto &fresh = loaded.configuration)
    out.put(fresh->snapshot, fresh->errors, fresh->digest, fresh->random_seed);
  return out.take();
}

ConfigReading::Result deserialise_reading(std::string_view bytes) {
  LoadedConfiguration loaded;
  std::string snapshot;
  std::vector<std::string> errors;
  ByteReader in{bytes};
  if (!in.read(loaded.exit_status, loaded.loss, loaded.lines, snapshot, errors)) return loaded;
  auto configuration = from_snapshot(std::move(snapshot));
  if (!configuration) return base::unexpected(std::move(configuration.error()));
  loaded.configuration = std::move(*configuration);
  loaded.configuration->errors = std::move(errors);
  in.read(loaded.configuration->digest, loaded.configuration->random_seed);
  return loaded;
}

}  // namespace

base::SystemResult<void> ConfigReading::begin(base::Duration timeout) {
  const auto finish = [this, deadline = base::Clock::now() + timeout](const std::optional<std::string> &bytes) {
    reader_.reset();
    if (bytes) return done_(deserialise_reading(*bytes));
    const bool timed_out = base::Clock::now() >= deadline;
    done_(base::unexpected(
        std::string{timed_out ? "reading the configuration takes too long"
                              : "the process that reads the configuration has crashed or run out of memory"}));
  };
  auto begun = SideProcess::begin(
      io_, [this] { return serialise_reading(load_()); }, timeout, finish);
  if (!begun) return base::unexpected(std::move(begun.error()));
  reader_ = std::move(*begun);
  return {};
}

}  // namespace sempervivum::daemon
