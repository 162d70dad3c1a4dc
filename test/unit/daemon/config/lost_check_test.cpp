#include "daemon/config/lost_check.hpp"

#include "catch.hpp"
#include "parser/model/commands.hpp"

namespace lost_check_test {

using namespace sempervivum;
using namespace daemon;

namespace {

/// A program can run unless its name begins with /missing. /old lacks its interpreter.
Configuration configured(const std::string &text) {
  parser::MemoryFiles files{{{"main.conf", text}}};
  parser::LoadOptions options;
  options.source.file = "main.conf";
  Configuration configuration;
  configuration.config = parser::load(options, files).config;
  parser::for_each_command(configuration.config, [&](const parser::Command &command, const auto *, auto) {
    const auto &path = command.argv.front();
    if (path.starts_with("/missing")) return;
    configuration.commands.add(command, std::nullopt, base::Command{path, command.argv, 0, 0});
    if (path == "/old") configuration.commands.add_probation(command, std::nullopt, {base::Probation::Until::started});
  });
  return configuration;
}

std::string lost(const std::string &before, const std::string &after, const Options &options = {}) {
  return find_lost_check(configured(before), configured(after), options).value_or("");
}

std::string script(const std::string &name, const std::string &path) {
  return "vrrp_script " + name + " {\n script " + path + "\n}\n";
}

std::string tracking(const std::string &lines, const std::string &name = "VI_1", const std::string &more = "") {
  return "vrrp_instance " + name + " {\n interface eth0\n virtual_router_id 51\n" + more + "\n track_script {\n" +
         lines + "\n }\n}\n";
}

std::string server(const std::vector<std::string> &paths, const std::string &address = "10.0.1.1") {
  std::string text = "virtual_server 10.0.0.1 80 {\n real_server " + address + " 80 {\n";
  for (const auto &path : paths) text += "MISC_CHECK {\n misc_path \"" + path + "\"\n}\n";
  return text + "}\n}\n";
}

const std::string sound = script("a", "/x") + tracking("a");

}  // namespace

TEST_CASE("a tracked script that can no longer run is lost, also under a new name") {
  for (const auto &after : {script("a", "/missing") + tracking("a"), script("a", "/old") + tracking("a"),
                            script("b", "/missing") + tracking("b"), script("a", "/missing") + tracking("a", "RENAMED"),
                            script("a", "/missing") + script("b", "/x") + tracking("a\nb"),
                            script("a", "/x") + tracking("a weight 5", "VI_1", "priority 255")}) {
    CAPTURE(after);
    CHECK(lost(sound, after) == "the check a of VI_1");
  }
  const auto group = "vrrp_sync_group G {\n group {\n VI_1\n }\n track_script {\n a\n }\n}\n" + tracking("");
  CHECK(lost(script("a", "/x") + group, script("a", "/missing") + group) == "the check a of VI_1");
}

TEST_CASE("a script that is deleted, replaced, new, untracked or already unusable is not lost") {
  for (const auto &after :
       {sound, tracking(""), std::string{}, script("b", "/y") + tracking("b"), script("a", "/missing") + tracking(""),
        script("a", "/x") + script("b", "/missing") + tracking("a\nb")}) {
    CAPTURE(after);
    CHECK(lost(sound, after).empty());
  }
  const auto half = script("a", "/x") + script("b", "/missing") + tracking("a\nb");
  CHECK(lost(half, script("b", "/missing2") + tracking("b")).empty());
}

TEST_CASE("a MISC_CHECK is lost only if one that cannot run takes its place") {
  const std::string title = "a MISC_CHECK of real_server 10.0.1.1 80";
  CHECK(lost(server({"/x"}), server({"/missing"})) == title);
  CHECK(lost(server({"/x 1", "/x 2"}), server({"/x 1", "/missing 2"})) == title);
  CHECK(lost(server({"/x"}), server({"/missing"}, "10.0.1.2")) == title);
  CHECK(lost(server({"/x"}), server({})).empty());
  CHECK(lost(server({"/x"}), server({"/y"})).empty());
  CHECK(lost(server({"/x 1"}), server({"/x 2", "/missing"})).empty());
  CHECK(lost(server({"/x", "/missing"}), server({"/missing"})).empty());
}

TEST_CASE("the checks of a process that an option turns off are not lost") {
  Options options;
  options.run_vrrp = false;
  CHECK(lost(sound, script("a", "/missing") + tracking("a"), options).empty());
  options.run_checkers = false;
  CHECK(lost(server({"/x"}), server({"/missing"}), options).empty());
}

}  // namespace lost_check_test
