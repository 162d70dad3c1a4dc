/// Makes system calls fail, in a runner that links failing_calls.cpp. Each failure lasts until the end of its scope.
#pragma once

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

}  // namespace sempervivum::test
