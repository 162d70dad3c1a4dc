#include "daemon/ctl/commands.hpp"

#include <algorithm>

#include "catch.hpp"
#include "daemon/ctl/help.hpp"

namespace commands_test {

using namespace sempervivum;
using ctl::Parsed;

namespace {

Parsed parse(std::vector<std::string> words) {
  words.insert(words.begin(), "keepalivedctl");
  std::vector<char *> argv;
  for (auto &word : words) argv.push_back(word.data());
  return ctl::parse(argv);
}

std::string complaint(std::vector<std::string> words) {
  const auto parsed = parse(std::move(words));
  CHECK(parsed.command == nullptr);
  CHECK(parsed.status == ctl::exit_usage);
  return parsed.text.substr(0, parsed.text.find('\n'));
}

}  // namespace

TEST_CASE("the default command is show") {
  REQUIRE(parse({}).command != nullptr);
  CHECK(parse({}).command->name == "show");
  CHECK(parse({"--json"}).command->name == "show");
}

TEST_CASE("options are accepted at any position") {
  const auto parsed = parse({"show", "-a", "VI_1", "--socket=/tmp/x.sock", "--json=keepalived", "VI_2"});
  REQUIRE(parsed.command != nullptr);
  CHECK(parsed.invocation.style.all);
  CHECK(parsed.invocation.socket == "/tmp/x.sock");
  CHECK(parsed.invocation.format == ctl::Format::json_dump);
  CHECK(parsed.invocation.arguments == std::vector<std::string>{"VI_1", "VI_2"});
}

TEST_CASE("one command can query several machines") {
  CHECK(parse({"-H", "lb1,root@lb2"}).invocation.hosts == std::vector<std::string>{"lb1", "root@lb2"});
}

TEST_CASE("a command refuses the options of other commands") {
  CHECK(complaint({"failover", "--dry-run"}) == "keepalivedctl: failover does not take the option --dry-run");
  CHECK(complaint({"-N", "maintenance", "on"}) == "keepalivedctl: maintenance does not take the option --dry-run");
  CHECK(complaint({"server", "off", "a", "b", "-N"}) == "keepalivedctl: server does not take the option --dry-run");
  CHECK(complaint({"--force"}) == "keepalivedctl: show does not take the option --force");
}

TEST_CASE("each mistake on the command line is named") {
  CHECK(complaint({"shwo"}) == "keepalivedctl: there is no command 'shwo'; did you mean 'show'?");
  CHECK(complaint({"stop"}) == "keepalivedctl: there is no command 'stop'; use 'service keepalived stop'");
  CHECK(complaint({"master"}) == "keepalivedctl: master needs NAME|ADDRESS");
  CHECK(complaint({"servers", "x"}) == "keepalivedctl: servers does not take 'x'");
  CHECK(complaint({"--jsn=1"}) == "keepalivedctl: there is no option --jsn");
  CHECK(complaint({"--json=yaml"}) == "keepalivedctl: --json takes no value or 'keepalived', not 'yaml'");
  CHECK(complaint({"-s"}) == "keepalivedctl: -s needs a value");
  CHECK(complaint({"maintenance", "on", "--for=soon"}) ==
        "keepalivedctl: --for takes a time such as 2h or 1d12h, not 'soon'");
  CHECK(complaint({"--socket="}) == "keepalivedctl: --socket needs a path");
  CHECK(complaint({"-H", "lb1,"}) == "keepalivedctl: --hosts takes HOST,..., not 'lb1,'");
  CHECK(complaint({"-H", "-oProxyCommand=x"}) == "keepalivedctl: --hosts takes HOST,..., not '-oProxyCommand=x'");
  CHECK(complaint({"-H", "lb1,lb2", "failover"}) ==
        "keepalivedctl: failover does not support --hosts; run: ssh lb1 keepalivedctl failover");
  CHECK(complaint({"-H", "ops@lb1", "maintenance", "on", "--for", "2h", "a b"}) ==
        "keepalivedctl: maintenance does not support --hosts; run: "
        R"(ssh ops@lb1 sudo keepalivedctl maintenance --for=2h on ''\''a b'\''')");
  CHECK(complaint({"-H", "lb1,lb2", "reload", "--dry-run", "x"}) ==
        "keepalivedctl: reload --dry-run x does not support --hosts; run: ssh lb1 keepalivedctl reload --dry-run x");
  CHECK(complaint({"-H", "lb1,lb2", "events", "-f"}) ==
        "keepalivedctl: events --follow does not support --hosts; run: ssh lb1 keepalivedctl events --follow");
  CHECK(complaint({"-H", "lb1,lb2", "check", "x.conf"}) ==
        "keepalivedctl: check x.conf does not support --hosts; run: ssh lb1 keepalivedctl check x.conf");
}

TEST_CASE("wrong usage of health is UNKNOWN to monitoring, not CRITICAL") {
  CHECK(parse({"health", "--sockt=/run/x"}).status == 3);
  CHECK(parse({"--force", "health"}).status == 3);
  CHECK(parse({"health", "live", "ready"}).status == 3);
  CHECK(parse({"master", "health", "x"}).status == ctl::exit_usage);
}

TEST_CASE("the version is printed without a daemon") {
  CHECK(parse({"--version"}).text.starts_with("keepalivedctl (Sempervivum) "));
  CHECK(parse({"--version"}).status == ctl::exit_yes);
}

TEST_CASE("the help names every command and option") {
  const auto text = ctl::usage_text();
  for (const auto &command : ctl::commands()) CHECK(text.find(command.name) != text.npos);
  for (const auto &option : ctl::options()) CHECK(text.find(option.name) != text.npos);
  CHECK(parse({"--help"}).text == ctl::usage_text());
}

TEST_CASE("a command has a variant for --hosts exactly if it takes that option") {
  for (const auto &command : ctl::commands()) {
    CAPTURE(command.name);
    CHECK(command.takes('H') == (command.run_on_hosts != nullptr));
  }
}

}  // namespace commands_test
