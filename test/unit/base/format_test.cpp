#include "base/format.hpp"

#include <cstdint>
#include <limits>
#include <vector>

#include "catch.hpp"

namespace format_test {

using namespace sempervivum;

TEST_CASE("a number has an exponent only if it is very small or very large") {
  const auto [number, text] = GENERATE(table<double, std::string>({
      {0, "0"},
      {-1.5, "-1.5"},
      {0.0005, "0.0005"},
      {0.0001, "0.0001"},
      {0.00001, "1e-05"},
      {100000, "100000"},
      {1799424000, "1799424000"},
      {1e15, "1000000000000000"},
      {1e16, "1e+16"},
      {-std::numeric_limits<double>::max(), "-1.7976931348623157e+308"},
      {std::numeric_limits<double>::infinity(), "inf"},
  }));
  CHECK(base::shortest_text(number) == text);
}

TEST_CASE("a list is joined with a separator between its elements, also if they are empty") {
  CHECK(base::join(std::vector<int>{}, ", ").empty());
  CHECK(base::join(std::vector<std::string>{"", "{}", ""}, ",") == ",{},");
  CHECK(base::join(std::vector<std::uint8_t>{0, 171}, ":", "{:02x}") == "00:ab");
}

TEST_CASE("formatting keeps bytes that are not UTF-8") { CHECK(base::format("<{}>", "\xff\xc3") == "<\xff\xc3>"); }

}  // namespace format_test
