/// What a file does differently after a switch from an old keepalived. The daemon follows none of the old meanings.
#pragma once

#include <array>

#include "parser/check/checks.hpp"

namespace sempervivum::parser {

/// The three numbers of a release, such as 1.3.5.
using Release = std::array<unsigned, 3>;

/// The keepalived that runs before the switch.
struct ReplacedDaemon {
  Release release{};
  /// It has no option -f, and /etc/keepalived/keepalived.conf has other contents than the file that is checked.
  bool has_other_file_in_etc = false;
};

/// Adds one finding for each rule that concerns this release and this file. No rule concerns 2.3.0 or later.
/// `config` is as written, and `diagnostics` has the findings of check_config(). `host` may be null.
void check_switch(const ReplacedDaemon &replaced, const Config &config, const Source &source, const HostFacts *host,
                  Diagnostics &diagnostics);

/// Adds to the advice on old keywords that it is for the time after the switch, because that release may not know their
/// successors. check_switch() calls it.
void postpone_newer_keywords(const Release &release, Diagnostics &diagnostics);

/// Returns whether check_switch() reports this kind of finding.
constexpr bool is_about_switch(FindingId id) {
  return id == FindingId::switch_splits_pair || id == FindingId::switch_breaks_service ||
         id == FindingId::switch_changes_behaviour;
}

}  // namespace sempervivum::parser
