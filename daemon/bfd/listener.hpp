/// The UDP socket that receives BFD packets. There is one for each family and port.
///
/// An isolated packet is read at once. Under steady traffic the socket is polled every 2.5 ms, so that the process does
/// not wake for each packet. The polls coincide with the send times of 50 ms sessions.
///
/// Runs on the thread of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>

#include "base/address.hpp"
#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/system_error.hpp"
#include "event/timers.hpp"

namespace sempervivum::bfd {

struct Arrival {
  base::IpAddress source;
  std::uint16_t source_port = 0;
  base::IpAddress destination;
  unsigned ttl = 0;
  /// The index of the interface; IPv6 only.
  unsigned interface = 0;
  /// Valid only during the callback.
  std::span<const std::byte> datagram{};
};

class Listener {
 public:
  using Receiver = std::function<void(const Arrival &)>;

  /// Fails with EADDRINUSE if another BFD daemon holds the port.
  static base::SystemResult<std::unique_ptr<Listener>> open(boost::asio::io_context &io, event::Timers &timers,
                                                            base::Family family, std::uint16_t port, Receiver receiver);
  Listener(boost::asio::io_context &io, event::Timers &timers, base::UniqueFd socket, base::Family family,
           Receiver receiver);

  /// Receives all pending packets, and returns whether there were any.
  bool drain();
  /// Whether a shortage made the last read fail. Packets may then be waiting.
  bool lacks_resources() const { return lacks_resources_; }
  int descriptor() const { return socket_.number(); }

 private:
  void watch();
  /// `busy` means that packets have been arriving in quick succession.
  void serve(bool busy);
  std::size_t receive();

  base::UniqueFd socket_;
  /// Borrows `socket_` while the event loop waits for it.
  base::Descriptor watched_;
  event::Alarm poll_timer_;
  base::Instant served_{};
  bool lacks_resources_ = false;
  base::Family family_;
  Receiver receiver_;
};

}  // namespace sempervivum::bfd
