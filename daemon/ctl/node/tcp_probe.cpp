#include "daemon/ctl/node/tcp_probe.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <cerrno>
#include <map>
#include <ranges>
#include <set>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "daemon/ctl/node/neighbours.hpp"
#include "vrrp/examination/diagnosis.hpp"
#include "vrrp/examination/host_facts.hpp"

namespace sempervivum::ctl {
namespace {

/// It ends before the kernel would repeat the SYN.
constexpr std::chrono::milliseconds probe_timeout{500};
constexpr std::size_t max_open_probes = 256;
/// No host runs this service any more, so a host without a filter answers with a reset.
constexpr std::uint16_t discard_port = 9;
/// A firewall may count the SYNs to sshd, and lock this host out after a few.
constexpr std::size_t max_ssh_probes = 2;

struct Probe {
  Endpoint endpoint;
  ProbeResult *result;
};

ProbeResult result_of_connect(int error) {
  if (error == 0) return ProbeResult::open;
  if (error == ECONNREFUSED) return ProbeResult::closed;
  const bool is_unreachable = error == EHOSTUNREACH || error == EACCES || error == ENOPROTOOPT || error == ECONNRESET;
  return is_unreachable ? ProbeResult::silent : ProbeResult::unasked;
}

class ProbeBatch {
 public:
  void send(const Probe &probe) {
    const boost::asio::ip::tcp::endpoint target{boost::asio::ip::make_address(probe.endpoint.address.to_string()),
                                                probe.endpoint.port};
    base::UniqueFd fd{socket(target.protocol().family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    const linger reset_at_close{1, 0};
    const int off = 0;
    *probe.result = ProbeResult::unasked;
    if (!fd || setsockopt(fd.number(), SOL_SOCKET, SO_LINGER, &reset_at_close, sizeof reset_at_close) != 0 ||
        setsockopt(fd.number(), IPPROTO_TCP, TCP_QUICKACK, &off, sizeof off) != 0)
      return;
    if (connect(fd.number(), target.data(), static_cast<socklen_t>(target.size())) != 0 && errno != EINPROGRESS) return;
    *probe.result = ProbeResult::silent;
    waits_.push_back({fd.number(), POLLOUT, 0});
    open_.emplace_back(std::move(fd), probe.result);
    // An answered socket must be closed before its delayed ACK leaves.
    collect({});
  }

  void finish() {
    const auto end = base::Clock::now() + probe_timeout;
    const auto is_open = [](const pollfd &wait) { return wait.fd >= 0; };
    while (std::ranges::any_of(waits_, is_open) && base::Clock::now() < end) collect(end - base::Clock::now());
  }

 private:
  void collect(base::Duration timeout) {
    const auto milliseconds = std::chrono::ceil<std::chrono::milliseconds>(std::max(timeout, base::Duration{})).count();
    if (poll(waits_.data(), waits_.size(), static_cast<int>(milliseconds)) <= 0) return;
    for (auto &&[wait, open] : std::views::zip(waits_, open_)) {
      if (wait.revents == 0) continue;
      int error = EIO;
      socklen_t size = sizeof error;
      getsockopt(wait.fd, SOL_SOCKET, SO_ERROR, &error, &size);
      *open.second = result_of_connect(error);
      open.first = {};
      wait.fd = -1;
    }
  }

  std::vector<pollfd> waits_;
  std::vector<std::pair<base::UniqueFd, ProbeResult *>> open_;
};

void send_probes(std::span<const Probe> probes) {
  for (const auto some : probes | std::views::chunk(max_open_probes)) {
    ProbeBatch batch;
    for (const auto &probe : some) batch.send(probe);
    batch.finish();
  }
}

/// Asks sshd at the first addresses, whose filter may admit nothing else. If it answers, the other addresses stay
/// unasked.
void ask_sshd(std::vector<Probe> silent) {
  for (auto &probe : silent) probe.endpoint.port = vrrp::ssh_port;
  const auto asked = std::span{silent}.first(std::min(silent.size(), max_ssh_probes));
  send_probes(asked);
  if (std::ranges::all_of(asked, [](const Probe &probe) { return *probe.result == ProbeResult::silent; })) return;
  for (const auto &probe : std::span{silent}.subspan(asked.size())) *probe.result = ProbeResult::unasked;
}

}  // namespace

std::vector<ProbeResult> probe_ports(std::span<const Endpoint> endpoints, bool stays_on_link) {
  std::vector results(endpoints.size(), ProbeResult::unasked);
  std::map<base::IpAddress, vrrp::HostRoute> routes;
  std::vector<Probe> probes;
  std::vector<Probe> of_any_port;
  for (const auto &[endpoint, result] : std::views::zip(endpoints, results)) {
    const auto [known, is_new] = routes.try_emplace(endpoint.address);
    if (is_new) known->second = vrrp::route_to(endpoint.address);
    const auto &route = known->second;
    if (route.link.empty() || route.is_local || (stays_on_link && route.has_gateway)) continue;
    probes.push_back({{endpoint.address, endpoint.port == any_port ? discard_port : endpoint.port}, &result});
    if (endpoint.port == any_port) of_any_port.push_back(probes.back());
  }
  forget_neighbours(probes | std::views::transform([](const Probe &probe) { return probe.endpoint.address; }) |
                    std::ranges::to<std::set>());
  send_probes(probes);
  ask_sshd(of_any_port | std::views::filter([](const Probe &probe) { return *probe.result == ProbeResult::silent; }) |
           std::ranges::to<std::vector>());
  for (const auto &probe : of_any_port)
    if (*probe.result == ProbeResult::closed) *probe.result = ProbeResult::open;
  return results;
}

}  // namespace sempervivum::ctl
