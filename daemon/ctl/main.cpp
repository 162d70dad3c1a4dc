#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <exception>
#include <span>

#include "base/pid_namespace.hpp"
#include "base/whole_file.hpp"
#include "daemon/ctl/commands.hpp"
#include "daemon/ctl/common/client.hpp"

namespace {

using namespace sempervivum::ctl;

/// Reports output that is lost, as on a full disk, and returns the exit status.
int confirm_output(bool is_the_result, int status) {
  const int error = std::fflush(stdout) == 0 ? 0 : errno;
  if (std::ferror(stdout) == 0 || !sempervivum::base::is_output_wanted(sempervivum::base::Fd{STDOUT_FILENO}))
    return status;
  const auto cause = error == 0 ? "" : ": " + sempervivum::base::errno_text(error);
  return fail_with(status == exit_yes && is_the_result ? exit_no : status, "cannot write to standard output" + cause);
}

}  // namespace

int main(int argc, char *argv[]) try {
  sempervivum::base::end_at_stop_signals();
  const std::span words{argv, static_cast<std::size_t>(argc)};
  const auto parsed = parse(words);
  // A check such as `pgrep -f haproxy` must not find the command `try chk_haproxy`, and succeed because of it.
  if (parsed.command != nullptr && parsed.command->name == "try")
    for (char *word : words.subspan(1)) std::memset(word, 0, std::strlen(word));
  std::fputs(parsed.text.c_str(), parsed.status == exit_yes ? stdout : stderr);
  if (parsed.command == nullptr) return confirm_output(true, parsed.status);
  return confirm_output(parsed.command->is_output_the_result(parsed.invocation),
                        parsed.command->execute(parsed.invocation));
} catch (const std::exception &error) {
  std::fprintf(stderr, "keepalivedctl: %s\n", error.what());
  return sempervivum::ctl::exit_no_answer;
}
