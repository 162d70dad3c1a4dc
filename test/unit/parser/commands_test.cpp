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

TEST_CASE("a search that would find itself in a shell is recognised without blanks around its pipe") {
  CHECK(parse::rendered(tracking("ps -ef|grep nginx")).find("pidof NAME") != std::string::npos);
}

}  // namespace commands_test
