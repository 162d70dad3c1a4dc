/// Builds status pages for tests from minimal JSON.
#pragma once

#include <boost/json.hpp>
#include <string>

#include "daemon/api/page.hpp"

namespace sempervivum::test {

inline constexpr double now = 2000000;

inline boost::json::object page_with(const std::string &members) {
  return boost::json::parse("{" + members + "}").as_object();
}

inline daemon::StatusPage status_with(const std::string &members) {
  return record::from_json<daemon::StatusPage>("{" + members + "}").value();
}

/// One instance of this state, with these members besides.
inline daemon::StatusPage page_of(const std::string &state, const std::string &members = "") {
  return status_with(R"("time":2000000,"instances":[{"name":"VI_1","state":")" + state + '"' +
                     (members.empty() ? "" : ",") + members + "}]");
}

}  // namespace sempervivum::test
