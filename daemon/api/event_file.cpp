#include "daemon/api/event_file.hpp"

#include <cstddef>

#include "base/text.hpp"
#include "base/whole_file.hpp"
#include "daemon/api/record.hpp"

namespace sempervivum::daemon {

struct EventFileHeader {
  int version = 0;
  std::string boot{};
};
BOOST_DESCRIBE_STRUCT(EventFileHeader, (), (version, boot))

constexpr int event_file_version = 1;

std::string boot_id() {
  constexpr std::size_t max_size = 64;
  const auto text = base::read_start("/proc/sys/kernel/random/boot_id", max_size).value_or("");
  return std::string{base::trimmed(text, "\n")};
}

std::string event_file_header(const std::string &boot) {
  return record::to_json(EventFileHeader{event_file_version, boot});
}

std::string_view stored_event_lines(std::string_view text, const std::string &boot) {
  const auto header = record::from_json<EventFileHeader>(base::take_field(text, '\n'));
  return header && header->version == event_file_version && header->boot == boot ? text : std::string_view{};
}

}  // namespace sempervivum::daemon
