#include "daemon/snmp/snmp_value.hpp"

#include <chrono>

#include "base/text.hpp"
#include "vrrp/dump/dump_text.hpp"

namespace sempervivum::daemon {

Oid oid(std::string_view dotted) {
  Oid numbers;
  while (!dotted.empty()) numbers.push_back(base::leading_number<std::uint32_t>(base::take_field(dotted, '.')));
  return numbers;
}

Oid operator+(Oid left, const Oid &right) {
  left.append_range(right);
  return left;
}

std::int64_t address_type(base::Family family) { return family == base::Family::ipv4 ? 1 : 2; }

std::string address_bytes(const base::IpAddress &address) {
  const auto bytes = address.bytes();
  return {reinterpret_cast<const char *>(bytes.data()), bytes.size()};
}

Cell command_cell(const base::Command *command) {
  if (command == nullptr) return std::nullopt;
  return vrrp::dump_text(*command);
}

std::int64_t seconds(base::Duration duration) {
  return std::chrono::duration_cast<std::chrono::seconds>(duration).count();
}

std::int64_t microseconds(base::Duration duration) {
  return std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
}

std::int64_t centiseconds(base::Duration duration) {
  return std::chrono::duration_cast<base::Centiseconds>(duration).count();
}

}  // namespace sempervivum::daemon
