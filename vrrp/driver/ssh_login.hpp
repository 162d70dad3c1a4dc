/// The TCP connection of the ssh login from which an operator gives a command. Pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/address.hpp"

namespace sempervivum::vrrp {

struct SshLogin {
  base::IpAddress client;
  std::uint16_t client_port = 0;
  base::IpAddress server;
  std::uint16_t server_port = 0;

  bool operator==(const SshLogin &) const = default;
};

/// Reads values of the variable SSH_CONNECTION, such as "10.0.0.9 50112 10.0.0.100 22", with commas between them.
/// Malformed ones are skipped.
std::vector<SshLogin> parse_ssh_logins(std::string_view list);

}  // namespace sempervivum::vrrp
