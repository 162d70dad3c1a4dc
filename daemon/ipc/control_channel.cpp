#include "daemon/ipc/control_channel.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "base/denial.hpp"
#include "base/kernel_calls.hpp"
#include "base/passed_fd.hpp"
#include "daemon/options/install_paths.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::size_t max_message_text = 4096;
constexpr std::size_t max_body_part = 32768;

base::SystemError channel_error(const char *action) { return {errno, action}; }

/// A security policy may let a process create a memfd, and deny its use.
bool is_use_denied(base::Fd file) { return ::write(file.number(), "", 0) < 0 && base::is_denial(errno); }

/// Returns a memfd, or an unlinked file where that is denied or unknown (before Linux 3.17).
base::SystemResult<base::UniqueFd> anonymous_file(const char *name) {
  if (base::UniqueFd memfd{base::kernel::memory_file(name)}; memfd && !is_use_denied(memfd.borrow())) return memfd;
  std::string path = std::string{run_directory} + "/keepalived.XXXXXX";
  base::UniqueFd file{mkostemp(path.data(), O_CLOEXEC)};
  if (!file) return std::unexpected(base::SystemError{errno, "create " + path});
  unlink(path.c_str());
  return file;
}

base::SystemResult<void> send_datagram(base::Fd socket, ControlMessage::Kind kind, std::string_view text,
                                       base::Fd file) {
  // sendmsg does not modify the text, although the type of iov_base is not const.
  std::array<iovec, 2> parts{iovec{&kind, sizeof kind}, iovec{const_cast<char *>(text.data()), text.size()}};
  msghdr header{};
  header.msg_iov = parts.data();
  header.msg_iovlen = parts.size();
  base::PassedFds<1> passed;
  if (file.is_open()) passed.attach(header, file);
  if (sendmsg(socket.number(), &header, MSG_NOSIGNAL | MSG_DONTWAIT) < 0) return std::unexpected(channel_error("send"));
  return {};
}

bool has_gone(const base::SystemError &error) {
  return error.code == EPIPE || error.code == ECONNRESET || error.code == ENOTCONN;
}

}  // namespace

base::SystemResult<std::pair<base::UniqueFd, base::UniqueFd>> make_channel() {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends.data()) != 0)
    return std::unexpected(channel_error("create a socket pair"));
  return std::pair{base::UniqueFd{ends[0]}, base::UniqueFd{ends[1]}};
}

base::SystemResult<void> send_message(base::Fd socket, const ControlMessage &message) {
  return send_datagram(socket, message.kind, std::string_view{message.text}.substr(0, max_message_text),
                       message.file.borrow());
}

base::SystemResult<ControlMessage> receive_message(base::Fd socket) {
  ControlMessage message;
  // It is not initialised, so only the used part is touched.
  std::array<char, max_body_part> text;
  std::array<iovec, 2> parts{iovec{&message.kind, sizeof message.kind}, iovec{text.data(), text.size()}};
  msghdr header{};
  header.msg_iov = parts.data();
  header.msg_iovlen = parts.size();
  base::PassedFds<1> passed;
  passed.set_buffer(header);
  const auto size = recvmsg(socket.number(), &header, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
  if (size < 0) return std::unexpected(channel_error("receive"));
  if (size == 0) return std::unexpected(base::SystemError{ECONNRESET, "receive"});
  message.text.assign(text.data(), static_cast<std::size_t>(size) - sizeof message.kind);
  message.file = base::PassedFds<1>::received_fd(header, 0);
  return message;
}

ControlChannel::ControlChannel(boost::asio::io_context &io, base::UniqueFd socket, Callbacks callbacks)
    : socket_{std::move(socket)},
      watcher_{io, socket_.borrow()},
      callbacks_{std::move(callbacks)},
      send_retry_{io, [this] { flush(); }},
      receive_retry_{io, [this] { wait(); }} {
  wait();
}

// Sending.

void ControlChannel::send(ControlMessage message) {
  queue_.push_back({std::move(message)});
  if (queue_.size() == 1) flush();
}

void ControlChannel::send_latest(ControlMessage message, std::string subject) {
  Subject key{message.kind, std::move(subject)};
  if (const auto waiting = replaceable_.find(key); waiting != replaceable_.end()) {
    waiting->second->message = std::move(message);
    return;
  }
  replaceable_.emplace(key, queue_.insert(queue_.end(), {std::move(message), key}));
  if (queue_.size() == 1) flush();
}

void ControlChannel::flush() {
  while (!queue_.empty()) {
    const auto sent = send_next_piece();
    if (sent) {
      full_ = false;
      send_retry_.reset();
    } else if (has_gone(sent.error())) {
      queue_.clear();
      replaceable_.clear();
    } else if (sent.error().code == EAGAIN && !std::exchange(full_, true)) {
      return wait_for_space();
    } else {
      full_ = false;
      return send_retry_.schedule();
    }
  }
  // Asio never takes a wait for space out of epoll, so each message that the other process reads would wake this one.
  if (!std::exchange(has_waited_for_space_, false)) return;
  watcher_.assign(socket_.borrow());
  wait();
}

/// Sends a part of the first message's body or, after the last part, the message itself.
base::SystemResult<void> ControlChannel::send_next_piece() {
  auto &first = queue_.front();
  const auto part = std::string_view{first.message.body}.substr(first.sent, max_body_part);
  auto sent = part.empty() ? send_message(socket_.borrow(), first.message)
                           : send_datagram(socket_.borrow(), ControlMessage::Kind::body_part, part, {});
  if (!sent) return sent;
  if (const auto subject = std::exchange(first.subject, std::nullopt)) replaceable_.erase(*subject);
  first.sent += part.size();
  if (part.empty()) queue_.pop_front();
  return {};
}

void ControlChannel::wait_for_space() {
  has_waited_for_space_ = true;
  watcher_.when_writable([this] { flush(); });
}

// Receiving.

void ControlChannel::wait() {
  watcher_.when_readable([this] { receive(); });
}

// Passes on one message per wake-up, because the handler may destroy this object.
void ControlChannel::receive() {
  auto message = receive_whole();
  if (!message && has_gone(message.error())) return callbacks_.closed();
  if (!message && message.error().code != EAGAIN) return receive_retry_.schedule();
  receive_retry_.reset();
  wait();
  if (message) callbacks_.message(std::move(*message));
}

base::SystemResult<ControlMessage> ControlChannel::receive_whole() {
  auto message = receive_message(socket_.borrow());
  while (message && message->kind == ControlMessage::Kind::body_part && callbacks_.accepts_bodies) {
    body_ += message->text;
    message = receive_message(socket_.borrow());
  }
  if (message) message->body = std::exchange(body_, {});
  return message;
}

// If the other process has left messages unread, the kernel reports an error once before those that it has sent.
std::vector<ControlMessage> ControlChannel::take_arrived() {
  std::vector<ControlMessage> all;
  for (int errors = 0; errors < 2;) {
    if (auto message = receive_whole())
      all.push_back(std::move(*message));
    else
      ++errors;
  }
  return all;
}

base::SystemResult<base::UniqueFd> memory_file(const char *name, std::string_view contents) {
  auto file = anonymous_file(name);
  if (!file) return file;
  if (auto written = write_memory_file(file->borrow(), contents); !written) return std::unexpected(written.error());
  return file;
}

base::SystemResult<void> write_memory_file(base::Fd file, std::string_view contents) {
  while (!contents.empty()) {
    const auto written = ::write(file.number(), contents.data(), contents.size());
    if (written <= 0) return std::unexpected(channel_error("write a memory file"));
    contents.remove_prefix(static_cast<std::size_t>(written));
  }
  return {};
}

base::SystemResult<std::string> read_memory_file(base::Fd file) {
  struct stat facts{};
  if (fstat(file.number(), &facts) != 0) return std::unexpected(channel_error("read a memory file"));
  std::string contents(static_cast<std::size_t>(facts.st_size), '\0');
  std::size_t done = 0;
  while (done < contents.size()) {
    const auto size = pread(file.number(), contents.data() + done, contents.size() - done, static_cast<off_t>(done));
    if (size <= 0) return std::unexpected(channel_error("read a memory file"));
    done += static_cast<std::size_t>(size);
  }
  return contents;
}

}  // namespace sempervivum::daemon
