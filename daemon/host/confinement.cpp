#include "daemon/host/confinement.hpp"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/random.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <vector>

#include "base/shortage.hpp"
#include "daemon/host/privileges.hpp"

namespace sempervivum::daemon {
namespace {

// The filter is written for these architectures. They are little-endian, and have a separate call for each operation on
// a socket.
#if defined(__x86_64__) && !defined(__ILP32__)
#define SEMPERVIVUM_FILTER_ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__AARCH64EL__)
#define SEMPERVIVUM_FILTER_ARCHITECTURE AUDIT_ARCH_AARCH64
#elif defined(__ARMEL__) && defined(__ARM_EABI__)
#define SEMPERVIVUM_FILTER_ARCHITECTURE AUDIT_ARCH_ARM
#endif

#ifdef SEMPERVIVUM_FILTER_ARCHITECTURE

/// The calls that are allowed with any arguments.
std::vector<std::uint32_t> free_calls() {
  std::vector<std::uint32_t> calls{__NR_recvfrom,
                                   __NR_recvmsg,
                                   __NR_read,
                                   __NR_write,
                                   __NR_writev,
                                   __NR_close,
                                   __NR_fstat,
                                   __NR_epoll_ctl,
                                   __NR_epoll_pwait,
                                   __NR_ppoll,
                                   __NR_timerfd_settime,
                                   __NR_clock_gettime,
                                   __NR_gettimeofday,
                                   __NR_brk,
                                   __NR_munmap,
                                   __NR_mremap,
                                   __NR_madvise,
                                   __NR_futex,
                                   __NR_getpid,
                                   __NR_getrandom,
                                   __NR_rt_sigprocmask,
                                   __NR_rt_sigreturn,
                                   __NR_restart_syscall,
                                   __NR_exit,
                                   __NR_exit_group};
#ifndef __aarch64__
  calls.insert(calls.end(), {__NR_epoll_wait, __NR_poll});
#endif
#ifdef __x86_64__
  calls.push_back(__NR_time);
#endif
#ifdef __arm__
  calls.insert(calls.end(), {__NR_recv, __NR_fstat64, __NR_clock_gettime64, __NR_timerfd_settime64, __NR_futex_time64,
                             __NR_ppoll_time64});
#endif
  // The sanitizers write an object into a pipe to find out whether it is readable, and clear the signal stack at an
  // exit.
  if (has_sanitizers) calls.insert(calls.end(), {__NR_pipe2, __NR_sigaltstack});
#ifdef __NR_pipe
  if (has_sanitizers) calls.push_back(__NR_pipe);
#endif
  return calls;
}

/// A call that is allowed if the bits `mask` of one argument have `value`. A call may have several of them.
struct LimitedCall {
  std::uint32_t number;
  std::uint32_t argument;
  std::uint32_t mask;
  std::uint32_t value;
};

/// With this flag of a send, a TCP socket whose connection has ended would connect to any address (MSG_FASTOPEN).
constexpr std::uint32_t fast_open_flag = 0x20000000;

bool has_getrandom() { return syscall(__NR_getrandom, nullptr, 0, GRND_NONBLOCK) == 0 || errno == EAGAIN; }

/// Without getrandom(2), OpenSSL examines its open /dev/urandom at each reseed, and some C libraries make fstat(3) one
/// of these calls. They also reveal the metadata of any file, so other hosts do not allow them.
void allow_reseeding(std::vector<LimitedCall> &calls) {
  if (has_getrandom()) return;
  calls.push_back({__NR_statx, 2, AT_EMPTY_PATH, AT_EMPTY_PATH});
#ifdef __arm__
  calls.push_back({__NR_fstatat64, 3, AT_EMPTY_PATH, AT_EMPTY_PATH});
#else
  calls.push_back({__NR_newfstatat, 3, AT_EMPTY_PATH, AT_EMPTY_PATH});
#endif
}

// Asio makes a socket non-blocking with ioctl(2), and in newer versions of Boost with fcntl(2).
std::vector<LimitedCall> limited_calls() {
  std::vector<LimitedCall> calls{{__NR_sendto, 3, fast_open_flag, 0},  {__NR_sendmsg, 2, fast_open_flag, 0},
                                 {__NR_ioctl, 1, UINT32_MAX, FIONBIO}, {__NR_fcntl, 1, UINT32_MAX, F_GETFL},
                                 {__NR_fcntl, 1, UINT32_MAX, F_SETFL}, {__NR_mprotect, 2, PROT_EXEC, 0}};
#ifdef __arm__
  calls.insert(calls.end(), {{__NR_send, 3, fast_open_flag, 0},
                             {__NR_mmap2, 2, PROT_EXEC, 0},
                             {__NR_fcntl64, 1, UINT32_MAX, F_GETFL},
                             {__NR_fcntl64, 1, UINT32_MAX, F_SETFL}});
#else
  calls.push_back({__NR_mmap, 2, PROT_EXEC, 0});
#endif
  allow_reseeding(calls);
  return calls;
}

constexpr sock_filter load_word(std::size_t offset) {
  return {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
}

/// Continues with the next instruction if the loaded word is `value`, and otherwise skips `count` instructions.
constexpr sock_filter if_equal(std::uint32_t value, std::uint8_t count) {
  return {BPF_JMP | BPF_JEQ | BPF_K, 0, count, value};
}

std::vector<sock_filter> filter_program() {
  constexpr sock_filter allow{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW};
  constexpr sock_filter refuse{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ERRNO | EPERM};
  constexpr auto load_call = load_word(offsetof(seccomp_data, nr));
  // A process can make the calls of another architecture too, and they have other numbers.
  std::vector<sock_filter> program{load_word(offsetof(seccomp_data, arch)),
                                   {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, SEMPERVIVUM_FILTER_ARCHITECTURE},
                                   refuse,
                                   load_call};
  for (const auto number : free_calls()) program.insert(program.end(), {if_equal(number, 1), allow});
  for (const auto &call : limited_calls())
    program.insert(program.end(), {if_equal(call.number, 5),
                                   load_word(offsetof(seccomp_data, args) + call.argument * sizeof(std::uint64_t)),
                                   {BPF_ALU | BPF_AND | BPF_K, 0, 0, call.mask},
                                   if_equal(call.value, 1),
                                   allow,
                                   load_call});
  program.push_back(refuse);
  return program;
}

/// Returns whether the kernel has filters.
base::SystemResult<bool> set_filter() {
  auto instructions = filter_program();
  const sock_fprog program{static_cast<unsigned short>(instructions.size()), instructions.data()};
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0) == 0) return true;
  if (base::is_shortage(errno)) return std::unexpected(base::SystemError{errno, "set a seccomp filter"});
  return false;
}

#else

base::SystemResult<bool> set_filter() { return false; }

#endif

}  // namespace

base::SystemResult<Confinement> confine() {
  if (privileges_to_leave_root() != 0)
    if (const auto changed = change_user(0); !changed) return std::unexpected(changed.error());
  keep_privileges(0);
  prctl(PR_SET_DUMPABLE, 0);
  forbid_new_privileges();
  const bool is_root = geteuid() == 0;
  return set_filter().transform([&](auto filtered) { return Confinement{is_root, filtered}; });
}

void exit_confined(int status) {
  std::fflush(nullptr);
  _exit(status);
}

}  // namespace sempervivum::daemon
