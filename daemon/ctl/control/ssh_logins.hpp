/// Finds the ssh logins from which this command was started.
#pragma once

#include <string>

namespace sempervivum::ctl {

/// Returns the values of SSH_CONNECTION in this process and its ancestors, with commas between them. The ancestors
/// count because sudo and `su -` remove the variable.
std::string own_ssh_logins();

}  // namespace sempervivum::ctl
