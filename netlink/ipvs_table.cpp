#include "netlink/ipvs_table.hpp"

#include <linux/netlink.h>

#include <algorithm>
#include <set>
#include <utility>

namespace sempervivum::netlink {
namespace {

/// This process sends no adverts, so its time budget and slices can be larger than the defaults.
constexpr std::chrono::milliseconds ipvs_time_budget{20};
constexpr std::size_t slice = std::size_t{16} * 1024;

}  // namespace

void IpvsEntry::put(Destinations::sequence_type more) {
  order.reserve(order.size() + more.size());
  for (const auto &destination : more) order.push_back(destination.key);
  more.insert(more.begin(), destinations.begin(), destinations.end());
  if (!std::ranges::is_sorted(more, IpvsOrder{})) std::ranges::stable_sort(more, IpvsOrder{});
  const auto first_of_each =
      std::unique(more.begin(), more.end(), [](const auto &left, const auto &right) { return left.key == right.key; });
  more.erase(first_of_each, more.end());
  destinations.adopt_sequence(boost::container::ordered_unique_range, std::move(more));
  if (order.size() == destinations.size()) return;
  std::set<IpvsDestinationKey> seen;
  std::erase_if(order, [&seen](const IpvsDestinationKey &key) { return !seen.insert(key).second; });
}

base::SystemResult<IpvsTable> IpvsTable::open(boost::asio::io_context &loop) {
  auto reader = IpvsReader::open();
  if (!reader) return std::unexpected(reader.error());
  auto socket = Socket::open(loop, {.budget = ipvs_time_budget, .slice = slice, .bus = NETLINK_GENERIC});
  if (!socket) return std::unexpected(socket.error());
  return IpvsTable{std::move(*socket), std::move(*reader)};
}

base::SystemResult<IpvsTableState> IpvsTable::read() {
  const auto services = reader_.services();
  if (!services) return std::unexpected(services.error());
  IpvsTableState ipvs_table;
  for (const auto &[service, statistics] : *services) {
    auto &entry = ipvs_table[service.key];
    entry.service = service;
    const auto reports = reader_.destinations(service.key);
    if (!reports) return std::unexpected(reports.error());
    IpvsEntry::Destinations::sequence_type found;
    found.reserve(reports->size());
    for (const auto &report : *reports) found.push_back(report.destination);
    entry.put(std::move(found));
  }
  return ipvs_table;
}

void IpvsTable::apply(std::span<const IpvsChange> changes, Socket::Done done) {
  Batch batch;
  IpvsRequests requests{batch, family_};
  for (const auto &change : changes) requests.change(change);
  socket_.send(std::move(batch), std::move(done));
}

void IpvsTable::apply(const IpvsTimeouts &timeouts, Socket::Done done) {
  Batch batch;
  IpvsRequests{batch, family_}.set_timeouts(timeouts);
  socket_.send(std::move(batch), std::move(done));
}

void IpvsTable::change_daemons(std::span<const IpvsSyncRole> stopped, const std::optional<IpvsSyncDaemon> &started,
                               Socket::Done done) {
  Batch batch;
  IpvsRequests requests{batch, family_};
  for (const auto role : stopped) requests.stop_daemon(role);
  if (started) requests.start_daemon(*started);
  socket_.send(std::move(batch), std::move(done));
}

void IpvsTable::flush(Socket::Done done) {
  Batch batch;
  IpvsRequests{batch, family_}.flush();
  socket_.send(std::move(batch), std::move(done));
}

}  // namespace sempervivum::netlink
