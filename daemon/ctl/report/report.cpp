// keepalivedctl report: writes one file to attach to a support request.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <ctime>

#include "base/format.hpp"
#include "base/local_time.hpp"
#include "base/system_error.hpp"
#include "base/whole_file.hpp"
#include "daemon/api/report_lines.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/output_file.hpp"
#include "daemon/ctl/report/actions.hpp"

namespace sempervivum::ctl {
namespace {

/// The daemon waits for its children, which need some time to write thousands of instances.
constexpr std::chrono::seconds report_timeout{15};

/// "keepalived-lb1-20261221-031207.report"
std::string default_report_name(std::string_view report) {
  const auto first = record::from_json<daemon::ReportHeader>(report.substr(0, report.find('\n')));
  return base::format("keepalived-{}-{}.report", first ? first->node : "",
                      base::local_time_text(std::time(nullptr), "%Y%m%d-%H%M%S"));
}

/// Returns the report line with the status page, or a `missing` line if the status socket does not reply.
std::string status_line(const std::string &control) {
  const auto page = status_page_in(request_status(status_socket(control)));
  if (!page) return record::to_json(daemon::ReportLine{daemon::LineKind::missing, "the status socket does not answer"});
  return record::to_json(daemon::ReportLine{.kind = daemon::LineKind::status, .status = *page});
}

}  // namespace

int report(const Invocation &invocation) {
  const auto socket = control_socket(invocation.socket);
  const auto reply =
      send_request({.socket = socket, .target = "/v1/report", .method = "POST", .limit = report_timeout});
  if (reply.kind == Reply::Kind::forbidden) return fail_with(exit_no, "permission denied: report requires root");
  if (reply.kind != Reply::Kind::answered) return fail_with(exit_no_answer, why_no_reply(reply, socket));
  if (reply.status != 200) return fail_with(exit_no, reply.body);
  const auto text = reply.body + status_line(socket);
  const auto path = invocation.arguments.empty() ? default_report_name(text) : invocation.arguments.front();
  if (is_standard_output(path))
    return base::write_all(base::Fd{STDOUT_FILENO}, text) ? exit_yes : fail_with(exit_no, base::errno_text(errno));
  if (!may_overwrite(path, R"({"report":)"))
    return fail_with(exit_usage, base::format("{} exists and is not a report, so it is not overwritten", path));
  const auto written = is_stream(path) ? write_to_stream(path, text)
                                       : base::replace_file(path, text, {.mode = base::owner_only, .sync = true});
  if (!written) return fail_with(exit_no, "cannot " + written.error().message());
  print(base::format("{}: passwords and arguments of commands are left out; look through it before you pass it on\n",
                     path));
  return exit_yes;
}

}  // namespace sempervivum::ctl
