#include "netlink/ipvs_reader.hpp"

#include <linux/netlink.h>

#include <cerrno>

#include "netlink/channel.hpp"
#include "netlink/ipvs.hpp"

namespace sempervivum::netlink {
namespace {

constexpr int receive_buffer = 1 << 20;

base::SystemResult<std::uint16_t> find_family(Channel &channel) {
  Batch request;
  request_family(request, ipvs_family_name);
  std::uint16_t id = 0;
  const auto asked = request_and_wait(channel, std::move(request), [&id](const Message &message) {
    if (const auto family = parse_family(message)) id = family->id;
  });
  if (!asked) return std::unexpected(base::SystemError{asked.error().code, "find IPVS in the kernel"});
  if (id == 0) return std::unexpected(base::SystemError{ENOENT, "find IPVS in the kernel"});
  return id;
}

/// Sends `request` and parses each message of the reply. Messages that cannot be parsed are skipped.
template <class Report>
base::SystemResult<std::vector<Report>> collect(Channel &channel, Batch request, std::uint16_t family,
                                                Parsed<Report> (*parse)(const Message &, std::uint16_t)) {
  std::vector<Report> reports;
  const auto asked = request_and_wait(channel, std::move(request), [&](const Message &message) {
    if (auto report = parse(message, family)) reports.push_back(std::move(*report));
  });
  if (!asked) return std::unexpected(asked.error());
  return reports;
}

}  // namespace

base::SystemResult<IpvsReader> IpvsReader::open() {
  auto channel = Channel::open(NETLINK_GENERIC, receive_buffer);
  if (!channel) return std::unexpected(channel.error());
  return find_family(*channel).transform([&](auto family) { return IpvsReader{std::move(*channel), family}; });
}

base::SystemResult<std::vector<IpvsServiceReport>> IpvsReader::services() {
  Batch request;
  IpvsRequests{request, family_}.dump_services();
  return collect(channel_, std::move(request), family_, parse_ipvs_service);
}

base::SystemResult<std::vector<IpvsDestinationReport>> IpvsReader::destinations(const IpvsServiceKey &service) {
  Batch request;
  IpvsRequests{request, family_}.dump_destinations(service);
  return collect(channel_, std::move(request), family_, parse_ipvs_destination);
}

base::SystemResult<IpvsTimeouts> IpvsReader::timeouts() {
  Batch request;
  IpvsRequests{request, family_}.get_timeouts();
  const auto answers = collect(channel_, std::move(request), family_, parse_ipvs_timeouts);
  return answers.transform([](const auto &all) { return all.empty() ? IpvsTimeouts{} : all.front(); });
}

}  // namespace sempervivum::netlink
