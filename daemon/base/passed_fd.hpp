/// Passes one file descriptor with a message over a Unix socket (unix(7), SCM_RIGHTS).
#pragma once

#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <cstring>

#include "base/fd.hpp"

namespace sempervivum::base {

/// The control buffer of a message. It must outlive the call of sendmsg or recvmsg.
class PassedFd {
 public:
  /// Attaches `file` to a message that is about to be sent.
  void attach(msghdr &header, Fd file) {
    set_buffer(header);
    auto *part = CMSG_FIRSTHDR(&header);
    part->cmsg_level = SOL_SOCKET;
    part->cmsg_type = SCM_RIGHTS;
    const int number = file.number();
    part->cmsg_len = CMSG_LEN(sizeof number);
    std::memcpy(CMSG_DATA(part), &number, sizeof number);
  }
  /// Sets the control buffer of `header`. Call it before recvmsg.
  void set_buffer(msghdr &header) {
    header.msg_control = bytes_.data();
    header.msg_controllen = bytes_.size();
  }
  /// Returns the received descriptor, which is not open if the message had none.
  static UniqueFd received_fd(msghdr &header) {
    const auto *part = CMSG_FIRSTHDR(&header);
    if (part == nullptr || part->cmsg_type != SCM_RIGHTS) return {};
    int number = -1;
    std::memcpy(&number, CMSG_DATA(part), sizeof number);
    return UniqueFd{number};
  }

 private:
  alignas(cmsghdr) std::array<std::byte, CMSG_SPACE(sizeof(int))> bytes_{};
};

}  // namespace sempervivum::base
