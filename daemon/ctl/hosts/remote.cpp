#include "daemon/ctl/hosts/remote.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "base/format.hpp"
#include "base/text.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/common/client.hpp"

namespace sempervivum::ctl {
namespace {

std::string last_line(std::string text) {
  while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

}  // namespace

std::string Host::keepalivedctl() const {
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
  return is_local && !error ? base::shell_quoted(program.native()) : "keepalivedctl";
}

std::string_view RemoteRun::json() const {
  const auto begin = std::min(output.find("{\""), output.find("{\n"));
  return std::string_view{output}.substr(begin == std::string::npos ? 0 : begin);
}

std::string_view RemoteRun::script_output() const { return std::string_view{output}.substr(output.find('\0') + 1); }

std::string RemoteRun::failure_reason() const {
  if (status == -1) return base::format("timeout after {:.3g} s", base::in_seconds(limit));
  // A banner or a login script may have written to either stream before the command did.
  if (const auto begin = output.rfind(daemon::unknown_prefix); status == exit_no_answer && begin != std::string::npos)
    return output.substr(begin, output.find('\n', begin) - begin);
  const auto message =
      error.empty() ? output.substr(0, std::min(output.find('\n'), output.find('\0'))) : last_line(error);
  return message.empty() ? base::format("exit status {}", status) : message;
}

std::string script_command(std::string_view script) {
  // A stale pid file may name any program. The rule for the name is that of base::is_keepalived().
  constexpr std::string_view prologue = R"sh(printf '\000'
PATH=$PATH:/usr/local/sbin:/usr/sbin
{ pid=$(cat /run/keepalived.pid) && tr '\0' '\n' <"/proc/$pid/cmdline" | head -n 1 |
  grep -Eq '(^|/)keepalived[-0-9]*(\.[^/]*)?$'; } 2>/dev/null || pid=
)sh";
  return "sh -c " + base::shell_quoted(base::format("{}{}", prologue, script));
}

// The user's shell finds the program, because sudo's own search path may lack /usr/local/bin.
std::string as_root(const std::string &command) {
  return base::format(R"sh(set -- {}; [ "$(id -u)" != 0 ] || exec "$@"; )sh"
                      R"sh(program=$(command -v "$1"); shift; sudo -n "$program" "$@")sh",
                      command);
}

}  // namespace sempervivum::ctl
