#include "daemon/ctl/hosts/remote_shells.hpp"

#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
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
#include "daemon/ctl/hosts/remote_process.hpp"

namespace sempervivum::ctl {
namespace {

/// sudo's own search path may lack keepalivedctl. If sudo refuses the shell, as_root() asks it for each command.
constexpr std::string_view shell_script =
    R"sh([ "$(id -u)" = 0 ] || sudo -n /bin/sh -c 'PATH=$PATH:$1; exec /bin/sh' sh "$PATH"; exec /bin/sh)sh";
/// Ends the output of a command on both streams. On standard output the exit status and a line feed follow.
constexpr std::string_view end_mark =
    "\x1e"
    "end of the command ";
/// The time that the shells get to log out.
constexpr std::chrono::seconds logout_timeout{1};

/// One shell, which reads command lines from its standard input. Its handlers keep it alive after close().
class RemoteShell : public std::enable_shared_from_this<RemoteShell> {
 public:
  RemoteShell(boost::asio::io_context &io, RemoteProcess process)
      : pid_{process.pid},
        input_{io, process.input.release()},
        output_{{io, process.output.release()}},
        error_{{io, process.error.release()}} {}

  void listen() {
    read(output_);
    read(error_);
  }

  void send(const std::string &line) {
    request_ =
        base::format("({0}\n) </dev/null; printf '%s%s\\n' '{1}' $?; printf '%s\\n' '{1}' >&2\n", line, end_mark);
    // A write that fails shows as the end of the output.
    boost::asio::async_write(input_, boost::asio::buffer(request_),
                             [self = shared_from_this()](const boost::system::error_code &, std::size_t) {});
  }

  bool has_answered() const { return output_.mark() && error_.mark(); }
  /// A process that ssh leaves behind for later connections keeps standard error open, so only the output counts.
  bool has_ended() const { return output_.has_ended; }

  /// Moves what the last command has printed into `run`.
  void take_answer(RemoteRun &run) {
    const auto mark = output_.mark();
    if (mark)
      run.status = base::leading_number<int>(std::string_view{output_.text}.substr(*mark + end_mark.size()));
    else if (has_ended())
      run.status = ssh_failure_status;
    run.output = output_.take();
    run.error = error_.take();
    run.answered_at = base::seconds_since_1970();
    if (!mark && has_ended() && run.error.empty()) run.error = "the connection has ended";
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
    kill(-pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
  }

 private:
  struct Stream {
    boost::asio::posix::stream_descriptor descriptor;
    std::string text{};
    std::array<char, 65536> buffer{};
    bool has_ended = false;

    /// Returns the position of the end mark, once its line is complete.
    std::optional<std::size_t> mark() const {
      const auto at = text.rfind(end_mark);
      return at != text.npos && text.find('\n', at) != text.npos ? std::optional{at} : std::nullopt;
    }
    std::string take() {
      text.resize(mark().value_or(text.size()));
      return std::exchange(text, {});
    }
  };

  void read(Stream &stream) {
    const auto on_read = [self = shared_from_this(), &stream](const boost::system::error_code &error,
                                                              std::size_t size) {
      stream.text.append(stream.buffer.data(), size);
      stream.has_ended = error || stream.text.size() > max_remote_output;
      if (!stream.has_ended) self->read(stream);
    };
    stream.descriptor.async_read_some(boost::asio::buffer(stream.buffer), on_read);
  }

  pid_t pid_;
  boost::asio::posix::stream_descriptor input_;
  Stream output_;
  Stream error_;
  std::string request_;
};

}  // namespace

struct RemoteShells::Loop {
  boost::asio::io_context io{1};
  boost::asio::signal_set signals{io, SIGINT, SIGTERM};
  unsigned signal_count = 0;
  std::map<std::string, std::shared_ptr<RemoteShell>> shells{};

  void count_signals() {
    signals.async_wait([this](const boost::system::error_code &error, int) {
      if (error) return;
      ++signal_count;
      count_signals();
    });
  }

  template <class IsDone>
  void run_until(base::Duration limit, IsDone is_done) {
    const auto end = base::Clock::now() + limit;
    while (!is_done() && base::Clock::now() < end) io.run_one_for(end - base::Clock::now());
    io.poll();
  }

  void close(const std::string &name) {
    shells.at(name)->close();
    shells.erase(name);
  }

  /// Opens the node's shell unless it is open. If that fails, it returns null, and `run` says why.
  std::shared_ptr<RemoteShell> open(const Host &host, RemoteRun &run) {
    if (const auto found = shells.find(host.name); found != shells.end()) {
      if (!found->second->has_ended()) return found->second;
      close(host.name);
    }
    auto process = start_remote({host, "sh -c " + base::shell_quoted(shell_script)}, RemoteUse::session);
    if (!process) {
      run.status = ssh_failure_status;
      run.error = process.error();
      return nullptr;
    }
    run.limit += login_timeout;
    auto shell = std::make_shared<RemoteShell>(io, std::move(*process));
    shell->listen();
    return shells[host.name] = shell;
  }
};

RemoteShells::RemoteShells() : loop_{std::make_unique<Loop>()} {
  // A lost connection, or a reader that has closed our output, must not end the command halfway.
  signal(SIGPIPE, SIG_IGN);
  // nohup(1) keeps its effect.
  if (signal(SIGHUP, SIG_IGN) != SIG_IGN) loop_->signals.add(SIGHUP);
  loop_->count_signals();
}

RemoteShells::~RemoteShells() {
  auto &shells = loop_->shells;
  for (const auto &[name, shell] : shells) shell->end_input();
  loop_->run_until(logout_timeout, [&] {
    return std::ranges::all_of(shells, [](const auto &one) { return one.second->has_ended(); });
  });
  for (const auto &[name, shell] : shells) shell->close();
}

std::vector<RemoteRun> RemoteShells::run(const std::vector<RemoteCommand> &commands, base::Duration limit,
                                         AtSignal at_signal) {
  std::vector<RemoteRun> runs(commands.size(), RemoteRun{.limit = limit, .started_at = base::seconds_since_1970()});
  const auto gives_up = [&] { return loop_->signal_count > (at_signal == AtSignal::finish ? 1U : 0U); };
  loop_->io.poll();
  if (gives_up()) return runs;
  std::vector<std::shared_ptr<RemoteShell>> shells;
  for (const auto &[command, run] : std::views::zip(commands, runs)) {
    if (const auto &shell = shells.emplace_back(loop_->open(command.host, run))) shell->send(command.line);
    limit = std::max(limit, run.limit);
  }
  const auto is_done = [](const auto &shell) { return !shell || shell->has_answered() || shell->has_ended(); };
  loop_->run_until(limit, [&] { return gives_up() || std::ranges::all_of(shells, is_done); });
  for (const auto &[command, run, shell] : std::views::zip(commands, runs, shells)) {
    if (!shell) continue;
    const bool is_usable = shell->has_answered();
    shell->take_answer(run);
    if (!is_usable) loop_->close(command.host.name);
  }
  return runs;
}

void RemoteShells::pause(base::Duration time) {
  loop_->run_until(time, [this] { return loop_->signal_count > 0; });
}

bool RemoteShells::is_interrupted() {
  loop_->io.poll();
  return loop_->signal_count > 0;
}

}  // namespace sempervivum::ctl
