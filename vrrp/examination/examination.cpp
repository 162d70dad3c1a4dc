#include "vrrp/examination/examination.hpp"

#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <utility>

#include "base/kernel_calls.hpp"
#include "base/socket_options.hpp"
#include "vrrp/adverts/incoming.hpp"
#include "vrrp/announce/packet_socket.hpp"
#include "vrrp/driver/plan_advert.hpp"
#include "vrrp/examination/frames.hpp"
#include "vrrp/examination/host_facts.hpp"
#include "vrrp/examination/probe_schedule.hpp"
#include "vrrp/kernel/clean_up.hpp"

namespace sempervivum::vrrp {
namespace {

using base::InterfaceIndex;
using std::chrono::milliseconds;

/// This exceeds the time for which a stopping master keeps its VIPs without sending adverts.
constexpr milliseconds min_examination_time{1200};
// Limits per interface. 255 instances at ten adverts a second, read before and after the filter, stay below them.
constexpr std::size_t max_adverts_per_link = 25000;
constexpr std::size_t max_answers_per_link = 1000;
constexpr std::size_t max_unrelated_routers = 64;
// Limits per VIP and per instance, respectively.
constexpr std::size_t max_holders_per_vip = 8;
constexpr std::size_t max_related_routers = 8;
/// This host's own answer, its echo, and the answer of another host.
constexpr std::size_t max_frames_per_probe = 3;
constexpr std::size_t tapped_per_turn = 64;
constexpr std::size_t max_frame_size = 60 + ah_header_size + max_advert_size;

base::SystemResult<base::UniqueFd> open_tap(const std::vector<sock_filter> &filter) {
  auto fd = open_packet_socket(ETH_P_ALL, {}, filter);
  if (fd) base::set_receive_buffer(fd->borrow(), 1U << 20U);
  return fd;
}

/// A raw socket, which receives only what passes the packet filter, and the interface that it reports for.
struct PostFilterSocket {
  RawSocketPlan plan;
  InterfaceIndex link;
  base::UniqueFd fd;
};

class Examination {
 public:
  Examination(std::span<const ExaminedInstance> instances, const HostAddresses &host, const ProbePacing &pacing)
      : host_{host}, pacing_{pacing} {
    seen_.daemon_runs = is_vrrp_daemon_running();
    seen_.duration = min_examination_time;
    for (const auto &[link, group] : memberships_)
      if (const auto lower = host.lower_links.find(link); lower != host.lower_links.end())
        joined_above_.emplace(lower->second, group);
    for (const auto &instance : instances)
      if (instance.link_is_up) admit(instance);
    seen_.unprobed = probed_;
    related_left_ = max_unrelated_routers + max_related_routers * instances.size();
    adverts_left_ = max_adverts_per_link * links_.size();
    answers_left_ = max_answers_per_link * probed_links_.size() + max_frames_per_probe * probe_rounds * probes_.size();
    unrelated_left_ = max_unrelated_routers * links_.size();
  }

  base::SystemResult<Observation> run(base::Fd cancel) {
    auto adverts = open_tap(advert_frame_filter(links_));
    if (!adverts) return std::unexpected(adverts.error());
    auto answers = open_tap(answer_frame_filter(probed_links_));
    if (!answers) return std::unexpected(answers.error());
    const auto drops_before = reverse_path_drops();
    std::vector<pollfd> waits{
        {cancel.number(), POLLIN, 0}, {adverts->number(), POLLIN, 0}, {answers->number(), POLLIN, 0}, {-1, POLLIN, 0}};
    for (const auto &raw : post_filter_sockets_) waits.push_back({raw.fd.number(), POLLIN, 0});
    const auto begin = base::Clock::now();
    ProbeSchedule schedule{probes_, {pacing_.interval, pacing_.request_turn != nullptr}, begin, seen_.duration};
    for (auto now = begin; now < schedule.end() && !seen_.advert_flood; now = base::Clock::now()) {
      const auto next = send_due_probe(schedule, answers->borrow(), waits[3].revents != 0).value_or(schedule.end());
      waits[3] = {awaits_turn_ ? pacing_.turn_granted.number() : -1, POLLIN, 0};
      poll(waits.data(), waits.size(), static_cast<int>(std::chrono::ceil<milliseconds>(next - now).count()));
      if (waits[0].revents != 0) return std::unexpected(base::SystemError{ECANCELED, "examine"});
      if (waits[1].revents != 0) read_tap(adverts->borrow(), &Examination::on_advert);
      if (waits[2].revents != 0) read_tap(answers->borrow(), &Examination::on_answer);
      if (seen_.answer_flood) waits[2].fd = -1;
      for (std::size_t at = 0; at < post_filter_sockets_.size(); ++at)
        if (waits[4 + at].revents != 0) read_post_filter(post_filter_sockets_[at]);
    }
    // An advert that the packet socket has just captured must not count as dropped.
    for (const auto &raw : post_filter_sockets_) read_post_filter(raw);
    // If this thread was held up, the answers to the last probe are still unread.
    read_tap(answers->borrow(), &Examination::on_answer);
    seen_.duration = schedule.end() - begin;
    conclude(schedule.end(), reverse_path_drops() - drops_before);
    return std::move(seen_);
  }

 private:
  using RouterKey = std::tuple<InterfaceIndex, base::Vrid, base::IpAddress, base::IpAddress>;
  using SentAnswer = std::pair<InterfaceIndex, std::vector<std::byte>>;
  using PacketHandler = void (Examination::*)(const sockaddr_ll &, std::span<const std::byte>);

  void admit(const ExaminedInstance &instance) {
    const auto &plan = instance.plan;
    seen_.duration = std::max<base::Duration>(seen_.duration, 3 * plan.router.advert_interval + milliseconds{300});
    links_.insert(instance.link);
    vrids_.insert(plan.router.vrid);
    for (const auto &vmac : instance.vmacs) seen_.rp_filters[vmac] = rp_filter_of(vmac);
    for (const auto &vip : plan.addresses) vips_.insert(vip.address.address);
    for (const auto &probe : instance.probes) {
      probes_.push_back(probe);
      probed_links_.insert(probe.link);
      probed_.emplace(probe.link, probe.address);
    }
    if (!listen_for(instance)) seen_.not_listened_for.insert(plan.name);
  }

  /// Returns whether the sockets get every advert for the instance that passes the packet filter.
  bool listen_for(const ExaminedInstance &instance) {
    const auto &plan = instance.plan;
    const auto is_member = [&](InterfaceIndex link) { return memberships_.contains({link, plan.multicast_group}); };
    // When we left the group, a snooping switch would remove the whole port from it, and so the VMACs too.
    const bool joins = !plan.unicast() && !joined_above_.contains({instance.link, plan.multicast_group});
    const auto group = joins ? std::optional{plan.multicast_group} : std::nullopt;
    bool listens = listen({plan.family, instance.link, group, advert_protocol(plan)}, instance.link);
    // Joining on a VMAC would make switches learn its MAC here, so a VMAC relies on the daemon's membership.
    for (const auto link : instance.virtual_links)
      listens = listen({plan.family, link, std::nullopt, advert_protocol(plan)}, instance.link) && listens &&
                seen_.daemon_runs;
    if (plan.unicast() || joins) return listens;
    return listens && (is_member(instance.link) || std::ranges::any_of(instance.virtual_links, is_member));
  }

  bool listen(const RawSocketPlan &plan, InterfaceIndex link) {
    const auto key = [](const RawSocketPlan &one) { return std::tie(one.family, one.link, one.group, one.protocol); };
    if (std::ranges::any_of(post_filter_sockets_,
                            [&](const PostFilterSocket &one) { return key(one.plan) == key(plan); }))
      return true;
    auto fd = open_raw_socket(plan);
    if (!fd) return false;
    mark_listen_only(fd->borrow());
    const int on = 1;
    if (plan.family == base::Family::ipv4)
      setsockopt(fd->number(), IPPROTO_IP, IP_MULTICAST_ALL, &on, sizeof on);
    else
      setsockopt(fd->number(), IPPROTO_IPV6, base::kernel::ipv6_multicast_all, &on, sizeof on);
    base::set_receive_buffer(fd->borrow(), 1U << 20U);
    post_filter_sockets_.push_back({plan, link, std::move(*fd)});
    return true;
  }

  /// Sends the next probe if it is due and has its turn. Returns when to call again, or nothing if no timer is needed.
  std::optional<base::Instant> send_due_probe(ProbeSchedule &schedule, base::Fd socket, bool is_granted) {
    eventfd_t turns = 0;
    const bool has_turn = is_granted && eventfd_read(pacing_.turn_granted.number(), &turns) == 0;
    if (has_turn) awaits_turn_ = false;
    const auto now = base::Clock::now();
    const auto due = schedule.due(now);
    if (!due || *due > now) return due;
    if (pacing_.request_turn && !has_turn) {
      if (!std::exchange(awaits_turn_, true)) pacing_.request_turn(schedule.next());
      return std::nullopt;
    }
    send_probe(socket, schedule.next());
    schedule.advance(base::Clock::now());
    return now;
  }

  void send_probe(base::Fd socket, const AddressProbe &probe) {
    const auto frame = build_probe(probe);
    sockaddr_ll target{};
    target.sll_family = AF_PACKET;
    target.sll_protocol = htons(frame.ether_type);
    target.sll_ifindex = static_cast<int>(probe.link.value());
    target.sll_halen = ETH_ALEN;
    std::memcpy(target.sll_addr, frame.destination.bytes().data(), ETH_ALEN);
    if (sendto(socket.number(), frame.packet.data(), frame.packet.size(), 0,
               reinterpret_cast<const sockaddr *>(&target), sizeof target) < 0)
      return;
    seen_.unprobed.erase({probe.link, probe.address});
    // A host that has released the address since the last probe must not be reported.
    std::erase_if(seen_.holders,
                  [&](const AddressHolder &one) { return one.address == probe.address && one.link == probe.link; });
  }

  void read_tap(base::Fd socket, PacketHandler take) {
    std::array<std::byte, max_frame_size> frame;
    for (std::size_t count = 0; count < tapped_per_turn; ++count) {
      sockaddr_ll from{};
      socklen_t length = sizeof from;
      const auto size =
          recvfrom(socket.number(), frame.data(), frame.size(), 0, reinterpret_cast<sockaddr *>(&from), &length);
      if (size < 0) return;
      (this->*take)(from, std::span{frame}.first(static_cast<std::size_t>(size)));
    }
  }

  static InterfaceIndex link_of(const sockaddr_ll &from) {
    return InterfaceIndex{static_cast<std::uint32_t>(from.sll_ifindex)};
  }
  static base::HardwareAddress sender_of(const sockaddr_ll &from) {
    return base::HardwareAddress{
        std::as_bytes(std::span{from.sll_addr}).first(std::min<std::size_t>(from.sll_halen, sizeof from.sll_addr))};
  }
  bool is_from_elsewhere(const sockaddr_ll &from) const {
    return from.sll_pkttype != PACKET_OUTGOING && from.sll_pkttype != PACKET_OTHERHOST &&
           !std::ranges::contains(host_.hardware, sender_of(from));
  }
  /// Takes one from the budget `left`. Returns false, and sets `flood`, if the budget is used up.
  static bool spend(std::size_t &left, bool &flood) {
    flood = flood || left == 0;
    left -= flood ? 0 : 1;
    return !flood;
  }

  void on_advert(const sockaddr_ll &from, std::span<const std::byte> packet) {
    auto router = spend(adverts_left_, seen_.advert_flood) ? read_advert_frame(packet) : std::nullopt;
    if (!router) return;
    const auto link = link_of(from);
    // A list of unicast peers may include this host.
    if (from.sll_pkttype == PACKET_OUTGOING && !host_.contains(router->arrival.destination, link))
      count_sent(link, router->vrid, router->arrival);
    if (!is_from_elsewhere(from) || !(links_.contains(link) || links_.contains({}))) return;
    if (host_.contains(router->arrival.source, link)) {
      // A port in hairpin mode reflects the adverts of our own VMAC.
      if (is_virtual_mac(sender_of(from))) return;
      router->impostor = sender_of(from);
    }
    const RouterKey key{link, router->vrid, router->arrival.source, router->arrival.destination};
    const auto known = routers_.find(key);
    if (known == routers_.end() && !has_room_for(*router)) return;
    router->link = link;
    router->count = known == routers_.end() ? 1 : known->second.count + 1;
    router->arrival.at = base::Clock::now();
    router->arrival.stamp = std::chrono::system_clock::now().time_since_epoch();
    routers_[key] = std::move(*router);
  }

  void count_sent(InterfaceIndex link, base::Vrid vrid, const Arrival &way) {
    std::optional<UnicastPath> path;
    if (!way.destination.is_multicast()) path = UnicastPath{way.source, way.destination};
    for (const auto where : {link, InterfaceIndex{}}) ++seen_.sent[{where, way.source.family(), vrid}][path];
  }

  /// Unrelated routers have a separate budget, so that they cannot displace routers with one of our VRIDs or VIPs.
  bool has_room_for(const SeenRouter &router) {
    const auto is_vip = [this](const base::IpAddress &address) { return vips_.contains(address); };
    if (vrids_.contains(router.vrid) || std::ranges::any_of(router.addresses, is_vip))
      return spend(related_left_, seen_.advert_flood);
    return spend(unrelated_left_, table_is_full_);
  }

  void on_answer(const sockaddr_ll &from, std::span<const std::byte> packet) {
    if (!spend(answers_left_, seen_.answer_flood)) return;
    const auto address = answered_address(ntohs(from.sll_protocol), packet);
    if (!address || !probed_.contains({link_of(from), *address})) return;
    if (is_own_answer(from, packet) || !is_from_elsewhere(from)) return;
    const AddressHolder holder{*address, link_of(from), sender_of(from)};
    auto &holders = seen_.holders;
    if (!std::ranges::contains(holders, holder) &&
        std::cmp_less(std::ranges::count(holders, *address, &AddressHolder::address), max_holders_per_vip))
      holders.push_back(holder);
  }

  /// Returns whether this host is sending the answer, or has sent it before. A port in hairpin mode reflects our probe
  /// and then our answer to it. The answer of a peer's VMAC has the same bytes, so each sent one explains one arrival.
  bool is_own_answer(const sockaddr_ll &from, std::span<const std::byte> packet) {
    const auto bytes = without_padding(ntohs(from.sll_protocol), packet);
    SentAnswer answer{link_of(from), {bytes.begin(), bytes.end()}};
    if (from.sll_pkttype == PACKET_OUTGOING) {
      sent_answers_.insert(std::move(answer));
      return true;
    }
    if (sent_answers_.extract(answer).empty()) return false;
    // An unsolicited neighbour advertisement that equals ours may as well be a peer's.
    if (from.sll_pkttype == PACKET_HOST) seen_.reflecting.insert(answer.first);
    return true;
  }

  void read_post_filter(const PostFilterSocket &raw) {
    IncomingBatch<1, max_frame_size> batch;
    while (batch.take(raw.fd.borrow()) == 1 && spend(adverts_left_, seen_.advert_flood))
      if (const auto delivery = batch.read(0, raw.plan);
          delivery && !host_.contains(delivery->arrival.source, raw.link))
        seen_.delivered.emplace(raw.link, delivery->arrival.source,
                                claimed_vrid(advert_in(delivery->message, raw.plan.protocol)));
  }

  void conclude(base::Instant end, std::uint64_t drops) {
    seen_.reverse_path_drops = drops;
    for (auto &[key, router] : routers_) {
      const auto &sender = router.arrival.source;
      router.link_name = name_of_link(router.link);
      router.silent_for = end - router.arrival.at;
      if (drops > 0 && sender.family() == base::Family::ipv4 && vrids_.contains(router.vrid))
        router.route_back = route_to(sender).link;
      seen_.routers.push_back(std::move(router));
    }
  }

  const HostAddresses &host_;
  const ProbePacing &pacing_;
  const Memberships memberships_ = multicast_memberships();
  /// The groups of VMACs and ipvlans, with the interface below them.
  Memberships joined_above_;
  std::set<InterfaceIndex> links_;
  std::set<base::Vrid> vrids_;
  std::set<base::IpAddress> vips_;
  std::vector<PostFilterSocket> post_filter_sockets_;
  std::vector<AddressProbe> probes_;
  std::set<InterfaceIndex> probed_links_;
  std::set<std::pair<InterfaceIndex, base::IpAddress>> probed_;
  bool awaits_turn_ = false;
  std::multiset<SentAnswer> sent_answers_;
  std::size_t adverts_left_ = 0;
  std::size_t answers_left_ = 0;
  std::size_t related_left_ = 0;
  std::size_t unrelated_left_ = 0;
  bool table_is_full_ = false;
  std::map<RouterKey, SeenRouter> routers_;
  Observation seen_;
};

}  // namespace

base::SystemResult<Observation> examine(std::span<const ExaminedInstance> instances, const HostAddresses &host,
                                        base::Fd cancel, const ProbePacing &pacing) {
  return Examination{instances, host, pacing}.run(cancel);
}

}  // namespace sempervivum::vrrp
