#include "daemon/host/service_manager.hpp"

#include <unistd.h>

#include <cstdlib>

#include "catch.hpp"

namespace service_manager_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

base::Duration watchdog(const char *microseconds) {
  setenv("NOTIFY_SOCKET", "@nobody-listens-here", 1);
  setenv("WATCHDOG_USEC", microseconds, 1);
  return daemon::ServiceManager::from_environment().watchdog();
}

}  // namespace

TEST_CASE("a long watchdog timeout is accepted") {
  CHECK(watchdog("30000000") == 30s);
  CHECK(watchdog("7200000000") == 2h);
  CHECK(watchdog("18446744073709551615") > 24h);
  CHECK(watchdog("") == 0s);
}

}  // namespace service_manager_test
