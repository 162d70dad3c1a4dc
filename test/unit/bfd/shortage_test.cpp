#include <boost/asio/io_context.hpp>
#include <vector>

#include "bfd/engine.hpp"
#include "fake_runner.hpp"
#include "namespace.hpp"
#include "problem_texts.hpp"
#include "without_descriptors.hpp"

namespace bfd_shortage_test {

using namespace sempervivum;
using namespace std::chrono_literals;

TEST_CASE("a session without sockets has no verdict, and opens them soon after the resource shortage") {
  IN_NETWORK_NAMESPACE
  test::ip("link set lo up");
  boost::asio::io_context io;
  test::LogBook book;
  std::vector<base::BfdEvent> events;
  bfd::Engine engine{io, base::Log{book}, [&events](const auto &, base::BfdEvent event) { events.push_back(event); }};
  {
    const test::WithoutDescriptors shortage;
    engine.start({{.name = "peer", .neighbor = *base::IpAddress::parse("127.0.0.2")}}, {}, false);
    io.run_for(200ms);
    CHECK(test::problem_texts(engine) ==
          std::vector<std::string>{"WARNING shortage: BFD session peer cannot send or receive for lack of resources"});
  }
  CHECK(events.empty());
  const auto end = base::Clock::now();
  REQUIRE(test::run_until(io, [&engine] { return engine.listening_descriptor() >= 0; }));
  CHECK(base::Clock::now() - end < 5s);
  REQUIRE(test::run_until(io, [&events] { return !events.empty(); }));
  CHECK_FALSE(is_good(events.front()));
  CHECK(test::problem_texts(engine).empty());
}

}  // namespace bfd_shortage_test
