#include "daemon/api/override_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "base/denial.hpp"
#include "base/directory.hpp"
#include "base/whole_file.hpp"
#include "daemon/api/json.hpp"
#include "daemon/options/install_paths.hpp"
#include "daemon/options/socket_paths.hpp"

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;
using vrrp::InstanceOverride;
using vrrp::InstanceOverrides;

constexpr const char *held_key = "held";
constexpr const char *maintenance_key = "maintenance";

json::array list_of(const InstanceOverrides::List &overrides) {
  json::array list;
  for (const auto &[instance, by, since, until, awaits_other, master, master_priority, is_given_here] : overrides) {
    json::object one{
        {"instance", instance}, {"by", by}, {"since", since}, {"until", until}, {"awaits_other", awaits_other}};
    if (master) {
      one["master"] = master->to_string();
      one["master_priority"] = master_priority.value();
    }
    list.push_back(std::move(one));
  }
  return list;
}

InstanceOverride parse_override(const json::object &entry) {
  const auto priority = std::clamp(get_number(entry, "master_priority").value_or(0), 0.0, 255.0);
  return {.instance = std::string{get_string(entry, "instance")},
          .by = std::string{get_string(entry, "by")},
          .since = get_number(entry, "since").value_or(0),
          .until = get_number(entry, "until").value_or(0),
          .awaits_other = get_bool(entry, "awaits_other").value_or(false),
          .master = base::IpAddress::parse(get_string(entry, "master")),
          .master_priority = base::Priority{static_cast<std::uint8_t>(priority)}};
}

std::string state_file_text(const char *key, const InstanceOverrides::List &overrides) {
  return json::serialize(json::object{{"version", 1}, {key, list_of(overrides)}}) + "\n";
}

std::optional<uid_t> owner_of_directory(const std::string &file) {
  struct stat status{};
  if (stat(std::filesystem::path{file}.parent_path().c_str(), &status) != 0) return std::nullopt;
  return status.st_uid;
}

base::SystemResult<void> save(const std::string &path, const char *key, const InstanceOverrides::List &overrides,
                              FileOwner owner) {
  base::repair_directory_of(path);
  // On a read-only file system unlink fails even if there is no such file.
  if (overrides.empty() && access(path.c_str(), F_OK) != 0 && base::is_missing(errno)) return {};
  if (overrides.empty()) return base::remove_file(path);
  if (auto created = base::create_directory_of(path); !created) return created;
  const auto user = owner == FileOwner::of_directory ? owner_of_directory(path) : std::nullopt;
  return base::replace_file(path, state_file_text(key, overrides),
                            {.mode = base::owner_only, .sync = true, .owner = user});
}

}  // namespace

OverrideFiles override_files(const std::string &control_socket) {
  const std::string run = std::string{run_directory} + "/keepalived/";
  const std::string persistent = std::string{state_directory} + "/keepalived";
  if (control_socket == run + "control.sock") return {run + "held", persistent + "/maintenance"};
  auto base = control_socket;
  for (const std::string_view extension : {".control.sock", ".sock"})
    if (base.ends_with(extension)) base.resize(base.size() - extension.size());
  return {base + ".held", persistent + (base.starts_with('/') ? "" : "/") + base + ".maintenance"};
}

std::string previous_config_file(const std::string &control_socket) {
  const auto maintenance = override_files(control_socket).maintenance;
  return maintenance.substr(0, maintenance.rfind(maintenance_key)) + "previous";
}

OverrideFiles move_override_files(const std::string &former_socket, const std::string &control_socket) {
  const auto adopt = [](const std::string &former, const std::string &usual) {
    std::error_code error;
    base::repair_directory_of(former);
    if (!std::filesystem::exists(former, error)) return usual;
    if (!base::create_directory_of(usual)) return former;
    std::filesystem::rename(former, usual, error);
    // On a read-only file system the former file stays in use.
    return error ? former : usual;
  };
  const auto former = override_files(former_socket);
  const auto usual = override_files(control_socket);
  return {adopt(former.held, usual.held), adopt(former.maintenance, usual.maintenance)};
}

OverrideFiles migrated_override_files(const std::string &control_socket) {
  const auto former_socket = sockets_beside(system_pid_path()).control;
  if (control_socket != system_sockets().control && control_socket != former_socket)
    return override_files(control_socket);
  return move_override_files(former_socket, system_sockets().control);
}

std::string to_json(const InstanceOverrides &overrides) {
  return json::serialize(json::object{
      {"version", 1}, {held_key, list_of(overrides.held())}, {maintenance_key, list_of(overrides.maintenance())}});
}

bool read_overrides(std::string_view text, InstanceOverrides &overrides) {
  const auto value = read_json(text);
  if (!value.is_object()) return false;
  const auto &root = value.get_object();
  for (const auto &one : get_array(root, held_key))
    if (auto hold = parse_override(as_object(one)); !hold.instance.empty()) overrides.hold(std::move(hold));
  for (const auto &one : get_array(root, maintenance_key))
    if (one.is_object()) overrides.maintain(parse_override(one.get_object()));
  return true;
}

StoredOverrides load_overrides(const OverrideFiles &files) {
  StoredOverrides record;
  for (const auto &path : {files.held, files.maintenance}) {
    base::repair_directory_of(path);
    const auto text = base::read_file(path);
    if (!text && !base::is_missing(text.error().code)) record.read_errors.push_back(text.error());
    if (!text && access(path.c_str(), F_OK) == 0) record.unreadable = path;
    if (text && !read_overrides(*text, record.overrides)) record.damaged = path;
  }
  return record;
}

base::SystemResult<void> save_overrides(const OverrideFiles &files, const InstanceOverrides &overrides,
                                        FileOwner owner) {
  auto held = save(files.held, held_key, overrides.held(), owner);
  auto maintenance = save(files.maintenance, maintenance_key, overrides.maintenance(), owner);
  return maintenance ? std::move(held) : std::move(maintenance);
}

}  // namespace sempervivum::daemon
