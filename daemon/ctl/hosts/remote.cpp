#include "daemon/ctl/hosts/remote.hpp"

#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/read.hpp>
#include <filesystem>
#include <memory>
#include <ranges>
#include <system_error>
#include <utility>

#include "base/fd.hpp"
#include "base/format.hpp"
#include "base/text.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/hosts/remote_process.hpp"

namespace sempervivum::ctl {
namespace {

using boost::asio::posix::stream_descriptor;

std::string last_line(std::string text) {
  while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

/// Runs one ssh process, or a shell for this host, and collects its output.
class SshCall {
 public:
  SshCall(boost::asio::io_context &io, RemoteRun &run, const RemoteCommand &command)
      : run_{run}, output_{io}, error_{io}, output_buffer_{run.output, max_remote_output}, error_buffer_{run.error} {
    auto process = start_remote(command, RemoteUse::one_command);
    if (!process) {
      run.status = ssh_failure_status;
      run.error = process.error();
      return;
    }
    process_ = process->pid;
    listen(output_, output_buffer_, std::move(process->output));
    listen(error_, error_buffer_, std::move(process->error));
  }
  SshCall(const SshCall &) = delete;
  SshCall &operator=(const SshCall &) = delete;

  /// Kills ssh if its output has not ended yet.
  ~SshCall() {
    if (process_ == 0) return;
    if (open_ > 0) kill(process_, SIGKILL);
    int status = 0;
    waitpid(process_, &status, 0);
    if (open_ == 0) run_.status = WIFEXITED(status) ? WEXITSTATUS(status) : ssh_failure_status;
  }

 private:
  using Buffer = boost::asio::dynamic_string_buffer<char, std::char_traits<char>, std::allocator<char>>;

  void listen(stream_descriptor &stream, Buffer &buffer, base::UniqueFd reader) {
    stream.assign(reader.release());
    ++open_;
    const auto until_the_end = [this](const boost::system::error_code &error, std::size_t read) {
      if (std::exchange(output_size_, run_.output.size()) < run_.output.size())
        run_.answered_at = base::seconds_since_1970();
      return boost::asio::transfer_all()(error, read);
    };
    boost::asio::async_read(stream, buffer, until_the_end,
                            [this](const boost::system::error_code &, std::size_t) { --open_; });
  }

  RemoteRun &run_;
  stream_descriptor output_;
  stream_descriptor error_;
  Buffer output_buffer_;
  Buffer error_buffer_;
  std::size_t output_size_ = 0;
  pid_t process_ = 0;
  /// Streams that have not ended.
  int open_ = 0;
};

}  // namespace

std::string Host::keepalivedctl() const {
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
  return is_local && !error ? base::shell_quoted(program.native()) : "keepalivedctl";
}

std::string_view RemoteRun::json() const {
  const auto begin = output.find("{\"");
  return std::string_view{output}.substr(begin == std::string::npos ? 0 : begin);
}

std::string_view RemoteRun::script_output() const { return std::string_view{output}.substr(output.find('\0') + 1); }

std::string RemoteRun::failure_reason() const {
  if (status == -1) return base::format("timeout after {:g} s", base::in_seconds(limit));
  // A banner or a login script may have written to either stream before the command did.
  if (const auto begin = output.rfind(daemon::unknown_prefix); status == exit_no_answer && begin != std::string::npos)
    return output.substr(begin, output.find('\n', begin) - begin);
  const auto message =
      error.empty() ? output.substr(0, std::min(output.find('\n'), output.find('\0'))) : last_line(error);
  return message.empty() ? base::format("exit status {}", status) : message;
}

std::vector<RemoteRun> run_on(const std::vector<RemoteCommand> &commands, base::Duration limit) {
  std::vector<RemoteRun> runs(commands.size(), RemoteRun{.limit = limit, .started_at = base::seconds_since_1970()});
  boost::asio::io_context io{1};
  std::vector<std::unique_ptr<SshCall>> calls;
  calls.reserve(runs.size());
  for (const auto &[run, command] : std::views::zip(runs, commands))
    calls.push_back(std::make_unique<SshCall>(io, run, command));
  io.run_for(limit);
  calls.clear();
  return runs;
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
