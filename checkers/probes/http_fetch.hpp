/// Fetches one page, for HTTP_GET, SSL_GET and genhash.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>

#include "checkers/probes/http_reply.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

/// Returns keepalived's request byte for byte, because servers and their log filters recognise it.
std::string http_request(const HttpPage &page, parser::HttpProtocol protocol);

/// Fills `reply`, which the caller evaluates afterwards. Returns an outcome only if the transfer failed. All arguments
/// must outlive the coroutine.
boost::asio::awaitable<std::optional<Outcome>> fetch_page(const HttpProbe &plan, const HttpPage &page, HttpReply &reply,
                                                          ProbeTools tools, base::Instant end);

}  // namespace sempervivum::checkers
