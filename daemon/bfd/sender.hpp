/// The UDP socket a session's packets leave by, from a port of its own (RFC 5881 section 4).
#pragma once

#include <sys/socket.h>

#include <cstddef>
#include <span>

#include "base/expected.hpp"
#include "base/fd.hpp"
#include "bfd/plan.hpp"

namespace sempervivum::bfd {

class Sender {
 public:
  /// The source address need not be there yet.
  static base::SystemResult<Sender> open(const SessionPlan &plan);

  /// Never waits. 0, or why the packet has not left.
  int send(std::span<const std::byte> packet);
  /// Whether the neighbour's interface has been replaced by another one of the same name.
  bool is_outdated(const SessionPlan &plan) const;
  int descriptor() const { return socket_.number(); }

 private:
  Sender(base::UniqueFd socket, const SessionPlan &plan);
  bool transmit(std::span<const std::byte> packet) const;

  base::UniqueFd socket_;
  sockaddr_storage neighbor_{};
  socklen_t length_ = 0;
  /// Then the kernel does not look for the way each time. Without an address of ours
  /// in the configuration the way decides about it, and may change.
  bool may_connect_ = false;
  bool connected_ = false;
};

}  // namespace sempervivum::bfd
