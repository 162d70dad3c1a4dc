/// Builds the contents of the files that the dump signals write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "parser/output/json.hpp"
#include "vrrp/dump/dump_page.hpp"
#include "vrrp/engine/dump_view.hpp"

namespace sempervivum::vrrp {

/// Returns keepalived.stats, which has the counters of every instance.
std::string statistics_dump(const DumpView &view);
/// Returns keepalived.json in the format that json_version selects, or an empty text if there is no instance.
std::string json_dump(const DumpView &view);
/// Builds keepalived.json a few instances at a time, so that the event loop is not held up.
class JsonDump {
 public:
  /// Whether commands are shown with their arguments, which may be secrets.
  enum class Commands : std::uint8_t { whole, names };

  explicit JsonDump(Commands commands) : commands_{commands} {}
  /// Adds the next `count` instances. Returns whether the dump is complete.
  bool add(const DumpView &view, std::size_t count);
  std::string take() { return json_.take(); }

 private:
  void begin(const DumpView &view);
  void end(const DumpView &view);

  /// The output is one line, because monitoring scripts read only the first line or grep for "state":2.
  parser::JsonWriter json_{parser::JsonWriter::Layout::one_line};
  Commands commands_;
  std::size_t next_ = 0;
  bool second_version_ = false;
};
/// Returns the part of keepalived.data that follows the global definitions.
std::string data_dump(const DumpView &view, DumpTarget target);

}  // namespace sempervivum::vrrp
