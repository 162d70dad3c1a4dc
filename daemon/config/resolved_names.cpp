#include "daemon/config/resolved_names.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <memory>
#include <span>

#include "base/format.hpp"
#include "base/host_name.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

using AddrinfoList = std::unique_ptr<addrinfo, decltype(&freeaddrinfo)>;

AddrinfoList get_addrinfo(const std::string &name, int flags) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo *found = nullptr;
  if (getaddrinfo(name.c_str(), nullptr, &hints, &found) != 0) found = nullptr;
  return {found, &freeaddrinfo};
}

std::optional<base::IpAddress> address_in(const addrinfo &entry) {
  const void *found = entry.ai_addr;  // aligned for the structure of its family
  if (entry.ai_family == AF_INET) {
    const auto &address = static_cast<const sockaddr_in *>(found)->sin_addr;
    return base::IpAddress{base::Family::ipv4, std::as_bytes(std::span{&address, 1})};
  }
  if (entry.ai_family != AF_INET6) return std::nullopt;
  const auto &address = static_cast<const sockaddr_in6 *>(found)->sin6_addr;
  return base::IpAddress{base::Family::ipv6, std::as_bytes(std::span{&address, 1})};
}

std::optional<base::IpAddress> look_up(const std::string &host) {
  const auto answer = get_addrinfo(host, AI_ADDRCONFIG);
  for (const auto *entry = answer.get(); entry != nullptr; entry = entry->ai_next)
    if (const auto address = address_in(*entry)) return address;
  return std::nullopt;
}

/// Returns the canonical name, or an empty string if the lookup fails.
std::string full_name(const std::string &node) {
  const auto answer = get_addrinfo(node, AI_CANONNAME);
  return answer && answer->ai_canonname != nullptr ? answer->ai_canonname : "";
}

std::string own_user() {
  const auto *entry = getpwuid(geteuid());
  return entry != nullptr ? entry->pw_name : std::to_string(geteuid());
}

std::string address_or_empty(const std::optional<base::IpAddress> &address) {
  return address ? address->to_string() : "";
}

}  // namespace

bool needs_own_name(const parser::GlobalDefs &global) {
  return !global.router_id || (global.smtp_server && (!global.smtp_helo_name || !global.notification_email_from));
}

DnsLookups needed_dns_lookups(const parser::GlobalDefs &global) {
  DnsLookups question;
  if (global.smtp_server && !base::IpAddress::parse(*global.smtp_server)) question.mail_server = *global.smtp_server;
  question.own_name = needs_own_name(global);
  return question;
}

DnsResults resolve_host_names(const DnsLookups &question) {
  DnsResults found;
  if (!question.mail_server.empty()) found.mail_server = look_up(question.mail_server);
  if (question.own_name) found.host = full_name(base::host_name());
  return found;
}

std::string DnsResults::serialise() const { return ByteWriter{}.put(address_or_empty(mail_server), host).take(); }

std::optional<DnsResults> DnsResults::deserialise(std::string_view bytes) {
  DnsResults found;
  std::string_view server;
  if (!ByteReader{bytes}.read(server, found.host)) return std::nullopt;
  found.mail_server = base::IpAddress::parse(server);
  return found;
}

void ResolvedNames::merge(const DnsResults &found) {
  if (found.mail_server) mail_server = found.mail_server;
  if (found.host.empty()) return;
  host = found.host;
  is_host_resolved = true;
}

ResolvedNames resolve_local_names(const parser::Config &config, ScriptSecurity &security,
                                  const std::optional<ResolvedNames> &earlier, std::vector<std::string> &lines) {
  const auto &global = config.global;
  ResolvedNames resolved;
  for (const auto *fifo : {&global.notify_fifo, &global.vrrp_notify_fifo, &global.lvs_notify_fifo}) {
    if (!fifo->path) continue;
    if (const auto owner = security.user(fifo->owner))
      resolved.fifo_owners[*fifo->path] = *owner;
    else
      lines.push_back(base::format("Notify FIFO {} is not used: its user or group does not exist", *fifo->path));
  }
  if (global.smtp_server) resolved.mail_server = base::IpAddress::parse(*global.smtp_server);
  resolved.host = base::host_name();
  resolved.user = earlier && global.notification_email.empty() ? earlier->user : own_user();
  resolved.script_user = security.script_user(earlier ? std::optional{earlier->script_user} : std::nullopt);
  return resolved;
}

std::string ResolvedNames::serialise() const {
  ByteWriter out;
  out.put(host, user, address_or_empty(mail_server), script_user.user, script_user.group);
  for (const auto &[path, owner] : fifo_owners) out.put(path, owner.user, owner.group);
  return out.take();
}

std::optional<ResolvedNames> ResolvedNames::deserialise(std::string_view bytes) {
  ByteReader in{bytes};
  ResolvedNames resolved;
  std::string_view server;
  if (!in.read(resolved.host, resolved.user, server, resolved.script_user.user, resolved.script_user.group))
    return std::nullopt;
  resolved.mail_server = base::IpAddress::parse(server);
  while (!in.at_end()) {
    std::string path;
    UserFacts owner;
    if (!in.read(path, owner.user, owner.group)) return std::nullopt;
    resolved.fifo_owners[std::move(path)] = owner;
  }
  return resolved;
}

}  // namespace sempervivum::daemon
