// The second promise: each port that answered still answers.

#include <algorithm>
#include <cmath>

#include "base/format.hpp"
#include "daemon/ctl/hosts/promises.hpp"

namespace sempervivum::ctl {
namespace {

/// A port that fails is probed again after this time, and then ever more seldom.
constexpr std::chrono::milliseconds min_probe_pause{400};
/// The time of a state is converted for each status page, so it can differ a little.
constexpr double same_time_margin = 0.1;

bool is_same_term(const PortProbe &one, const PortProbe &other) {
  return one.holder == other.holder && std::abs(one.since - other.since) < same_time_margin;
}

PortProbe term_of(const VipRow &vip) {
  const auto holder = vip.holders.front();
  return {.holder = holder, .since = vip.instances[holder]->since.value_or(0), .result = ProbeResult::open};
}

std::string endpoint_words(const Endpoint &endpoint) {
  const auto address = endpoint.address.to_string();
  return endpoint.port == any_port ? address : base::format("TCP port {} of {}", endpoint.port, address);
}

class PortJudge {
 public:
  PortJudge(const Baseline &before, const Moment &now, Judgement &judgement)
      : before_{before},
        now_{now},
        judgement_{judgement},
        out_{now, judgement},
        is_at_the_end_{now.is_last_step && judgement.awaited.empty()} {}

  void run() {
    for (const auto &vip : table_.rows())
      if (const auto *former = former_.find(vip.key)) judge_acceptance(vip, *former);
    for (const auto &port : before_.ports) {
      const auto *vip = table_.find(port.endpoint.address);
      const auto *former = former_.find(port.endpoint.address);
      if (vip != nullptr && vip->holders.size() == 1 && former != nullptr && !former->holders.empty())
        judge(port, *vip, term_of(*former));
    }
  }

 private:
  bool has_clients(const base::IpAddress &vip) const {
    return std::ranges::any_of(before_.ports,
                               [&](const auto &port) { return port.has_clients && port.endpoint.address == vip; });
  }

  /// The status of a backup shows whether it would accept the packets, so the holder need not try the edit.
  void judge_acceptance(const VipRow &vip, const VipRow &former) {
    using enum vrrp::VipTraffic;
    for (std::size_t node = 0; node < vip.instances.size(); ++node) {
      const auto *was = former.instances[node];
      const auto *is = vip.instances[node];
      if (was == nullptr || is == nullptr || was->vip_traffic != accepted || is->vip_traffic == accepted) continue;
      const auto &name = before_.names[node];
      if (is->vip_traffic == refused && !has_clients(vip.address.ip))
        out_.cannot_verify(vip.address.ip, "it has no_accept on " + name);
      else
        out_.breach(ClusterResult::port_closed,
                    base::format("on {}, {} drops the packets to the VIPs of {}", name,
                                 is->vip_traffic == refused ? "no_accept" : "strict mode", is->name),
                    {});
    }
  }

  void judge(const AnsweringPort &port, const VipRow &vip, const PortProbe &first) {
    const auto term = term_of(vip);
    const bool is_notified = !is_same_term(term, first) && before_.planned[term.holder].preview.notifies;
    if (port.endpoint.port == any_port && term.holder != first.holder)
      out_.cannot_verify(port.endpoint.address,
                         "it has moved, and no probe shows whether the new holder routes or serves UDP");
    const auto count = judgement_.breaches.size();
    judge_on_holder(port, vip, first,
                    std::max<base::Duration>(is_notified ? notify_tolerance : breach_tolerance, now_.min_tolerance));
    if (is_notified && judgement_.breaches.size() > count)
      out_.await(base::format("{}, which a notify script of {} may open", endpoint_words(port.endpoint),
                              before_.names[term.holder]));
  }

  void judge_on_holder(const AnsweringPort &port, const VipRow &vip, const PortProbe &first, base::Duration tolerance) {
    const auto &endpoint = port.endpoint;
    auto term = term_of(vip);
    const auto &name = before_.names[term.holder];
    const auto &holder = now_.nodes[term.holder];
    if (vip.instances[term.holder]->vip_traffic == vrrp::VipTraffic::refused && !port.has_clients)
      return out_.cannot_verify(endpoint.address, base::format("it has no_accept on {}", name));
    if (endpoint.port != any_port && !holder.ports.listens_at(endpoint)) {
      if (port.is_service)
        return out_.breach(ClusterResult::port_closed,
                           base::format("nothing listens at {} on {}", endpoint_words(endpoint), name), tolerance);
      return out_.cannot_verify(
          endpoint.address, base::format("nothing listens at TCP port {} on {}, and no client was seen at that port",
                                         endpoint.port, name));
    }
    if (holder.reloaded_at) term.stage = ProbeStage::holder_reloaded;
    if (is_at_the_end_) term.stage = ProbeStage::at_the_end;
    term.asked_at = term.first_asked_at = now_.time;
    judge_probe(endpoint, now_.probes.contains(endpoint) ? now_.probes.at(endpoint) : first, term, tolerance);
  }

  void judge_probe(const Endpoint &endpoint, const PortProbe &last, PortProbe next, base::Duration tolerance) {
    const bool has_failed = last.result == ProbeResult::silent || last.result == ProbeResult::closed;
    if (!is_same_term(last, next) || (!has_failed && last.stage < next.stage)) {
      judgement_.to_probe.emplace(endpoint, next);
      return;
    }
    if (last.result == ProbeResult::unasked) out_.cannot_verify(endpoint.address, "no other node can probe it");
    if (!has_failed) return;
    const auto failed_for = last.asked_at - last.first_asked_at;
    judgement_.breaches.push_back({ClusterResult::port_closed,
                                   base::format("{} {} on {}", endpoint_words(endpoint),
                                                last.result == ProbeResult::closed ? "is refused" : "does not answer",
                                                before_.names[next.holder]),
                                   failed_for >= tolerance});
    const auto pause = std::max<base::Duration>(min_probe_pause, failed_for);
    next.first_asked_at = last.first_asked_at;
    if (failed_for < tolerance && now_.time >= std::min(last.asked_at + pause, last.first_asked_at + tolerance))
      judgement_.to_probe.emplace(endpoint, next);
  }

  const Baseline &before_;
  const Moment &now_;
  Judgement &judgement_;
  JudgementBuilder out_;
  bool is_at_the_end_;
  VipTable former_ = VipTable::of(before_.planned);
  VipTable table_ = VipTable::of(now_.nodes);
};

}  // namespace

void judge_ports(const Baseline &before, const Moment &now, Judgement &judgement) {
  PortJudge{before, now, judgement}.run();
}

}  // namespace sempervivum::ctl
