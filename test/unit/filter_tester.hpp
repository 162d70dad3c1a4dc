/// Runs a socket filter in the kernel, on one end of a socket pair.
#pragma once

#include <linux/filter.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <span>
#include <vector>

#include "base/socket_options.hpp"
#include "catch.hpp"

namespace sempervivum::test {

class FilterTester {
 public:
  explicit FilterTester(std::span<const sock_filter> filter) {
    std::array<int, 2> ends{};
    REQUIRE(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) == 0);
    in_ = base::UniqueFd{ends[0]};
    out_ = base::UniqueFd{ends[1]};
    REQUIRE(base::attach_filter(out_.borrow(), filter, "attach"));
  }

  /// Whole, that is.
  bool passes(std::span<const std::byte> packet) {
    REQUIRE(send(in_.number(), packet.data(), packet.size(), 0) == static_cast<ssize_t>(packet.size()));
    std::vector<std::byte> received(packet.size());
    return recv(out_.number(), received.data(), received.size(), 0) == static_cast<ssize_t>(packet.size());
  }

 private:
  base::UniqueFd in_, out_;
};

}  // namespace sempervivum::test
