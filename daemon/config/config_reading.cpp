#include "daemon/config/config_reading.hpp"

#include <cstdint>
#include <string_view>

#include "daemon/host/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

std::string serialise_reading(const LoadedConfiguration &loaded) {
  ByteWriter out;
  out.put(static_cast<std::uint32_t>(loaded.exit_status), loaded.loss, static_cast<std::uint32_t>(loaded.lines.size()));
  for (const auto &line : loaded.lines) out.put(static_cast<std::uint32_t>(line.severity), line.text);
  if (!loaded.configuration) return out.take();
  out.put(loaded.configuration->snapshot);
  for (const auto &mistake : loaded.configuration->mistakes) out.put(mistake);
  return out.take();
}

ConfigReading::Result deserialise_reading(std::string_view bytes) {
  ByteReader in{bytes};
  LoadedConfiguration loaded;
  std::uint32_t status = 0;
  std::uint32_t count = 0;
  in.read(status, loaded.loss, count);
  loaded.exit_status = static_cast<int>(status);
  std::uint32_t severity = 0;
  for (std::string text; count > 0 && in.read(severity, text); --count)
    loaded.lines.push_back({static_cast<base::Severity>(severity), text});
  std::string snapshot;
  if (!in.read(snapshot)) return loaded;
  auto configuration = from_snapshot(std::move(snapshot));
  if (!configuration) return base::unexpected(std::move(configuration.error()));
  loaded.configuration = std::move(*configuration);
  for (std::string mistake; in.read(mistake);) loaded.configuration->mistakes.push_back(mistake);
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
