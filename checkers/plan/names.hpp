/// The names of services and servers in logs, FIFOs and mails, in keepalived's format.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/address.hpp"
#include "parser/model/checker.hpp"

namespace sempervivum::checkers {

/// "tcp", "udp", "sctp"; "none" where there is no protocol.
std::string_view protocol_name(std::optional<parser::Protocol> protocol);

/// "[192.0.2.1]:tcp:80"
std::string address_name(const base::IpAddress &address, std::optional<parser::Protocol> protocol, std::uint16_t port);

/// The name of a virtual server. `protocol` is unset for firewall marks.
std::string service_name(const parser::Service &service, std::optional<parser::Protocol> protocol);

}  // namespace sempervivum::checkers
