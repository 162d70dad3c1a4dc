/// The kernel's IPVS table: what it is, reading it, changing it.
///
/// open() and read() wait for the kernel's answers, which come at once. apply() does
/// not: changes go out in one batch through a Socket, in their order.
///
/// Thread: that of its io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/container/flat_set.hpp>
#include <map>
#include <optional>
#include <span>

#include "base/expected.hpp"
#include "netlink/ipvs.hpp"
#include "netlink/ipvs_reader.hpp"
#include "netlink/socket.hpp"

namespace sempervivum::netlink {

/// Destinations in the order of their keys, and keys alone.
struct IpvsOrder {
  using is_transparent = void;

  template <class Left, class Right>
  bool operator()(const Left &left, const Right &right) const {
    return key(left) < key(right);
  }

 private:
  static const IpvsDestinationKey &key(const IpvsDestinationKey &one) { return one; }
  static const IpvsDestinationKey &key(const IpvsDestination &one) { return one.key; }
};

/// A service with its destinations, each key once. There are thousands: they lie side
/// by side, and come and go in one go.
struct IpvsEntry {
  using Destinations = boost::container::flat_set<IpvsDestination, IpvsOrder>;

  IpvsService service;
  Destinations destinations;

  /// Adds those of `more`; of those with the same key the first stays.
  void put(Destinations::sequence_type more);

  bool operator==(const IpvsEntry &) const = default;
};
using IpvsPicture = std::map<IpvsServiceKey, IpvsEntry>;

class IpvsTable {
 public:
  /// Finds the family, having the kernel load it if it can; ENOENT: this kernel has
  /// no ip_vs.
  static base::SystemResult<IpvsTable> open(boost::asio::io_context &loop);

  /// Of the network namespace it was opened in.
  base::SystemResult<IpvsPicture> read();
  base::SystemResult<IpvsTimeouts> read_timeouts() { return reader_.timeouts(); }

  /// `done` gets the failures by position in `changes`.
  void apply(std::span<const IpvsChange> changes, Socket::Done done);
  void apply(const IpvsTimeouts &timeouts, Socket::Done done);
  void flush(Socket::Done done);
  /// Ends the synchronisation daemons of these roles, then begins one.
  void change_daemons(std::span<const IpvsSyncRole> stopped, const std::optional<IpvsSyncDaemon> &started,
                      Socket::Done done);

  /// Whether nothing is unsent or unanswered.
  bool idle() const { return socket_.idle(); }

 private:
  IpvsTable(Socket socket, IpvsReader reader)
      : socket_{std::move(socket)}, reader_{std::move(reader)}, family_{reader_.family()} {}

  Socket socket_;
  IpvsReader reader_;
  std::uint16_t family_;
};

}  // namespace sempervivum::netlink
