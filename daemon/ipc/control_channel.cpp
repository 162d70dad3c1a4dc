#include "daemon/ipc/control_channel.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "base/kernel_calls.hpp"
#include "base/passed_fd.hpp"
#include "daemon/options/install_paths.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::size_t max_message_text = 4096;

base::SystemError channel_error(const char *action) { return {errno, action}; }

/// The fallback for kernels without memfd_create (before Linux 3.17).
base::UniqueFd unlinked_temporary_file() {
  std::string path = std::string{run_directory} + "/keepalived.XXXXXX";
  base::UniqueFd file{mkostemp(path.data(), O_CLOEXEC)};
  if (file) unlink(path.c_str());
  return file;
}

}  // namespace

base::SystemResult<std::pair<base::UniqueFd, base::UniqueFd>> make_channel() {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends.data()) != 0)
    return base::unexpected(channel_error("create a socket pair"));
  return std::pair{base::UniqueFd{ends[0]}, base::UniqueFd{ends[1]}};
}

ControlChannel::ControlChannel(boost::asio::io_context &io, base::UniqueFd socket, Handlers handlers)
    : socket_{io, std::move(socket)}, handlers_{std::move(handlers)} {
  wait();
}

bool send_message(base::Fd socket, const ControlMessage &message) {
  auto kind = message.kind;
  auto text = message.text.substr(0, max_message_text);
  std::array<iovec, 2> parts{iovec{&kind, sizeof kind}, iovec{text.data(), text.size()}};
  msghdr header{};
  header.msg_iov = parts.data();
  header.msg_iovlen = parts.size();
  base::PassedFd passed;
  if (message.file) passed.attach(header, message.file.borrow());
  return sendmsg(socket.number(), &header, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0;
}

base::SystemResult<ControlMessage> receive_message(base::Fd socket) {
  ControlMessage message;
  message.text.resize(max_message_text);
  std::array<iovec, 2> parts{iovec{&message.kind, sizeof message.kind}, iovec{message.text.data(), max_message_text}};
  msghdr header{};
  header.msg_iov = parts.data();
  header.msg_iovlen = parts.size();
  base::PassedFd passed;
  passed.set_buffer(header);
  const auto size = recvmsg(socket.number(), &header, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
  if (size < 0) return base::unexpected(channel_error("receive"));
  if (size == 0) return base::unexpected(base::SystemError{ECONNRESET, "receive"});
  message.text.resize(static_cast<std::size_t>(size) - sizeof message.kind);
  message.file = base::PassedFd::received_fd(header);
  return message;
}

void ControlChannel::wait() {
  socket_.when_readable([this] { receive(); });
}

bool ControlChannel::send(const ControlMessage &message) { return send_message(socket_.borrow(), message); }

base::UniqueFd ControlChannel::duplicate() { return base::UniqueFd{fcntl(socket_.number(), F_DUPFD_CLOEXEC, 0)}; }

void ControlChannel::receive() {
  auto message = receive_message(socket_.borrow());
  const bool try_again = !message && (message.error().code == EAGAIN || message.error().code == EINTR);
  if (!message && !try_again) return handlers_.closed();
  wait();
  if (message) handlers_.message(std::move(*message));
}

base::SystemResult<base::UniqueFd> memory_file(const char *name, std::string_view contents) {
  base::UniqueFd file{base::kernel::memory_file(name)};
  if (!file) file = unlinked_temporary_file();
  if (!file) return base::unexpected(channel_error("create a memory file"));
  if (auto written = write_memory_file(file.borrow(), contents); !written) return base::unexpected(written.error());
  return file;
}

base::SystemResult<void> write_memory_file(base::Fd file, std::string_view contents) {
  while (!contents.empty()) {
    const auto written = ::write(file.number(), contents.data(), contents.size());
    if (written <= 0) return base::unexpected(channel_error("write a memory file"));
    contents.remove_prefix(static_cast<std::size_t>(written));
  }
  return {};
}

base::SystemResult<std::string> read_memory_file(base::Fd file) {
  struct stat facts {};
  if (fstat(file.number(), &facts) != 0) return base::unexpected(channel_error("read a memory file"));
  std::string contents(static_cast<std::size_t>(facts.st_size), '\0');
  std::size_t done = 0;
  while (done < contents.size()) {
    const auto size = pread(file.number(), contents.data() + done, contents.size() - done, static_cast<off_t>(done));
    if (size <= 0) return base::unexpected(channel_error("read a memory file"));
    done += static_cast<std::size_t>(size);
  }
  return contents;
}

}  // namespace sempervivum::daemon
