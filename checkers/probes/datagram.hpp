/// The UDP request and reply that UDP_CHECK and DNS_CHECK share.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/udp.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

class Datagrams {
 public:
  /// A reply is truncated to `buffer_size` bytes.
  Datagrams(ProbeTools tools, const Target &target, base::Instant end, std::size_t buffer_size)
      : socket_{tools.loop}, target_{target}, end_{end}, buffer_(buffer_size), trace_{tools.trace} {}

  /// How a local error of connect(2) counts. keepalived fails a UDP_CHECK for it, but not a DNS_CHECK.
  enum class LocalConnectError : std::uint8_t { fails, untried };
  /// Returns an outcome only on failure.
  std::optional<Outcome> send(std::span<const std::byte> payload, LocalConnectError local_error);

  struct Reply {
    /// The receive error, such as an ICMP port unreachable.
    boost::system::error_code error;
    bool timed_out = false;
    std::span<const std::byte> bytes;
  };
  /// Waits for a datagram. The target's timeout counts from send().
  boost::asio::awaitable<Reply> receive();

 private:
  boost::asio::ip::udp::socket socket_;
  const Target &target_;
  base::Instant end_;
  base::Instant answer_end_{};
  std::vector<std::byte> buffer_;
  ProbeTrace *trace_;
};

}  // namespace sempervivum::checkers
