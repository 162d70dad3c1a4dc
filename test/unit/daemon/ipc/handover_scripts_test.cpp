#include "daemon/ipc/handover_scripts.hpp"

#include "catch.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace handover_scripts_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

/// Version 1 with a script of MASTER that runs, and one that waits. Every later release must read it.
std::string stored_scripts() {
  using Words = std::vector<std::string>;
  const std::uint32_t no = 0;
  const std::uint32_t yes = 1;
  const std::uint32_t one_script = 1;
  return daemon::ByteWriter{}
      .put("VI_1", "group G")
      .put(std::uint64_t{4}, no, yes, no, std::int64_t{3000}, std::int64_t{10}, std::int64_t{20}, one_script)
      .put("/bin/up", Words{"up", "\xb5"}, std::uint32_t{5}, std::uint32_t{6}, std::int32_t{77}, no)
      .put("VI_1", "group G")
      .put(std::uint64_t{5}, no, no, yes, std::int64_t{3000}, std::int64_t{30}, std::int64_t{0}, one_script)
      .put("/bin/down", Words{"down"}, std::uint32_t{0}, std::uint32_t{0}, std::int32_t{0}, no)
      .take();
}

}  // namespace

TEST_CASE("version 1 of the notify scripts of a handover is read, and written as it was") {
  const auto events = daemon::decode_handover_scripts(stored_scripts());
  REQUIRE(events.size() == 2);
  CHECK((events[0].subject == "VI_1" && events[0].occasion.state == 4 && events[0].is_of_master));
  CHECK((events[0].default_wait == 3us && events[0].happened == base::Instant{10ns}));
  CHECK(events[0].queue == "group G");
  CHECK(events[0].started == base::Instant{20ns});
  CHECK(events[0].scripts.at(0).command == base::Command{"/bin/up", {"up", "\xb5"}, 5, 6});
  CHECK(events[0].scripts.at(0).pid == 77);
  CHECK((events[1].is_repeated && !events[1].started));
  CHECK(daemon::encode_handover_scripts(events) == stored_scripts());
}

TEST_CASE("an event of a handover that is cut off is left out") {
  const auto bytes = stored_scripts();
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK(daemon::decode_handover_scripts(bytes.substr(0, size)).size() < 2);
}

}  // namespace handover_scripts_test
