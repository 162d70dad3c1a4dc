/// Why a vrrp_script says nothing about the service.
#pragma once

#include <cstdint>

namespace sempervivum::vrrp {

enum class ScriptTrouble : std::uint8_t {
  none,
  /// Its last run had no result, and its verdict is that of earlier runs.
  cannot_run,
  /// No run has given it a verdict.
  never_worked,
  /// As never_worked, and its program or its interpreter has never been there to be started.
  never_found,
};

}  // namespace sempervivum::vrrp
