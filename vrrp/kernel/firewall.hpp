/// The packet filter as the plan wants it, kept by a thread of its own.
///
/// Only the latest wish counts: what has not been begun when another comes is never
/// done. Destruction waits until the last one is.
///
/// Thread: the protocol thread; nothing here waits but the destructor.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <string>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "event/once_per_turn.hpp"
#include "event/worker.hpp"
#include "netlink/monitor.hpp"
#include "vrrp/plan/firewall_plan.hpp"

namespace sempervivum::vrrp {

class Firewall {
 public:
  Firewall(boost::asio::io_context &io, const netlink::Monitor &monitor, base::Log log);

  void want(FirewallPlan plan);
  /// Calls `then` when the filter is as wanted or has been refused, at once if it is, and
  /// after a second whatever it does; instead of what an earlier call gave. Without virtual
  /// MACs nobody has to wait.
  void when_settled(std::function<void()> then);
  /// To be told of every change: rules name interfaces by their indices.
  void note(const netlink::Change &change);
  /// Removes our tables.
  void release();

 private:
  void apply();
  void order(std::string commands, FirewallPlan plan);
  void finish(std::uint64_t number, const std::string &error);
  bool is_settled() const { return !apply_anew_.is_asked() && finished_ == ordered_; }
  void go_on();

  boost::asio::io_context &io_;
  const netlink::Monitor &monitor_;
  base::Log log_;
  FirewallPlan plan_;
  /// Another name that its tables had.
  std::string former_;
  /// What the filter has been told last.
  std::string commands_;
  /// Orders so far, and the last that is done.
  std::uint64_t ordered_ = 0;
  std::uint64_t finished_ = 0;
  std::function<void()> then_;
  boost::asio::steady_timer limit_;
  event::OncePerTurn apply_anew_;
  base::Lifeline lifeline_;
  /// Goes first: its thread asks the lifeline.
  event::Worker worker_;
};

}  // namespace sempervivum::vrrp
