/// Identifies the process behind a pid. A stale pid file may name any process.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>

namespace sempervivum::base {

/// Returns /proc/PROCESS/FILE, where `process` is a pid or "self". It is empty if the process is gone or not ours to
/// read.
std::string read_proc(std::string_view process, std::string_view file);

/// Whether the program is called keepalived, or is a copy such as keepalived.new or keepalived-2.2.7.
bool is_keepalived_program(std::string_view path);

/// Looks at the first word of the process's command line, because process_name changes its comm.
bool is_keepalived(pid_t pid);

/// Returns the name that ps shows, which for a script is that of its file. It is empty if the process is gone.
std::string process_name(pid_t pid);

/// Returns 0 if the process is gone, or has no parent in this pid namespace.
pid_t parent_process(pid_t pid);

/// Returns whether the process has a handler for this signal, or blocks it to read it from a descriptor.
bool handles_signal(pid_t pid, int number);

}  // namespace sempervivum::base
