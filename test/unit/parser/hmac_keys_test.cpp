#include "parser/model/hmac_keys.hpp"

#include "catch.hpp"
#include "parse.hpp"
#include "parser/reload_loss.hpp"

namespace hmac_keys_test {

using namespace sempervivum::parser;
using namespace std::string_literals;

namespace {

const std::string good_key(32, 'Z');

std::string repeated(std::string_view text, int count) {
  std::string all;
  for (; count > 0; --count) all += text;
  return all;
}

std::string with_keys(const std::string &lines, std::string_view name = "VI_1") {
  return parse::instance("auth_hmac {\n" + lines + "\n}", name);
}

Loaded load_with(const std::string &conf, std::map<std::string, std::string> texts = {}, bool reads_key_files = true) {
  texts.emplace("/etc/main.conf", conf);
  MemoryFiles reader{std::move(texts)};
  LoadOptions options;
  options.source.file = "/etc/main.conf";
  options.reads_key_files = reads_key_files;
  return load(options, reader);
}

}  // namespace

TEST_CASE("a key file holds text or hexadecimal digits") {
  const auto decoded = [](const std::string &content) {
    return decode_key({.id = 1, .value = {}, .span = {}, .file = "/k"}, {{"/k", {.content = content}}});
  };
  const KeyBytes expected(32, std::byte{'Z'});
  for (const auto &content : {good_key, good_key + "\r\n\n", good_key + "\0rest"s, "hex:" + repeated("5a", 32) + "\n",
                              "hex:\t" + repeated("5A ", 32)})
    CHECK(decoded(content).value() == expected);
  CHECK(decoded("hex:" + repeated("5a", 31) + "7").value().back() == std::byte{7});
  CHECK(decoded(good_key + " \n").value().size() == 33);
  CHECK(decoded("hex:" + repeated("5a:", 32)).error() == "key 1 in /k is not hexadecimal");
  CHECK(decoded(good_key + good_key + "Z").error() == "key 1 in /k has 65 bytes; it must have 32 to 64");
  CHECK(decoded("").error() == "key 1 in /k has 0 bytes; it must have 32 to 64");
}

TEST_CASE("a relative path begins in the directory of the file that names it") {
  const auto loaded = load_with(
      "include sub/a.conf\n", {{"/etc/sub/a.conf", with_keys("key 1 file:k\nactive_key 1")}, {"/etc/sub/k", good_key}});
  CHECK(loaded.valid());
  CHECK(active_key_problem(load_snapshot(loaded.source.serialise(), {}).config.instances.at(0), loaded.key_files)
            .empty());
}

TEST_CASE("a key file is validated only if it was read") {
  const auto conf = with_keys("key 1 file:/k\nactive_key 1");
  CHECK(load_with(conf, {}, false).valid());
  CHECK_FALSE(load_with(conf).valid());
}

TEST_CASE("settings that auth_hmac or strict mode overrides are reported") {
  const auto hmac = "auth_hmac {\n key 1 " + good_key + "\n active_key 1\n mode permissive\n}\n";
  CHECK_FALSE(parse::found(parse::text(parse::instance(hmac)), "ignored-setting"));
  for (const auto *more : {"strict_mode on", "authentication {\n auth_type PASS\n auth_pass 1234\n}"})
    CHECK(parse::found(parse::text(parse::instance(hmac + more)), "ignored-setting"));
}

TEST_CASE("a reload must not leave a running instance without its active key") {
  const auto conf = with_keys("key 1 file:/k\nactive_key 1");
  const auto keyed = load_with(conf, {{"/k", good_key}});
  const auto keyless = load_with(conf);
  CHECK(find_reload_loss(keyed, keyless) ==
        "`vrrp_instance VI_1` would have no active key: key 1 in /k cannot be read: No such file or directory");
  CHECK(find_reload_loss(keyed, load_with(with_keys("key 1 file:/k\nactive_key 1", "RENAMED"))));
  CHECK(find_reload_loss(keyed, load_with(with_keys("key 1 file:/k\nactive_key 2"), {{"/k", good_key}})));
  CHECK(find_reload_loss(load_with(parse::instance("")), keyless));
  CHECK_FALSE(find_reload_loss(keyless, keyless));
  CHECK_FALSE(find_reload_loss(load_with(""), keyless));
  CHECK_FALSE(find_reload_loss(
      keyed, load_with(with_keys("key 1 file:/k\nkey 2 file:/new\nactive_key 1"), {{"/k", good_key}})));
}

}  // namespace hmac_keys_test
