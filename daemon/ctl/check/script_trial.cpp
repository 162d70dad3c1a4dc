// keepalivedctl try SCRIPT: has the daemon run a vrrp_script once, and shows the output and the result.
#include "daemon/api/script_trial.hpp"

#include <string>
#include <string_view>

#include "base/format.hpp"
#include "base/text.hpp"
#include "daemon/api/control_records.hpp"
#include "daemon/ctl/check/actions.hpp"
#include "daemon/ctl/common/client.hpp"

namespace sempervivum::ctl {
namespace {

/// Marks each line, so that the script's output cannot be taken for ours. print() would escape the tabs.
std::string quoted_output(std::string_view output) {
  std::string text;
  while (!output.empty()) {
    std::string line;
    for (const char letter : base::take_field(output, '\n'))
      if (letter == '\t')
        line.append(8 - line.size() % 8, ' ');
      else
        line += letter;
    text += base::format("  | {}\n", line);
  }
  return text;
}

std::string_view trial_verdict(const daemon::ScriptTrial &run) {
  if (run.result == daemon::TrialEnd::unfinished) return "has no result";
  return run.ok ? "succeeds" : "fails";
}

std::string trial_text(const daemon::ScriptTrial &run) {
  auto text = base::format("{} runs {} with uid {}, gid {} and a timeout of {:g} s\n", run.script, run.path, run.uid,
                           run.gid, run.timeout);
  text += run.output.empty() ? "  (no output)\n" : quoted_output(run.output);
  if (run.omitted_bytes > 0) text += base::format("  ({} bytes are left out)\n", run.omitted_bytes);
  text += quoted_output(run.output_end);
  text += base::format("{} after {:.3f} s: {}\n", trial_verdict(run), run.seconds, run.text);
  if (run.result == daemon::TrialEnd::not_run)
    text += "the daemon counts a script that cannot be run as successful, so this one checks nothing\n";
  else if (run.ok && run.ordinary_ok == false)
    text +=
        "the ordinary runs have failed so far; if the script searches the process list, it may have found this "
        "command\n";
  return text;
}

}  // namespace

int try_script(const Invocation &invocation) {
  const auto reply = send_command({.path = daemon::script_trial_path,
                                   .body = daemon::request_body(daemon::TrialRequest{invocation.arguments.front()}),
                                   .limit = daemon::script_trial_wait + std::chrono::seconds{30}},
                                  invocation);
  if (!reply) return reply.error();
  daemon::ScriptTrial run;
  record::read_object(*reply, run);
  print(invocation.format == Format::text ? trial_text(run) : record::to_json(run));
  if (run.result == daemon::TrialEnd::unfinished) return exit_no_answer;
  return run.ok ? exit_yes : exit_no;
}

}  // namespace sempervivum::ctl
