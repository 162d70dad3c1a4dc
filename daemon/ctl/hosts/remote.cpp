#include "daemon/ctl/hosts/remote.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/read.hpp>
#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>

#include "base/expected.hpp"
#include "base/fd.hpp"
#include "base/text.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/ctl/common/client.hpp"

namespace sempervivum::ctl {
namespace {

using boost::asio::posix::stream_descriptor;

/// Enough for the status of more than a thousand instances.
constexpr std::size_t max_remote_output = 64U << 20U;
constexpr int unreachable = 255;

struct Pipe {
  base::UniqueFd reader;
  base::UniqueFd writer;
};

Pipe make_pipe() {
  std::array<int, 2> ends{-1, -1};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) throw std::system_error{errno, std::generic_category(), "pipe"};
  return {base::UniqueFd{ends[0]}, base::UniqueFd{ends[1]}};
}

std::vector<std::string> words_of(const RemoteCommand &command) {
  if (command.host.is_local) return {"/bin/sh", "-c", command.line};
  return {"ssh", "-o", "BatchMode=yes", "-T", "--", command.host.name, command.line};
}

std::string last_line(std::string text) {
  while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

/// Runs one ssh process, or a shell for this host, and collects its output.
class SshCall {
 public:
  SshCall(boost::asio::io_context &io, RemoteRun &run, const RemoteCommand &command)
      : run_{run}, output_{io}, error_{io}, output_buffer_{run.output, max_remote_output}, error_buffer_{run.error} {
    auto output = make_pipe();
    auto error = make_pipe();
    auto words = words_of(command);
    const auto failed = start(words, output.writer.number(), error.writer.number());
    if (failed != 0) {
      run.status = unreachable;
      run.error = fmt::format("cannot run {}: {}", words.front(), base::errno_text(failed));
      return;
    }
    listen(output_, output_buffer_, std::move(output.reader));
    listen(error_, error_buffer_, std::move(error.reader));
  }
  SshCall(const SshCall &) = delete;
  SshCall &operator=(const SshCall &) = delete;

  /// Kills ssh if its output has not ended yet.
  ~SshCall() {
    if (process_ == 0) return;
    if (open_ > 0) kill(process_, SIGKILL);
    int status = 0;
    waitpid(process_, &status, 0);
    if (open_ == 0) run_.status = WIFEXITED(status) ? WEXITSTATUS(status) : unreachable;
  }

 private:
  using Buffer = boost::asio::dynamic_string_buffer<char, std::char_traits<char>, std::allocator<char>>;

  int start(std::vector<std::string> &words, int output, int error) {
    posix_spawn_file_actions_t files{};
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&files, error, STDERR_FILENO);
    std::vector<char *> argv(words.size() + 1);
    for (std::size_t at = 0; at < words.size(); ++at) argv[at] = words[at].data();
    const int failed = posix_spawnp(&process_, argv.front(), &files, nullptr, argv.data(), environ);
    posix_spawn_file_actions_destroy(&files);
    if (failed != 0) process_ = 0;
    return failed;
  }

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
  if (status == -1) return fmt::format("timeout after {:g} s", base::in_seconds(limit));
  // A banner or a login script may have written to either stream before the command did.
  if (const auto begin = output.rfind(daemon::unknown_prefix); status == exit_no_answer && begin != std::string::npos)
    return output.substr(begin, output.find('\n', begin) - begin);
  const auto message =
      error.empty() ? output.substr(0, std::min(output.find('\n'), output.find('\0'))) : last_line(error);
  return message.empty() ? fmt::format("exit status {}", status) : message;
}

std::vector<RemoteRun> run_on(const std::vector<RemoteCommand> &commands, base::Duration limit) {
  std::vector<RemoteRun> runs(commands.size(), RemoteRun{.limit = limit, .started_at = base::seconds_since_1970()});
  boost::asio::io_context io{1};
  std::vector<std::unique_ptr<SshCall>> calls;
  calls.reserve(runs.size());
  for (std::size_t at = 0; at < runs.size(); ++at)
    calls.push_back(std::make_unique<SshCall>(io, runs[at], commands[at]));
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
  return "sh -c " + base::shell_quoted(fmt::format("{}{}", prologue, script));
}

// The user's shell finds the program, because sudo's own search path may lack /usr/local/bin.
std::string as_root(const std::string &command) {
  return fmt::format(R"sh(set -- {}; [ "$(id -u)" != 0 ] || exec "$@"; )sh"
                     R"sh(program=$(command -v "$1"); shift; sudo -n "$program" "$@")sh",
                     command);
}

}  // namespace sempervivum::ctl
