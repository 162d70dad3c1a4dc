#include "checkers/engine/engine.hpp"

#include <cerrno>

#include "checkers/plans.hpp"
#include "fake_ipvs.hpp"
#include "fake_runner.hpp"
#include "namespace.hpp"

namespace engine_test {

using namespace sempervivum;
using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;

namespace {

const char *const checked_by_bfd =
    "bfd_instance far {\n neighbor_ip 192.0.2.9\n}\n"
    "virtual_server 192.0.2.1 80 {\n protocol TCP\n real_server 192.0.2.10 80 {\n BFD_CHECK {\n name far\n }\n }\n}\n";

struct NoPages final : PageFetcher {
  void configure(std::optional<FetchSetup>) override {}
  void fetch(PageOrder, Done) override { FAIL("the plan has no web check"); }
};

bool settles(Engine &engine, boost::asio::io_context &loop) {
  bool is_settled = false;
  engine.when_settled([&] { is_settled = true; });
  return sempervivum::test::run_until(loop, [&] { return is_settled; });
}

}  // namespace

TEST_CASE("a server that fails just before a reload and recovers just after it returns to the table") {
  IN_NETWORK_NAMESPACE
  FakeIpvs ipvs;
  boost::asio::io_context loop;
  sempervivum::test::LogBook book;
  sempervivum::test::FakeRunner runner;
  NoPages pages;
  const auto opened = Engine::open({loop, base::Log{book}, runner, base::null_messenger(), pages, {}}, {});
  if (!opened && opened.error().code == EPROTONOSUPPORT) {
    WARN("skipped: needs generic netlink, which qemu-user lacks");
    return;
  }
  REQUIRE(opened.has_value());
  auto &engine = **opened;
  engine.start(plan_of(checked_by_bfd), std::nullopt);
  REQUIRE(settles(engine, loop));
  REQUIRE(ipvs.servers_added() == 1);

  // The loop does not run in between, so the failure still waits for its batch when the reload replaces the service.
  engine.on_bfd_state("far", false);
  engine.reload(plan_of(checked_by_bfd));
  REQUIRE(ipvs.servers_added() == 1);
  engine.on_bfd_state("far", true);
  CHECK(sempervivum::test::run_until(loop, [&] { return ipvs.servers_added() == 2; }));
}

}  // namespace engine_test
