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

struct Office {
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
  Office office;
  NotifyPlan plan;
  plan.set_any(test::command("/any"));
  plan.mails = true;
  office.notifier.tell(notice(Subject::Kind::instance, Event::master), plan);
  CHECK(office.runner.started == std::vector<std::string>{"/any"});
  CHECK(office.record.lines == std::vector<std::string>{"INSTANCE \"A\" MASTER 100"});
  CHECK(office.record.mails.size() == 1);
}

TEST_CASE("an instance and a group of one name do not wait for each other") {
  Office office;
  NotifyPlan plan;
  plan.set_any(test::command("/any"));
  office.notifier.tell(notice(Subject::Kind::instance, Event::master), plan);
  office.notifier.tell(notice(Subject::Kind::group, Event::master), plan);
  CHECK(office.runner.running() == 2);
}

TEST_CASE("priority changes are notified only if configured") {
  Office office;
  NotifyPlan plan;
  office.notifier.notify_priority("A", State::master, Priority{90}, plan);
  CHECK(office.record.lines.empty());
  plan.notifies_priority = true;
  office.notifier.notify_priority("A", State::master, Priority{90}, plan);
  CHECK(office.record.lines.size() == 1);
}

}  // namespace notifier_test
