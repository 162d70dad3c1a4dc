#include "daemon/parent/service_record.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <system_error>
#include <utility>

#include "base/directory.hpp"
#include "base/format.hpp"
#include "base/shortage.hpp"
#include "base/whole_file.hpp"
#include "daemon/host/net_namespace.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/options/install_paths.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "parser/output/dump.hpp"

namespace sempervivum::daemon {
namespace {

/// The name is hidden, because many sites keep their own files in this directory, and remove them by a wildcard.
std::string record_prefix(const std::string &unit) {
  return base::format("{}/keepalived/.{}.record.", run_directory, unit);
}

}  // namespace

std::vector<std::string> find_service_records(const std::string &unit) {
  namespace fs = std::filesystem;
  const auto prefix = record_prefix(unit);
  std::vector<std::string> paths;
  std::error_code error;
  for (fs::directory_iterator at{fs::path{prefix}.parent_path(), error}; !error && at != fs::directory_iterator{};
       at.increment(error))
    if (at->path().native().starts_with(prefix)) paths.push_back(at->path());
  return paths;
}

// Some sites let the users of their scripts write to the directory.
std::optional<ServiceRecord> read_service_record(const std::string &path) {
  const base::UniqueFd file{open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)};
  struct stat facts{};
  if (!file || fstat(file.number(), &facts) != 0 || facts.st_uid != geteuid()) return std::nullopt;
  std::string bytes(static_cast<std::size_t>(facts.st_size), '\0');
  if (read(file.number(), bytes.data(), bytes.size()) != facts.st_size) return std::nullopt;
  return from_bytes<ServiceRecord>(bytes);
}

ServiceRecorder::ServiceRecorder(boost::asio::io_context &io, base::Log log, const Options &options, std::string unit,
                                 const Configurations &configurations)
    : log_{log}, options_{options}, unit_{std::move(unit)}, configurations_{configurations}, retry_{io, [this] {
                                                                                                      update();
                                                                                                    }} {}

void ServiceRecorder::update() {
  if (unit_.empty() || !options_.release_vrrp) return;
  std::erase_if(paths_, [this](const auto &entry) {
    const bool is_outdated = entry.first != configurations_.accepted && entry.first != configurations_.candidate;
    if (is_outdated) base::discard_file(entry.second);
    return is_outdated;
  });
  for (const auto &configuration : {configurations_.accepted, configurations_.upcoming()}) {
    auto &path = paths_[configuration];
    if (path.empty()) path = base::format("{}{}.{}", record_prefix(unit_), getpid(), ++last_number_);
    if (access(path.c_str(), F_OK) == 0) continue;
    const auto written = write(path, *configuration);
    if (written) continue;
    if (!retry_.is_failing()) log_.warning("After SIGKILL the VIPs would stay: cannot {}", written.error().message());
    if (base::is_shortage(written.error().code)) retry_.schedule();
    return;
  }
  retry_.reset();
}

base::SystemResult<void> ServiceRecorder::write(const std::string &path, const Configuration &configuration) const {
  const auto &config = configuration.config;
  ServiceRecord record;
  record.network_namespace = network_namespace_id();
  record.parent_pid_file = parent_pid_path(options_, config.process);
  if (needs_vrrp(config, options_)) record.vrrp_pid_file = child_pid_path(ChildKind::vrrp, options_, config.process);
  if (needs_checkers(config, options_) && options_.release_ipvs)
    record.checkers_pid_file = child_pid_path(ChildKind::checkers, options_, config.process);
  record.config = parser::dump_text(config, [](std::string_view) { return std::string{"secret"}; });
  if (auto created = base::create_directory_of(path); !created) return created;
  return base::replace_file(path, to_bytes(record), {.mode = base::owner_only, .sync = false});
}

void ServiceRecorder::remove_all() {
  for (const auto &[configuration, path] : std::exchange(paths_, {})) base::discard_file(path);
}

}  // namespace sempervivum::daemon
