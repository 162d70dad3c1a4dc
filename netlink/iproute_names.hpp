/// The names that iproute2's files define for routing tables, protocols, scopes, realms, DS field values and interface
/// groups (ip-route(8), FILES).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/routing_name.hpp"

namespace sempervivum::netlink {

class IprouteNames {
 public:
  /// `ip_protocol` is for the names of protocols(5), which read() leaves to the caller.
  using Kind = base::RoutingNameKind;

  /// Reads the files that exist in `directories`. A later directory overrides an earlier one. A file overrides its *.d
  /// fragments, because FRR's fragment defines "static" as 196 while the main file defines it as 4.
  static IprouteNames read(const std::vector<std::string> &directories);

  /// Parses lines of the form "NUMBER NAME"; # begins a comment. Malformed lines are skipped, and a name that is
  /// already defined keeps its number.
  void learn(Kind kind, std::string_view text);
  /// Returns the names that were read or learnt, as the input of learn().
  std::string to_text(Kind kind) const;

  /// Resolves a name or a number. A number is hexadecimal after 0x, and always for the DS field, whose names such as EF
  /// take precedence. The standard names (main, global, kernel and so on) are built in and need no file.
  std::optional<std::uint32_t> find(Kind kind, std::string_view text) const;

  /// Returns the first error of read() for this kind, such as "read /etc/iproute2/rt_tables: Permission denied", or an
  /// empty string. A missing file or directory is no error.
  std::string read_error(Kind kind) const;
  /// Does nothing if the kind has an error already.
  void add_read_error(Kind kind, std::string message);

 private:
  void read_file(Kind kind, const std::string &path);
  void read_fragments(Kind kind, const std::string &directory);

  std::map<std::pair<Kind, std::string>, std::uint32_t> numbers_;
  std::map<Kind, std::string> read_errors_;
};

}  // namespace sempervivum::netlink
