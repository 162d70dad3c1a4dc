#include "parser/model/model.hpp"

#include <algorithm>

namespace sempervivum::parser {

namespace {

template <class Object>
const Object *find_named(const std::vector<Object> &objects, std::string_view name) {
  const auto found = std::ranges::find(objects, name, &Object::name);
  return found == objects.end() ? nullptr : &*found;
}

}  // namespace

bool has_too_many_addresses(std::span<const GroupEntry> entries) {
  const auto low_bits = [](const base::IpAddress &address) {
    const auto bytes = address.bytes().last(max_range_bits / 8);
    return std::to_integer<std::size_t>(bytes[0]) << 8U | std::to_integer<std::size_t>(bytes[1]);
  };
  std::size_t count = 0;
  for (const auto &entry : entries) {
    if (entry.kind == Service::Kind::fwmark) continue;
    const bool is_whole =
        base::same_prefix(entry.first, entry.last, base::full_prefix(entry.first.family()) - max_range_bits);
    count += is_whole ? low_bits(entry.last) - low_bits(entry.first) + 1 : std::size_t{1} << max_range_bits;
  }
  return count > max_group_addresses;
}

const Script *find_script(const Config &config, std::string_view name) { return find_named(config.scripts, name); }

const VrrpInstance *find_instance(const Config &config, std::string_view name) {
  return find_named(config.instances, name);
}

std::vector<const VirtualAddress *> all_addresses(const VrrpInstance &instance) {
  std::vector<const VirtualAddress *> all;
  all.reserve(instance.virtual_ipaddress.size() + instance.virtual_ipaddress_excluded.size());
  for (const auto *addresses : {&instance.virtual_ipaddress, &instance.virtual_ipaddress_excluded})
    for (const auto &address : *addresses) all.push_back(&address);
  return all;
}

}  // namespace sempervivum::parser
