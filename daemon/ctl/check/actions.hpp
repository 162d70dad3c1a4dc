/// The commands that check a file, a real server or a script. They return the exit status.
#pragma once

#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

int check(const Invocation &invocation);
int trial(const Invocation &invocation);
/// `try` with one argument.
int try_script(const Invocation &invocation);

}  // namespace sempervivum::ctl
