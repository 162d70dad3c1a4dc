#include "daemon/fetch/fetch_channel.hpp"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "base/shortage.hpp"

namespace sempervivum::daemon {
namespace {

/// A batch that is full or old leaves at once, so that the other end hears from a process even during a long turn.
constexpr std::size_t max_batch_size = 64;
constexpr std::chrono::milliseconds max_batch_age{100};
constexpr std::size_t batch_read_size = std::size_t{16} * 1024;

struct FileBuffer {
  alignas(cmsghdr) std::array<std::byte, CMSG_SPACE(max_batch_size * sizeof(int))> bytes{};
};

ssize_t send_with_files(base::Fd socket, std::string &bytes, const std::vector<base::UniqueFd> &files) {
  iovec data{bytes.data(), bytes.size()};
  msghdr header{};
  header.msg_iov = &data;
  header.msg_iovlen = 1;
  FileBuffer buffer;
  if (!files.empty()) {
    header.msg_control = buffer.bytes.data();
    header.msg_controllen = CMSG_SPACE(files.size() * sizeof(int));
    auto *part = CMSG_FIRSTHDR(&header);
    part->cmsg_level = SOL_SOCKET;
    part->cmsg_type = SCM_RIGHTS;
    part->cmsg_len = CMSG_LEN(files.size() * sizeof(int));
    for (std::size_t index = 0; index < files.size(); ++index) {
      const int number = files[index].number();
      std::memcpy(CMSG_DATA(part) + index * sizeof number, &number, sizeof number);
    }
  }
  return sendmsg(socket.number(), &header, MSG_NOSIGNAL);
}

std::vector<base::UniqueFd> files_of(const cmsghdr *part) {
  std::vector<base::UniqueFd> files;
  if (part == nullptr || part->cmsg_type != SCM_RIGHTS) return files;
  for (std::size_t offset = 0; CMSG_LEN(offset + sizeof(int)) <= part->cmsg_len; offset += sizeof(int)) {
    int number = -1;
    std::memcpy(&number, CMSG_DATA(part) + offset, sizeof number);
    files.emplace_back(number);
  }
  return files;
}

}  // namespace

FetchChannel::FetchChannel(boost::asio::io_context &io, base::UniqueFd socket, const Limits &limits,
                           Callbacks callbacks)
    : socket_{io, std::move(socket)},
      accepts_files_{limits.accepts_files},
      callbacks_{std::move(callbacks)},
      frames_{limits.max_message_size},
      send_retry_{io, [this] { flush(); }},
      receive_retry_{io, [this] { wait(); }},
      flush_{io, [this] { flush(); }} {
  wait();
}

void FetchChannel::send(std::string_view message, base::UniqueFd file) {
  if (unsent_.empty() || unsent_.back().is_begun || unsent_.back().messages == max_batch_size) unsent_.emplace_back();
  auto &batch = unsent_.back();
  const bool has_file = file.is_open();
  if (has_file) batch.files.push_back(std::move(file));
  append_frame(batch.bytes, {static_cast<std::uint8_t>(has_file ? batch.files.size() : 0), message});
  if (++batch.messages == max_batch_size || base::Clock::now() - batch.made > max_batch_age)
    flush();
  else
    flush_.ask();
}

// If the other end is closed, receive() reports it.
void FetchChannel::flush() {
  while (!unsent_.empty()) {
    auto &batch = unsent_.front();
    const auto size = send_with_files(socket_.borrow(), batch.bytes, batch.files);
    if (size < 0 && errno == EAGAIN) return socket_.when_writable([this] { flush(); });
    if (size < 0) return send_retry_.schedule();
    batch.is_begun = true;
    batch.files.clear();
    batch.bytes.erase(0, static_cast<std::size_t>(size));
    if (batch.bytes.empty()) unsent_.pop_front();
  }
  send_retry_.reset();
}

void FetchChannel::wait() {
  socket_.when_readable([this] { receive(); });
}

// One read returns the descriptors of at most one batch. If descriptors run out, the kernel drops the last ones.
void FetchChannel::receive() {
  std::array<char, batch_read_size> bytes;
  iovec data{bytes.data(), bytes.size()};
  FileBuffer buffer;
  msghdr header{};
  header.msg_iov = &data;
  header.msg_iovlen = 1;
  header.msg_control = accepts_files_ ? buffer.bytes.data() : nullptr;
  header.msg_controllen = accepts_files_ ? buffer.bytes.size() : 0;
  const auto size = recvmsg(socket_.number(), &header, MSG_CMSG_CLOEXEC);
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return wait();
  if (size < 0 && base::is_shortage(errno)) return receive_retry_.schedule();
  if (size <= 0) return std::exchange(callbacks_.ended, nullptr)(End::closed);
  receive_retry_.reset();
  const auto *part = CMSG_FIRSTHDR(&header);
  if (accepts_files_ && (part != nullptr || (header.msg_flags & MSG_CTRUNC) != 0)) arrived_.push_back(files_of(part));
  frames_.add({bytes.data(), static_cast<std::size_t>(size)});
  deliver();
}

void FetchChannel::deliver() {
  const auto exists = lifeline_.watch();
  const auto on_message = callbacks_.message;
  while (const auto frame = frames_.next()) {
    on_message(frame->message, take_file(frame->file));
    if (!exists()) return;
  }
  if (frames_.is_broken()) return std::exchange(callbacks_.ended, nullptr)(End::message_too_long);
  wait();
}

base::UniqueFd FetchChannel::take_file(std::size_t number) {
  if (number == 1) current_.clear();
  if (number == 1 && !arrived_.empty()) {
    current_ = std::move(arrived_.front());
    arrived_.pop_front();
  }
  if (number == 0 || number > current_.size()) return {};
  return std::move(current_[number - 1]);
}

}  // namespace sempervivum::daemon
