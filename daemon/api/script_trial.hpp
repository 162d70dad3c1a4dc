/// The result of `keepalivedctl try SCRIPT` (POST /v1/try). The described members are JSON keys: add new ones at the
/// end.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/api/record.hpp"

namespace sempervivum::daemon {

/// The request is a TrialRequest (control_records.hpp).
inline constexpr std::string_view script_trial_path = "/v1/try";

/// The daemon answers after this time even if the script still runs, because control.sock closes a connection after ten
/// minutes.
inline constexpr std::chrono::minutes script_trial_wait{9};

/// A script is `unfinished` if it still runs when the daemon stops, or after `script_trial_wait`.
enum class TrialEnd : std::uint8_t { exited, signalled, timed_out, not_run, unfinished };
BOOST_DESCRIBE_ENUM(TrialEnd, exited, signalled, timed_out, not_run, unfinished)

struct ScriptTrial {
  /// The name of the vrrp_script.
  std::string script{};
  bool ok = false;
  std::string path{};
  std::uint32_t uid = 0, gid = 0;
  /// Both are in seconds.
  double timeout = 0, seconds = 0;
  TrialEnd result = TrialEnd::unfinished;
  std::optional<int> exit_status{}, signal{};
  /// The result in words.
  std::string text{};
  /// Standard output and standard error. If bytes are omitted, `output` is the part before them and `output_end` the
  /// part after them.
  std::string output{};
  std::uint64_t omitted_bytes = 0;
  std::string output_end{};
  /// The result of the ordinary runs when the try ended; empty if they have none yet.
  std::optional<bool> ordinary_ok{};
};
BOOST_DESCRIBE_STRUCT(ScriptTrial, (),
                      (script, ok, path, uid, gid, timeout, seconds, result, exit_status, signal, text, output,
                       omitted_bytes, output_end, ordinary_ok))

/// Returns the reply for a script that could run, but that no instance uses.
inline std::string untracked_script_text(const std::string &name) {
  return "the daemon does not run " + name + ": no instance tracks it; 'keepalivedctl check' says why\n";
}

}  // namespace sempervivum::daemon
