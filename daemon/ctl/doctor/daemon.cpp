#include "daemon/ctl/doctor/daemon.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "daemon/api/control_records.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/daemons.hpp"
#include "daemon/ctl/common/event_lines.hpp"
#include "parser/cluster/cluster.hpp"

namespace sempervivum::ctl {
namespace {

ExaminedDaemon examine_daemon(pid_t pid, const std::string &socket) {
  ExaminedDaemon found{.pid = pid, .status_socket = socket};
  refresh(found);
  auto config = config_of_daemon(found.view.page ? found.view.page->daemon : daemon::DaemonReport{}, pid);
  found.config = config ? std::move(*config) : DaemonConfig{.file = {}, .warning = std::move(config.error())};
  return found;
}

/// The daemon that other commands would address comes first.
std::vector<ExaminedDaemon> candidates(const std::string &given_socket) {
  const auto socket = status_socket(given_socket);
  std::vector<ExaminedDaemon> all;
  auto default_daemon = examine_daemon(daemon_pid_for(socket), socket);
  if (default_daemon.view.presence != Presence::absent) all.push_back(std::move(default_daemon));
  if (!given_socket.empty()) return all;
  for (const auto &[pid, sockets] : all_daemons())
    if (sockets.status != socket) all.push_back(examine_daemon(pid, sockets.status));
  return all;
}

bool is_same_file(const std::string &one, const std::string &other) {
  std::error_code missing;
  return one == other || std::filesystem::equivalent(one, other, missing);
}

}  // namespace

void refresh(ExaminedDaemon &daemon) {
  const auto &socket = daemon.status_socket;
  const auto reply = socket.empty() ? Reply{} : request_status(socket);
  auto &view = daemon.view;
  view.page = status_page_in(reply);
  if (view.page)
    view.presence = Presence::answers;
  else if (reply.kind == Reply::Kind::timed_out)
    view.presence = Presence::hangs;
  else
    view.presence = daemon.pid == 0 && reply.kind == Reply::Kind::no_listener ? Presence::absent : Presence::mute;
}

std::vector<daemon::EventRecord> fetch_events(const ExaminedDaemon &daemon) {
  if (!daemon.view.page) return {};
  const auto reply = request_events(daemon.status_socket);
  if (reply.kind != Reply::Kind::answered || reply.status != 200) return {};
  return parse_events(reply.body);
}

std::expected<ExaminedDaemon, std::string> select_daemon(const Invocation &invocation) {
  auto all = candidates(invocation.socket);
  const bool has_file = !invocation.arguments.empty();
  if (!has_file && !all.empty() && (all.size() == 1 || all.front().status_socket == status_socket(invocation.socket)))
    return std::move(all.front());
  auto [path, config_id] =
      parser::parse_node_argument(has_file ? invocation.arguments.front() : daemon::find_default_config().file);
  const DaemonConfig wanted{std::move(path), config_id.empty() ? std::nullopt : std::optional{std::move(config_id)}};
  const auto found = std::ranges::find_if(all, [&](const ExaminedDaemon &one) {
    return !invocation.socket.empty() || is_same_file(one.config.file, wanted.file);
  });
  if (found != all.end()) {
    if (has_file) found->config = {wanted.file, wanted.config_id ? wanted.config_id : found->config.config_id};
    return std::move(*found);
  }
  if (!has_file && !all.empty())
    return std::unexpected("several daemons run; name a FILE, or choose one:" + daemon_list(all_daemons()));
  return ExaminedDaemon{.config = wanted, .view = {.presence = all.empty() ? Presence::absent : Presence::other_file}};
}

ExaminedConfig read_config(const ExaminedDaemon &daemon, bool wants_file) {
  if (const auto &page = daemon.view.page; page && page->reload.file_is_newer && !wants_file) {
    const auto reply = send_request(
        {.socket = control_socket(daemon.status_socket), .target = daemon::running_source_path, .method = "POST"});
    if (reply.kind == Reply::Kind::answered && reply.status == 200) return {daemon::check_source(reply.body), true};
  }
  return {daemon::check_file(reading_options(daemon.config, daemon.pid), daemon.config.replaced)};
}

}  // namespace sempervivum::ctl
