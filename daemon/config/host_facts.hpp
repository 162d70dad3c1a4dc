/// Looks up the interfaces, addresses, names and scripts of this host for --check.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/fd.hpp"
#include "daemon/host/system_view.hpp"
#include "netlink/iproute_names.hpp"
#include "netlink/local_routes.hpp"
#include "parser/check/checks.hpp"

namespace sempervivum::daemon {

class ThisHost final : public parser::HostFacts {
 public:
  /// Interfaces and addresses are looked up in the current network namespace.
  /// `names` replace those of iproute2's files.
  explicit ThisHost(std::optional<netlink::IprouteNames> names = {});

  bool is_built_with(parser::Feature feature) const override;
  bool user_exists(const std::string &name) const override;
  bool group_exists(const std::string &name) const override;
  bool routing_name_exists(const parser::FileSettings &files, parser::RoutingNameKind kind,
                           std::string_view text) const override;
  std::string routing_names_error(const parser::FileSettings &files, parser::RoutingNameKind kind) const override;
  bool namespace_exists(const std::string &name) const override;
  const parser::HostFacts *within(const std::string &net_namespace) const override;
  bool interface_exists(const std::string &name) const override;
  std::string primary_interface_name(const std::string &name) const override;
  bool is_virtual_link(const std::string &name) const override;
  std::optional<parser::LinkFacts> link(const std::string &name) const override;
  parser::PathKind path_kind(const std::string &path) const override;
  parser::FifoObstacle fifo_obstacle(const parser::NotifyFifo &fifo, const parser::GlobalDefs &global) const override;
  unsigned cpu_count() const override;
  bool allows_nonlocal_bind(base::Family family) const override;
  bool has_address(const base::IpAddress &address) const override;
  std::vector<base::IpAddress> addresses_of(const std::string &interface) const override;
  bool is_local(const base::IpAddress &address) const override;
  parser::ScriptFacts script(const parser::Command &command, const parser::Identity *run_as,
                             const parser::GlobalDefs &global) const override;

 private:
  const netlink::IprouteNames &routing_names(const parser::FileSettings &files) const;
  /// Returns the primary name of the interface that the kernel finds under `name`, or an empty string.
  std::string name_in_kernel(const std::string &name) const;
  /// Returns the name of the interface's driver, or an empty string if it is unknown.
  std::string driver_of(const std::string &name) const;
  std::optional<parser::LinkFacts> read_link(const std::string &name) const;

  ThisSystem system_;
  /// Read on first use by a route or rule.
  mutable std::optional<netlink::IprouteNames> names_;
  /// The socket for ioctls. It stays in the network namespace in which it was opened.
  base::UniqueFd socket_;
  /// Each address with the name of its interface. Read on first use.
  mutable std::optional<std::multimap<base::IpAddress, std::string>> addresses_;
  /// Each is read on first use, because hundreds of instances may share an interface.
  mutable std::map<std::string, std::optional<parser::LinkFacts>> links_;
  mutable netlink::LocalRoutes local_routes_;
  mutable std::unique_ptr<ThisHost> within_;
};

}  // namespace sempervivum::daemon
