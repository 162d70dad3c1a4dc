/// The commands of keepalivedctl. All return the exit status.
#pragma once

#include "daemon/ctl/commands.hpp"

namespace sempervivum::ctl {

/// Reports that no instance, sync group or VIP has this name, and returns `status`.
int unknown_name(int status, std::string_view name);

int show(const Invocation &invocation);
int health(const Invocation &invocation);
/// `show`, `health`, `events`, `check` and `doctor` with --hosts.
int show_hosts(const Invocation &invocation);
int health_of_hosts(const Invocation &invocation);
int events_of_hosts(const Invocation &invocation);
int check_hosts(const Invocation &invocation);
int doctor_of_hosts(const Invocation &invocation);
int master(const Invocation &invocation);
int servers(const Invocation &invocation);
int metrics(const Invocation &invocation);
int reload(const Invocation &invocation);
int events(const Invocation &invocation);
int report(const Invocation &invocation);
int simulate(const Invocation &invocation);
int server(const Invocation &invocation);
int check(const Invocation &invocation);
int doctor(const Invocation &invocation);
int trial(const Invocation &invocation);
/// `try` with one argument.
int try_script(const Invocation &invocation);
int failover(const Invocation &invocation);
int maintenance(const Invocation &invocation);

}  // namespace sempervivum::ctl
