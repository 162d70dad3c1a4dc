/// The files that the dump signals write, as text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "parser/output/json.hpp"
#include "vrrp/dump/dump_page.hpp"
#include "vrrp/dump_view.hpp"

namespace sempervivum::vrrp {

/// keepalived.stats: every instance's counters.
std::string statistics_dump(const DumpView &view);
/// keepalived.json in the version of json_version; empty if there is no instance.
std::string json_dump(const DumpView &view);
/// The same a few instances at a time, for a loop that has other things to do.
class JsonDump {
 public:
  /// Whether commands are shown with their arguments, which may be secrets.
  enum class Commands : std::uint8_t { whole, names };

  explicit JsonDump(Commands commands) : commands_{commands} {}
  /// The next `count` instances. Returns whether they were the last.
  bool add(const DumpView &view, std::size_t count);
  std::string take() { return json_.take(); }

 private:
  void begin(const DumpView &view);
  void end(const DumpView &view);

  /// Monitoring reads the first line only, or greps for "state":2.
  parser::JsonWriter json_{parser::JsonWriter::Layout::one_line};
  Commands commands_;
  std::size_t next_ = 0;
  bool second_version_ = false;
};
/// keepalived.data behind the global definitions.
std::string data_dump(const DumpView &view, DumpTarget target);

}  // namespace sempervivum::vrrp
