#include "daemon/ipc/handover.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <filesystem>
#include <thread>
#include <tuple>
#include <utility>

#include "base/clock.hpp"
#include "base/denial.hpp"
#include "base/shortage.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/ipc/handover_scripts.hpp"
#include "daemon/ipc/handover_snapshot.hpp"

namespace sempervivum::daemon {
namespace {

using Kind = ControlMessage::Kind;

/// At a claim with any other text, 1.3.0 dissolves the marks of nftables_ipvs and starts the waiting scripts.
constexpr std::string_view claim_text = "takes notify scripts and marks";
/// The text of a reload whose sender exits after a refusal.
constexpr std::string_view exits_if_refused = "exits if refused";
constexpr std::chrono::seconds handover_reload_timeout{5};
constexpr std::chrono::seconds pid_file_interval{1};
constexpr std::chrono::seconds predecessor_exit_timeout{6};

struct Address {
  sockaddr_un address{};
  socklen_t size = 0;

  const sockaddr *get() const { return reinterpret_cast<const sockaddr *>(&address); }
};

/// Only the end of a long path fits into the name.
std::string socket_name(const std::string &pid_file) {
  const std::string prefix = "sempervivum-handover:";
  const auto room = sizeof Address{}.address.sun_path - 1 - prefix.size();
  return prefix + pid_file.substr(pid_file.size() - std::min(pid_file.size(), room));
}

/// Resolves the links on the way to the pid file, so that /var/run and /run lead to the same socket.
std::string resolved_pid_file(const std::filesystem::path &pid_file) {
  std::error_code error;
  const auto directory = std::filesystem::canonical(pid_file.parent_path(), error);
  return error ? pid_file : directory / pid_file.filename();
}

/// Returns an abstract socket address, which is private to the network namespace and needs no file.
Address address_of(const std::string &pid_file) {
  const auto name = socket_name(pid_file);
  Address made;
  made.address.sun_family = AF_UNIX;
  std::ranges::copy(name, made.address.sun_path + 1);
  made.size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  return made;
}

base::UniqueFd make_socket() {
  return base::UniqueFd{socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
}

bool is_in_use(const Address &address) {
  const auto socket = make_socket();
  return bind(socket.number(), address.get(), address.size) != 0 && errno == EADDRINUSE;
}

/// Returns the pid of the peer if it runs as the same user, and otherwise 0.
pid_t peer(base::Fd socket) {
  ucred who{};
  socklen_t size = sizeof who;
  const bool known = getsockopt(socket.number(), SOL_SOCKET, SO_PEERCRED, &who, &size) == 0;
  return known && who.uid == geteuid() ? who.pid : 0;
}

/// Blocks until a message arrives, the other process has gone (ECONNRESET), or `end` has come.
base::SystemResult<ControlMessage> receive_before(base::Fd socket, base::Instant end) {
  for (;;) {
    auto message = receive_message(socket);
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - base::Clock::now());
    if (message || !base::is_shortage(message.error().code) || left.count() <= 0) return message;
    pollfd readable{socket.number(), POLLIN, 0};
    if (message.error().code != EAGAIN || poll(&readable, 1, static_cast<int>(left.count())) < 0)
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
  }
}

}  // namespace

base::SystemResult<void> probe_for_handover() {
  const auto own = std::to_string(getpid());
  const auto address = address_of(own);
  const auto server = make_socket();
  const auto client = make_socket();
  const bool connects = server && client && bind(server.number(), address.get(), address.size) == 0 &&
                        listen(server.number(), 1) == 0 && connect(client.number(), address.get(), address.size) == 0;
  if (connects || !base::is_denial(errno)) return {};
  return std::unexpected(base::SystemError{errno, "connect to @" + socket_name(own)});
}

base::SystemResult<std::unique_ptr<HandoverServer>> HandoverServer::open(boost::asio::io_context &io,
                                                                         const std::string &pid_file,
                                                                         std::chrono::seconds limit,
                                                                         base::UniqueFd service_socket,
                                                                         Callbacks callbacks) {
  const auto address = address_of(resolved_pid_file(pid_file));
  auto socket = make_socket();
  if (!socket || bind(socket.number(), address.get(), address.size) != 0 || ::listen(socket.number(), 1) != 0)
    return std::unexpected(base::SystemError{errno, "listen for a successor"});
  std::unique_ptr<HandoverServer> handover_server{
      new HandoverServer{io, std::move(socket), std::move(service_socket), std::move(callbacks)}};
  handover_server->lifeline_.call_after(handover_server->limit_, limit,
                                        [self = handover_server.get()] { self->give_up(); });
  handover_server->watch_pid_file(pid_file, false);
  return handover_server;
}

HandoverServer::HandoverServer(boost::asio::io_context &io, base::UniqueFd socket, base::UniqueFd service_socket,
                               Callbacks callbacks)
    : io_{io}, listener_{io, std::move(socket)}, limit_{io}, pid_file_timer_{io}, callbacks_{std::move(callbacks)} {
  if (service_socket) service_socket_.emplace(io, std::move(service_socket));
  listen();
  watch_service_socket();
}

void HandoverServer::listen() {
  listener_.when_readable([this] { accept(); });
}

// Only one successor is served at a time. The next is accepted when this one has disconnected.
void HandoverServer::accept() {
  base::UniqueFd socket{accept4(listener_.number(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK)};
  if (!socket) return accept_retry_.schedule();
  accept_retry_.reset();
  successor_ = peer(socket.borrow());
  if (successor_ == 0) return listen();
  connection_ = socket.borrow();
  const auto on_closed = [this] {
    successor_ = 0;
    listen();
  };
  channel_ = std::make_unique<ControlChannel>(
      io_, std::move(socket),
      ControlChannel::Callbacks{[this](const ControlMessage &message) { answer(message); }, on_closed});
}

void HandoverServer::answer(const ControlMessage &message) {
  if (message.kind == Kind::claim) {
    if (message.text != claim_text) return give_up();
    return callbacks_.prepare(lifeline_.guard([this] { hand_over(); }));
  }
  if (message.kind != Kind::reload) return;
  auto snapshot = decode_handover_snapshot(read_memory_file(message.file.borrow()).value_or(""));
  const auto done = [this, starts_anyway = message.text != exits_if_refused](const std::string &refusal) {
    channel_->send({Kind::reloaded, refusal});
    if (!refusal.empty() && starts_anyway) give_up();
  };
  if (!snapshot) return done("a damaged snapshot");
  callbacks_.reload(std::move(*snapshot), lifeline_.guard(done));
}

// The state bypasses the queue, because this process may exit only if the successor has it.
void HandoverServer::hand_over() {
  auto file = memory_file("estate", {});
  if (!file || !write_memory_file(file->borrow(), callbacks_.handover_state())) return give_up();
  pass_on_scripts();
  pass_on_events();
  // The successor may need the name for its own handover before this process has exited.
  listener_.close();
  if (!send_message(connection_, {Kind::handover_state, {}, std::move(*file)})) return give_up();
  limit_.cancel();
  service_socket_.reset();
  callbacks_.handed_over(successor_);
}

void HandoverServer::pass_on_scripts() {
  const auto events = callbacks_.notify_scripts();
  if (events.empty()) return;
  auto file = memory_file("notify scripts", encode_handover_scripts(events));
  if (!file || !send_message(connection_, {Kind::notify_scripts, {}, std::move(*file)})) callbacks_.end_waits();
}

void HandoverServer::pass_on_events() {
  auto file = memory_file("events", callbacks_.event_history());
  // The VIPs matter more than the history, so the handover goes on without it.
  if (file) std::ignore = send_message(connection_, {Kind::event_history, {}, std::move(*file)});
}

/// No data is ever sent on this socket, so it becomes readable only when the service manager closes its end.
void HandoverServer::watch_service_socket() {
  if (!service_socket_) return;
  service_socket_->when_readable([this] { give_up(); });
}

// A successor connects just after it has written the pid file, so the file must be found taken twice in a row.
void HandoverServer::watch_pid_file(std::string path, bool was_taken) {
  lifeline_.call_after(pid_file_timer_, pid_file_interval, [this, path = std::move(path), was_taken] {
    const bool is_taken = successor_ == 0 && !accept_retry_.is_failing() && is_running(path) &&
                          !(callbacks_.is_exclusive && is_locked(path));
    if (is_taken && was_taken) return give_up();
    watch_pid_file(path, is_taken);
  });
}

void HandoverServer::give_up() {
  limit_.cancel();
  pid_file_timer_.cancel();
  service_socket_.reset();
  // A successor that is still in the backlog takes the end of its connection for our exit.
  if (callbacks_.is_exclusive || accept_retry_.is_failing())
    listener_.cancel();
  else
    listener_.close();
  accept_retry_.reset();
  callbacks_.unclaimed();
}

// Releases before 1.3 listen under the unresolved path. One that is not found would stay master beside this process.
HandoverClient::Found HandoverClient::find(const std::string &pid_file) {
  const auto resolved = resolved_pid_file(pid_file);
  auto found = connect_to(resolved);
  return found && !found->has_value() && resolved != pid_file ? connect_to(pid_file) : std::move(found);
}

HandoverClient::Found HandoverClient::connect_to(const std::string &pid_file) {
  const auto address = address_of(pid_file);
  auto socket = make_socket();
  if (!socket || connect(socket.number(), address.get(), address.size) != 0) {
    const int code = errno;
    if (base::is_denial(code) && is_in_use(address))
      return std::unexpected(base::SystemError{code, "connect to @" + socket_name(pid_file)});
    // EAGAIN means that a predecessor does not accept connections, which may never end.
    if (!base::is_shortage(code) || code == EAGAIN) return std::nullopt;
    return std::unexpected(base::SystemError{code, "look for a predecessor"});
  }
  const auto who = peer(socket.borrow());
  if (who == 0) return std::nullopt;
  return HandoverClient{std::move(socket), who};
}

bool HandoverClient::has_socket(const std::string &pid_file) {
  return is_in_use(address_of(resolved_pid_file(pid_file))) || is_in_use(address_of(pid_file));
}

bool HandoverClient::wait_until_gone(const std::string &pid_file) {
  const auto end = base::Clock::now() + 2 * pid_file_interval + predecessor_exit_timeout;
  while (has_socket(pid_file)) {
    if (base::Clock::now() >= end) return false;
    std::this_thread::sleep_for(base::Retry::first_delay);
  }
  return true;
}

bool HandoverClient::send_configuration(const std::string &snapshot, bool can_start_alone) {
  const std::string text{can_start_alone ? "" : exits_if_refused};
  auto file = memory_file("keepalived.conf", encode_handover_snapshot(snapshot));
  if (!file || !send_message(socket_.borrow(), {Kind::reload, text, std::move(*file)})) return false;
  const auto answer = receive_before(socket_.borrow(), base::Clock::now() + handover_reload_timeout);
  return answer && answer->kind == Kind::reloaded && answer->text.empty();
}

std::string HandoverClient::claim(std::chrono::seconds timeout) {
  // 1.3.0 sends the history only on this request. The handover goes on without the history if it fails.
  std::ignore = send_message(socket_.borrow(), {Kind::event_history});
  if (!send_message(socket_.borrow(), {Kind::claim, std::string{claim_text}})) return {};
  const auto end = base::Clock::now() + timeout;
  auto answer = receive_before(socket_.borrow(), end);
  std::string scripts;
  while (answer && (answer->kind == Kind::notify_scripts || answer->kind == Kind::event_history)) {
    auto &contents = answer->kind == Kind::notify_scripts ? scripts : event_history_;
    contents = read_memory_file(answer->file.borrow()).value_or(std::string{});
    answer->file = {};
    answer = receive_before(socket_.borrow(), end);
  }
  if (!answer || answer->kind != Kind::handover_state || !answer->file) return {};
  notify_scripts_ = decode_handover_scripts(scripts);
  return read_memory_file(answer->file.borrow()).value_or(std::string{});
}

void HandoverClient::wait_for_exit() {
  const auto exits_within = [this](base::Duration time) {
    const auto end = base::Clock::now() + time;
    auto message = receive_before(socket_.borrow(), end);
    while (message) message = receive_before(socket_.borrow(), end);
    return message.error().code != EAGAIN;
  };
  if (exits_within(predecessor_exit_timeout)) return;
  // It would remove our addresses and run its stop scripts whenever it went on.
  kill(predecessor_, SIGKILL);
  exits_within(std::chrono::seconds{1});
}

}  // namespace sempervivum::daemon
