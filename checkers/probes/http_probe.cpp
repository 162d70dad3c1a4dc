// HTTP_GET and SSL_GET fetch one page, and check its status, digest and regular expression.
#include <fmt/format.h>

#include <cstddef>

#include "checkers/probes/http_fetch.hpp"
#include "parser/schema/secrets.hpp"

namespace sempervivum::checkers {

Probing probe(const HttpProbe &plan, std::size_t index, ProbeTools tools, base::Instant end) {
  const auto &page = plan.pages.at(index);
  if (tools.trace != nullptr) tools.trace->on_sent(http_request(page, plan.protocol));
  HttpReply reply{page, false, tools.trace};
  const auto failed = co_await fetch_page(plan, page, reply, tools, end);
  auto outcome = failed ? *failed : reply.evaluate();
  if (outcome.kind == Outcome::Kind::good) co_return outcome;
  outcome.why += fmt::format(" (url {})", parser::masked_url(page.path));
  outcome.page = index;
  co_return outcome;
}

}  // namespace sempervivum::checkers
