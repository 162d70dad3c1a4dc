#include "daemon/fetch/fetch_channel.hpp"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <span>
#include <utility>

#include "base/passed_fd.hpp"
#include "base/shortage.hpp"

namespace sempervivum::daemon {
namespace {

/// A batch that is full or old leaves at once, so that the other end hears from a process even during a long turn.
constexpr std::size_t max_batch_size = 64;
constexpr std::chrono::milliseconds max_batch_age{100};
constexpr std::size_t batch_read_size = std::size_t{16} * 1024;

using FileBuffer = base::PassedFds<max_batch_size>;

ssize_t send_with_files(base::Fd socket, std::string &bytes, std::span<const base::UniqueFd> files) {
  iovec data{bytes.data(), bytes.size()};
  msghdr header{};
  header.msg_iov = &data;
  header.msg_iovlen = 1;
  FileBuffer buffer;
  buffer.attach(header, files);
  return sendmsg(socket.number(), &header, MSG_NOSIGNAL);
}

std::vector<base::UniqueFd> files_of(msghdr &header) {
  std::vector<base::UniqueFd> files;
  while (auto file = FileBuffer::received_fd(header, files.size())) files.push_back(std::move(file));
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
  if (accepts_files_) buffer.set_buffer(header);
  const auto size = recvmsg(socket_.number(), &header, MSG_CMSG_CLOEXEC);
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return wait();
  if (size < 0 && base::is_shortage(errno)) return receive_retry_.schedule();
  if (size <= 0) return std::exchange(callbacks_.ended, nullptr)(End::closed);
  receive_retry_.reset();
  const bool had_files = header.msg_controllen != 0 || (header.msg_flags & MSG_CTRUNC) != 0;
  if (accepts_files_ && had_files) arrived_.push_back(files_of(header));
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
