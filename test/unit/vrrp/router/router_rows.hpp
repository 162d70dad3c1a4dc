/// Tables of a Router's inputs and expected effects, in the notation of router_bench.hpp.
#pragma once

#include <string_view>

#include "catch.hpp"
#include "router_bench.hpp"

namespace sempervivum::vrrp::test::rows {

struct Row {
  const char *what;
  Tweak tweak;
  std::string_view given;
  std::string_view input;
  std::string_view expected;
};

inline void check(const Row &row) {
  INFO(row.what);
  Bench bench{row.tweak};
  bench.run(row.given);
  CHECK(bench.run(row.input) == row.expected);
}

inline constexpr std::string_view mastering = "start; expire master_down";

inline void as_owner(RouterConfig &config) { config.priority = base::owner_priority; }
inline void not_preempting(RouterConfig &config) { config.nopreempt = true; }

}  // namespace sempervivum::vrrp::test::rows
