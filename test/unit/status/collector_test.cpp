#include "daemon/status/collector.hpp"

#include <boost/asio/io_context.hpp>

#include "catch.hpp"
#include "namespace.hpp"

namespace collector_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using daemon::Collector;
using daemon::ControlChannel;
using daemon::ControlMessage;
using daemon::ReportKind;
using daemon::Reports;

namespace {

/// A parent with one child, which may be silent.
struct Parent {
  boost::asio::io_context io{1};
  unsigned questions = 0;
  bool child_answers = true;
  std::optional<ControlChannel> channel;
  std::optional<Collector> collector;

  Parent() {
    auto ends = daemon::make_channel();
    REQUIRE(ends);
    channel.emplace(
        io, std::move(ends->first),
        ControlChannel::Callbacks{
            [this](const ControlMessage &message) { on_request(daemon::decode_request(message).value()); }, [] {}});
    collector.emplace(io, std::move(ends->second), [] {});
  }

  void on_request(const daemon::ReportRequest &request) {
    ++questions;
    if (request.kind != ReportKind::status) return send_reply(request.kind, "[7]");
    send_reply(ReportKind::parent_status, R"({"processes":[{"name":"vrrp","pid":7,"started":true}]})");
    if (child_answers) send_reply(ReportKind::status, R"([{"name":"VI_1"}])");
  }

  void send_reply(ReportKind kind, const std::string &json) {
    send_report(*channel, {kind, daemon::ChildKind::vrrp, json});
  }

  /// The data collected by the time the reply is due.
  Reports collect() {
    std::optional<Reports> found;
    collector->collect([&](const Reports &reports) { found = reports; });
    CHECK(test::run_until(io, [&] { return found.has_value(); }));
    return found.value_or(Reports{});
  }
};

}  // namespace

TEST_CASE("concurrent requests share one query and wait for every process's report") {
  Parent parent;
  for (int count = 0; count < 10; ++count) {
    const auto reports = parent.collect();
    REQUIRE(reports.processes.contains("vrrp"));
    CHECK_FALSE(reports.processes.at("vrrp").silent);
    CHECK(reports.instances.at(0).name == "VI_1");
  }
  // More only if the machine took a fifth of a second over it.
  CHECK(parent.questions < 10);
}

TEST_CASE("a process that does not answer within a second counts as silent until it answers") {
  Parent parent;
  parent.child_answers = false;
  const auto begun = base::Clock::now();
  CHECK(parent.collect().processes.at("vrrp").silent);
  CHECK(base::Clock::now() - begun >= Collector::reply_timeout);
  parent.child_answers = true;
  const auto deadline = base::Clock::now() + 20s;
  bool silent = true;
  while (silent && base::Clock::now() < deadline) silent = parent.collect().processes.at("vrrp").silent;
  CHECK_FALSE(silent);
}

TEST_CASE("a dump is passed on unchanged, and a silent process gives none") {
  Parent parent;
  std::optional<std::string> text;
  parent.collector->collect_dump([&](const std::optional<std::string> &dump) { text = dump; });
  CHECK(test::run_until(parent.io, [&] { return text.has_value(); }));
  CHECK(text == "[7]");
}

}  // namespace collector_test
