#include "daemon/config/configuration.hpp"

#include "catch.hpp"
#include "daemon/config/resolved_names.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/options/version.hpp"

namespace configuration_test {

using namespace sempervivum;
using namespace daemon;

namespace {

std::string refusal(std::vector<std::string> mistakes_before, std::vector<std::string> errors) {
  Configuration running;
  running.errors = std::move(mistakes_before);
  LoadedConfiguration loaded;
  loaded.configuration = std::make_shared<Configuration>();
  loaded.configuration->errors = std::move(errors);
  return reason_to_refuse(running, loaded, ReloadRule::strict).value_or(ReloadRefusal{}).line;
}

}  // namespace

TEST_CASE("only new configuration errors make a reload fail") {
  CHECK(refusal({}, {}).empty());
  CHECK(refusal({"a", "b"}, {"b", "a"}).empty());
  CHECK(refusal({"a"}, {}).empty());
  CHECK(refusal({"a"}, {"a", "a"}).find("has 1 error;") != std::string::npos);
  CHECK(refusal({"b"}, {"a", "b", "c"}).find("has 2 errors;") != std::string::npos);
}

TEST_CASE("a snapshot carries keys and route names, and is refused without them") {
  HostFiles files;
  files.keys["/key"] = {.content = "secret", .is_shared = true};
  files.route_names.learn(netlink::IprouteNames::Kind::table, "77 late");
  const auto rest = ByteWriter{}
                        .put(parser::Source{}.serialise(), ResolvedCommands{}.serialise(), ResolvedNames{}.serialise())
                        .take();
  const auto found = from_snapshot(rest + to_bytes(files.serialise())).value()->files;
  CHECK(found.keys.at("/key").content == "secret");
  CHECK(found.keys.at("/key").is_shared);
  CHECK(found.route_names.find(netlink::IprouteNames::Kind::table, "late") == 77U);
  CHECK_FALSE(from_snapshot(rest));
}

TEST_CASE("a read error of route names is passed on, and a list without the errors is refused") {
  using Kind = netlink::IprouteNames::Kind;
  HostFiles files;
  files.route_names.add_read_error(Kind::realm, "read rt_realms: Permission denied");
  const auto passed = HostFiles::deserialise(files.serialise()).value().route_names;
  CHECK(passed.read_error(Kind::realm) == "read rt_realms: Permission denied");
  CHECK(passed.read_error(Kind::table).empty());
  CHECK_FALSE(HostFiles::deserialise(to_bytes(std::vector<std::string>(base::routing_name_kinds))));
}

TEST_CASE("only host names are resolved, and the last answer is kept when DNS fails") {
  parser::GlobalDefs global;
  CHECK(needed_dns_lookups(global).own_name);
  global.router_id = "one";
  CHECK(needed_dns_lookups(global).empty());
  global.smtp_server = "192.0.2.25";
  CHECK(needed_dns_lookups(global).own_name);
  global.smtp_helo_name = "one.example.net";
  global.notification_email_from = "one@example.net";
  CHECK(needed_dns_lookups(global).empty());
  global.smtp_server = "mail.example.net";
  CHECK(needed_dns_lookups(global).mail_server == "mail.example.net");
  ResolvedNames book;
  book.host = "one";
  const auto answer =
      DnsResults::deserialise(DnsResults{base::IpAddress::parse("192.0.2.25"), "one.example"}.serialise());
  REQUIRE(answer);
  book.merge(*answer);
  book.merge(DnsResults{});
  CHECK(book.mail_server == base::IpAddress::parse("192.0.2.25"));
  CHECK(book.host == "one.example");
}

TEST_CASE("the version output has what monitoring tools expect from keepalived") {
  const auto text = version_text("0123abc");
  for (const auto *part :
       {"Keepalived v2.2.7 (", "\nconfigure options: ", "--enable-json", "\nConfig options:  ", " JSON"})
    CHECK(text.find(part) != std::string::npos);
}

TEST_CASE("the version output names the commit on a line of its own") {
  CHECK(version_text("0123abc").find("\nCommit: 0123abc\n") != std::string::npos);
}

}  // namespace configuration_test
