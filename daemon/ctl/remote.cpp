#include "daemon/ctl/remote.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/read.hpp>
#include <memory>
#include <system_error>

#include "base/expected.hpp"
#include "base/fd.hpp"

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

/// Runs one ssh process and collects its output.
class SshCall {
 public:
  SshCall(boost::asio::io_context &io, RemoteRun &run, const std::string &command)
      : run_{run}, output_{io}, error_{io}, output_buffer_{run.output, max_remote_output}, error_buffer_{run.error} {
    auto output = make_pipe();
    auto error = make_pipe();
    const auto failed = start(command, output.writer.number(), error.writer.number());
    if (failed != 0) {
      run.status = unreachable;
      run.error = "cannot run ssh: " + base::errno_text(failed);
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

  int start(const std::string &command, int output, int error) {
    posix_spawn_file_actions_t files{};
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&files, error, STDERR_FILENO);
    std::array<std::string, 7> words{"ssh", "-o", "BatchMode=yes", "-T", "--", run_.host, command};
    std::array<char *, words.size() + 1> argv{};
    for (std::size_t at = 0; at < words.size(); ++at) argv[at] = words[at].data();
    const int failed = posix_spawnp(&process_, "ssh", &files, nullptr, argv.data(), environ);
    posix_spawn_file_actions_destroy(&files);
    if (failed != 0) process_ = 0;
    return failed;
  }

  void listen(stream_descriptor &stream, Buffer &buffer, base::UniqueFd reader) {
    stream.assign(reader.release());
    ++open_;
    boost::asio::async_read(stream, buffer, [this](const boost::system::error_code &, std::size_t) { --open_; });
  }

  RemoteRun &run_;
  stream_descriptor output_;
  stream_descriptor error_;
  Buffer output_buffer_;
  Buffer error_buffer_;
  pid_t process_ = 0;
  /// Streams that have not ended.
  int open_ = 0;
};

}  // namespace

std::vector<RemoteRun> run_on(const std::vector<std::string> &hosts, const std::string &command, base::Duration limit) {
  std::vector<RemoteRun> runs;
  for (const auto &host : hosts) runs.push_back({host});
  boost::asio::io_context io{1};
  std::vector<std::unique_ptr<SshCall>> calls;
  calls.reserve(runs.size());
  for (auto &run : runs) calls.push_back(std::make_unique<SshCall>(io, run, command));
  io.run_for(limit);
  calls.clear();
  return runs;
}

std::string shell_quoted(const std::string &word) {
  std::string text{"'"};
  for (const char one : word) text += one == '\'' ? std::string{"'\\''"} : std::string{one};
  return text + "'";
}

}  // namespace sempervivum::ctl
