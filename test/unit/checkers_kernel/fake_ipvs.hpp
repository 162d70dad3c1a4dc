/// A stand-in for the kernel's IPVS, which lets a test open the engine on any kernel. It acknowledges every request,
/// and its table always reads as empty.
///
/// It receives all netlink requests of the process while it exists, and it must exist before the engine is opened.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace sempervivum::checkers::test {

class FakeIpvs {
 public:
  FakeIpvs();
  FakeIpvs(const FakeIpvs &) = delete;
  FakeIpvs &operator=(const FakeIpvs &) = delete;
  ~FakeIpvs();

  /// Returns how many requests have added a real server.
  unsigned servers_added() const { return servers_added_; }
  /// Counts the requests, and returns others to which any kernel gives the expected replies.
  std::vector<std::byte> replace(std::span<const std::byte> requests);

 private:
  bool has_named_family_ = false;
  unsigned servers_added_ = 0;
};

}  // namespace sempervivum::checkers::test
