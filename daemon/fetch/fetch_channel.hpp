/// One end of the stream socket between the checker process and a fetch process.
///
/// The messages of one turn of the event loop leave as one batch with their descriptors, so that one system call and
/// one wake-up serve many checks. What the socket does not take is queued. A callback may destroy the channel.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/descriptor.hpp"
#include "base/lifeline.hpp"
#include "base/retry.hpp"
#include "daemon/fetch/frames.hpp"
#include "event/once_per_turn.hpp"

namespace sempervivum::daemon {

class FetchChannel {
 public:
  /// What the other end may send.
  struct Limits {
    std::size_t max_message_size;
    /// If false, the kernel discards descriptors.
    bool accepts_files;
  };
  enum class End : std::uint8_t { closed, message_too_long };
  struct Callbacks {
    /// `file` is not open if the message has none, or if this process had no descriptor free.
    std::function<void(std::string_view message, base::UniqueFd file)> message;
    std::function<void(End end)> ended;
  };

  /// `socket` must be non-blocking.
  FetchChannel(boost::asio::io_context &io, base::UniqueFd socket, const Limits &limits, Callbacks callbacks);

  /// `file` is closed here once it has been passed.
  void send(std::string_view message, base::UniqueFd file = {});

 private:
  using Files = std::vector<base::UniqueFd>;
  struct Batch {
    std::string bytes;
    Files files;
    std::size_t messages = 0;
    base::Instant made = base::Clock::now();
    /// The socket has taken a part of it, so nothing may be added.
    bool is_begun = false;
  };

  void flush();
  void wait();
  void receive();
  void deliver();
  base::UniqueFd take_file(std::size_t number);

  base::Descriptor socket_;
  bool accepts_files_;
  Callbacks callbacks_;
  std::deque<Batch> unsent_;
  FrameReader frames_;
  /// The descriptors of the batches that have arrived, and of the batch whose messages are being delivered.
  std::deque<Files> arrived_;
  Files current_;
  base::Retry send_retry_;
  base::Retry receive_retry_;
  event::OncePerTurn flush_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
