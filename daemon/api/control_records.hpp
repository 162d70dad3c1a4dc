/// The requests and replies of the commands on control.sock (see keepalivedctl(1)), for both ends.
///
/// The described members are JSON keys, which other releases read and write: add new ones at the end. A command that is
/// refused before anything is done is answered in plain text.
#pragma once

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/record.hpp"

namespace sempervivum::daemon {

inline constexpr std::string_view failover_path = "/v1/failover";
inline constexpr std::string_view maintenance_path = "/v1/maintenance";
inline constexpr std::string_view server_path = "/v1/server";
inline constexpr std::string_view reload_path = "/v1/reload";
inline constexpr std::string_view dry_run_path = "/v1/reload/dry-run";
/// The path at which doctor gets the running configuration, in an internal format.
inline constexpr const char *running_source_path = "/internal/source";

/// HTTP's Insufficient Storage: the command was executed but not saved, so a restart undoes it.
inline constexpr unsigned status_not_saved = 507;

struct FailoverRequest {
  bool force = false;
  /// The names of instances and sync groups; empty for all.
  std::vector<std::string> names{};
  bool back = false;
};
BOOST_DESCRIBE_STRUCT(FailoverRequest, (), (force, names, back))

struct MaintenanceRequest {
  bool force = false;
  /// The names of instances and sync groups; empty for the whole node.
  std::vector<std::string> names{};
  /// It is required.
  record::Omittable<bool> on{};
  /// The end in seconds since 1970; empty or 0 if only a command ends the maintenance.
  record::Omittable<double> until{};
};
BOOST_DESCRIBE_STRUCT(MaintenanceRequest, (), (force, names, on, until))

struct InstanceResult {
  std::string instance{};
  bool done = false;
  std::string text{};
  /// True if no peer took over; otherwise empty.
  record::Omittable<bool> no_successor{};
  /// The number of connections that were reset; empty unless the VIPs have moved to a peer.
  record::Omittable<std::uint64_t> reset{};
  /// The number of connections that were ended without a reset; empty if there are none.
  record::Omittable<std::uint64_t> not_reset{};
  /// A danger of the command, which is no reason to refuse it.
  record::Omittable<std::string> warning{};
};
BOOST_DESCRIBE_STRUCT(InstanceResult, (), (instance, done, text, no_successor, reset, not_reset, warning))

/// The reply to a FailoverRequest or a MaintenanceRequest.
struct VrrpReply {
  bool ok = false;
  std::vector<InstanceResult> outcomes{};
};
BOOST_DESCRIBE_STRUCT(VrrpReply, (), (ok, outcomes))

struct ServerRequest {
  /// "ready", "drain" or "off"
  std::string state{};
  /// Each is an address such as "10.0.0.100:443".
  std::string service{}, server{};
  bool force = false;
  /// When the client stops waiting, in seconds since 1970. A request that arrives later is refused.
  record::Omittable<double> until{};
};
BOOST_DESCRIBE_STRUCT(ServerRequest, (), (state, service, server, force, until))

struct ServerReply {
  /// Each is a name such as "[10.0.0.100]:tcp:443".
  std::string service{}, server{};
  std::string state{};
  bool changed = true;
  /// The user who set the state, and the time; empty for "ready".
  record::Omittable<std::string> by{};
  record::Omittable<double> at{};
};
BOOST_DESCRIBE_STRUCT(ServerReply, (), (service, server, state, changed, by, at))

struct ReloadRequest {
  bool force = false;
  /// The unit or the init script asks, so `force` accepts no emptied file and no lost include.
  record::Omittable<bool> service{};
};
BOOST_DESCRIBE_STRUCT(ReloadRequest, (), (force, service))

struct ReloadReply {
  bool ok = false;
  std::vector<std::string> problems{};
};
BOOST_DESCRIBE_STRUCT(ReloadReply, (), (ok, problems))

/// The reply is a ReloadPreview (preview.hpp).
struct DryRunRequest {
  /// An absolute path; empty for the daemon's own file.
  std::string file{};
  bool force = false;
};
BOOST_DESCRIBE_STRUCT(DryRunRequest, (), (file, force))

/// The reply is a ScriptTrial (script_trial.hpp).
struct TrialRequest {
  std::string script{};
};
BOOST_DESCRIBE_STRUCT(TrialRequest, (), (script))

/// Unlike record::to_json() it keeps bytes that are not UTF-8, because names and paths must arrive as they were typed.
template <class Request>
std::string request_body(const Request &request) {
  boost::json::object body;
  base::for_each_member(request, [&body]<class Member>(std::string_view key, const Member &member) {
    if constexpr (record::is_omittable<Member>) {
      if (member) body[key] = boost::json::value_from(*member);
    } else {
      body[key] = boost::json::value_from(member);
    }
  });
  return boost::json::serialize(body);
}

/// Reads a request tolerantly: whatever is missing or does not fit keeps its default.
template <class Request>
Request read_request(std::string_view body) {
  return record::from_json<Request>(body).value_or(Request{});
}

/// A reply is indented and ends with an empty line. `keepalivedctl --json` prints some replies unchanged.
template <class Reply>
std::string reply_body(const Reply &reply) {
  parser::JsonWriter json;
  record::write(json, reply);
  return json.take() + "\n";
}

}  // namespace sempervivum::daemon
