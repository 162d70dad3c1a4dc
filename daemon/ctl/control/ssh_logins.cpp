#include "daemon/ctl/control/ssh_logins.hpp"

#include <unistd.h>

#include <set>

#include "base/format.hpp"
#include "base/process_identity.hpp"
#include "base/text.hpp"
#include "vrrp/driver/ssh_login.hpp"

namespace sempervivum::ctl {

std::string own_ssh_logins() {
  std::set<std::string> logins;
  for (auto process = getpid(); process != 0; process = base::parent_process(process)) {
    const auto environment = base::read_proc(std::to_string(process), "environ");
    // The value is written anew, so that nothing else in the variable can damage the request.
    for (const auto &login : vrrp::parse_ssh_logins(base::field_after("SSH_CONNECTION=", environment, '\0')))
      logins.insert(base::format("{} {} {} {}", login.client.to_string(), login.client_port, login.server.to_string(),
                                 login.server_port));
  }
  return base::join(logins, ",");
}

}  // namespace sempervivum::ctl
