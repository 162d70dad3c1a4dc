/// The UDP sockets at which neighbours' packets arrive: one for each family and port.
///
/// A single packet is read at once. While they come one after the other, the process does not
/// awake for each, but reads every 2.5 ms what has come, when sessions of 50 ms have to send
/// as well.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>

#include "base/address.hpp"
#include "base/expected.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "event/timers.hpp"

namespace sempervivum::bfd {

struct Arrival {
  base::IpAddress source;
  /// Of the sender.
  std::uint16_t source_port = 0;
  base::IpAddress destination;
  unsigned ttl = 0;
  /// The index of the interface; IPv6 only.
  unsigned interface = 0;
  /// Valid during the call.
  std::span<const std::byte> datagram{};
};

class Listener {
 public:
  using Receiver = std::function<void(const Arrival &)>;

  /// EADDRINUSE: another BFD daemon has the port.
  static base::SystemResult<std::unique_ptr<Listener>> open(boost::asio::io_context &io, event::Timers &timers,
                                                            base::Family family, std::uint16_t port, Receiver receiver);
  Listener(boost::asio::io_context &io, event::Timers &timers, base::UniqueFd socket, base::Family family,
           Receiver receiver);
  ~Listener();

  /// Receives all that waits; whether there was anything.
  bool drain();
  int descriptor() const { return socket_.number(); }

 private:
  void watch();
  /// `busy`: whether packets have come one after the other until now.
  void serve(bool busy);
  std::size_t receive();

  base::UniqueFd socket_;
  /// The same one while it is watched.
  boost::asio::posix::stream_descriptor watched_;
  event::Alarm rest_;
  base::Instant served_{};
  base::Family family_;
  Receiver receiver_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::bfd
