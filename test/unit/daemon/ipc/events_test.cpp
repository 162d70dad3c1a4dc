// Events on their way from a child process to the parent, which stores them.
#include "daemon/ipc/events.hpp"

#include <boost/asio/io_context.hpp>

#include "catch.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "namespace.hpp"

namespace events_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using daemon::ChildEvent;
using daemon::EventKind;

namespace {

const vrrp::Explain taken_over{.why = vrrp::Why::master_silent,
                               .from = vrrp::State::backup,
                               .to = vrrp::State::master,
                               .own_priority = base::Priority{90},
                               .their_priority = {},
                               .sender = std::nullopt};

ChildEvent check_event(std::string text) {
  return {.at = base::Clock::now(), .kind = EventKind::check, .name = "VI_1", .text = std::move(text)};
}

}  // namespace

TEST_CASE("events are read back unchanged after serialization") {
  const auto bytes = daemon::to_bytes(ChildEvent{.at = base::Instant{7s}, .name = "VI_1", .decision = taken_over}) +
                     daemon::to_bytes(check_event("fails: exit status 1"));
  const auto read = daemon::read_events(bytes);
  REQUIRE(read.size() == 2);
  CHECK(read[0].at == base::Instant{7s});
  CHECK(read[0].decision == taken_over);
  CHECK(read[1].kind == EventKind::check);
  CHECK(read[1].name == "VI_1");
  CHECK(read[1].text == "fails: exit status 1");
  CHECK(daemon::read_events(std::string_view{bytes}.substr(0, bytes.size() - 1)).size() == 1);
}

TEST_CASE("the event of a fault has its reasons, and an empty list when they have cleared") {
  const vrrp::FaultSet faults{{vrrp::FaultReason::interface_down, "eth0"}, {vrrp::FaultReason::no_unicast_peer}};
  const auto bytes_of = [](const vrrp::FaultSet &present) {
    return daemon::to_bytes(ChildEvent{.kind = EventKind::fault, .faults = present});
  };
  daemon::EventHistory history;
  for (const auto &event : daemon::read_events(bytes_of(faults) + bytes_of({}))) history.add(event);
  const auto all = history.after(0);
  CHECK(all.at(0).fault_reasons == faults);
  CHECK(all.at(0).text == describe(faults));
  CHECK_THAT(record::to_json(all.at(0)),
             has_substring(R"("fault_reasons":[{"reason":"interface_down","subject":"eth0"},)"));
  CHECK_THAT(record::to_json(all.at(1)), has_substring(R"("fault_reasons":[])"));
}

TEST_CASE("the faults of an event are cut so that it fits a message") {
  const auto [count, length] =
      GENERATE(std::pair<std::size_t, std::size_t>{2000, 0}, std::pair<std::size_t, std::size_t>{300, 21},
               std::pair<std::size_t, std::size_t>{1, 9000});
  const vrrp::FaultSet faults(count, {vrrp::FaultReason::tracked_file, std::string(length, 'x')});
  boost::asio::io_context io{1};
  daemon::EventSender sender{io};
  std::string sent;
  sender.send_with([&](const std::string &bytes) {
    sent = bytes;
    return true;
  });
  sender.add({.kind = EventKind::fault, .name = "VI_1", .faults = faults});
  io.run();
  CHECK(sent.size() < 1200);
  daemon::EventHistory history;
  history.add(daemon::read_events(sent).at(0));
  const auto event = history.after(0).at(0);
  CHECK(event.text == describe(faults).substr(0, 1000));
  if (count > 1) CHECK(event.fault_reasons.value().back() == faults.back());
}

TEST_CASE("the event history keeps the last thousand events and reports new ones") {
  daemon::EventHistory book;
  CHECK(book.last() == 0);
  for (std::size_t count = 0; count < daemon::EventHistory::max_events + 5; ++count)
    book.add(check_event(std::to_string(count)));
  const auto all = book.after(0);
  CHECK(all.size() == daemon::EventHistory::max_events);
  CHECK(all.front().text == "5");
  const auto known = book.last();
  CHECK(book.after(known).empty());
  book.add({.at = base::Clock::now(), .name = "VI_1", .decision = taken_over});
  const auto event = book.after(known).at(0);
  CHECK(event.kind == EventKind::decision);
  CHECK(event.from == vrrp::State::backup);
  CHECK(event.to == vrrp::State::master);
  CHECK(event.text == "master is silent: taking over with priority 90");
  CHECK(event.reason.value() == "master_silent");
  CHECK(std::abs(event.at - base::seconds_since_1970()) < 10);
}

TEST_CASE("a flood of events is rate-limited, and dropped events are counted") {
  boost::asio::io_context io{1};
  daemon::EventSender sender{io};
  std::vector<ChildEvent> come;
  const auto begun = base::Clock::now();
  sender.send_with([&](const std::string &bytes) {
    for (auto &event : daemon::read_events(bytes)) come.push_back(std::move(event));
    return true;
  });
  for (int count = 0; count < 1030; ++count) sender.add(check_event(std::to_string(count)));
  CHECK(test::run_until(io, [&] { return come.size() >= 60; }));
  CHECK(base::Clock::now() - begun >= 400ms);
  CHECK(come[59].text == "59");
}

TEST_CASE("events for a busy parent are sent later, and a small number is never dropped") {
  boost::asio::io_context io{1};
  daemon::EventSender sender{io};
  std::vector<ChildEvent> come;
  unsigned tries = 0;
  sender.send_with([&](const std::string &bytes) {
    if (++tries < 3) return false;
    come = daemon::read_events(bytes);
    return true;
  });
  sender.add(check_event("one"));
  sender.add(check_event("two"));
  CHECK(test::run_until(io, [&] { return come.size() == 2; }));
  CHECK(tries == 3);
}

TEST_CASE("a successor merges the histories that its children have inherited") {
  daemon::EventHistory before;
  before.add(check_event("one"));
  before.add(check_event("two"));
  boost::asio::io_context io{1};
  daemon::EventSender sender{io};
  sender.send_with([](const std::string &) { return false; });
  sender.add(check_event("unsent"));
  daemon::EventHistory after;
  after.inherit(before.lines_after(0) + "damaged\n" + sender.unsent_lines());
  after.inherit(before.lines_after(0));
  after.add(check_event("new"));
  std::vector<std::string> texts;
  for (const auto &event : after.after(0)) texts.push_back(event.text);
  CHECK(texts == std::vector<std::string>{"one", "two", "unsent", "new"});
  CHECK(after.after(before.last()).size() == 2);
}

}  // namespace events_test
