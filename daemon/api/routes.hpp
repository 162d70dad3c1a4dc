/// What can be asked over status.sock, and what each path answers. Pure.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "daemon/api/http_server.hpp"
#include "daemon/api/page.hpp"

namespace sempervivum::daemon {

struct Route {
  /// One that ends in '/' takes a name behind it.
  std::string_view path;
  std::string_view what;
  /// `page`: status_page(). `name`: what stands behind the path.
  HttpAnswer (*answer)(const StatusPage &page, std::string_view name);
  /// Also over TCP, by `keepalivedctl metrics --listen`.
  bool abroad = false;
};

std::span<const Route> routes();

/// The route for a request's target, without its query; null if there is none.
const Route *find_route(std::string_view target);

HttpAnswer answer(const StatusPage &page, std::string_view target);

/// "WARNING, chk_haproxy fails, and 2 more": `page` in a few words.
std::string headline(const StatusPage &page);

/// `wanted` with its prefix or without.
bool has_address(const vrrp::InstanceStatus &instance, std::string_view wanted);

/// The state of an instance or sync group, or of the one that has the address `name`, with
/// its prefix or without. Empty if there is none.
std::optional<vrrp::State> state_of(const StatusPage &page, std::string_view name);

}  // namespace sempervivum::daemon
