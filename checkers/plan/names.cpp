#include "checkers/plan/names.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/format.hpp"

namespace sempervivum::checkers {

std::string_view protocol_name(std::optional<parser::Protocol> protocol) {
  constexpr std::array<std::string_view, 3> words{"tcp", "udp", "sctp"};
  return protocol ? words[std::to_underlying(*protocol)] : "none";
}

std::string address_name(const base::IpAddress &address, std::optional<parser::Protocol> protocol, std::uint16_t port) {
  return base::format("[{}]:{}:{}", address.to_string(), protocol_name(protocol), port);
}

std::string service_name(const parser::Service &service, std::optional<parser::Protocol> protocol) {
  switch (service.kind) {
    case parser::Service::Kind::fwmark: return base::format("FWM {}", service.fwmark);
    case parser::Service::Kind::group: return base::format("[{}]:{}", service.group, service.port.value_or(0));
    case parser::Service::Kind::address: break;
  }
  return address_name(service.address, protocol, service.port.value_or(0));
}

}  // namespace sempervivum::checkers
