/// The two halves of fetching a page, for HTTP_GET, SSL_GET and genhash. The connect may need privileges, and parses
/// nothing. The exchange parses what the server sends, and needs only the socket.
///
/// Each callback is called once and later, from the event loop.
#pragma once

#include <expected>
#include <functional>
#include <optional>
#include <string>

#include "base/fd.hpp"
#include "checkers/probes/http_reply.hpp"
#include "checkers/probes/probe.hpp"
#include "checkers/probes/tls.hpp"

namespace sempervivum::checkers {

/// Returns keepalived's request byte for byte, because servers and their log filters recognise it.
std::string http_request(const HttpPage &page, parser::HttpProtocol protocol);

/// A connected socket that no event loop watches, or the outcome of the probe.
using Connection = std::expected<base::UniqueFd, Outcome>;

void connect_for_page(boost::asio::io_context &loop, const Target &target, std::function<void(Connection)> done);

/// What it refers to must live until the exchange has ended.
struct PageExchange {
  const HttpProbe &plan;
  const HttpPage &page;
  HttpReply &reply;
  TlsContext &tls;
  /// The time at which the probe is given up.
  base::Instant end;
};

/// Fills the reply, which the caller evaluates afterwards. `done` gets an outcome only if the transfer has failed.
void exchange_page(boost::asio::io_context &loop, base::UniqueFd socket, PageExchange exchange,
                   std::function<void(std::optional<Outcome> failed)> done);

}  // namespace sempervivum::checkers
