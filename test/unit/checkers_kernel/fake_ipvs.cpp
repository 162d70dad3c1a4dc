#include "fake_ipvs.hpp"

#include <libmnl/libmnl.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <sys/socket.h>

#include <utility>

#include "netlink/ipvs.hpp"

namespace sempervivum::checkers::test {
namespace {

FakeIpvs *active_fake_ipvs = nullptr;

}  // namespace

FakeIpvs::FakeIpvs() { active_fake_ipvs = this; }
FakeIpvs::~FakeIpvs() { active_fake_ipvs = nullptr; }

std::vector<std::byte> FakeIpvs::replace(std::span<const std::byte> requests) {
  // The first request looks up the family, and every kernel has the family nlctrl.
  if (!std::exchange(has_named_family_, true)) {
    netlink::Batch batch;
    netlink::request_family(batch, "nlctrl");
    const auto bytes = batch.slice(0, batch.bytes().size()).bytes;
    return {bytes.begin(), bytes.end()};
  }
  std::vector<std::byte> replaced{requests.begin(), requests.end()};
  auto left = static_cast<int>(replaced.size());
  for (auto *request = static_cast<nlmsghdr *>(static_cast<void *>(replaced.data())); mnl_nlmsg_ok(request, left);
       request = mnl_nlmsg_next(request, &left)) {
    if (request->nlmsg_type == NLMSG_NOOP) continue;
    if (static_cast<genlmsghdr *>(mnl_nlmsg_get_payload(request))->cmd == IPVS_CMD_NEW_DEST) ++servers_added_;
    request->nlmsg_type = NLMSG_NOOP;
    // An acknowledgement ends a dump too.
    if ((request->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP) request->nlmsg_flags |= NLM_F_ACK;
  }
  return replaced;
}

// This definition takes the place of libmnl's. A netlink socket that names no destination sends to the kernel.
extern "C" ssize_t mnl_socket_sendto(const mnl_socket *socket, const void *requests, size_t size) {
  if (active_fake_ipvs == nullptr) return ::send(mnl_socket_get_fd(socket), requests, size, 0);
  const auto replaced = active_fake_ipvs->replace({static_cast<const std::byte *>(requests), size});
  return ::send(mnl_socket_get_fd(socket), replaced.data(), replaced.size(), 0);
}

}  // namespace sempervivum::checkers::test
