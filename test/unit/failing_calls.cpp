// These definitions take the place of the C library's, also for libmnl.
#include "failing_calls.hpp"

#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>

namespace sempervivum::test {
namespace {

struct Injection {
  std::atomic<int> code{0};
  std::atomic<unsigned> count{0};
};
std::array<Injection, 3> injections;

bool is_injected(FailingCall::Call call) {
  const int code = injections[call].code;
  if (code == 0) return false;
  ++injections[call].count;
  errno = code;
  return true;
}

}  // namespace

FailingCall::FailingCall(Call call, int code) : call_{call} {
  injections[call].count = 0;
  injections[call].code = code;
}

FailingCall::~FailingCall() { injections[call_].code = 0; }

unsigned FailingCall::count() const { return injections[call_].count; }

extern "C" ssize_t sendto(int fd, const void *bytes, size_t size, int flags, const sockaddr *to, socklen_t to_size) {
  if (is_injected(FailingCall::sendto)) return errno == FailingCall::swallowed ? static_cast<ssize_t>(size) : -1;
  return syscall(SYS_sendto, fd, bytes, size, flags, to, to_size);
}

extern "C" int sendmmsg(int fd, mmsghdr *messages, unsigned count, int flags) {
  return is_injected(FailingCall::sendmmsg) ? -1 : static_cast<int>(syscall(SYS_sendmmsg, fd, messages, count, flags));
}

extern "C" ssize_t recvmsg(int fd, msghdr *message, int flags) {
  return is_injected(FailingCall::recvmsg) ? -1 : syscall(SYS_recvmsg, fd, message, flags);
}

}  // namespace sempervivum::test
