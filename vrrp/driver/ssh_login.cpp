#include "vrrp/driver/ssh_login.hpp"

#include <optional>

#include "base/text.hpp"

namespace sempervivum::vrrp {
namespace {

/// A link-local address is followed by its zone.
std::optional<base::IpAddress> take_login_address(std::string_view &text) {
  const auto field = base::take_field(text, ' ');
  return base::IpAddress::parse(field.substr(0, field.find('%')));
}

}  // namespace

std::vector<SshLogin> parse_ssh_logins(std::string_view list) {
  std::vector<SshLogin> logins;
  while (!list.empty()) {
    auto text = base::take_field(list, ',');
    const auto client = take_login_address(text);
    const auto client_port = base::parse_number<std::uint16_t>(base::take_field(text, ' '));
    const auto server = take_login_address(text);
    const auto server_port = base::parse_number<std::uint16_t>(text);
    if (client && client_port && server && server_port)
      logins.push_back({*client, *client_port, *server, *server_port});
  }
  return logins;
}

}  // namespace sempervivum::vrrp
