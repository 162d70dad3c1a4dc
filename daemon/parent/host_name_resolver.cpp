#include "daemon/parent/host_name_resolver.hpp"

#include <algorithm>
#include <utility>

#include "base/host_name.hpp"

namespace sempervivum::daemon {
namespace {

/// This is longer than a resolver takes to try all its servers.
constexpr std::chrono::minutes dns_lookup_timeout{3};
/// The resolver asks its second name server after five seconds.
constexpr std::chrono::seconds own_name_timeout{7};
constexpr std::chrono::seconds first_retry_delay{30};
constexpr std::chrono::hours max_retry_delay{1};

}  // namespace

void HostNameResolver::follow(const parser::GlobalDefs &global) {
  question_ = needed_dns_lookups(global);
  asking_.reset();
  retry_.cancel();
  start_retry_.reset();
  retry_delay_ = first_retry_delay;
  if (!question_.empty()) look_up_all();
}

DnsResults HostNameResolver::known(const parser::GlobalDefs &global) const {
  const auto question = needed_dns_lookups(global);
  DnsResults found;
  const auto server = servers_.find(question.mail_server);
  if (server != servers_.end()) found.mail_server = server->second;
  if (question.own_name) found.host = host_;
  return found;
}

void HostNameResolver::look_up_all() {
  missing_ = false;
  look_up({.mail_server = question_.mail_server, .own_name = question_.mail_server.empty()});
}

void HostNameResolver::look_up(DnsLookups question) {
  in_progress_ = std::move(question);
  if (in_progress_.own_name && !std::exchange(has_asked_own_name_, true))
    lifeline_.call_after(short_name_timer_, own_name_timeout, [this] { use_short_name(); });
  auto begun = SideProcess::begin(
      io_, [this] { return resolve_host_names(in_progress_).serialise(); }, dns_lookup_timeout,
      [this](const std::optional<std::string> &answer) {
        on_result(answer ? DnsResults::deserialise(*answer).value_or(DnsResults{}) : DnsResults{});
      });
  if (!begun) return start_retry_.schedule();
  start_retry_.reset();
  asking_ = std::move(*begun);
}

void HostNameResolver::on_result(const DnsResults &found) {
  const bool about_server = !in_progress_.own_name;
  if (about_server)
    on_server_result(found);
  else
    on_own_name_result(found);
  if (about_server && question_.own_name) return look_up({.mail_server = {}, .own_name = true});
  if (missing_) retry_later();
}

void HostNameResolver::on_server_result(const DnsResults &found) {
  const auto known = servers_.find(in_progress_.mail_server);
  if (!found.mail_server) {
    missing_ = known == servers_.end();
    if (missing_ && std::exchange(logged_server_, in_progress_.mail_server) != in_progress_.mail_server)
      log_.warning("Cannot resolve smtp_server {} yet: email is delayed", in_progress_.mail_server);
  } else if (known == servers_.end() || known->second != *found.mail_server) {
    servers_.insert_or_assign(in_progress_.mail_server, *found.mail_server);
    on_change_();
  }
}

void HostNameResolver::on_own_name_result(const DnsResults &found) {
  missing_ = missing_ || found.host.empty();
  if (found.host.empty()) return use_short_name();
  if (std::exchange(host_, found.host) != found.host) on_change_();
}

void HostNameResolver::use_short_name() {
  if (!host_.empty()) return;
  host_ = base::host_name();
  on_change_();
}

void HostNameResolver::retry_later() {
  lifeline_.call_after(retry_, retry_delay_, [this] { look_up_all(); });
  retry_delay_ = std::min<std::chrono::seconds>(2 * retry_delay_, max_retry_delay);
}

}  // namespace sempervivum::daemon
