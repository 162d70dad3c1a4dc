#include "daemon/config/default_config.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <vector>

#include "base/denial.hpp"
#include "base/format.hpp"
#include "base/whole_file.hpp"
#include "daemon/options/install_paths.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "parser/load.hpp"

namespace sempervivum::daemon {
namespace {

/// The sample has less than 4 KiB.
constexpr std::size_t max_sample_size = 16U << 10U;

/// The sample's text differs between releases and distributions, but its addresses do not.
bool is_sample_instance(const parser::VrrpInstance &instance) {
  std::vector<std::string> vips;
  for (const auto *vip : all_addresses(instance)) vips.push_back(vip->prefix.address.to_string());
  return vips == std::vector<std::string>{"192.168.200.16", "192.168.200.17", "192.168.200.18"} &&
         instance.name == "VI_1" && instance.interface == "eth0" && instance.virtual_router_id == base::Vrid{51} &&
         instance.priority == base::Priority{100} && instance.unicast_peer.empty() && instance.virtual_routes.empty() &&
         instance.notify == parser::NotifyScripts{} &&
         (!instance.authentication || instance.authentication->password == "1111");
}

bool is_sample_service(const parser::VirtualServer &server) {
  const auto address = server.service.address.to_string();
  const auto is_sample_server = [](const parser::RealServer &real) {
    const auto own = real.service.address.to_string();
    return own.starts_with("192.168.200.") || own == "192.168.201.100";
  };
  return (address == "192.168.200.100" || address == "10.10.10.2" || address == "10.10.10.3") &&
         std::ranges::all_of(server.real_server, is_sample_server);
}

/// A file that cannot be read may be the site's, and the attempt to load it reports the cause.
ConfigCandidate examine_existing_file(const std::string &path) {
  const auto text = base::read_start(path, max_sample_size);
  return text && is_keepalived_sample(*text) ? ConfigCandidate::sample : ConfigCandidate::site;
}

/// Names the files that are ignored, unless they are links to the chosen one.
std::string ignored_files_warning(const std::string &chosen, std::span<const std::string> existing) {
  std::vector<std::string> ignored;
  for (const auto &path : existing) {
    std::error_code unknown;
    if (path == chosen || std::filesystem::equivalent(chosen, path, unknown)) continue;
    const bool is_sample = examine_existing_file(path) == ConfigCandidate::sample;
    ignored.push_back(is_sample ? path + " (keepalived's unedited sample)" : path);
  }
  return ignored.empty() ? "" : base::format("Reading {} and ignoring {}", chosen, base::join(ignored, " and "));
}

}  // namespace

bool is_keepalived_sample(std::string_view text) {
  if (text.size() >= max_sample_size || text.contains("include")) return false;
  parser::LoadOptions options;
  options.source.file = "sample";
  options.known = true;
  parser::MemoryFiles files{{{options.source.file, std::string{text}}}};
  const auto config = parser::load(options, files).config;
  parser::Config sample_blocks;
  sample_blocks.global = config.global;
  sample_blocks.instances = config.instances;
  sample_blocks.virtual_servers = config.virtual_servers;
  return config == sample_blocks && config.global.router_id == "LVS_DEVEL" && config.instances.size() == 1 &&
         is_sample_instance(config.instances.front()) && std::ranges::all_of(config.virtual_servers, is_sample_service);
}

std::optional<std::string> choose_config_file(std::span<const std::string> paths,
                                              const std::function<ConfigCandidate(const std::string &)> &examine) {
  std::optional<std::string> sample;
  for (const auto &path : paths) {
    const auto candidate = examine(path);
    if (candidate == ConfigCandidate::site) return path;
    if (candidate == ConfigCandidate::sample && !sample) sample = path;
  }
  return sample;
}

std::vector<std::string> own_default_files() {
  std::error_code unknown;
  return default_config_files(std::filesystem::read_symlink("/proc/self/exe", unknown).native());
}

DefaultConfig find_default_config(const std::string &program) {
  std::error_code error;
  std::vector<std::string> existing;
  std::optional<std::string> denied;
  for (const auto &path : program.empty() ? own_default_files() : default_config_files(program)) {
    if (std::filesystem::exists(path, error)) existing.push_back(path);
    if (!denied && base::is_denial(error.value())) denied = path;
  }
  // The attempt to read the file reports the denial.
  if (existing.empty()) return {denied.value_or(default_config_file), {}};
  if (existing.size() == 1) return {existing.front(), {}};
  const auto chosen = choose_config_file(existing, examine_existing_file).value_or(existing.front());
  return {chosen, ignored_files_warning(chosen, existing)};
}

}  // namespace sempervivum::daemon
