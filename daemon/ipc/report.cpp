#include "daemon/ipc/report.hpp"

#include <utility>

#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {

void send_request(ControlChannel &channel, const ReportRequest &request) {
  channel.send_latest({ControlMessage::Kind::report_wanted, to_bytes(request)}, to_bytes(request));
}

void send_report(ControlChannel &channel, Report report) {
  const auto subject = to_bytes(report);
  channel.send_latest({.kind = ControlMessage::Kind::report, .text = subject, .body = std::move(report.body)}, subject);
}

std::optional<ReportRequest> decode_request(const ControlMessage &message) {
  return message.kind == ControlMessage::Kind::report_wanted ? from_bytes<ReportRequest>(message.text) : std::nullopt;
}

std::optional<Report> decode_report(ControlMessage message) {
  auto report = message.kind == ControlMessage::Kind::report ? from_bytes<Report>(message.text) : std::nullopt;
  if (report) report->body = std::move(message.body);
  return report;
}

bool makes_report(ChildKind child, ReportKind kind) {
  if (kind == ReportKind::json_dump || kind == ReportKind::recording) return child == ChildKind::vrrp;
  return kind == ReportKind::status || kind == ReportKind::problems;
}

}  // namespace sempervivum::daemon
