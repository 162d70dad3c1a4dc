#include "vrrp/track/early_runner.hpp"

#include <netinet/tcp.h>

#include <algorithm>
#include <string>
#include <utility>

#include "base/shortage.hpp"

namespace sempervivum::vrrp {

EarlyRunner::EarlyRunner(base::Duration grace, Dependencies dependencies)
    : dependencies_{std::move(dependencies)},
      checks_{grace, callbacks()},
      alarm_{dependencies_.timers, [this](base::Instant now) { update(now); }} {
  dependencies_.scripts.on_result([this] {
    checks_.on_script_result(base::Clock::now());
    schedule();
  });
  const auto listed = list_ports();
  can_list_ = listed || base::is_shortage(listed.error().code);
  if (!can_list_)
    dependencies_.log.warning(
        "--fast-failover cannot watch the ports, so a master runs its scripts at their interval: {}",
        listed.error().message());
}

EarlyRunner::~EarlyRunner() { dependencies_.scripts.on_result({}); }

EarlyCallbacks EarlyRunner::callbacks() {
  const auto report = [this](const std::string &instance, const std::string &text) {
    dependencies_.log.info("({}) {}", instance, text);
    dependencies_.observer.on_remark({Remark::Kind::check, instance, text});
  };
  return {.instances = dependencies_.instances,
          .ports = [this] { return poll_ports(); },
          .script = [this](const std::string &script) { return dependencies_.scripts.state(script); },
          .run = [this](const std::string &script, base::Instant now) { dependencies_.scripts.run_now(script, now); },
          .report = report,
          .notified_until = dependencies_.notified_until};
}

void EarlyRunner::on_state_change() {
  checks_.on_state_change(base::Clock::now());
  schedule();
}

void EarlyRunner::on_reload() {
  checks_.on_reload(base::Clock::now());
  schedule();
}

void EarlyRunner::request(InstanceDriver &instance) {
  checks_.request(instance, base::Clock::now());
  schedule();
}

base::SystemResult<std::vector<ListeningPort>> EarlyRunner::list_ports() {
  if (!sock_diag_) {
    auto opened = netlink::SockDiag::open();
    if (!opened) return std::unexpected(opened.error());
    sock_diag_ = std::move(*opened);
  }
  std::vector<ListeningPort> ports;
  for (const auto family : {base::Family::ipv4, base::Family::ipv6}) {
    const auto sockets = sock_diag_->tcp_sockets(family, 1U << TCP_LISTEN);
    if (!sockets) {
      sock_diag_.reset();
      return std::unexpected(sockets.error());
    }
    for (const auto &one : *sockets) ports.push_back({one.local_port(), one.local_address()});
  }
  return ports;
}

std::optional<std::vector<ListeningPort>> EarlyRunner::poll_ports() {
  if (!can_list_) return std::nullopt;
  auto ports = list_ports();
  if (!ports) {
    if (error_lines_.admit(base::Clock::now()))
      dependencies_.log.warning("--fast-failover misses closed ports for now: {}", ports.error().message());
    return std::nullopt;
  }
  listeners_ = ports->size();
  if (listeners_ > PortWatch::many_listeners && !std::exchange(reported_many_, true))
    dependencies_.log.info("--fast-failover: {} sockets are listening, so the ports are polled only every {} ms",
                           listeners_, PortWatch::poll_interval(listeners_).count());
  return std::move(*ports);
}

void EarlyRunner::update(base::Instant now) {
  checks_.update(now);
  const auto interval = checks_.poll_interval(listeners_);
  next_poll_ = can_list_ && interval ? now + *interval : never;
  schedule();
}

void EarlyRunner::schedule() {
  const auto next = std::min(next_poll_, checks_.deadline().value_or(never));
  if (next == never) return alarm_.cancel();
  alarm_.arm(next);
}

}  // namespace sempervivum::vrrp
