#include "daemon/config/host_files.hpp"

#include <netdb.h>

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/options/runtime_paths.hpp"

namespace sempervivum::daemon {
namespace {

using base::routing_name_kinds;
using base::RoutingNameKind;

void learn_ip_protocols(const std::vector<parser::Rule> &rules, netlink::IprouteNames &names) {
  for (const auto &rule : rules)
    if (const auto *entry = rule.ipproto ? getprotobyname(rule.ipproto->c_str()) : nullptr)
      names.learn(RoutingNameKind::ip_protocol, base::format("{} {}", entry->p_proto, *rule.ipproto));
}

}  // namespace

netlink::IprouteNames read_route_names(const parser::Config &config) {
  const auto has_lines = [](const parser::VrrpInstance &instance) {
    return !instance.virtual_routes.empty() || !instance.virtual_rules.empty();
  };
  if (config.static_routes.empty() && config.static_rules.empty() && std::ranges::none_of(config.instances, has_lines))
    return {};
  auto names = netlink::IprouteNames::read(iproute_directories(config.global.files));
  learn_ip_protocols(config.static_rules, names);
  for (const auto &instance : config.instances) learn_ip_protocols(instance.virtual_rules, names);
  return names;
}

// The names of each kind are followed by the read error of each kind.
std::string HostFiles::serialise() const {
  std::vector<std::string> names(2 * routing_name_kinds);
  for (std::size_t kind = 0; kind < routing_name_kinds; ++kind) {
    names[kind] = route_names.to_text(static_cast<RoutingNameKind>(kind));
    names[routing_name_kinds + kind] = route_names.read_error(static_cast<RoutingNameKind>(kind));
  }
  ByteWriter out;
  out.put(names);
  for (const auto &[path, file] : keys) out.put(path, file.content, file.failure, std::uint32_t{file.is_shared});
  return out.take();
}

std::optional<HostFiles> HostFiles::deserialise(std::string_view bytes) {
  ByteReader in{bytes};
  HostFiles files;
  std::vector<std::string> names;
  if (!in.read(names) || names.size() != 2 * routing_name_kinds) return std::nullopt;
  for (std::size_t kind = 0; kind < routing_name_kinds; ++kind) {
    files.route_names.learn(static_cast<RoutingNameKind>(kind), names[kind]);
    files.route_names.add_read_error(static_cast<RoutingNameKind>(kind), names[routing_name_kinds + kind]);
  }
  while (!in.at_end()) {
    std::string path;
    parser::KeyFile file;
    std::uint32_t is_shared = 0;
    if (!in.read(path, file.content, file.failure, is_shared)) return std::nullopt;
    file.is_shared = is_shared != 0;
    files.keys.emplace(std::move(path), std::move(file));
  }
  return files;
}

}  // namespace sempervivum::daemon
