/// Reads and changes the kernel's IPVS table.
///
/// open() and read() block until the kernel replies, which it does at once. apply() does not block: it sends the
/// changes in order, in one batch through a Socket.
///
/// Thread: that of its io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/container/flat_set.hpp>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/system_error.hpp"
#include "netlink/ipvs.hpp"
#include "netlink/ipvs_reader.hpp"
#include "netlink/socket.hpp"

namespace sempervivum::netlink {

/// Orders destinations by key, and allows look-up by a key alone.
struct IpvsOrder {
  using is_transparent = void;

  template <class Left, class Right>
  bool operator()(const Left &left, const Right &right) const {
    return key(left) < key(right);
  }

 private:
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): only the comparison above uses it
  static const IpvsDestinationKey &key(const IpvsDestinationKey &one) { return one; }
  static const IpvsDestinationKey &key(const IpvsDestination &one) { return one.key; }
};

/// A service with its destinations, which have unique keys. There can be thousands, so they are stored contiguously and
/// inserted in bulk.
struct IpvsEntry {
  using Destinations = boost::container::flat_set<IpvsDestination, IpvsOrder>;

  IpvsService service;
  Destinations destinations;
  /// The keys of the destinations, in the order in which put() got them. They must enter the kernel in this order,
  /// because the choice of the schedulers sh, dh and fo depends on it.
  std::vector<IpvsDestinationKey> order;

  /// Adds destinations. Of several with the same key the first is kept.
  void put(Destinations::sequence_type more);

  /// Ignores the order, because the kernel cannot change it without removing destinations.
  bool operator==(const IpvsEntry &other) const {
    return service == other.service && destinations == other.destinations;
  }
};
using IpvsTableState = std::map<IpvsServiceKey, IpvsEntry>;

class IpvsTable {
 public:
  /// Looks up the IPVS family, which makes the kernel load the module if it can. ENOENT means that the kernel has no
  /// ip_vs.
  static base::SystemResult<IpvsTable> open(boost::asio::io_context &loop);

  /// Reads the table of the network namespace in which open() was called.
  base::SystemResult<IpvsTableState> read();
  base::SystemResult<IpvsTimeouts> read_timeouts() { return reader_.timeouts(); }

  /// `done` gets the failures by position in `changes`.
  void apply(std::span<const IpvsChange> changes, Socket::Done done);
  void apply(const IpvsTimeouts &timeouts, Socket::Done done);
  void flush(Socket::Done done);
  /// Stops the sync daemons of the roles in `stopped`, then starts `started`.
  void change_daemons(std::span<const IpvsSyncRole> stopped, const std::optional<IpvsSyncDaemon> &started,
                      Socket::Done done);

  /// Whether all requests have been sent and answered.
  bool idle() const { return socket_.idle(); }
  /// See the functions of the same name in Socket.
  std::optional<base::SystemError> stall() const { return socket_.stall(); }
  void on_stall(std::function<void(const base::SystemError &)> report) { socket_.on_stall(std::move(report)); }

 private:
  IpvsTable(Socket socket, IpvsReader reader)
      : socket_{std::move(socket)}, reader_{std::move(reader)}, family_{reader_.family()} {}

  Socket socket_;
  IpvsReader reader_;
  std::uint16_t family_;
};

}  // namespace sempervivum::netlink
