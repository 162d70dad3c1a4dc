#include "daemon/config/file_check.hpp"

#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <functional>
#include <optional>
#include <ranges>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/host_name.hpp"
#include "daemon/config/host_facts.hpp"
#include "daemon/config/piped_files.hpp"

namespace sempervivum::daemon {
namespace {

std::optional<std::string> environment(const decltype(Options::environment) &given, std::string_view name) {
  if (const auto found = given.find(name); found != given.end()) return found->second;
  const char *value = std::getenv(std::string{name}.c_str());
  if (value == nullptr) return std::nullopt;
  return value;
}

std::string current_directory() {
  std::error_code ignored;
  return std::filesystem::current_path(ignored);
}

}  // namespace

parser::SourceOptions source_options(const Options &options) {
  return {.file = options.config_file,
          .all_config = options.all_config,
          .working_directory = current_directory(),
          .built_ins = {.config_id = options.config_id.value_or(parser::config_id_of(base::host_name())),
                        .environment = std::bind_front(environment, options.environment),
                        .random_seed = static_cast<std::uint32_t>(std::time(nullptr))}};
}

std::vector<std::string> files_to_read(const Options &options) {
  parser::DiskFiles files;
  parser::Diagnostics ignored;
  return file_names(parser::read_source(source_options(options), files, ignored));
}

std::vector<std::string> file_names(const parser::Source &source) {
  return source.files() | std::views::transform(&parser::SourceFile::name) | std::ranges::to<std::vector>();
}

parser::Loaded check_file(const Options &options, CheckScope scope, parser::FileReader &files,
                          const std::optional<parser::ReplacedDaemon> &replaced) {
  const ThisHost host;
  const bool testing = scope == CheckScope::config_test;
  const bool is_local = scope != CheckScope::any_host;
  auto loaded = parser::load({.source = source_options(options),
                              .testing = testing,
                              .host = is_local ? &host : nullptr,
                              .net_namespace = options.net_namespace,
                              .fast_failover = options.fast_failover && !testing,
                              .reads_key_files = is_local,
                              .replaced = replaced},
                             files);
  if (is_local && options.snmp && !host.is_built_with(parser::Feature::snmp))
    parser::report_missing_feature(parser::Feature::snmp, "--snmp", {}, loaded.diagnostics);
  return loaded;
}

parser::Loaded check_file(const Options &options, const std::optional<parser::ReplacedDaemon> &replaced) {
  PipedFiles files;
  files.add(options.config_file);
  return check_file(options, CheckScope::this_host, files, replaced);
}

parser::Loaded check_source(std::string_view snapshot, std::optional<netlink::IprouteNames> names) {
  const ThisHost host{std::move(names)};
  parser::LoadOptions options;
  options.host = &host;
  return parser::load_snapshot(snapshot, options);
}

}  // namespace sempervivum::daemon
