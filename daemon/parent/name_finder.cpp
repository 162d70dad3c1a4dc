#include "daemon/parent/name_finder.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::daemon {
namespace {

/// This is longer than a resolver takes to try all its servers.
constexpr std::chrono::minutes dns_lookup_timeout{3};
constexpr std::chrono::seconds first_retry_delay{30};
constexpr std::chrono::hours max_retry_delay{1};

}  // namespace

void NameFinder::follow(const parser::GlobalDefs &global) {
  question_ = name_question(global);
  asking_.reset();
  retry_.cancel();
  patience_ = first_retry_delay;
  if (!question_.empty()) ask_all();
}

FoundNames NameFinder::known(const parser::GlobalDefs &global) const {
  const auto question = name_question(global);
  FoundNames found;
  const auto server = servers_.find(question.mail_server);
  if (server != servers_.end()) found.mail_server = server->second;
  if (question.own_name) found.host = host_;
  return found;
}

void NameFinder::ask_all() {
  missing_ = false;
  ask({.mail_server = question_.mail_server, .own_name = question_.mail_server.empty()});
}

void NameFinder::ask(NameQuestion question) {
  asked_ = std::move(question);
  auto begun = SideProcess::begin(
      io_, [this] { return find_names(asked_).serialise(); }, dns_lookup_timeout,
      [this](const std::optional<std::string> &answer) {
        take(answer ? FoundNames::deserialise(*answer).value_or(FoundNames{}) : FoundNames{});
      });
  if (!begun) return ask_later();
  asking_ = std::move(*begun);
}

void NameFinder::take(const FoundNames &found) {
  const bool about_server = !asked_.own_name;
  if (about_server)
    take_server(found);
  else
    take_name(found);
  if (about_server && question_.own_name) return ask({.mail_server = {}, .own_name = true});
  if (missing_) ask_later();
}

void NameFinder::take_server(const FoundNames &found) {
  const auto known = servers_.find(asked_.mail_server);
  if (!found.mail_server) {
    missing_ = known == servers_.end();
    if (missing_ && std::exchange(complained_, asked_.mail_server) != asked_.mail_server)
      log_.warning("Cannot resolve smtp_server {} yet: email is delayed", asked_.mail_server);
  } else if (known == servers_.end() || known->second != *found.mail_server) {
    servers_.insert_or_assign(asked_.mail_server, *found.mail_server);
    news_();
  }
}

void NameFinder::take_name(const FoundNames &found) {
  missing_ = missing_ || found.host.empty();
  if (found.host.empty() || found.host == host_) return;
  host_ = found.host;
  news_();
}

void NameFinder::ask_later() {
  lifeline_.call_after(retry_, patience_, [this] { ask_all(); });
  patience_ = std::min<std::chrono::seconds>(2 * patience_, max_retry_delay);
}

}  // namespace sempervivum::daemon
