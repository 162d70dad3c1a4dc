#include "checkers/probes/page_fetcher.hpp"

#include <utility>
#include <variant>

#include "base/format.hpp"
#include "checkers/probes/http_fetch.hpp"
#include "parser/schema/secrets.hpp"

namespace sempervivum::checkers {
namespace {

/// No server is verified, so a check has a result without the CA file.
bool lacks_key(const std::optional<parser::SslSettings> &ssl, const TlsKeys &keys) {
  return ssl && ((ssl->certificate && keys.certificate.empty()) || (ssl->key && keys.key.empty()));
}

}  // namespace

std::optional<FetchSetup> fetch_setup(const Plan &plan, const TlsFiles &files) {
  std::optional<FetchSetup> setup;
  for (const auto &service : plan.services)
    for (const auto &server : service.servers)
      for (const auto &check : server.checks) {
        const auto *http = std::get_if<HttpProbe>(&check.probe);
        if (http != nullptr && http->tls)
          return FetchSetup{true, files.keys, !files.errors.empty() && lacks_key(plan.tls, files.keys)};
        if (http != nullptr) setup.emplace();
      }
  return setup;
}

void probe_page(PageOrder order, const ProbeTools &tools, PageFetcher::Done done) {
  if (order.trace != nullptr) order.trace->on_sent(http_request(order.page(), order.plan->protocol));
  PageFetcher::Done finish = [order, done = std::move(done)](Outcome outcome) {
    if (outcome.kind != Outcome::Kind::good) {
      outcome.why += base::format(" (url {})", parser::masked_url(order.page().path));
      outcome.page = order.index;
    }
    done(std::move(outcome));
  };
  tools.pages.fetch(std::move(order), std::move(finish));
}

}  // namespace sempervivum::checkers
