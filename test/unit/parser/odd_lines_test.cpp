// Lines with a slip or an escape mean what they mean to keepalived, and get a finding.
#include "catch.hpp"
#include "parse.hpp"
#include "parser/output/dump.hpp"

namespace odd_lines_test {

using namespace sempervivum::parser;

namespace {

using Texts = std::vector<std::string>;

std::string block(const std::string &head, const std::string &body) { return head + " {\n" + body + "\n}\n"; }
std::string global(const std::string &line) { return block("global_defs", line); }
std::string script(const std::string &line) { return block("vrrp_script s", "script /x\n" + line); }
std::string bfd(const std::string &line) { return block("bfd_instance b", "neighbor_ip 192.0.2.2\n" + line); }
std::string process(const std::string &line) { return block("vrrp_track_process p", "process x\n" + line); }
std::string address(const std::string &line) { return parse::instance(block("virtual_ipaddress_excluded", line)); }
std::string route(const std::string &line) { return parse::instance(block("virtual_routes", line)); }
std::string password(const std::string &word) { return parse::instance(block("authentication", "auth_pass " + word)); }
std::string group(const std::string &line) { return block("virtual_server_group g", line); }
std::string service(const std::string &line, const std::string &name = "192.0.2.7 80") {
  return block("virtual_server " + name, line + "\n" + block("real_server 192.0.2.8 80", ""));
}

/// A file with an odd line, one that says the same plainly, and the finding about the first.
struct OddLine {
  std::string odd;
  std::string plain;
  std::string finding;
};

void check_same_meaning(const std::vector<OddLine> &cases) {
  for (const auto &[odd, plain, finding] : cases) {
    const auto loaded = parse::text(odd);
    const auto expected = parse::text(plain);
    CAPTURE(odd, parse::rendered(loaded));
    CHECK(dump_text(loaded.config) == dump_text(expected.config));
    CHECK(parse::found(loaded, finding));
    CHECK_FALSE(parse::found(expected, finding));
  }
}

struct ReadCommand {
  Texts argv;
  Texts findings;
};

ReadCommand read_command(const std::string &written) {
  const auto loaded = parse::text(parse::instance("notify_master " + written));
  const auto &command = loaded.config.instances.at(0).notify.notify_master;
  auto findings = parse::findings(loaded);
  std::erase(findings, "script-security-off");
  return {command ? command->argv : Texts{}, findings};
}

}  // namespace

TEST_CASE("a comment sign ends a value also after a backslash") {
  check_same_meaning({
      {password("ab\\#cd"), password("ab"), "comment-in-value"},
      {password("ab\\!cd"), password("ab"), "comment-in-value"},
      {password("ab${_HASH}cd"), password("ab"), "comment-in-value"},
      {"$P=ab\\#cd\n" + password("\"${P}\""), password("ab"), "comment-in-value"},
      {parse::instance("notify /x\\#y"), parse::instance("notify /x ${_HASH} y"), "comment-in-value"},
  });
}

TEST_CASE("a number with trailing text is not used where keepalived does not use it") {
  const auto plain = parse::instance("");
  check_same_meaning({
      {parse::instance("advert_int 2s"), plain, "bad-number"},
      {parse::instance("advert_int 2;"), plain, "bad-number"},
      {parse::instance("advert_int 3//note"), plain, "bad-number"},
      {parse::instance("advert_int 2\xc2\xa0"), plain, "bad-number"},
      {parse::instance("version 3\nadvert_int 0.5s"), parse::instance("version 3"), "bad-number"},
      {parse::instance("advert_int 3\nadvert_int 2s"), parse::instance("advert_int 3"), "bad-number"},
      {parse::instance("preempt_delay 300s"), plain, "bad-number"},
      {global("vrrp_garp_interval 1s"), global(""), "bad-number"},
      {global("vrrp_startup_delay 10s"), global(""), "bad-number"},
      {process("delay 2s"), process(""), "bad-number"},
      {bfd("min_rx 100ms"), bfd(""), "bad-number"},
      {bfd("multiplier 3;"), bfd(""), "bad-number"},
      {bfd("ttl 64;"), bfd(""), "bad-number"},
      {bfd("max_hops 2;"), bfd(""), "bad-number"},
      {group("192.0.2.0/30; 80"), group(""), "bad-value"},
  });
}

TEST_CASE("the digits of a number with trailing text are used where keepalived uses them") {
  const std::vector<OddLine> cases{
      {parse::instance("version 3;"), parse::instance("version 3"), "lenient-number"},
      {global("vrrp_version 3;"), global("vrrp_version 3"), "lenient-number"},
      {parse::instance("garp_master_delay 2.5"), parse::instance("garp_master_delay 2"), "lenient-number"},
      {address("192.0.2.9/24;"), address("192.0.2.9/24"), "lenient-number"},
      {address("192.0.2.9/24 \\"), address("192.0.2.9/24"), "lenient-number"},
      {address("192.0.2.9/24/24"), address("192.0.2.9/24"), "lenient-number"},
      {address("2001:db8::9/64\xe2\x80\x8b"), address("2001:db8::9/64"), "lenient-number"},
      {address("2001:db8::9/64 preferred_lft 0;"), address("2001:db8::9/64 preferred_lft 0"), "lenient-number"},
      {route("10.0.0.0/8, dev eth0"), route("10.0.0.0/8 dev eth0"), "lenient-number"},
      {global("smtp_server 192.0.2.3 587;"), global("smtp_server 192.0.2.3 587"), "lenient-number"},
      {process("weight 20;"), process("weight 20"), "lenient-number"},
      {service("", "192.0.2.7 80,443"), service(""), "lenient-number"},
      {service("", "fwmark 7;"), service("", "fwmark 7"), "lenient-number"},
      {service("sorry_server 192.0.2.9 80;"), service("sorry_server 192.0.2.9 80"), "lenient-number"},
      {group("192.0.2.7 80;"), group("192.0.2.7 80"), "lenient-number"},
  };
  check_same_meaning(cases);
  for (const auto &one : cases) {
    CAPTURE(one.odd);
    MemoryFiles files{{{"main.conf", one.odd}}};
    LoadOptions options;
    options.source.file = "main.conf";
    options.testing = true;
    const auto tested = load(options, files);
    CHECK_FALSE(parse::found(tested, "lenient-number"));
    CHECK(tested.diagnostics.count(Severity::error) > 0);
  }
  const auto range = parse::text(group("192.0.2.7-9; 80"));
  CHECK(range.config.virtual_server_groups.at(0).entries.at(0).last.to_string() == "192.0.2.9");
}

TEST_CASE("a time obeys the unit ms") {
  using std::chrono::milliseconds;
  for (const std::string time : {"500ms", "500 ms", "500msec", "500MS", "500ms;", "499.5ms"}) {
    CAPTURE(time);
    const auto loaded =
        parse::text("vrrp_script s {\nscript /bin/true\ninterval " + time + "\ntimeout " + time + "\n}\n");
    CHECK(loaded.valid());
    CHECK(loaded.config.scripts.at(0).interval == milliseconds{500});
    CHECK(loaded.config.scripts.at(0).timeout == milliseconds{500});
  }
  const auto whole = parse::text(parse::instance("garp_master_delay 1500ms"));
  CHECK(whole.config.instances.at(0).garp_master_delay == milliseconds{2000});
}

TEST_CASE("a second, different value is reported unless it overrides on purpose") {
  const auto is_reported = [](const std::string &lines) {
    const auto loaded = parse::files({{"main.conf", parse::instance(lines)}, {"other.conf", "priority 50\n"}});
    return parse::found(loaded, "superseded-setting");
  };
  for (const auto *lines : {"priority 150\npriority 50", "virtual_router_id 52", "advert_int 1\nadvert_int 2",
                            "state BACKUP\nstate MASTER", "authentication {\nauth_pass a\nauth_pass b\n}",
                            "authentication {\nauth_pass a\n}\nauthentication {\nauth_pass b\n}"}) {
    CAPTURE(lines);
    CHECK(is_reported(lines));
  }
  for (const auto *lines :
       {"priority 150\npriority 150", "advert_int 1\nadvert_int 1.0", "priority 150\n@host priority 50",
        "priority 150\ninclude other.conf", "include other.conf\npriority 150", "$D=priority 50\n$D\npriority 150"}) {
    CAPTURE(lines);
    CHECK_FALSE(is_reported(lines));
  }
  CHECK_FALSE(parse::found(parse::text(parse::instance("priority 150") + parse::instance("priority 50", "VI_2")),
                           "superseded-setting"));
}

TEST_CASE("the time of a check is in seconds also with trailing text, and the finding names keepalived's unit") {
  check_same_meaning({
      {service("connect_timeout 3s"), service("connect_timeout 3"), "lenient-number"},
      {service("delay_loop 6s"), service("delay_loop 6"), "lenient-number"},
      {script("interval 2s"), script("interval 2"), "lenient-number"},
  });
  CHECK_THAT(parse::rendered(parse::text(service("delay_loop 6s"))), has_substring("microseconds"));
  CHECK_THAT(parse::rendered(parse::text(script("interval 2s"))), has_substring("2.4.3 takes the digits for milli"));
}

TEST_CASE("a prefix length without digits means a single address") {
  check_same_meaning({
      {address("192.0.2.9/x"), address("192.0.2.9/32"), "bad-address"},
      {address("192.0.2.9/"), address("192.0.2.9/32"), "bad-address"},
      {address("192.0.2.9/255.255.255.0"), address("192.0.2.9/32"), "bad-address"},
  });
}

TEST_CASE("a refused line does not take back an earlier one") {
  check_same_meaning({
      {service("lb_kind DR\nlb_kind dr"), service("lb_kind DR"), "bad-word"},
      {service("lvs_method TUN\nlb_kind FNAT"), service("lb_kind TUN"), "bad-word"},
      {service("lb_kind dr"), service(""), "bad-word"},
  });
}

TEST_CASE("a command is used if the end of its line closes its last quote") {
  struct Case {
    std::string written;
    Texts argv;
    std::string finding;
  };
  const auto [written, argv, finding] = GENERATE(values<Case>({
      {R"("/x a"")", {"/x", "a"}, "odd-quotes"},
      {R"(/x")", {"/x"}, "odd-quotes"},
      {R"("/x a"')", {"/x", "a"}, "ignored-value"},
      {R"("/x 'a b''")", {"/x", "a b"}, "ignored-value"},
      {R"("/x \x61)", {"/x", "a"}, "odd-quotes"},
      {R"("/x a)", {}, "bad-command"},
      {R"("/x a"" b)", {}, "bad-command"},
  }));
  CAPTURE(written);
  const auto read = read_command(written);
  CHECK(read.argv == argv);
  CHECK(read.findings == Texts{finding});
}

TEST_CASE("the escapes of a command are resolved twice, with a warning if once gives other arguments") {
  struct Case {
    std::string written;
    std::string argument;
    Texts findings;
  };
  const auto [written, argument, findings] = GENERATE(values<Case>({
      {R"("/x '^up\\s+ok'")", "^ups+ok", {"read-otherwise"}},
      {R"("/x CORP\\probe")", "CORPprobe", {"read-otherwise"}},
      {R"("/x \"UP\"")", "UP", {"read-otherwise"}},
      {R"('/x a\\\\b')", "a\\b", {"read-otherwise"}},
      {R"("/x 'say \"UP\"'")", "say \"UP\"", {}},
      {R"("/x a\.b")", "a.b", {}},
      {R"("/x it\\x27s")", "it's", {}},
      {R"("/x it\'s")", "it's", {"odd-quotes"}},
  }));
  CAPTURE(written);
  const auto read = read_command(written);
  CHECK(read.argv == Texts{"/x", argument});
  CHECK(read.findings == findings);
}

TEST_CASE("an include in quotes reads nothing") {
  const auto with = [](const std::string &line) {
    return parse::files({{"main.conf", global("") + line}, {"a.conf", parse::instance("")}});
  };
  for (const auto *line : {"include \"a.conf\"", "include \"*.conf\""}) {
    CHECK(with(line).config.instances.empty());
    CHECK(parse::findings(with(line)) == Texts{"quoted-include"});
  }
  CHECK_FALSE(with("includem \"a.conf\"").runnable());
  CHECK(with("include a.conf").config.instances.size() == 1);
}

TEST_CASE("a repetition includes a file with each value, and warns if it is the same file") {
  const std::map<std::string, std::string> same{{"main.conf", "~SEQ(N, 3) include t"}, {"t", script("rise $N")}};
  CHECK(std::ranges::count(parse::lines(same), "rise 1") == 1);
  CHECK(std::ranges::count(parse::findings(parse::files(same)), "read-otherwise") == 1);
  const auto others = parse::files({{"main.conf", "~LST(F, a, b) include $F\ninclude a"}, {"a", ""}, {"b", ""}});
  CHECK_FALSE(parse::found(others, "read-otherwise"));
}

TEST_CASE("the message of a limit names it, and says if it ends the reading") {
  const auto message = [](const std::string &conf) { return parse::text(conf).diagnostics.findings().back().message; };
  CHECK_THAT(message("$X=$X \\\n b\n$X"), has_substring("100 deep; nothing is read from here on"));
  CHECK_THAT(parse::rendered(parse::text("~SEQ(I, 1, 1000000000000) a")), has_substring("2147483647"));
}

TEST_CASE("a range of a group is reported if only a part of it is served") {
  const auto is_reported = [](const std::string &entry) {
    return parse::found(parse::text("virtual_server_group g {\n " + entry + " 80\n}\n"), "ignored-value");
  };
  CHECK(is_reported("10.48.0.0/15"));
  CHECK(is_reported("2001:db8::/64"));
  CHECK_FALSE(is_reported("10.48.0.0/16"));
  CHECK_FALSE(is_reported("10.48.0.1"));
}

TEST_CASE("a group with too many addresses is an error, unless it gets a mark") {
  const auto is_refused = [](int networks, const std::string &global) {
    std::string text = "global_defs {\n" + global + "\n}\nvirtual_server_group g {\n";
    for (int number = 0; number < networks; ++number) text += "10." + std::to_string(number) + ".0.0/16 80\n";
    return parse::found(parse::text(text + "}\n"), "out-of-range");
  };
  CHECK_FALSE(is_refused(4, ""));
  CHECK(is_refused(5, ""));
  CHECK_FALSE(is_refused(5, "nftables_ipvs"));
}

}  // namespace odd_lines_test
