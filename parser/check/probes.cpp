// Checks the health checks of real servers for missing settings and undefined references.

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/model/defaults.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

class ProbeCheck {
 public:
  ProbeCheck(const Config &config, Diagnostics &diagnostics) : diagnostics_{diagnostics} {
    for (const auto &file : config.track_files) files_.emplace(file.name, &file);
    for (const auto &session : config.bfd_instances) sessions_.emplace(session.name, &session);
  }

  void run(const RealServer &real) {
    connections(real.tcp_check, real);
    connections(real.udp_check, real);
    connections(real.http_get, real);
    connections(real.ssl_get, real);
    connections(real.dns_check, real);
    connections(real.ping_check, real);
    for (const auto &check : real.smtp_check) {
      if (has_own_target(check)) connection(check.connection, real, check.span);
      for (const auto &host : check.hosts) connection(host, real, check.span);
    }
    for (const auto &check : real.misc_check)
      if (!check.misc_path) incomplete(check.span, "MISC_CHECK has no misc_path and is ignored");
    for (const auto &check : real.file_check)
      if (!check.track_file)
        incomplete(check.span, "FILE_CHECK has no track_file and is ignored");
      else
        look_up(files_, *check.track_file, "track_file", check.span);
    sessions(real);
    for (const auto &check : real.udp_check)
      if (check.min_reply_length.value_or(0) > check.max_reply_length.value_or(255))
        incomplete(check.span, "UDP_CHECK has a min_reply_length above its max_reply_length");
    for (const auto *checks : {&real.http_get, &real.ssl_get})
      for (const auto &check : *checks) urls(check);
  }

 private:
  void incomplete(SourceSpan span, std::string message) {
    diagnostics_.add(FindingId::incomplete_check, span, std::move(message));
  }

  /// Checks the source and destination address of a health check.
  void connection(const Connection &connection, const RealServer &real, SourceSpan span) {
    const auto target = connection.connect_ip.value_or(real.service.address);
    if (target.is_link_local() && !connection.bind_if)
      diagnostics_.add(FindingId::service_conflict, span, "a link-local address needs an interface",
                       "name it with `bind_if`");
    if (connection.bindto && connection.bindto->family() != target.family())
      diagnostics_.add(FindingId::address_family, span, "bindto has a different address family from the destination");
  }

  template <class Checks>
  void connections(const Checks &checks, const RealServer &real) {
    for (const auto &check : checks) connection(check.connection, real, check.span);
  }

  void sessions(const RealServer &real) {
    std::set<std::string_view> seen;
    for (const auto &check : real.bfd_check) {
      if (!check.name) {
        incomplete(check.span, "BFD_CHECK has no name and is ignored");
        continue;
      }
      const auto *session = look_up(sessions_, *check.name, "bfd_instance", check.span);
      if (session != nullptr && session->vrrp && !session->checker)
        diagnostics_.add(FindingId::service_conflict, check.span,
                         base::format("bfd_instance {} is for VRRP only", *check.name), "add `checker` to it");
      if (!seen.insert(*check.name).second)
        diagnostics_.add(FindingId::duplicate, check.span,
                         base::format("this real server already tracks bfd_instance {}", *check.name));
    }
  }

  /// Reports an object that is undefined or defined later. Returns null if it is undefined.
  template <class Object>
  const Object *look_up(const std::map<std::string_view, const Object *> &objects, const std::string &name,
                        std::string_view kind, SourceSpan span) {
    const auto found = objects.find(name);
    if (found == objects.end()) {
      const auto names = objects | std::views::keys | std::ranges::to<std::vector>();
      diagnostics_.add(FindingId::unknown_tracked_object, span, base::format("there is no {} `{}`", kind, name),
                       did_you_mean(name, names));
      return nullptr;
    }
    if (found->second->span.line > span.line)
      diagnostics_
          .add(FindingId::tolerated, span,
               base::format("keepalived ignores this check, because {} `{}` is defined later", kind, name),
               "move the definition up")
          .cautions = check_caution;
    return found->second;
  }

  void urls(const HttpCheck &check) {
    if (check.url.empty()) incomplete(check.span, "a check without a url is ignored");
    for (const auto &url : check.url)
      if (!url.path) incomplete(url.span, "a url without a path is ignored");
  }

  std::map<std::string_view, const TrackFile *> files_;
  std::map<std::string_view, const BfdInstance *> sessions_;
  Diagnostics &diagnostics_;
};

bool has_health_check(const RealServer &real) {
  return !real.misc_check.empty() || !real.smtp_check.empty() || !real.tcp_check.empty() || !real.ping_check.empty() ||
         !real.udp_check.empty() || !real.http_get.empty() || !real.ssl_get.empty() || !real.dns_check.empty() ||
         !real.file_check.empty() || !real.bfd_check.empty();
}

}  // namespace

void check_unchecked_servers(const Config &config, Diagnostics &diagnostics) {
  // After an error the check may be missing because of it.
  if (diagnostics.count(Severity::error) > 0) return;
  for (const auto &server : config.virtual_servers) {
    const auto real = std::ranges::find_if_not(server.real_server, has_health_check);
    if (real == server.real_server.end()) continue;
    const bool has_tcp_port = server.protocol == Protocol::tcp && (real->service.port || server.service.port);
    diagnostics.add(FindingId::unchecked_real_server, real->span,
                    base::format("real_server {} has no health check: it gets connections also while it is down",
                                 real->service.address.to_string()),
                    base::format("add a check such as a `{}` block", has_tcp_port ? "TCP_CHECK" : "PING_CHECK"));
  }
}

void check_probes(const Config &config, Diagnostics &diagnostics) {
  ProbeCheck check{config, diagnostics};
  for (const auto &server : config.virtual_servers)
    for (const auto &real : server.real_server) check.run(real);
}

}  // namespace sempervivum::parser
