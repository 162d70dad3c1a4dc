/// Fetching one page: what HTTP_GET, SSL_GET and genhash have in common.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>

#include "checkers/probes/http_reply.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

/// keepalived's request, byte for byte: servers and their logs know it.
std::string http_request(const HttpPage &page, parser::HttpProtocol protocol);

/// Fills `reply`, which is to be judged afterwards; an outcome means that it came to
/// nothing. Everything handed in has to last until the end.
boost::asio::awaitable<std::optional<Outcome>> fetch_page(const HttpProbe &plan, const HttpPage &page, HttpReply &reply,
                                                          ProbeTools tools, base::Instant end);

}  // namespace sempervivum::checkers
