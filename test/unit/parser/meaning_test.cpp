// A file is interpreted as keepalived 2.2.7 interprets it, even if it has errors.
#include "catch.hpp"
#include "parse.hpp"
#include "parser/output/dump.hpp"

namespace meaning_test {

using namespace sempervivum::parser;

namespace {

std::string script(std::string_view command, std::string_view name = "s") {
  return "vrrp_script " + std::string{name} + " {\n script " + std::string{command} + "\n}\n";
}
std::string url(std::string_view statement) {
  return "virtual_server 192.0.2.7 80 {\n real_server 192.0.2.8 80 {\n HTTP_GET {\n url {\n path /\n" +
         std::string{statement} + "\n}\n}\n}\n}\n";
}
const std::string tracking = "track_script {\n s\n}\n";

struct Meaning {
  std::string conf;
  /// A line of the configuration as understood; with `not ` before it, one that is not there.
  std::string line;
};

bool has_line(const std::string &dump, std::string line) {
  const bool wanted = !line.starts_with("not ");
  if (!wanted) line.erase(0, 4);
  const auto has = [&](const std::string &text) { return dump.find(text + line + "\n") != std::string::npos; };
  return (has(" ") || has("\n")) == wanted;
}

std::string utf_8_mark(const std::string &text) { return "\xef\xbb\xbf" + text; }
std::string with_returns(std::string text) {
  std::ranges::replace(text, '\n', '\r');
  return text;
}

}  // namespace

TEST_CASE("a file is interpreted as keepalived interprets it") {
  const auto [conf, line] = GENERATE(values<Meaning>({
      // Refused values.
      {parse::instance("state MASTER\npriority 300"), "priority 100"},
      {parse::instance("state MASTER\npriority 100;"), "priority 100"},
      {parse::instance("priority 80\npriority high"), "priority 100"},
      {parse::instance("state MASTER"), "priority 255"},
      {parse::instance("garp_master_repeat x"), "garp_master_repeat 1"},
      {parse::instance("garp_lower_prio_delay x"), "garp_lower_prio_delay 0"},
      // The last of two opposites.
      {parse::instance("nopreempt\npreempt"), "not nopreempt"},
      {parse::instance("preempt\nnopreempt"), "nopreempt"},
      {parse::instance("no_accept\naccept"), "not no_accept"},
      // The first of several.
      {script("/x") + parse::instance("track_interface {\n eth1 weight 5\n eth1 weight 7\n}"), "eth1 weight 5"},
      {"global_defs {\n notify_fifo /a\n notify_fifo /b\n}\n", "notify_fifo /a"},
      {"vrrp_instance A {\n version 2\n virtual_ipaddress {\n 2001:db8::1/64\n }\n}\n", "version 2"},
      {"vrrp_instance A {\n virtual_ipaddress {\n 2001:db8::1/64\n }\n}\n", "version 3"},
      {"vrrp_instance A {\n virtual_ipaddress {\n 2001:db8::1/64\n }\n version 2\n}\n", "version 3"},
      {parse::instance("version 3\nversion 2"), "version 3"},
      // Commands.
      {script("/x -e /y"), "script \"/x\""},
      {script(R"("/bin/sh -c \"test -e /x\"")"), "script \"/bin/sh -c 'test -e /x'\""},
      {url("regex \"database: up\""), "regex \"database: up\""},
      {url("regex \"it's up\""), "regex \"it\\x27s up\""},
      // An object that is defined later is not tracked.
      {parse::instance(tracking) + script("/x"), "not track_script {"},
      {script("/x") + parse::instance(tracking), "track_script {"},
      {"interface_up_down_delays {\n eth0\n}\n" + parse::instance(""), "virtual_router_id 51"},
      // How editors save files.
      {utf_8_mark(parse::instance("")), "vrrp_instance VI_1 {"},
      {with_returns("# old\n" + parse::instance("")), "vrrp_instance VI_1 {"},
      {parse::instance(std::string{"priority 5\0 0", 13}), "priority 5"},
  }));
  const auto loaded = parse::text(conf);
  const auto dump = dump_text(loaded.config);
  CAPTURE(conf, line, dump);
  CHECK(has_line(dump, line));
}

TEST_CASE("of two trackers with one name the first is used, and the file stays valid") {
  const auto [block, setting] = GENERATE(table<std::string, std::string>(
      {{"vrrp_script", "script"}, {"track_file", "file"}, {"vrrp_track_process", "process"}}));
  const auto head = block + " s {\n" + setting;
  const auto loaded = parse::text(head + " /first\n}\n" + head + " /second\n}\n");
  CHECK(loaded.config == parse::text(head + " /first\n}\n").config);
  CHECK(parse::found(loaded, "repeated-name"));
  CHECK(loaded.valid());
}

}  // namespace meaning_test
