#include "daemon/ctl/hosts/local_host.hpp"

#include <netdb.h>
#include <pwd.h>
#include <strings.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <memory>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "base/host_name.hpp"
#include "netlink/monitor.hpp"

namespace sempervivum::ctl {
namespace {

bool is_same_name(const std::string &one, const std::string &other) {
  return strcasecmp(one.c_str(), other.c_str()) == 0;
}

bool is_calling_user(const std::string &name) {
  const auto *user = getpwuid(geteuid());
  return user != nullptr && name == user->pw_name;
}

std::vector<base::IpAddress> resolve_host(const std::string &name) {
  addrinfo *found = nullptr;
  if (getaddrinfo(name.c_str(), nullptr, nullptr, &found) != 0) return {};
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> guard{found, &freeaddrinfo};
  std::vector<base::IpAddress> all;
  for (const auto *one = found; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) != 0) continue;
    if (const auto address = base::IpAddress::parse(text.data())) all.push_back(*address);
  }
  return all;
}

bool has_any_of(const std::vector<base::IpAddress> &addresses) {
  boost::asio::io_context io{1};
  const auto monitor = netlink::Monitor::open(io);
  if (!monitor) return false;
  const auto &cache = monitor->link_cache();
  bool found = false;
  cache.for_each_link([&](const netlink::Link &link) {
    cache.for_each_address(link.index, [&](const netlink::Address &one) {
      found = found || std::ranges::count(addresses, one.address) > 0;
    });
  });
  return found;
}

}  // namespace

bool is_local_host(std::string_view host) {
  const auto at = host.rfind('@');
  if (at != std::string_view::npos && !is_calling_user(std::string{host.substr(0, at)})) return false;
  const std::string name{at == std::string_view::npos ? host : host.substr(at + 1)};
  const auto short_name = base::short_host_name();
  if (name == "localhost" || is_same_name(name, base::host_name()) || is_same_name(name, short_name)) return true;
  if (const auto address = base::IpAddress::parse(name)) return has_any_of({*address});
  // A host in another domain may have our short name. Other names are not resolved, because they may be ssh's aliases.
  return is_same_name(name.substr(0, name.find('.')), short_name) && has_any_of(resolve_host(name));
}

}  // namespace sempervivum::ctl
