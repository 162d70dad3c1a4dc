#include "vrrp/notify/notifier.hpp"

#include <boost/asio/io_context.hpp>

#include "catch.hpp"
#include "fake_runner.hpp"
#include "vrrp/plans.hpp"

namespace notifier_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using base::Priority;

namespace {

class Record final : public base::Messenger {
 public:
  void write_line(std::string_view line) override { lines.emplace_back(line); }
  void send(base::Mail mail) override { mails.push_back(std::move(mail)); }

  std::vector<std::string> lines;
  std::vector<base::Mail> mails;
};

struct NotifierFixture {
  boost::asio::io_context io;
  event::Timers timers{io};
  test::FakeRunner runner;
  Record record;
  event::NotifyScripts notify_scripts{io, runner, timers, base::Log{}};
  Notifier notifier{notify_scripts, record};
};

Notice notice(Subject::Kind kind, Event event) { return {{kind, "A"}, event, Priority{100}}; }

}  // namespace

TEST_CASE("a notification reaches scripts, FIFOs and mail") {
  NotifierFixture fixture;
  NotifyPlan plan;
  plan.set_any(test::command("/any"));
  plan.mails = true;
  fixture.notifier.notify(notice(Subject::Kind::instance, Event::master), plan);
  CHECK(fixture.runner.started == std::vector<std::string>{"/any"});
  CHECK(fixture.record.lines == std::vector<std::string>{"INSTANCE \"A\" MASTER 100"});
  CHECK(fixture.record.mails.size() == 1);
}

TEST_CASE("an instance and a group of one name do not wait for each other") {
  NotifierFixture fixture;
  NotifyPlan plan;
  plan.set_any(test::command("/any"));
  fixture.notifier.notify(notice(Subject::Kind::instance, Event::master), plan);
  fixture.notifier.notify(notice(Subject::Kind::group, Event::master), plan);
  CHECK(fixture.runner.running() == 2);
}

TEST_CASE("priority changes are notified only if configured") {
  NotifierFixture fixture;
  NotifyPlan plan;
  fixture.notifier.notify_priority("A", State::master, Priority{90}, plan);
  CHECK(fixture.record.lines.empty());
  plan.notifies_priority = true;
  fixture.notifier.notify_priority("A", State::master, Priority{90}, plan);
  CHECK(fixture.record.lines.size() == 1);
}

}  // namespace notifier_test
