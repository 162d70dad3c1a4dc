/// A cluster small enough for an exhaustive search.
///
/// It has two or three nodes, each a sync group of up to three virtual routers. Packets may be lost and reordered but
/// have no delay: the clock advances only when none is in flight. At any moment a node may crash, restart, change its
/// priority, or gain or lose a fault; Setup limits how often. A Model is a value: moves() lists what can happen next,
/// and apply() performs one move.
///
/// After every move these invariants must hold, or apply() throws Violation:
///   * all members of a node are in the same state;
///   * exactly the masters hold the VIPs;
///   * a master that received an advert from a better one is no longer master, or has its timer to decide after a
///   stall;
///   * with no packet in flight, two nodes are both master only if a packet between them was lost, or one of them
///     stalled, since they were last not both master;
///   * a master that stalled for longer than its peers' timeout does not advertise once it has received an advert,
///     unless it is the address owner;
///   * with timer_expired_backup it sends nothing until it has been backup or has listened as long as a backup, and any
///     advert makes it backup;
///   * no timer, however late, makes a master release its VIPs unless it has received an advert since it sent its own,
///     or with timer_expired_backup unless it knows a peer.
/// At the end of a run, settle() lets time pass without failures. Then there must be exactly one master, and no other
/// node may have a higher priority.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "vrrp/router/sync_group.hpp"

namespace sempervivum::sim {

/// An injected defect, to show that the model detects it.
enum class Defect : std::uint8_t {
  none,
  ignores_higher,    // a master ignores adverts of higher priority
  ungrouped,         // the members of a group do not wait for one another
  ignores_stall,     // does not check the clock after a stall
  never_takes_over,  // a backup imagines an advert whenever its timer expires
  yields_alone,      // a stalled master wrongly assumes that it has a peer
};

struct Setup {
  std::string name;
  std::size_t nodes = 2;
  /// Virtual routers in each node's sync group.
  std::size_t members = 1;
  std::array<std::uint8_t, 3> priorities{};
  /// The budgets for packet losses, crashes and restarts, changes of priority or fault, and stalls.
  unsigned losses = 0;
  unsigned crashes = 0;
  unsigned changes = 0;
  unsigned stalls = 0;
  /// Moves in a run.
  unsigned depth = 0;
  bool timer_expired_backup = false;
};

enum class MoveKind : std::uint8_t { deliver, lose, expire, crash, restart, lower, raise, fault, clear, stall, wake };

struct Move {
  MoveKind kind;
  /// For deliver and lose, the index of a packet in flight; otherwise a node.
  std::size_t which = 0;
  std::size_t member = 0;
  vrrp::Timer timer = vrrp::Timer::advert;
};
std::string to_string(const Move &move);

class Model {
 public:
  Model(const Setup &setup, Defect flaw);

  std::vector<Move> moves() const;
  void apply(const Move &move);
  /// Equal for two models exactly if they have the same possible futures, stalls excepted.
  std::uint64_t key() const;
  void settle();
  /// How often any virtual router has become master.
  unsigned elections() const { return elections_; }

 private:
  static constexpr std::size_t max_nodes = 3;
  static constexpr std::size_t max_members = 3;

  struct Packet {
    std::size_t from;
    std::size_t to;
    std::size_t member;
    std::uint8_t priority;

    auto operator<=>(const Packet &) const = default;
  };
  struct Node {
    /// Empty while the node is down.
    std::vector<vrrp::Router> routers;
    std::array<bool, max_members> has_addresses{};
    std::array<bool, max_members> faulted{};
    /// When each member last sent an advert, and until when it must not send one.
    std::array<base::Instant, max_members> last_sent{};
    std::array<std::optional<base::Instant>, max_members> listens_until{};
    /// The last advert that it received did not have priority 0.
    std::array<bool, max_members> knows_peer{};
    /// It has received an advert with another priority than 0 since it sent its own.
    std::array<bool, max_members> has_heard_peer{};
    vrrp::State group = vrrp::State::init;
    bool lowered = false;
    /// Whether its process is stalled, and the packets that arrived meanwhile.
    bool stalled = false;
    std::vector<Packet> backlog;

    bool is_up() const { return !routers.empty(); }
    bool is_running() const { return is_up() && !stalled; }
  };

  void add_packet_moves(std::vector<Move> &moves) const;
  void add_timer_moves(std::vector<Move> &moves) const;
  void add_node_moves(std::vector<Move> &moves) const;
  base::Instant next_deadline() const;

  template <class Input>
  void drive(std::size_t node, Input input);
  void on_effect(std::size_t node, std::size_t member, const vrrp::Effect &effect);
  void boot(std::size_t node);
  void expire(const Move &move);
  void fire(const Move &move);
  void inject_false_peer(const Move &move);
  Packet take(std::size_t at);
  void deliver(const Packet &packet);
  void record_advert(const Packet &packet);
  void lose(const Packet &packet);
  void set_priority(std::size_t node, bool lowered);
  void set_fault(std::size_t node, std::size_t member, bool faulted);
  void add_changes(std::size_t node, std::vector<Move> &moves) const;
  void wake(std::size_t node);
  std::uint8_t priority_of(std::size_t node) const;
  bool is_master(std::size_t node) const;
  bool is_overdue(std::size_t node, std::size_t member) const;
  bool is_owner(std::size_t node) const { return setup_->priorities[node] == base::owner_priority.value(); }
  void check_advert(std::size_t node, std::size_t member) const;
  bool may_give_up(std::size_t node) const;
  bool may_serve(std::size_t node) const;

  void check();
  void check_node(Node &node) const;
  void check_pairs();
  void check_settled() const;

  const Setup *setup_;
  Defect defect_;
  std::vector<Node> nodes_;
  std::vector<Packet> in_flight_;
  base::Instant now_{};
  unsigned losses_;
  unsigned crashes_;
  unsigned changes_;
  unsigned stalls_;
  unsigned elections_ = 0;
  /// Whether a packet between two nodes was lost, or one of them was not scheduled,
  /// since they were not both master.
  std::array<std::array<bool, max_nodes>, max_nodes> lost_{};
};

}  // namespace sempervivum::sim
