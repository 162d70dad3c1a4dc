/// Converts a request for the daemon to Beast's type.
#pragma once

#include <boost/beast/http.hpp>

#include "daemon/api/http_server.hpp"
#include "daemon/ctl/common/client.hpp"

namespace sempervivum::ctl {

inline boost::beast::http::request<boost::beast::http::string_body> http_request_of(const DaemonRequest &question) {
  namespace http = boost::beast::http;
  http::request<http::string_body> request{http::string_to_verb(question.method), question.target, 11, question.body};
  request.set(http::field::host, "keepalived");
  if (!question.ssh_logins.empty()) request.set(daemon::ssh_logins_header, question.ssh_logins);
  request.prepare_payload();
  return request;
}

}  // namespace sempervivum::ctl
