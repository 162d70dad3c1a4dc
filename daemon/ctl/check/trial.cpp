#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>

#include "base/format.hpp"
#include "base/system_error.hpp"
#include "daemon/ctl/check/actions.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/options/command_names.hpp"

namespace sempervivum::ctl {
namespace {

/// Finds the daemon's program, which contains the checks: in ../sbin, in our own directory, or in a build tree.
std::string daemon_program() {
  std::error_code error;
  const auto own = std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
  for (const auto *candidate : {"../sbin/keepalived", "keepalived", "../keepalived"})
    if (const auto path = own / candidate;
        access(path.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(path, error))
      return path.string();
  return {};
}

/// A single path is a FILE whose other arguments are missing, unless a daemon runs that can look it up as a name.
bool names_script(const Invocation &invocation) {
  if (invocation.arguments.size() != 1) return false;
  return !invocation.arguments.front().contains('/') || daemon_pid_for(control_socket(invocation.socket)) != 0;
}

}  // namespace

int trial(const Invocation &invocation) {
  if (names_script(invocation)) return try_script(invocation);
  if (invocation.arguments.size() != 3)
    return fail_with(exit_usage, "try needs the name of a vrrp_script, or FILE SERVICE SERVER");
  const auto program = daemon_program();
  if (program.empty())
    return fail_with(exit_no_answer,
                     "try needs the keepalived program, but it is not in keepalivedctl's directory or in ../sbin");
  std::string name{trial_name};
  std::string form{invocation.format == Format::text ? "text" : "json"};
  auto words = invocation.arguments;
  const std::array<char *, 6> argv{name.data(),     form.data(),     words[0].data(),
                                   words[1].data(), words[2].data(), nullptr};
  execv(program.c_str(), argv.data());
  return fail_with(exit_no_answer, base::format("cannot start {}: {}", program, base::errno_text(errno)));
}

}  // namespace sempervivum::ctl
