/// The status page of a daemon (GET /v1/status).
///
/// The described members are the JSON keys of keepalivedctl(1), in their order: add new ones at the end.
/// Times are seconds since 1970, and durations are seconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/check_failure.hpp"
#include "base/problem.hpp"
#include "base/unsettled.hpp"
#include "daemon/api/record.hpp"
#include "daemon/api/unused_script.hpp"
#include "vrrp/dump/instance_status.hpp"

namespace sempervivum::daemon {

using base::HealthLevel;
using base::Problem;
using base::ProblemKind;
using record::Omittable;

/// A server that is up and has weight 0 is in `drain`.
enum class ServerState : std::uint8_t { up, down, drain, off };
BOOST_DESCRIBE_ENUM(ServerState, up, down, drain, off)

/// The state that an operator has set for a real server.
struct ServerOverride {
  ServerState state = ServerState::drain;
  std::string by{};
  double at = 0;
};
BOOST_DESCRIBE_STRUCT(ServerOverride, (), (state, by, at))

enum class ForeignChangeKind : std::uint8_t { added, removed, weight };
BOOST_DESCRIBE_ENUM(ForeignChangeKind, added, removed, weight)

/// What another program, such as ipvsadm, has done to a server in the kernel's table.
struct ForeignChange {
  ForeignChangeKind change = ForeignChangeKind::weight;
  /// The weight in the kernel; 0 for a removed server.
  std::uint32_t weight = 0;
};
BOOST_DESCRIBE_STRUCT(ForeignChange, (), (change, weight))

/// A check whose last probe could not run, and so said nothing about the server.
struct SkippedCheck {
  /// "TCP_CHECK: bind the socket: Cannot assign requested address"
  std::string why{};
  double at = 0;
  Omittable<base::IpAddress> bindto{};
};
BOOST_DESCRIBE_STRUCT(SkippedCheck, (), (why, at, bindto))

struct ServerReport {
  /// The name in the log: "[10.0.1.11]:tcp:443".
  std::string server{};
  ServerState state = ServerState::up;
  std::int32_t weight = 0;
  std::uint32_t failed_checks = 0;
  /// The kernel's counters; empty if IPVS cannot be read.
  Omittable<std::uint64_t> active{}, inactive{}, persistent{}, connections{};
  /// Whether the kernel's table has the server.
  Omittable<bool> in_table{};
  Omittable<std::uint64_t> received_packets{}, sent_packets{}, received_bytes{}, sent_bytes{};
  /// The name in tables: "10.0.1.11:443".
  std::string title{};
  std::optional<double> since{};
  std::string why{};
  Omittable<ServerOverride> order{};
  Omittable<ForeignChange> foreign{};
  Omittable<SkippedCheck> not_checked{};
  /// Why its first failing check fails.
  Omittable<base::CheckFailure> failure{};
  /// Why `state` may not be the result of the present settings of its checks.
  Omittable<base::Unsettled> unsettled{};

  /// It should get connections, and another program has removed it from the kernel's table.
  bool is_missing() const {
    return state == ServerState::up && foreign && foreign->change == ForeignChangeKind::removed;
  }
};
BOOST_DESCRIBE_STRUCT(ServerReport, (),
                      (server, state, weight, failed_checks, active, inactive, persistent, connections, in_table,
                       received_packets, sent_packets, received_bytes, sent_bytes, title, since, why, order, foreign,
                       not_checked, failure, unsettled))

struct ServiceReport {
  std::string service{};
  bool quorum = true;
  std::vector<ServerReport> servers{};
  std::string title{};
  /// The configured quorum.
  std::int64_t needs = 1;
  Omittable<std::string> scheduler{};
  Omittable<std::string> protocol{};
  /// True if the kernel's table lacks the service, or an address of its group. Without `refused`, another program has
  /// removed it.
  Omittable<bool> missing{};
  /// The entries that another program has changed and that are not among `servers`.
  Omittable<std::vector<ServerReport>> foreign_servers{};
  /// A change that the kernel has refused: "add service [10.0.0.1]:80 with scheduler mh: No such file or directory".
  Omittable<std::string> refused{};
  /// The sorry server, while it takes the place of `servers`.
  Omittable<ServerReport> sorry_server{};
  /// The protocol that the file gives a firewall mark, whose `protocol` is "none".
  Omittable<std::string> mark_protocol{};
};
BOOST_DESCRIBE_STRUCT(ServiceReport, (),
                      (service, quorum, servers, title, needs, scheduler, protocol, missing, foreign_servers, refused,
                       sorry_server, mark_protocol))

struct ProcessReport {
  /// "vrrp", "checkers", "bfd" or "parent".
  std::string name{};
  std::optional<int> pid{};
  bool started = true;
  /// Set if the process has started and does not reply.
  std::optional<double> silent_for{};
  /// What the process has failed to do on the host, and keeps trying.
  Omittable<std::vector<Problem>> problems{};
};
BOOST_DESCRIBE_STRUCT(ProcessReport, (), (name, pid, started, silent_for, problems))

/// In this struct and the next, the optional members are empty until the parent has replied once.
struct ReloadReport {
  std::optional<bool> ok{};
  std::optional<double> at{};
  std::optional<double> succeeded_at{};
  /// The configuration files differ from the running configuration.
  bool file_is_newer = false;
  std::optional<std::uint64_t> skipped_errors{};
  /// The shortage that has delayed the reload that is in progress.
  std::optional<std::string> delayed_by{};
  /// The scripts of the running configuration that the daemon does not run.
  std::vector<UnusedScript> unused_scripts{};
  /// The number of errors in the running configuration, however it was loaded.
  Omittable<std::uint64_t> errors{};
  /// True if the files have an edit that was undone, so that a start runs the last good copy too.
  Omittable<bool> undone{};
};
BOOST_DESCRIBE_STRUCT(ReloadReport, (),
                      (ok, at, succeeded_at, file_is_newer, skipped_errors, delayed_by, unused_scripts, errors, undone))

struct DaemonReport {
  std::optional<std::string> version{};
  std::optional<int> pid{};
  std::optional<double> started{};
  /// The absolute path of its configuration file, and the id for `@` conditions. Older releases do not tell them.
  Omittable<std::string> config_file{};
  Omittable<std::string> config_id{};
  /// What its options or its build keep from running.
  Omittable<std::vector<Problem>> problems{};
  Omittable<bool> stopping{};
};
BOOST_DESCRIBE_STRUCT(DaemonReport, (), (version, pid, started, config_file, config_id, problems, stopping))

/// The parent's part of the page. The VRRP process sends its instances, and the checker process its services.
struct ParentReport {
  DaemonReport daemon{};
  ReloadReport reload{};
  std::vector<ProcessReport> processes{};
};
BOOST_DESCRIBE_STRUCT(ParentReport, (), (daemon, reload, processes))

struct StatusPage {
  int version = 1;
  std::string node{};
  HealthLevel health = HealthLevel::unknown;
  /// The age of the last reply of the VRRP process, or of the parent if there is no VRRP process.
  std::optional<double> answered_ago{};
  ReloadReport reload{};
  std::vector<vrrp::InstanceStatus> instances{};
  /// See Health in daemon/api/health.hpp.
  bool live = false;
  bool ready = false;
  std::vector<Problem> problems{};
  std::vector<ServiceReport> services{};
  std::vector<ProcessReport> processes{};
  DaemonReport daemon{};
  double time = 0;
};
BOOST_DESCRIBE_STRUCT(StatusPage, (),
                      (version, node, health, answered_ago, reload, instances, live, ready, problems, services,
                       processes, daemon, time))

}  // namespace sempervivum::daemon
