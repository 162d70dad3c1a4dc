/// The UDP socket that sends one session's packets, from its own source port (RFC 5881 section 4).
#pragma once

#include <sys/socket.h>

#include <cstddef>
#include <span>

#include "base/fd.hpp"
#include "base/system_error.hpp"
#include "bfd/plan.hpp"

namespace sempervivum::bfd {

class Sender {
 public:
  /// The source address does not have to exist yet.
  static base::SystemResult<Sender> open(const SessionPlan &plan);

  /// Sends without blocking. Returns 0 or an errno value.
  [[nodiscard]] int send(std::span<const std::byte> packet);
  /// Whether the neighbour's interface has been replaced by another one of the same name.
  bool is_outdated(const SessionPlan &plan) const;
  int descriptor() const { return socket_.number(); }

 private:
  Sender(base::UniqueFd socket, const SessionPlan &plan);
  [[nodiscard]] bool transmit(std::span<const std::byte> packet) const;

  base::UniqueFd socket_;
  sockaddr_storage neighbor_{};
  socklen_t length_ = 0;
  /// A connected socket saves a route lookup for each packet. It needs a configured source address, because otherwise
  /// the source depends on the route, which may change.
  bool may_connect_ = false;
  bool connected_ = false;
};

}  // namespace sempervivum::bfd
