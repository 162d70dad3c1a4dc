/// What operators want of instances while they run: another router is to be master, or this one
/// takes no part (`keepalivedctl failover`, `maintenance`).
///
/// A master makes room (protocol/router_reserve.cpp), a sync group as a whole, and only when
/// another router is there does the order stand (protocol/standing_orders.hpp). Each order is
/// answered when it is known of every instance how that ended.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "event/once_per_turn.hpp"
#include "event/timers.hpp"
#include "vrrp/instance.hpp"
#include "vrrp/protocol/standing_orders.hpp"

namespace sempervivum::vrrp {

struct Order {
  enum class Kind : std::uint8_t { failover, back, maintenance, end_maintenance };
  Kind kind = Kind::failover;
  /// Of instances and sync groups; empty: all.
  std::vector<std::string> names;
  /// Also if nobody takes over.
  bool forced = false;
  std::string by;
  /// When maintenance ends, in seconds since 1970; 0: when somebody says so.
  double until = 0;
};

struct Outcome {
  std::string instance;
  bool done = false;
  /// "10.0.0.8 is master now (90), after 0.65 s"
  std::string text;
};

class Orders {
 public:
  using Instances = std::span<const std::unique_ptr<Instance>>;
  struct Site {
    boost::asio::io_context &io;
    event::Timers &timers;
    std::function<Instances()> instances;
    /// Whether an instance is in maintenance has changed.
    std::function<void(Instance &instance, base::Instant now)> refresh;
    /// What stands now, to be remembered.
    std::function<void(const StandingOrders &orders)> keep;
  };
  using Done = std::function<void(const std::vector<Outcome> &outcomes)>;

  explicit Orders(Site site);

  const StandingOrders &standing() const { return standing_; }
  /// From an earlier life; before instances get ready.
  void recall(StandingOrders orders);
  /// Before they start, or when they have been resumed: a reserve is one again.
  void recall_reserves();

  /// The first name that nobody has.
  std::optional<std::string> unknown(const Order &order) const;
  void obey(Order order, Done done);
  /// Something has been decided: perhaps what an order waits for.
  void note_decision();
  /// A reload has removed it.
  void forget(std::string_view instance);
  void retain();
  /// Whoever makes room stays master.
  void call_off(base::Instant now);

 private:
  struct Waiting {
    std::string instance;
    bool was_master = false;
    bool told = false;
  };
  struct Pending {
    Order order;
    Done done;
    base::Instant begun;
    std::vector<Waiting> instances;
    std::vector<Outcome> outcomes;
  };

  Instance *find(std::string_view name) const;
  std::vector<Instance *> chosen(const Order &order) const;
  void begin(Pending &pending, Instance &instance, base::Instant now);
  void call_back(Pending &pending, Instance &instance, base::Instant now);
  void end_maintenance(Pending &pending, base::Instant now);
  void look();
  bool look_at(Pending &pending, base::Instant now);
  void conclude(Pending &pending, Waiting &waiting, const Instance &instance, base::Instant now);
  void follow_reserves();
  void changed(base::Instant now);
  void arm_for_next_end();
  void expire(base::Instant now);

  Site site_;
  StandingOrders standing_;
  /// As it was told last.
  StandingOrders kept_;
  std::vector<Pending> pending_;
  event::Alarm end_;
  event::OncePerTurn look_soon_{site_.io, [this] { look(); }};
};

}  // namespace sempervivum::vrrp
