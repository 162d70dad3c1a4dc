/// nftables_ipvs: owns the nftables tables that mark the packets of groups, and adapts the checkers' plan to them.
///
/// The tables are replaced in one transaction at a start and a reload, and when another program has changed them
/// (netlink/own_tables.hpp). A failure is repeated until it succeeds. Only if the kernel refuses the first tables, as
/// one without nf_tables does, the groups keep a service for each entry until the next reload.
///
/// Thread: that of the io_context. The calls to the kernel block.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "checkers/plan/group_marks.hpp"
#include "netlink/own_tables.hpp"

namespace sempervivum::daemon {

class GroupMarker {
 public:
  /// `on_refused` is called from the event loop if the kernel refuses the tables after a plan with marks was returned.
  GroupMarker(boost::asio::io_context &io, base::Log log, std::function<void()> on_refused);

  /// Like reload(), but first looks for the tables of an earlier process, whose marks stay in use. `pid_path` tells
  /// this daemon's tables from those of another.
  std::optional<checkers::Plan> start(const parser::Config &config, checkers::Plan plan, const std::string &pid_path);
  /// Installs the rules for a result of make_plan(), and returns the plan to run, or nothing if they are refused.
  std::optional<checkers::Plan> reload(const parser::Config &config, checkers::Plan plan);
  /// Returns, once, the IPVS services for the marks of an earlier process.
  std::set<netlink::IpvsServiceKey> take_former_services() { return std::exchange(former_services_, {}); }

  /// Leaves the tables as they are from now on.
  void halt();
  /// Removes the tables, and then calls `done`, at once or from the event loop.
  void remove(std::function<void()> done);

  bool has_marks() const { return !rules_.marks.empty(); }
  /// Adds the failure that is being retried, or the refusal.
  void add_problems(base::Problems &problems) const;

 private:
  /// What is needed to look for the tables of an earlier process.
  struct Search {
    std::string table;
    /// The addresses that we serve. Without marks of our own, a table is ours only if it marks one of them.
    std::vector<netlink::DestinationRange> addresses{};
    std::optional<netlink::DestinationMarks> found{};
    /// The marks of other running daemons, which ours must not repeat.
    netlink::DestinationMarks of_others{};
  };

  base::SystemResult<void> in_ipvs_namespace(const netlink::OwnTables::Work &work) const;
  base::SystemResult<void> read_former();
  base::SystemResult<void> find_former();
  base::SystemResult<void> commit();
  /// Returns false if the groups must do without marks.
  [[nodiscard]] bool install();
  void repeat();

  base::Log log_;
  std::function<void()> on_refused_;
  std::function<void()> on_removed_;
  std::optional<std::string> ipvs_namespace_;
  netlink::OwnTables tables_;
  checkers::GroupMarks marks_;
  netlink::MarkRules rules_;
  /// Set until the kernel has answered.
  std::optional<Search> search_;
  std::set<netlink::IpvsServiceKey> former_services_;
  /// The kernel has accepted tables of this process.
  bool has_worked_ = false;
  std::string failure_;
  base::Retry retry_;
};

}  // namespace sempervivum::daemon
