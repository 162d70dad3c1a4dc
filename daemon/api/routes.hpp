/// The HTTP paths of status.sock and their handlers. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "daemon/api/http_server.hpp"
#include "daemon/api/page.hpp"

namespace sempervivum::daemon {

inline constexpr std::string_view status_path = "/v1/status";
/// The status server answers this path itself, because the reply may be a stream.
inline constexpr std::string_view events_path = "/v1/events";
/// The dump that SIGJSON writes, without the arguments of commands.
inline constexpr std::string_view json_dump_path = "/keepalived.json";

struct Route {
  /// A path that ends in '/' is followed by a name.
  std::string_view path;
  /// `page` comes from status_page(), and `name` is the text after the path.
  HttpAnswer (*answer)(const StatusPage &page, std::string_view name);
  /// Whether `keepalivedctl metrics --listen` also serves it over TCP.
  bool over_tcp = false;
};

/// Returns the route of a request's target, ignoring the query, or null.
const Route *find_route(std::string_view target);

HttpAnswer answer(const StatusPage &page, std::string_view target);

/// Summarises the page in one line: "WARNING, chk_haproxy fails, and 2 more".
std::string headline(const StatusPage &page);

/// `wanted` is an address with or without a prefix length.
bool has_address(const vrrp::InstanceStatus &instance, std::string_view wanted);

/// Returns the state of the instance, sync group or VIP (with or without a prefix length) that `name` names, if any.
std::optional<vrrp::State> state_of(const StatusPage &page, std::string_view name);

}  // namespace sempervivum::daemon
