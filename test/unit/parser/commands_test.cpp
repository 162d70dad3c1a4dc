// The findings about what a command does.
#include "catch.hpp"
#include "parse.hpp"

namespace commands_test {

namespace {

parse::Loaded tracking(const std::string &command, const std::string &more = "") {
  return parse::text("vrrp_script s {\n script \"" + command + "\"\n" + more + "\n}\n" +
                     parse::instance("track_script {\n s\n}"));
}

}  // namespace

TEST_CASE("each line that needs a shell is reported") {
  const auto *command = GENERATE(
      "netstat -ntl |grep 8008", "ss -ltn|grep :8008", "pgrep nginx|wc -l", "pidof a||pidof b", "pidof a&&pidof b",
      "/bin/sh /a.sh && /bin/sh /b.sh", "/bin/bash -c '[[ -f /down ]]' && exit 1 || exit 0", "bash /a.sh >/dev/null",
      "/bin/sh -c ps | grep x", "/a | ssh peer cat", "pgrep x>/dev/null", "/a 2>log", "/a;/b", "/a b&",
      "ls /run/x/*.pid", "test -e /run/x?.pid", "ls /dev/sd[ab]", "test -e ~/up", "/a $HOME/up", "/a --host=$HOSTNAME",
      "/a x`hostname`", R"x(test -n \"$(pidof x)\")x", R"(grep '\b80\b' /ports)");
  CAPTURE(command);
  CHECK(parse::found(tracking(command), "shell-syntax"));
}

TEST_CASE("a line that works without a shell is not reported") {
  const auto *command = GENERATE(
      "curl http://localhost/?a=1&b=2", "/check -u /health?full", "/check -u /a?b=1", "pgrep nginx|haproxy",
      "pgrep -f /opt/java.*app", "grep -E a|b /state", "/a '|' '$HOME' '/x/*'", "/a </html> a->b a=1;b=2",
      "/a -pse$AME", "/bin/bash -c </dev/tcp/127.0.0.1/80", "su - db -c 'a | b'", R"(/bin/sh -c \"a $HOME | b\")",
      "timeout 2 ssh peer a | b", R"(find /x -exec /a {} \;)", R"(grep '10\.0' /state)");
  CAPTURE(command);
  CHECK_FALSE(parse::found(tracking(command), "shell-syntax"));
}

TEST_CASE("a statement after a command is shown, and is not advised into the command's quotes") {
  const std::string command = GENERATE("\"/x -p sesame\"", "/x -p sesame", "/x;", "\"/x\";");
  const auto loaded = parse::text("vrrp_script s { script " + command + " interval 2; weight -20 }\n" +
                                  parse::instance("track_script {\ns\n}"));
  const auto text = parse::rendered(loaded);
  CAPTURE(text);
  CHECK(parse::findings(loaded) == std::vector<std::string>{"swallowed-keyword"});
  CHECK(text.find("interval 2; weight -20") != text.npos);
  CHECK(text.find("sesame") == text.npos);
}

TEST_CASE("a search that would find itself in a shell is recognised without blanks around its pipe") {
  CHECK(parse::rendered(tracking("ps -ef|grep nginx")).find("/usr/bin/pgrep -x NAME") != std::string::npos);
}

TEST_CASE("a check that asks its own VIP is reported unless it has a weight") {
  const auto *command = GENERATE("curl -k https://192.0.2.100:6443", "/usr/bin/nc -z 192.0.2.100 80",
                                 "dig @192.0.2.100 a.test", "mysqladmin -h192.0.2.100 ping", "</dev/tcp/192.0.2.100/80",
                                 "/bin/sh -c 'wget http://u:p@192.0.2.100/ || exit 1'");
  CAPTURE(command);
  CHECK(parse::found(tracking(command), "check-needs-vip"));
  CHECK_FALSE(parse::found(tracking(command, "weight -20"), "check-needs-vip"));
}

TEST_CASE("a check that only names the VIP, or asks another address, is not reported") {
  const auto *command = GENERATE("/check 192.0.2.100", "curl http://192.0.2.10/", "curl http://localhost/192.0.2.100",
                                 "curl -H 'Host: 192.0.2.100' localhost", "/bin/sh -c 'dig a.test | grep 192.0.2.100'",
                                 "/bin/sh -c '! ip a | grep 192.0.2.100 || curl 192.0.2.100'");
  CAPTURE(command);
  CHECK_FALSE(parse::found(tracking(command), "check-needs-vip"));
}

TEST_CASE("the VIP of another instance counts only in the same sync group") {
  const auto conf = "vrrp_script s {\n script \"curl http://[fd00::1]:80/\"\n}\n" +
                    parse::instance("track_script {\n s\n}") +
                    "vrrp_instance B {\n interface eth0\n virtual_router_id 2\n virtual_ipaddress {\n fd00::1\n}\n}\n";
  CHECK_FALSE(parse::found(parse::text(conf), "check-needs-vip"));
  CHECK(parse::found(parse::text(conf + "vrrp_sync_group G {\n group {\n VI_1\n B\n}\n}\n"), "check-needs-vip"));
}

}  // namespace commands_test
