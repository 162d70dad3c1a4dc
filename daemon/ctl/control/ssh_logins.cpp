#include "daemon/ctl/control/ssh_logins.hpp"

#include <unistd.h>

#include <set>
#include <string_view>

#include "base/format.hpp"
#include "base/process_identity.hpp"
#include "base/text.hpp"
#include "base/whole_file.hpp"
#include "vrrp/driver/ssh_login.hpp"

namespace sempervivum::ctl {
namespace {

/// Returns the rest of the first record that begins with `prefix`, or an empty text.
std::string record_after(std::string_view prefix, std::string_view records, char separator) {
  while (!records.empty())
    if (const auto record = base::take_field(records, separator); record.starts_with(prefix))
      return std::string{record.substr(prefix.size())};
  return {};
}

}  // namespace

std::string own_ssh_logins() {
  std::set<std::string> logins;
  for (auto process = getpid(); process != 0; process = base::parent_process(process)) {
    const auto environment = base::read_file(base::format("/proc/{}/environ", process)).value_or("");
    // The value is written anew, so that nothing else in the variable can damage the request.
    for (const auto &login : vrrp::parse_ssh_logins(record_after("SSH_CONNECTION=", environment, '\0')))
      logins.insert(base::format("{} {} {} {}", login.client.to_string(), login.client_port, login.server.to_string(),
                                 login.server_port));
  }
  return base::join(logins, ",");
}

}  // namespace sempervivum::ctl
