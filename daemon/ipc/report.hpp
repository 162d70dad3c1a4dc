/// The reports that the status process gets from the parent and, through the parent, from the children.
///
/// The status process and the BFD process have no root privileges, so the parent does not trust their messages. The
/// encoded members are therefore plain numbers, which any bytes can stand for.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/describe.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {

enum class ReportKind : std::uint8_t {
  /// A child's instances or services. A request for it goes to all children.
  status,
  /// The parent's part of the status page.
  parent_status,
  /// The problems that a child knows of. They precede its status.
  problems,
  /// The dump that SIGJSON writes, without the arguments of commands.
  json_dump,
  /// The recorded inputs of the routers, and the links as the VRRP process sees them.
  recording,
  /// The event history. A request for it is answered even if there are no events.
  events,
  /// Only a request has this kind. The parent answers it with `events` when there are newer ones than `after`.
  newer_events,
  /// The parent sends this unrequested after a command or a reload, which makes the cached reports invalid.
  outdated,
};

struct ReportRequest {
  ReportKind kind = ReportKind::status;
  /// The id of the last event that the status process has.
  std::uint64_t after = 0;
};
BOOST_DESCRIBE_STRUCT(ReportRequest, (), (kind, after))

struct Report {
  ReportKind kind = ReportKind::status;
  /// The child that has sent its status or its problems. The parent sets it, whatever the child has written.
  ChildKind from = ChildKind::vrrp;
  /// JSON. It travels as the body of the message, so it is not among the described members.
  std::string body{};
};
BOOST_DESCRIBE_STRUCT(Report, (), (kind, from))

/// Each replaces a waiting message about the same subject, because the other process may never read.
void send_request(ControlChannel &channel, const ReportRequest &request);
void send_report(ControlChannel &channel, Report report);

/// Each returns nothing for a message of another kind, or one that is too short.
std::optional<ReportRequest> decode_request(const ControlMessage &message);
std::optional<Report> decode_report(ControlMessage message);

/// Returns whether a child makes reports of this kind. The parent drops any other report from it.
bool makes_report(ChildKind child, ReportKind kind);

}  // namespace sempervivum::daemon
