/// What the VRRP process needs from files other than the configuration: the keys of auth_hmac, and the names that
/// routes and rules use.
///
/// The process that reads the configuration reads these too, so that a file system that hangs delays no advert.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "netlink/iproute_names.hpp"
#include "parser/model/hmac_keys.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

struct HostFiles {
  parser::KeyFiles keys;
  netlink::IprouteNames route_names;

  /// The bytes contain the keys, so they must not be logged.
  std::string serialise() const;
  /// Returns nothing if the bytes are damaged.
  static std::optional<HostFiles> deserialise(std::string_view bytes);
};

/// Reads the names that iproute2 and protocols(5) define, but only if the configuration has routes or rules.
netlink::IprouteNames read_route_names(const parser::Config &config);

}  // namespace sempervivum::daemon
