// HTTP_GET and SSL_GET fetch each page in turn, and check its status, digest and regular expression.
#include <fmt/format.h>

#include <cstddef>

#include "checkers/probes/http_fetch.hpp"
#include "parser/schema/secrets.hpp"

namespace sempervivum::checkers {

Probing probe(const HttpProbe &plan, ProbeTools tools, base::Instant end) {
  for (const auto &page : plan.pages) {
    if (tools.trace != nullptr) tools.trace->on_sent(http_request(page, plan.protocol));
    HttpReply reply{page, false, tools.trace};
    const auto failed = co_await fetch_page(plan, page, reply, tools, end);
    auto outcome = failed ? *failed : reply.evaluate();
    if (outcome.kind == Outcome::Kind::good) continue;
    outcome.why += fmt::format(" (url {})", parser::masked_url(page.path));
    outcome.page = static_cast<std::size_t>(&page - plan.pages.data());
    co_return outcome;
  }
  co_return good();
}

}  // namespace sempervivum::checkers
