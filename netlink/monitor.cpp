#include "netlink/monitor.hpp"

#include <endian.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <poll.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <cstddef>
#include <set>
#include <utility>

#include "base/descriptor.hpp"
#include "base/retry.hpp"
#include "netlink/channel.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::netlink {

namespace {

constexpr std::size_t notification_buffer_size = 65536;
/// The number of datagrams that are read before other handlers may run.
constexpr int datagrams_per_turn = 64;
/// Limits the reading of a backlog, in such turns, while the kernel keeps sending.
constexpr int backlog_turns = 64;
/// Until a retry succeeds, the loss of a link may go unnoticed.
constexpr auto max_monitor_delay = std::chrono::milliseconds{200};
/// A dump is started again if one of its phases has not ended after this time.
constexpr auto dump_timeout = std::chrono::seconds{5};
/// An incomplete dump is repeated at once until there have been this many in a row.
constexpr int max_incomplete_dumps = 3;
/// A dump of 10,000 addresses takes about 20 ms, so this keeps the repetitions below 1 % of a core.
constexpr auto max_interrupted_delay = std::chrono::seconds{5};

constexpr std::uint32_t type_at = offsetof(nlmsghdr, nlmsg_type);
constexpr std::uint32_t flags_at = offsetof(nlmsghdr, nlmsg_flags);
constexpr std::uint32_t protocol_at = NLMSG_HDRLEN + offsetof(rtmsg, rtm_protocol);

constexpr std::uint32_t everything = 0xffffffff;
constexpr std::uint32_t nothing = 0;

// BPF loads numbers in network byte order, but netlink has them in host byte order.
std::uint32_t as_loaded(std::uint16_t number) { return htobe16(number); }

constexpr sock_filter load(std::uint16_t size, std::uint32_t offset) {
  return {static_cast<std::uint16_t>(BPF_LD | BPF_ABS | size), 0, 0, offset};
}

/// Skips `yes` instructions if the comparison holds, and otherwise `no`.
constexpr sock_filter jump(std::uint16_t comparison, std::uint32_t with, std::uint8_t yes, std::uint8_t no) {
  return {static_cast<std::uint16_t>(BPF_JMP | BPF_K | comparison), yes, no, with};
}

constexpr sock_filter return_bytes(std::uint32_t bytes) { return {BPF_RET | BPF_K, 0, 0, bytes}; }

}  // namespace

class Monitor::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(boost::asio::io_context &loop, Channel channel)
      : channel_{std::move(channel)},
        waiter_{loop, channel_.fd()},
        timer_{loop},
        dump_retry_{loop, [this] { repeat_dump(); }, max_monitor_delay},
        interrupted_retry_{loop, [this] { repeat_dump(); }, max_interrupted_delay},
        receive_retry_{loop, [this] { shared_from_this()->on_readable(); }, max_monitor_delay} {}
  Impl(const Impl &) = delete;
  Impl &operator=(const Impl &) = delete;

  base::SystemResult<void> read_everything(base::Duration timeout);
  void wait();
  void receive_backlog();
  void refresh();
  void stop_notifications();
  base::SystemResult<void> follow_routes();
  base::SystemResult<void> follow_settings() { return channel_.join({RTNLGRP_IPV4_NETCONF}); }
  bool knows_routes() const { return routes_read_; }

  LinkCache link_cache;
  RouteCache routes{keepalived_protocol};
  Counters counters;
  Observers<Change> observers;
  Observers<RouteChange> route_observers;
  Observers<base::InterfaceIndex> settings_observers;

 private:
  /// The phases of a dump, in order. Routes and rules are dumped only after follow_routes().
  enum class Phase : std::uint8_t { idle, links, addresses, routes, rules };

  bool receive_some();
  bool receive_one();
  void handle(Bytes datagram);
  void handle(const Message &message);
  bool is_answer(const Message &message) const;
  void handle_answer(const Message &message);
  void update_caches(const Message &message);
  void begin_full_dump();
  void end_full_dump();
  void end_incomplete_dump();
  void end_route_dump();
  void repeat_dump();
  void request_dump(Phase phase);
  void fail(int code);
  void limit_phase();
  void finish_phase();
  void on_lost_messages();
  void notify_observers();
  void on_readable();

  Channel channel_;
  base::Descriptor waiter_;
  boost::asio::steady_timer timer_;
  base::Retry dump_retry_;
  base::Retry interrupted_retry_;
  base::Retry receive_retry_;
  ReceiveBuffer buffer_ = ReceiveBuffer(notification_buffer_size);
  Changes changes_;
  RouteChanges route_changes_;
  std::set<base::InterfaceIndex> changed_settings_;
  bool follows_routes_ = false;
  bool dumps_routes_ = false;  // the running dump includes routes and rules
  bool routes_read_ = false;
  Phase phase_ = Phase::idle;
  std::uint32_t sequence_ = 0;
  bool dump_due_ = false;        // messages were lost, so another dump is due
  bool is_interrupted_ = false;  // links or addresses have changed during the running dump
  int incomplete_dumps_ = 0;     // since the last complete one, up to max_incomplete_dumps
  int error_ = 0;                // errno of the last dump
};

base::SystemResult<void> Monitor::Impl::read_everything(base::Duration timeout) {
  const auto deadline = base::Clock::now() + timeout;
  refresh();
  while (counters.dumps == 0 && incomplete_dumps_ < max_incomplete_dumps) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - base::Clock::now());
    if (left.count() <= 0) error_ = ETIMEDOUT;
    if (error_ != 0) return std::unexpected(base::SystemError{error_, "read links and addresses"});
    pollfd readable{channel_.fd().number(), POLLIN, 0};
    poll(&readable, 1, static_cast<int>(left.count()));
    receive_some();
  }
  changes_.clear();
  return {};
}

// The kernel refuses a second dump on a socket, so a running one is repeated after its end.
void Monitor::Impl::refresh() {
  dump_due_ = phase_ != Phase::idle;
  if (dump_due_) return;
  begin_full_dump();
  request_dump(Phase::links);
}

void Monitor::Impl::repeat_dump() {
  if (phase_ == Phase::idle) refresh();
}

void Monitor::Impl::begin_full_dump() {
  is_interrupted_ = false;
  dumps_routes_ = follows_routes_;
  link_cache.begin_dump();
  if (dumps_routes_) routes.begin_dump();
}

void Monitor::Impl::end_full_dump() {
  ++counters.dumps;
  error_ = 0;
  incomplete_dumps_ = 0;
  dump_retry_.reset();
  interrupted_retry_.reset();
  const auto first_change = changes_.size();
  link_cache.end_dump(changes_);
  if (!dumps_routes_) return;
  for (auto i = first_change; i < changes_.size(); ++i) routes.infer_removals(changes_[i], link_cache, route_changes_);
  end_route_dump();
}

// The routes and rules are complete unless messages were lost.
void Monitor::Impl::end_incomplete_dump() {
  incomplete_dumps_ = std::min(incomplete_dumps_ + 1, max_incomplete_dumps);
  if (incomplete_dumps_ < max_incomplete_dumps) dump_due_ = true;
  if (dump_due_) return;
  error_ = 0;
  dump_retry_.reset();
  if (dumps_routes_) end_route_dump();
  interrupted_retry_.schedule();
}

void Monitor::Impl::end_route_dump() {
  routes.end_dump(route_changes_);
  routes_read_ = true;
}

base::SystemResult<void> Monitor::Impl::follow_routes() {
  if (follows_routes_) return {};
  const auto filter = route_notification_filter(keepalived_protocol);
  if (auto attached = channel_.attach(filter); !attached) return attached;
  auto joined = channel_.join({RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE, RTNLGRP_IPV4_RULE, RTNLGRP_IPV6_RULE});
  if (!joined) return joined;
  follows_routes_ = true;
  refresh();
  return {};
}

void Monitor::Impl::stop_notifications() {
  channel_.leave({RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR, RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE,
                  RTNLGRP_IPV4_RULE, RTNLGRP_IPV6_RULE, RTNLGRP_IPV4_NETCONF});
  timer_.cancel();
  interrupted_retry_.reset();
  dump_retry_.reset();
  receive_retry_.reset();
  waiter_.cancel();
}

void Monitor::Impl::request_dump(Phase phase) {
  Batch batch;
  switch (phase) {
    case Phase::links: dump_links(batch); break;
    case Phase::addresses: dump_addresses(batch); break;
    case Phase::routes: dump_routes(batch, keepalived_protocol); break;
    case Phase::rules: dump_rules(batch); break;
    case Phase::idle: return;
  }
  batch.number(++sequence_);
  if (const auto sent = channel_.send(batch.bytes()); !sent) return fail(sent.error().code);
  phase_ = phase;
  limit_phase();
}

void Monitor::Impl::fail(int code) {
  error_ = code;
  phase_ = Phase::idle;
  timer_.cancel();
  dump_retry_.schedule();
}

void Monitor::Impl::limit_phase() {
  timer_.expires_after(dump_timeout);
  timer_.async_wait([weak = weak_from_this()](const boost::system::error_code &error) {
    const auto self = weak.lock();
    if (!self || error) return;
    self->phase_ = Phase::idle;
    self->refresh();
  });
}

void Monitor::Impl::finish_phase() {
  const auto last = dumps_routes_ ? Phase::rules : Phase::addresses;
  if (phase_ != last) return request_dump(static_cast<Phase>(std::to_underlying(phase_) + 1));
  phase_ = Phase::idle;
  timer_.cancel();
  if (dump_due_ || is_interrupted_) return end_incomplete_dump();
  end_full_dump();
}

bool Monitor::Impl::is_answer(const Message &message) const {
  return phase_ != Phase::idle && message.port == channel_.port() && message.sequence == sequence_;
}

void Monitor::Impl::handle_answer(const Message &message) {
  if ((message.flags & NLM_F_DUMP_INTR) != 0) {
    is_interrupted_ = true;
    dump_due_ = dump_due_ || phase_ > Phase::addresses;
  }
  if (message.type == NLMSG_DONE) {
    // A dump that a shortage has cut short must not count as complete: all that it lacks would seem to be removed.
    const auto code = code_of_done(message);
    if (is_transient(code)) return fail(code);
    return finish_phase();
  }
  if (message.type != NLMSG_ERROR) return;
  const auto ack = parse_ack(message);
  if (ack && ack->code != 0) fail(ack->code);
}

void Monitor::Impl::handle(const Message &message) {
  ++counters.messages;
  if (is_answer(message)) handle_answer(message);
  if (message.type == NLMSG_OVERRUN) on_lost_messages();
  if (const auto link = link_of_settings(message)) changed_settings_.insert(*link);
  update_caches(message);
}

void Monitor::Impl::update_caches(const Message &message) {
  const auto first_change = changes_.size();
  link_cache.apply(message, changes_);
  if (!follows_routes_) return;
  for (auto i = first_change; i < changes_.size(); ++i) routes.infer_removals(changes_[i], link_cache, route_changes_);
  routes.apply(message, route_changes_);
}

void Monitor::Impl::handle(Bytes datagram) {
  while (!datagram.empty()) {
    const auto message = take_message(datagram);
    if (!message) return on_lost_messages();
    handle(*message);
  }
}

void Monitor::Impl::on_lost_messages() {
  ++counters.overruns;
  changed_settings_.emplace();
  dump_due_ = true;
}

/// Returns whether more datagrams may be waiting.
bool Monitor::Impl::receive_one() {
  const auto received = channel_.receive(buffer_);
  if (received.arrival != Channel::Arrival::failed) receive_retry_.reset();
  switch (received.arrival) {
    case Channel::Arrival::nothing: return false;
    case Channel::Arrival::datagram: handle(received.datagram); return true;
    case Channel::Arrival::foreign: ++counters.foreign; return true;
    case Channel::Arrival::overrun:
    case Channel::Arrival::truncated: on_lost_messages(); return true;
    case Channel::Arrival::failed:
      error_ = received.error;
      dump_due_ = true;
      receive_retry_.schedule();
      return false;
  }
  return false;
}

/// Returns whether more datagrams may be waiting. A new dump starts only when the socket is empty, so that the receive
/// buffer has space for the replies.
bool Monitor::Impl::receive_some() {
  for (int i = 0; i < datagrams_per_turn; ++i) {
    if (receive_one()) continue;
    if (!dump_due_ || phase_ != Phase::idle || receive_retry_.is_failing()) return false;
    refresh();
    break;
  }
  return true;
}

void Monitor::Impl::notify_observers() {
  const auto changes = std::exchange(changes_, {});
  const auto route_changes = std::exchange(route_changes_, {});
  for (const auto &change : changes) observers.notify(change);
  for (const auto &change : route_changes) route_observers.notify(change);
  for (const auto link : std::exchange(changed_settings_, {})) settings_observers.notify(link);
}

// After a failed receive the socket stays readable, so waiting for it would be a busy loop.
void Monitor::Impl::on_readable() {
  receive_some();
  notify_observers();
  if (!receive_retry_.is_pending()) wait();
}

void Monitor::Impl::receive_backlog() {
  for (int turn = 0; turn < backlog_turns && receive_some(); ++turn) continue;
  on_readable();
}

void Monitor::Impl::wait() {
  waiter_.when_readable([this] { shared_from_this()->on_readable(); });
}

Monitor::Monitor(std::shared_ptr<Impl> impl) : impl_{std::move(impl)} {}
Monitor::Monitor(Monitor &&) noexcept = default;
Monitor &Monitor::operator=(Monitor &&) noexcept = default;
Monitor::~Monitor() = default;

base::SystemResult<Monitor> Monitor::open(boost::asio::io_context &loop, const Options &options) {
  auto channel = Channel::open(NETLINK_ROUTE, options.receive_buffer);
  if (!channel) return std::unexpected(channel.error());
  if (const auto joined = channel->join({RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR}); !joined)
    return std::unexpected(joined.error());
  auto impl = std::make_shared<Impl>(loop, std::move(*channel));
  if (const auto read = impl->read_everything(options.timeout); !read) return std::unexpected(read.error());
  impl->wait();
  return Monitor{std::move(impl)};
}

const LinkCache &Monitor::link_cache() const { return impl_->link_cache; }

Subscription Monitor::observe(Observer observer) { return impl_->observers.add(std::move(observer)); }

base::SystemResult<void> Monitor::follow_routes() { return impl_->follow_routes(); }

bool Monitor::knows_routes() const { return impl_->knows_routes(); }

const RouteCache &Monitor::routes() const { return impl_->routes; }

Subscription Monitor::observe_routes(RouteObserver observer) { return impl_->route_observers.add(std::move(observer)); }

base::SystemResult<void> Monitor::follow_settings() { return impl_->follow_settings(); }

Subscription Monitor::observe_settings(Observers<base::InterfaceIndex>::Observer observer) {
  return impl_->settings_observers.add(std::move(observer));
}

void Monitor::receive_backlog() { impl_->receive_backlog(); }
void Monitor::refresh() { impl_->refresh(); }
void Monitor::stop_notifications() { impl_->stop_notifications(); }

const Monitor::Counters &Monitor::counters() const { return impl_->counters; }

std::array<sock_filter, 9> route_notification_filter(std::uint8_t protocol) {
  return {
      load(BPF_H, type_at),
      jump(BPF_JEQ, as_loaded(RTM_DELROUTE), 3, 0),  // to 5
      jump(BPF_JEQ, as_loaded(RTM_NEWROUTE), 0, 5),  // or to 8
      load(BPF_H, flags_at),
      jump(BPF_JSET, as_loaded(NLM_F_MULTI | NLM_F_REPLACE), 3, 0),  // to 8
      load(BPF_B, protocol_at),                                      // 5
      jump(BPF_JEQ, protocol, 1, 0),                                 // to 8
      return_bytes(nothing),
      return_bytes(everything),  // 8
  };
}

}  // namespace sempervivum::netlink
