#include "event/worker.hpp"

#include <future>
#include <vector>

#include "catch.hpp"

namespace worker_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using event::Worker;

namespace {

auto recording_job(std::vector<std::size_t> &done, std::size_t number) {
  return [&done, number] {
    done.push_back(number);
    return std::string{};
  };
}

}  // namespace

TEST_CASE("a worker finishes its jobs before it ends, and a later job replaces one with the same subject") {
  std::vector<std::size_t> done;
  {
    Worker worker;
    worker.put({.work = recording_job(done, 1), .subject = "data"});
    worker.put({.work = recording_job(done, 2), .subject = "stats"});
    worker.put({.work = recording_job(done, 3), .subject = "data"});
    REQUIRE(worker.begin());
  }
  CHECK(done == std::vector<std::size_t>{2, 3});
}

TEST_CASE("the oldest jobs are dropped when the queue is full") {
  std::vector<std::size_t> done;
  Worker worker;
  for (std::size_t number = 0; number < Worker::default_capacity + 3; ++number)
    worker.put({recording_job(done, number)});
  REQUIRE(worker.begin());
  REQUIRE(worker.drain(10s));
  REQUIRE(done.size() == Worker::default_capacity);
  CHECK(done.front() == 3);
}

TEST_CASE("the error of a job is reported") {
  std::string told;
  Worker worker;
  REQUIRE(worker.begin());
  worker.put({[] { return "disk full"; }, [&told](const std::string &failure) { told = failure; }});
  REQUIRE(worker.drain(10s));
  CHECK(told == "disk full");
}

TEST_CASE("a stuck job is abandoned and reports nothing") {
  std::promise<std::string> disk;
  const auto next = std::make_shared<std::promise<void>>();
  const auto reached = next->get_future();
  bool told = false;
  {
    Worker worker{0ms};
    REQUIRE(worker.begin());
    worker.put({[answer = disk.get_future().share()] { return answer.get(); }, [&told](const auto &) { told = true; }});
    worker.put({[next] {
      next->set_value();
      return std::string{};
    }});
    CHECK_FALSE(worker.drain(0ms));
  }
  disk.set_value("late");
  REQUIRE(reached.wait_for(10s) == std::future_status::ready);
  CHECK_FALSE(told);
}

}  // namespace worker_test
