#include "daemon/ctl/hosts/remote_shells.hpp"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/write.hpp>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"
#include "base/wall_time.hpp"

namespace sempervivum::ctl {
namespace {

/// These begin the last line of a command on each stream. On standard output the exit status follows.
constexpr std::string_view output_end_mark = "\036end of the output ";
constexpr std::string_view error_end_mark = "\036end of the errors";
/// A login script may have redirected standard error, and a process that ssh leaves behind keeps it open.
constexpr std::chrono::milliseconds error_stream_timeout{500};
/// The time that the shells get to log out.
constexpr std::chrono::seconds logout_timeout{1};
/// No descriptor tells of the exit of a process.
constexpr std::chrono::milliseconds exit_poll_pause{10};

/// What a shell has printed on one stream since its last command ended.
struct ShellStream {
  boost::asio::posix::stream_descriptor descriptor;
  std::string_view name;
  std::string_view mark;
  std::size_t max_mib;
  std::string text{};
  /// The text before this position has no complete line with the mark.
  std::size_t searched = 0;
  std::optional<std::size_t> mark_at{};
  bool has_ended = false;
  bool is_too_long = false;
  std::array<char, 65536> buffer{};

  void append(std::size_t size) {
    is_too_long = text.size() + size > max_mib << 20U;
    if (is_too_long) return;
    text.append(buffer.data(), size);
    if (mark_at) return;
    const auto found = text.find(mark, searched);
    searched = found != text.npos ? found : text.size() - std::min(text.size(), mark.size());
    if (found != text.npos && text.find('\n', found) != text.npos) mark_at = found;
  }

  std::string take() {
    text.resize(std::min(mark_at.value_or(text.size()), text.find(error_end_mark)));
    searched = 0;
    mark_at.reset();
    return std::exchange(text, {});
  }
};

/// One shell, which reads command lines from its standard input. Its handlers keep it alive after close().
class RemoteShell : public std::enable_shared_from_this<RemoteShell> {
 public:
  RemoteShell(boost::asio::io_context &io, RemoteProcess process)
      : pid_{process.pid},
        input_{io, boost::asio::local::stream_protocol{}, process.input.release()},
        output_{{io, process.output.release()}, "output", output_end_mark, max_remote_output},
        error_{{io, process.error.release()}, "error", error_end_mark, max_remote_error} {}

  void listen() {
    read(output_);
    read(error_);
  }

  void send(const std::string &line) {
    request_ = base::format("({}\n) </dev/null; set -- $?; printf '%s\\n' '{}' >&2; printf '%s\\n' '{}'$1\n", line,
                            error_end_mark, output_end_mark);
    // A write that fails shows as the end of the output.
    boost::asio::async_write(input_, boost::asio::buffer(request_),
                             [self = shared_from_this()](const boost::system::error_code &, std::size_t) {});
  }

  bool is_usable() const { return !output_.has_ended && !output_.is_too_long && !error_.is_too_long; }

  /// Returns whether the last command has ended, or the shell has.
  bool is_done() {
    if (output_.is_too_long || error_.is_too_long) return true;
    if (!output_.mark_at && !(output_.has_ended && reap(WNOHANG))) return false;
    return error_.mark_at || error_.has_ended || base::Clock::now() - output_at_ > error_stream_timeout;
  }

  /// Moves what the last command has printed into `run`. Returns whether the shell is ready for the next one.
  bool take_answer(RemoteRun &run) {
    const auto mark = output_.mark_at;
    // A forced command or a shell that refuses logins ends without a mark.
    run.status = mark ? base::leading_number<int>(std::string_view{output_.text}.substr(*mark + output_.mark.size()))
                      : exit_status_.value_or(-1);
    run.output = output_.take();
    run.error = error_.take();
    run.answered_at = base::wall_time(output_at_);
    if (run.status == ssh_failure_status && run.error.empty()) run.error = "the connection has ended";
    for (const auto *stream : {&output_, &error_}) {
      if (!stream->is_too_long) continue;
      run.status = ssh_failure_status;
      run.output.clear();
      run.error = base::format("it has printed more than {} MiB on standard {}", stream->max_mib, stream->name);
    }
    return mark && is_usable();
  }

  void end_input() {
    boost::system::error_code ignored;
    input_.close(ignored);
  }

  void close() {
    end_input();
    boost::system::error_code ignored;
    output_.descriptor.close(ignored);
    error_.descriptor.close(ignored);
    if (!exit_status_) kill(getpgid(pid_) == pid_ ? -pid_ : pid_, SIGKILL);
    reap(0);
  }

 private:
  /// Returns whether the process has exited.
  bool reap(int options) {
    int status = 0;
    if (!exit_status_)
      if (const auto found = waitpid(pid_, &status, options); found != 0)
        exit_status_ = found == pid_ && WIFEXITED(status) ? WEXITSTATUS(status) : ssh_failure_status;
    return exit_status_.has_value();
  }

  void read(ShellStream &stream) {
    const auto on_read = [self = shared_from_this(), &stream](const boost::system::error_code &error,
                                                              std::size_t size) {
      stream.append(size);
      stream.has_ended = error.failed();
      if (&stream == &self->output_) self->output_at_ = base::Clock::now();
      if (!stream.has_ended && !stream.is_too_long) self->read(stream);
    };
    stream.descriptor.async_read_some(boost::asio::buffer(stream.buffer), on_read);
  }

  pid_t pid_;
  std::optional<int> exit_status_;
  boost::asio::local::stream_protocol::socket input_;
  ShellStream output_;
  ShellStream error_;
  base::Instant output_at_ = base::Clock::now();
  std::string request_;
};

}  // namespace

struct RemoteShells::Loop {
  RemoteUse use;
  boost::asio::io_context io{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> never_idle{io.get_executor()};
  boost::asio::signal_set signals{io};
  unsigned signal_count = 0;
  base::Duration login_time{};
  std::map<std::string, std::shared_ptr<RemoteShell>> shells{};

  void count_signals() {
    signals.async_wait([this](const boost::system::error_code &error, int) {
      if (error) return;
      ++signal_count;
      count_signals();
    });
  }

  bool gives_up(AtSignal at_signal) const { return signal_count > (at_signal == AtSignal::finish ? 1U : 0U); }

  template <class IsDone>
  void run_until(base::Duration limit, IsDone is_done) {
    const auto end = base::Clock::now() + limit;
    while (!is_done() && base::Clock::now() < end)
      io.run_one_for(std::min<base::Duration>(end - base::Clock::now(), exit_poll_pause));
    io.poll();
  }

  void close(const std::string &name) {
    shells.at(name)->close();
    shells.erase(name);
  }

  /// Opens the node's shell unless it is open. If that fails, it returns null, and `run` says why.
  std::shared_ptr<RemoteShell> open(const Host &host, RemoteRun &run) {
    if (const auto found = shells.find(host.name); found != shells.end()) {
      if (found->second->is_usable()) return found->second;
      close(host.name);
    }
    auto process = start_remote_shell(host, use);
    if (!process) {
      run.status = ssh_failure_status;
      run.error = process.error();
      return nullptr;
    }
    run.limit += login_time;
    auto shell = std::make_shared<RemoteShell>(io, std::move(*process));
    shell->listen();
    return shells[host.name] = shell;
  }
};

RemoteShells::RemoteShells(RemoteUse use) : loop_{std::make_unique<Loop>(use)} {
  if (use != RemoteUse::change) return;
  // A reader that has closed our output must not end the command halfway.
  signal(SIGPIPE, SIG_IGN);
  loop_->signals.add(SIGINT);
  loop_->signals.add(SIGTERM);
  // nohup(1) keeps its effect.
  if (signal(SIGHUP, SIG_IGN) != SIG_IGN) loop_->signals.add(SIGHUP);
  loop_->count_signals();
}

RemoteShells::~RemoteShells() {
  auto &shells = loop_->shells;
  for (const auto &[name, shell] : shells) shell->end_input();
  loop_->run_until(logout_timeout, [&] {
    return std::ranges::none_of(shells, [](const auto &one) { return one.second->is_usable(); });
  });
  for (const auto &[name, shell] : shells) shell->close();
}

void RemoteShells::set_login_time(base::Duration time) { loop_->login_time = time; }

std::vector<RemoteRun> RemoteShells::run(const std::vector<RemoteCommand> &commands, base::Duration limit,
                                         AtSignal at_signal) {
  std::vector<RemoteRun> runs(commands.size(), RemoteRun{.limit = limit, .started_at = base::seconds_since_1970()});
  if (is_interrupted(at_signal)) return runs;
  std::vector<std::shared_ptr<RemoteShell>> shells;
  for (const auto &[command, run] : std::views::zip(commands, runs)) {
    if (const auto &shell = shells.emplace_back(loop_->open(command.host, run))) shell->send(command.line);
    limit = std::max(limit, run.limit);
  }
  const auto count_running = [&] {
    return std::ranges::count_if(shells, [](const auto &shell) { return shell && !shell->is_done(); });
  };
  loop_->run_until(limit, [&] { return loop_->gives_up(at_signal) || count_running() == 0; });
  for (const auto &[command, run, shell] : std::views::zip(commands, runs, shells))
    if (shell && !shell->take_answer(run)) loop_->close(command.host.name);
  return runs;
}

void RemoteShells::pause(base::Duration time, AtSignal at_signal) {
  loop_->run_until(time, [&] { return loop_->gives_up(at_signal); });
}

bool RemoteShells::is_interrupted(AtSignal at_signal) {
  loop_->io.poll();
  return loop_->gives_up(at_signal);
}

}  // namespace sempervivum::ctl
