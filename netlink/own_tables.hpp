/// Owns a pair of nftables tables, one for each family: it names them, replaces them, and notices foreign changes.
///
/// The tables have the configured name unless the host or another running daemon has a table of that name. Then
/// "_sempervivum" is appended, and a number if that is taken too. A table is ours to replace if it has one of our sets
/// and our main chain, and no other chain. If another program has added its own parts to our table, only ours leave it.
///
/// Each rule has a FilterStamp, which nft(8) neither shows nor saves. It tells a running daemon's table from a leftover
/// or from a saved copy.
///
/// The watch reads the generation of the ruleset at an interval, and compares the tables only if that has changed. It
/// does not subscribe to notifications, because the kernel would then build one for each element that any program adds.
/// A rule that an operator adds to our tables is no difference.
///
/// Thread: that of the io_context. The calls to the kernel block.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "netlink/filter_contents.hpp"
#include "netlink/packet_filter.hpp"

namespace sempervivum::netlink {

/// The parts by which the tables of one purpose are recognised, including those of keepalived.
struct TableLayout {
  /// Every table has the first of them.
  std::span<const char *const> chains;
  bool (*is_own_set)(std::string_view name);
};

/// Returns whether OwnTables may have chosen `name` for the configured name.
bool is_table_name_for(std::string_view name, std::string_view configured);

class OwnTables {
 public:
  using Work = std::function<base::SystemResult<void>()>;
  struct Callbacks {
    /// Appends the requests that create the tables as they should be now. It appends none if no table is wanted.
    std::function<void(Batch &batch, const FilterTarget &target)> write;
    /// Is called from the event loop when another program has changed the tables. It must call replace().
    std::function<void()> restore;
    /// Runs `work` in the network namespace of the tables.
    std::function<base::SystemResult<void>(const Work &work)> in_namespace = [](const Work &work) { return work(); };
  };
  /// The names that belong to a configured one and have a table with our layout.
  struct Found {
    /// The tables of this daemon, and the leftovers of any.
    std::set<std::string> replaceable{};
    std::set<std::string> of_other_daemons{};
  };

  OwnTables(boost::asio::io_context &io, base::Log log, TableLayout layout, Callbacks callbacks);

  /// Names the daemon by one of its runtime files. A process that has the same file may replace our tables, as it does
  /// in a handover.
  void set_daemon(const std::string &runtime_file);
  /// Makes the next replace() also remove the tables that an earlier process has left for this configured name.
  void adopt(const std::string &configured) { configured_names_.insert(configured); }
  /// Like adopt(), but only for tables with this daemon's stamp. A table without one may be in use by a keepalived.
  void adopt_stamped(const std::string &configured);
  /// Removes our tables and adds those that `write` describes, in one transaction. Then it watches them. Without
  /// a name it only removes.
  base::SystemResult<void> replace(const std::optional<std::string> &configured);
  /// Commits a change of the sets, which `write` appends. Does nothing if there are no tables.
  base::SystemResult<void> change(const std::function<void(Batch &batch, const FilterTarget &target)> &write);
  /// Returns whether the last replace() has made tables, and they are known to be as `write` describes them.
  bool are_intact();
  /// Returns whether tables of ours may exist.
  bool may_exist() const { return !configured_names_.empty(); }
  /// The default is one second. A new interval applies from the next replace() on.
  void set_watch_interval(base::Duration interval) { watch_interval_ = interval; }
  void stop_watch();

  /// Fails only with transient errors, or if the namespace cannot be entered.
  base::SystemResult<Found> find(const std::string &configured);
  /// It is in the right network namespace after find().
  FilterSocket &socket() { return socket_; }

 private:
  enum class Owner : std::uint8_t { host, other_daemon, us, us_and_host };
  enum class Condition : std::uint8_t { intact, changed, with_successor };
  struct Examined {
    FilterTableKey key;
    FilterContents contents;
    Owner owner = Owner::host;
  };

  base::SystemResult<void> open();
  base::SystemResult<std::vector<Examined>> examine(const std::set<std::string> &configured);
  base::SystemResult<void> read_layout(const FilterTableKey &key, FilterRuleset &ruleset);
  base::SystemResult<Owner> owner_of(const FilterContents &contents);
  base::SystemResult<bool> is_running(const FilterStamp &stamp);
  std::string free_name(const std::string &configured, std::span<const Examined> tables) const;
  base::SystemResult<void> commit_replacement(const std::optional<std::string> &configured);
  void remove_unused_parts(const Examined &shared);
  void start_watch(const std::string &configured, const FilterTarget &target);
  base::SystemResult<Condition> compare();
  base::SystemResult<Condition> compare(const FilterTableKey &key, const FilterContents &wanted);
  void watch();

  base::Log log_;
  TableLayout layout_;
  Callbacks callbacks_;
  FilterSocket socket_;
  /// Its name is that of the latest tables.
  FilterTarget target_;
  /// The configured names for which tables may exist, also because the reply to a transaction was lost.
  std::set<std::string> configured_names_;
  /// Until a replace() has succeeded, it removes only the tables that have this daemon's stamp.
  bool needs_own_stamp_ = false;
  /// The last replace() has succeeded, and has made a table.
  bool is_installed_ = false;
  /// The latest generation of the ruleset in which the tables were intact.
  std::optional<std::uint32_t> generation_;
  base::Duration watch_interval_ = std::chrono::seconds{1};
  boost::asio::steady_timer watch_timer_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::netlink
