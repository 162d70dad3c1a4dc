#include "daemon/api/record.hpp"

#include <limits>
#include <map>
#include <vector>

#include "catch.hpp"
#include "vrrp/dump/instance_status.hpp"

namespace record_test {

using namespace sempervivum;

enum class Colour : std::uint8_t { red, green };
BOOST_DESCRIBE_ENUM(Colour, red, green)

struct Sample {
  std::string text = "default";
  std::uint8_t small = 7;
  std::uint64_t large = 0;
  Colour colour = Colour::red;
  std::optional<vrrp::State> state{};
  record::Omittable<int> rare{};
  std::vector<vrrp::Cidr> addresses{};
  std::map<Colour, bool> flags{};
};
BOOST_DESCRIBE_STRUCT(Sample, (), (text, small, large, colour, state, rare, addresses, flags))

TEST_CASE("a record is read as it was written") {
  const std::string text = R"({"text":"a \"b\"","small":255,"large":18446744073709551615,"colour":"green",)"
                           R"("state":"MASTER","rare":-1,"addresses":["fd00::1/64"],"flags":{"red":true}})"
                           "\n";
  CHECK(record::to_json(record::from_json<Sample>(text).value()) == text);
}

TEST_CASE("unknown keys are skipped, and missing members keep their default") {
  CHECK(record::to_json(record::from_json<Sample>(R"({"later":[1],"text":null})").value()) ==
        R"({"text":"default","small":7,"large":0,"colour":"red","state":null,"addresses":[],"flags":{}})"
        "\n");
}

TEST_CASE("a member with an invalid value is reported and keeps its default") {
  const auto *text = GENERATE(R"({"small":256})", R"({"small":-1})", R"({"small":1.5})", R"({"small":"1"})",
                              R"({"text":1})", R"({"colour":"blue"})", R"({"colour":1})", R"({"state":"master"})",
                              R"({"addresses":{}})", R"({"flags":{"blue":true}})", "[]", "no JSON");
  CAPTURE(text);
  Sample sample;
  CHECK_FALSE(record::read(read_json(text), sample));
  CHECK(record::to_json(sample) == record::to_json(Sample{}));
}

TEST_CASE("text that is not a record of the type is refused") {
  CHECK_FALSE(record::from_json<Sample>("[]"));
  CHECK_FALSE(record::from_json<Sample>("{"));
  CHECK_FALSE(record::from_json<std::vector<int>>("{}"));
}

TEST_CASE("fractions are written as plain decimals") {
  const std::vector numbers{1798236502.155, 0.0004, 150.0, -2.5, 1e-9, std::numeric_limits<double>::infinity()};
  CHECK(record::to_json(numbers) == "[1798236502.155,0.0004,150.0,-2.5,0.0,null]\n");
}

TEST_CASE("bytes that are not UTF-8 are replaced") {
  CHECK(record::from_json<Sample>(record::to_json(Sample{.text = "B\xfcro"})).value().text == "B\uFFFDro");
}

}  // namespace record_test
