#include "daemon/options/options.hpp"

#include <signal.h>
#include <syslog.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "catch.hpp"
#include "daemon/options/runtime_paths.hpp"

namespace options_test {

using namespace sempervivum::daemon;

namespace {

ParsedOptions parse(std::vector<std::string> words) {
  words.insert(words.begin(), "keepalived");
  std::vector<char *> argv;
  for (auto &word : words) argv.push_back(word.data());
  return parse_options(argv);
}

struct BadCommandLine {
  std::vector<std::string> words;
  std::vector<std::string> errors;
};

struct Word {
  const char *word;
  int number;
};

}  // namespace

TEST_CASE("the default options are keepalived's") {
  const auto options = parse({}).options;
  CHECK(options.action == Action::run);
  CHECK(options.config_file == "/etc/keepalived/keepalived.conf");
  CHECK((options.run_vrrp && options.run_checkers && options.run_bfd && options.respawn && options.release_vrrp));
  CHECK((!options.foreground && !options.log_console && options.syslog && options.log_detail == 0));
  CHECK(options.facility == LOG_DAEMON);
  CHECK_FALSE(options.umask);
}

TEST_CASE("a program installed under its own prefix looks there first for its configuration") {
  using Files = std::vector<std::string>;
  const std::string usual = "/etc/keepalived/keepalived.conf";
  for (const auto *program : {"/usr/sbin/keepalived", "/usr/bin/keepalived", "/sbin/keepalived",
                              "/home/me/build/daemon/keepalived", "/opt/cabin/keepalived", ""}) {
    CAPTURE(program);
    CHECK(default_config_files(program) == Files{usual, "/usr/local" + usual});
  }
  CHECK(default_config_files("/usr/local/sbin/keepalived") == Files{"/usr/local" + usual, usual});
  CHECK(default_config_files("/usr/local/bin/keepalived") == Files{"/usr/local" + usual, usual});
  CHECK(default_config_files("/opt/ha/sbin/keepalived") == Files{"/opt/ha" + usual, usual, "/usr/local" + usual});
}

TEST_CASE("a file on the command line is used as given, even if it is the default one") {
  CHECK_FALSE(parse({"--check"}).options.config_file_given);
  CHECK(parse({"-f", "/etc/keepalived/keepalived.conf"}).options.config_file_given);
  CHECK(parse({"--check", "/etc/keepalived/keepalived.conf"}).options.config_file_given);
}

TEST_CASE("short options, long options and abbreviations are equivalent") {
  for (const auto &words : std::vector<std::vector<std::string>>{
           {"-n", "-l", "-D", "-D", "-f", "x.conf", "-p", "a.pid"},
           {"-nlDD", "-fx.conf", "-pa.pid"},
           {"--dont-fork", "--log-console", "--log-detail", "--log-detail", "--use-file=x.conf", "--pid", "a.pid"},
           {"--dont-f", "--log-con", "--log-d", "--log-d", "--use", "x.conf", "--pid=a.pid"}}) {
    const auto parsed = parse(words);
    CAPTURE(words);
    CHECK(parsed.errors.empty());
    CHECK((parsed.options.foreground && parsed.options.log_console && parsed.options.log_detail == 2));
    CHECK(parsed.options.config_file == "x.conf");
    CHECK(parsed.options.parent_pid_file == "a.pid");
  }
}

TEST_CASE("all invalid options are reported with keepalived's messages") {
  const std::vector<BadCommandLine> cases{
      {{"--foo", "-f"}, {"Unknown option --foo", "Missing parameter for option -f"}},
      {{"-Z", "-n"}, {"Unknown option -Z"}},
      {{"-nZ"}, {"Unknown option -Z"}},
      {{"--use-file="}, {"Missing parameter for option --use-file"}},
      {{"--use-file"}, {"Missing parameter for option --use-file"}},
      {{"--signum="}, {"Missing parameter for option --signum"}},
      {{"-f", ""}, {"Missing parameter for option -f"}},
      {{"--snmp=3"}, {"Unknown option --snmp=3"}},
      {{"--log"}, {"Unknown option --log: it may mean --log-console or --log-detail or --log-facility or --log-file"}},
      {{"--signum=FOO"}, {"Unknown sigfunc FOO"}},
      {{"--check=xml"}, {"Unknown style --check=xml"}},
      {{"--fast-failover=11"}, {"--fast-failover takes a number of seconds from 0 to 10, not '11'"}},
      {{"--notify-wait=3s"}, {"--notify-wait takes a number of seconds from 0 to 600, not '3s'"}},
      {{"--notify-wait"}, {"Missing parameter for option --notify-wait"}},
      {{"-T"}, {"--genhash has to be the first option"}},
  };
  for (const auto &wrong : cases) {
    CAPTURE(wrong.words);
    CHECK(parse(wrong.words).errors == wrong.errors);
  }
}

TEST_CASE("the options after an invalid one are still parsed") { CHECK(parse({"--foo", "-n"}).options.foreground); }

TEST_CASE("a bad facility or mask is reported and ignored") {
  const auto parsed = parse({"-S", "foo", "-u", "zz", "-u", "01000"});
  CHECK(parsed.errors.empty());
  CHECK(parsed.remarks == std::vector<std::string>{"Invalid log facility 'foo'", "Invalid --umask option zz",
                                                   "Invalid --umask option 01000"});
  CHECK(parsed.options.facility == LOG_DAEMON);
  CHECK_FALSE(parsed.options.umask);
}

TEST_CASE("a mask is parsed as a C integer literal") {
  CHECK(parse({"-u", "022"}).options.umask == 022);
  CHECK(parse({"-u", "0x1f"}).options.umask == 0x1f);
  CHECK(parse({"-u", "18"}).options.umask == 18);
  CHECK(parse({"-u", "0"}).options.umask == 0);
}

TEST_CASE("a syslog facility is accepted by number and by name") {
  CHECK(facility_number("0") == LOG_LOCAL0);
  CHECK(facility_number("7") == LOG_LOCAL7);
  CHECK(facility_number("local3") == LOG_LOCAL3);
  CHECK(facility_number("user") == LOG_USER);
  CHECK(facility_number("daemon") == LOG_DAEMON);
  for (const auto *word : {"8", "local", "local8", "local10", "", "mail"}) CHECK_FALSE(facility_number(word));
}

TEST_CASE("signal names map to keepalived's signals") {
  for (const auto &[word, number] :
       {Word{"STOP", SIGTERM}, Word{"RELOAD", SIGHUP}, Word{"DATA", SIGUSR1}, Word{"STATS", SIGUSR2},
        Word{"STATS_CLEAR", SIGRTMAX - 1}, Word{"JSON", SIGRTMIN + 2}}) {
    CAPTURE(word);
    CHECK(parse({"--signum", word}).options.signal == number);
  }
}

TEST_CASE("-C runs without VRRP, and --check validates") {
  CHECK_FALSE(parse({"-C"}).options.run_vrrp);
  CHECK_FALSE(parse({"--checkers-only"}).options.run_vrrp);
  CHECK(parse({"--check"}).options.action == Action::check);
  CHECK(parse({"--check"}).options.run_vrrp);
  CHECK(parse({"--check=strict"}).options.check_strict);
  CHECK(parse({"--check=json"}).options.style == Style::json);
  CHECK(parse({"--check=sarif"}).options.style == Style::sarif);
  CHECK(parse({"--dump-config=json"}).options.action == Action::dump_config);
  CHECK(parse({"--dump-schema"}).options.action == Action::dump_schema);
}

TEST_CASE("the optional argument of -t must be attached to the option") {
  CHECK_FALSE(parse({"-t"}).options.test_log);
  CHECK(parse({"-tout"}).options.test_log == "out");
  CHECK(parse({"--config-test=out"}).options.test_log == "out");
  const auto separate = parse({"-t", "out"});
  CHECK_FALSE(separate.options.test_log);
  CHECK(separate.unexpected == std::vector<std::string>{"out"});
}

TEST_CASE("--version and --help take effect at their position on the command line") {
  CHECK(parse({"-v", "--foo"}).errors.empty());
  CHECK(parse({"-h"}).options.action == Action::print_usage);
}

TEST_CASE("options without effect are remembered by name") {
  CHECK(parse({"-d", "-M"}).options.without_effect == std::vector<std::string>{"core-dump-pattern"});
}

TEST_CASE("SNMP can be enabled on the command line alone") {
  CHECK_FALSE(parse({}).options.snmp);
  const auto options = parse({"-x", "-A", "tcp:x"}).options;
  CHECK(options.snmp);
  CHECK(options.snmp_socket == "tcp:x");
}

TEST_CASE("--reset-connections takes auto, always or never") {
  using sempervivum::vrrp::ResetConnections;
  CHECK(parse({}).options.reset_connections == ResetConnections::automatic);
  CHECK(parse({"--reset-connections=always"}).options.reset_connections == ResetConnections::always);
  CHECK(parse({"--reset-connections=never"}).options.reset_connections == ResetConnections::off);
  CHECK(parse({"--reset-connections=on"}).errors ==
        std::vector<std::string>{"--reset-connections takes auto, always or never, not 'on'"});
}

TEST_CASE("the table names each option once, with a help line, and the help shows all of them") {
  const auto usage = usage_text();
  std::vector<std::string> seen;
  for (const auto &row : option_table()) {
    CAPTURE(row.name);
    CHECK_FALSE(row.help.empty());
    CHECK(row.apply != nullptr);
    CHECK((row.argument == Argument::none) == row.argument_name.empty());
    CHECK(usage.find(std::string{"--"} + row.name) != std::string::npos);
    seen.emplace_back(row.name);
    if (row.letter != 0) seen.emplace_back(1, row.letter);
  }
  std::ranges::sort(seen);
  CHECK(std::ranges::adjacent_find(seen) == seen.end());
}

TEST_CASE("each abbreviation that keepalived accepts means the same option") {
  // These are the names of Debian's 2.2.7. Its build has no log file.
  const std::vector<std::string> names{"use-file",
                                       "vrrp",
                                       "check",
                                       "no_bfd",
                                       "all",
                                       "log-console",
                                       "log-detail",
                                       "log-facility",
                                       "all-config",
                                       "no-syslog",
                                       "umask",
                                       "release-vips",
                                       "dont-release-vrrp",
                                       "dont-release-ipvs",
                                       "dont-respawn",
                                       "dont-fork",
                                       "dump-conf",
                                       "pid",
                                       "vrrp_pid",
                                       "genhash",
                                       "checkers_pid",
                                       "address-monitoring",
                                       "bfd_pid",
                                       "snmp",
                                       "snmp-agent-socket",
                                       "core-dump",
                                       "core-dump-pattern",
                                       "namespace",
                                       "config-id",
                                       "signum",
                                       "config-test",
                                       "version",
                                       "help"};
  for (const auto &name : names)
    for (std::size_t size = 1; size <= name.size(); ++size) {
      const auto prefix = name.substr(0, size);
      if (std::ranges::count_if(names, [&](const auto &other) { return other.starts_with(prefix); }) > 1) continue;
      std::array<std::string, 3> words{"keepalived", "--" + prefix, "1"};
      const std::array argv{words[0].data(), words[1].data(), words[2].data()};
      const auto row = read_options(argv).options.at(0).row;
      CAPTURE(prefix);
      CHECK((row && option_table()[*row].name == name));
    }
}

TEST_CASE("a short option may have an empty value where keepalived runs with it") {
  const auto parsed = parse({"-i", "", "-S", "", "-u", "", "-c", ""});
  CHECK(parsed.errors.empty());
  CHECK(parsed.options.config_id == "");
  CHECK(parsed.options.facility == LOG_DAEMON);
  CHECK_FALSE(parsed.options.checkers_pid_file);
  CHECK(parse({"-f", ""}).errors.size() == 1);
  CHECK(parse({"-i"}).errors.size() == 1);
  CHECK(parse({"--config-id="}).errors.size() == 1);
}

TEST_CASE("a word after an option with an optional value is taken for a slip only if it could be that value") {
  CHECK(parse({"--log-file", "a b"}).meant_option == "--log-file='a b'");
  CHECK(parse({"-g", "/log", "-n"}).meant_option == "--log-file=/log");
  CHECK(parse({"start", "--await-link", "always"}).meant_option == "--await-link=always");
  CHECK(parse({"--handover", "start"}).meant_option.empty());
  CHECK(parse({"--handover=5", "10"}).meant_option.empty());
  CHECK(parse({"-t", "keepalived.conf"}).meant_option.empty());
}

}  // namespace options_test
