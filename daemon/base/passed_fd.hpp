/// Passes file descriptors with a message over a Unix socket (unix(7), SCM_RIGHTS).
#pragma once

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <span>

#include "base/fd.hpp"

namespace sempervivum::base {

/// The control buffer of a message with up to `capacity` descriptors. It must outlive the call of sendmsg or recvmsg.
template <std::size_t capacity>
class PassedFds {
 public:
  /// Attaches `files`, which are Fd or UniqueFd, to a message that is about to be sent.
  template <class File>
  void attach(msghdr &header, std::span<const File> files) {
    if (files.empty()) return;
    const auto count = std::min(files.size(), capacity);
    header.msg_control = bytes_.data();
    header.msg_controllen = CMSG_SPACE(count * sizeof(int));
    auto *part = CMSG_FIRSTHDR(&header);
    part->cmsg_level = SOL_SOCKET;
    part->cmsg_type = SCM_RIGHTS;
    part->cmsg_len = CMSG_LEN(count * sizeof(int));
    for (std::size_t index = 0; index < count; ++index) {
      const int number = files[index].number();
      std::memcpy(CMSG_DATA(part) + index * sizeof number, &number, sizeof number);
    }
  }
  void attach(msghdr &header, Fd file) { attach(header, std::span<const Fd>{&file, 1}); }

  /// Sets the control buffer of `header`. Call it before recvmsg.
  void set_buffer(msghdr &header) {
    header.msg_control = bytes_.data();
    header.msg_controllen = bytes_.size();
  }
  /// Takes one of the received descriptors, so call it once for each. The result is not open if the message had fewer.
  static UniqueFd received_fd(msghdr &header, std::size_t index) {
    const auto *part = CMSG_FIRSTHDR(&header);
    if (part == nullptr || part->cmsg_type != SCM_RIGHTS) return {};
    if (part->cmsg_len < CMSG_LEN((index + 1) * sizeof(int))) return {};
    int number = -1;
    std::memcpy(&number, CMSG_DATA(part) + index * sizeof number, sizeof number);
    return UniqueFd{number};
  }

 private:
  alignas(cmsghdr) std::array<std::byte, CMSG_SPACE(capacity * sizeof(int))> bytes_{};
};

}  // namespace sempervivum::base
