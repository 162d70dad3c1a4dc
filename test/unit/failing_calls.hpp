/// Makes system calls fail, in a runner that links failing_calls.cpp. Each failure lasts until the end of its scope.
#pragma once

#include <sys/resource.h>

namespace sempervivum::test {

class FailingCall {
 public:
  enum Call { sendto, sendmmsg, recvmsg };
  /// With this code a send reports success and does nothing, so that no reply comes.
  static constexpr int swallowed = -1;

  FailingCall(Call call, int code);
  FailingCall(const FailingCall &) = delete;
  FailingCall &operator=(const FailingCall &) = delete;
  ~FailingCall();

  /// Returns how many calls have failed.
  unsigned count() const;

 private:
  Call call_;
};

/// No descriptor can be opened (EMFILE). It needs no failing_calls.cpp.
class NoDescriptors {
 public:
  NoDescriptors() {
    getrlimit(RLIMIT_NOFILE, &before_);
    // poll(2) refuses more descriptors than the limit. The first three are in use.
    const rlimit none{3, before_.rlim_max};
    setrlimit(RLIMIT_NOFILE, &none);
  }
  NoDescriptors(const NoDescriptors &) = delete;
  NoDescriptors &operator=(const NoDescriptors &) = delete;
  ~NoDescriptors() { setrlimit(RLIMIT_NOFILE, &before_); }

 private:
  rlimit before_{};
};

}  // namespace sempervivum::test
