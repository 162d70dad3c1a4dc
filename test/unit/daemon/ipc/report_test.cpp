#include "daemon/ipc/report.hpp"

#include <array>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace report_test {

using namespace sempervivum::daemon;
using Kind = ControlMessage::Kind;

TEST_CASE("a request and a report arrive with their values") {
  boost::asio::io_context io{1};
  auto ends = make_channel();
  REQUIRE(ends);
  ControlChannel sender{io, std::move(ends->first), {}};
  ControlChannel receiver{io, std::move(ends->second), {}};
  send_request(sender, {ReportKind::newer_events, 1'700'000'000'000'001});
  send_report(sender, {ReportKind::problems, ChildKind::bfd, "[]"});
  auto arrived = receiver.take_arrived();
  REQUIRE(arrived.size() == 2);
  const auto request = decode_request(arrived[0]).value();
  CHECK(request.kind == ReportKind::newer_events);
  CHECK(request.after == 1'700'000'000'000'001);
  const auto report = decode_report(std::move(arrived[1])).value();
  CHECK(report.kind == ReportKind::problems);
  CHECK(report.from == ChildKind::bfd);
  CHECK(report.body == "[]");
}

TEST_CASE("a message that is too short or of another kind is neither a request nor a report") {
  const auto bytes = to_bytes(ReportRequest{});
  CHECK_FALSE(decode_request({Kind::report_wanted, bytes.substr(1)}));
  CHECK_FALSE(decode_request({Kind::report, bytes}));
  CHECK_FALSE(decode_report({Kind::report, "x"}));
  CHECK_FALSE(decode_report({Kind::report_wanted, bytes}));
}

TEST_CASE("a child may send only its own kinds of report, whatever byte it writes") {
  const auto kinds_of = [](ChildKind child) {
    std::vector<ReportKind> kinds;
    for (int byte = 0; byte < 256; ++byte)
      if (const auto kind = static_cast<ReportKind>(byte); makes_report(child, kind)) kinds.push_back(kind);
    return kinds;
  };
  using enum ReportKind;
  CHECK(kinds_of(ChildKind::bfd) == std::vector{status, problems});
  CHECK(kinds_of(ChildKind::checkers) == std::vector{status, problems});
  CHECK(kinds_of(ChildKind::vrrp) == std::vector{status, problems, json_dump, recording});
}

TEST_CASE("the messages of a handover keep the numbers that other releases know") {
  CHECK(to_bytes(std::array{Kind::reload, Kind::reloaded, Kind::claim, Kind::handover_state, Kind::notify_scripts,
                            Kind::event_history}) == std::string{1, 2, 8, 9, 23, 25});
}

}  // namespace report_test
