// No output has a secret: neither the dump of a report nor any form of a finding.
#include "parser/schema/secrets.hpp"

#include <array>
#include <functional>
#include <map>
#include <ranges>
#include <sstream>

#include "base/format.hpp"
#include "catch.hpp"
#include "parse.hpp"
#include "parser/output/dump.hpp"
#include "parser/output/render_machine.hpp"
#include "parser/schema/known_words.hpp"
#include "parser/schema/schema.hpp"

namespace secrets_test {

using namespace sempervivum;
using namespace sempervivum::parser;

namespace {

/// Each keyword that may hold a secret, with one.
const std::string everything = R"(
global_defs {
  startup_script "/bin/a sesame" root root
  shutdown_script "/bin/a sesame"
  notify_fifo /run/a
  notify_fifo_script "/bin/a sesame"
  vrrp_notify_fifo /run/b
  vrrp_notify_fifo_script "/bin/a sesame"
  lvs_notify_fifo /run/c
  lvs_notify_fifo_script "/bin/a sesame"
}
SSL {
  password sesame
}
vrrp_script chk {
  script "/bin/a -c 'x sesame' --key=sesame -psesame --verbose"
}
vrrp_track_process proc {
  process /bin/a --token sesame
}
vrrp_track_process quoted {
  process "/bin/a --token sesame"
}
vrrp_sync_group G {
  group {
    VI_1
  }
  notify_master "/bin/a sesame"
  notify_backup "/bin/a sesame"
  notify_fault "/bin/a sesame"
  notify_stop "/bin/a sesame"
  notify "/bin/a sesame"
}
vrrp_instance VI_1 {
  interface eth0
  virtual_router_id 51
  authentication {
    auth_type PASS
    auth_pass sesame
  }
  auth_hmac {
    key 1 sesamesesamesesamesesamesesamesesame
  }
  notify_master "/bin/a sesame"
  notify_backup "/bin/a sesame"
  notify_fault "/bin/a sesame"
  notify_stop "/bin/a sesame"
  notify_deleted "/bin/a sesame"
  notify "/bin/a sesame"
  notify_master_rx_lower_pri "/bin/a sesame"
  virtual_ipaddress {
    10.0.0.100
  }
}
virtual_server 10.0.0.100 80 {
  protocol TCP
  quorum_up "/bin/a sesame"
  quorum_down "/bin/a sesame"
  real_server 10.0.1.1 80 {
    notify_up "/bin/a sesame"
    notify_down "/bin/a sesame"
    MISC_CHECK {
      misc_path "/bin/a sesame"
    }
    UDP_CHECK {
      payload 73 65 73 61 6d 65
      require_reply 73 65 73 61 6d 65
    }
    HTTP_GET {
      url {
        path /health?key=sesame
      }
    }
    SSL_GET {
      url {
        path http://user:sesame@host/health
      }
    }
  }
}
)";

bool is_secret(const Keyword &row) { return row.alias_of.empty() && secret_part(row) != Secret::nothing; }

std::string all_output(const std::string &text) {
  std::map<std::string, std::size_t, std::less<>> marks;
  return dump_text(parse::text(text).config, [&](std::string_view secret) {
    return "mark" + std::to_string(marks.try_emplace(std::string{secret}, marks.size() + 1).first->second);
  });
}

/// Every form in which findings leave the parser.
std::string all_findings(const Loaded &loaded) {
  const auto &[config, diagnostics, source, key_files] = loaded;
  return render(diagnostics, source) + sempervivum::parser::render_test(diagnostics, source).text +
         render_json(diagnostics, source) + render_sarif(diagnostics, source, "0");
}

/// A line of `everything` that has a secret.
struct SecretLine {
  std::string keyword;
  std::string values;
  std::string before;
  std::string behind;
};

std::vector<SecretLine> secret_lines() {
  std::vector<SecretLine> all;
  std::istringstream lines{everything};
  std::size_t offset = 0;
  for (std::string line; std::getline(lines, line); offset += line.size() + 1) {
    if (line.find("sesame") == line.npos && line.find("73 65") == line.npos) continue;
    const auto begin = line.find_first_not_of(' ');
    const auto blank = line.find(' ', begin);
    all.push_back({line.substr(begin, blank - begin), line.substr(blank + 1), everything.substr(0, offset),
                   everything.substr(offset + line.size())});
  }
  return all;
}

/// Mistakes that put a finding on a statement: {0} is its keyword, {1} its values, {2} makes a line too long.
constexpr auto mistakes = std::to_array<std::string_view>({
    "{0} {1}{2}",        "@other {0} {1}{2}",      "# {0} {1}{2}",
    "{0}x {1}",          "nothing_like_it {1}",    "{0}={1}",
    "{0}: {1}",          "{0}\xc2\xa0{1}",         "\x1b[32m{0}\x1b[0m {1}",
    "{0} {1}\"",         "{0} {1}\n{0} {1}{2}",    "track_interface {{ {0} {1} }}{2}",
    "weight 1 {0} {1}",  "$V={1}{2}\n{0} $V",      "$V={1}{2}\n$W=${{V}}\n{0} $W",
    "$K={0}\n$K {1}{2}", "~LST(v, {1}) {0} $v{2}", "{0}\n{1}",
    "{0} \\\n{1}",       "$V=\n{0}\n{1}",
});

std::vector<FindingId> shown_findings(const Loaded &loaded) {
  return loaded.diagnostics.findings() | std::views::filter(std::not_fn(&Finding::implied)) |
         std::views::transform(&Finding::id) | std::ranges::to<std::vector>();
}

}  // namespace

TEST_CASE("no finding shows a secret, whatever keyword holds it and whatever is wrong with its line") {
  const std::string padding(keepalived_max_line, ' ');
  const auto without_mistake = shown_findings(parse::text(everything));
  for (const auto &[keyword, values, before, behind] : secret_lines())
    for (const auto mistake : mistakes) {
      const auto line = base::format(base::runtime(mistake), keyword, values, padding);
      const auto loaded = parse::text(before + line + behind);
      const auto text = render(loaded.diagnostics, loaded.source);
      CAPTURE(keyword, mistake, text);
      CHECK(shown_findings(loaded) != without_mistake);
      CHECK(text.find("esame") == std::string::npos);
      CHECK(text.find("73 65") == std::string::npos);
    }
}

TEST_CASE("a command is masked to the end of its line, and so is a password that a comment cuts") {
  const auto line =
      GENERATE(as<std::string>{}, "notify_master '/bin/echo --channel #ops --token sesame'",
               "notify_master /bin/sh -c 'test -e /run/x || { mysql -psesame ; }'",
               "notify_master /bin/sh -c 'if ! mysql sesame; then exit; fi'", "notify_master /bin/a b } sesame",
               "notify_master /bin/a b \\#ops sesame", "notfy_master '/bin/echo #ops --token sesame'",
               "notfy_master /bin/sh -c 'true || { mysql -psesame ; }'",
               "$C=/bin/a 'word #ops --token sesame\nnotify_master $C", "authentication {\nauth_pass ab\\#sesame\n}",
               "@other $P=sesame\\#sesame", "$P=sesame${_HASH}sesame\nauthentication {\nauth_pass $P\n}");
  const auto loaded = parse::text(parse::instance(line));
  const auto text = all_findings(loaded);
  CAPTURE(line, parse::rendered(loaded));
  CHECK_FALSE(parse::findings(loaded).empty());
  CHECK(text.find("esame") == std::string::npos);
}

TEST_CASE("messages do not quote a secret, in any form of output") {
  const auto password = [](const std::string &line) { return parse::instance("authentication {\n" + line + "\n}"); };
  const auto script = [](const std::string &line) {
    return "vrrp_script s {\n" + line + "\n}\n" + parse::instance("track_script {\ns\n}");
  };
  const std::vector<std::pair<std::string, std::string>> cases{
      {"long-password", password("auth_pass sesame-open-up")},
      {"comment-in-value", password("auth_pass sesame!sesame")},
      {"typographic-quotes", password("auth_pass \xe2\x80\x9csesame\xe2\x80\x9d")},
      {"typographic-quotes", password("auth_pass \xe2\x80\x9csesame" + std::string(2000, 'x'))},
      {"unknown-keyword", password("auth_pass open}sesame")},
      {"bad-number", parse::instance("auth_hmac {\nkey sesame\n}")},
      {"unquoted-command", script("script /bin/a -p sesame")},
      {"shell-syntax", script(R"(script "/bin/a -p'sesame' | sesame")")},
      {"shell-syntax", script(R"(script "/bin/a sesame;")")},
      {"bad-value", "virtual_server 10.0.0.1 80 {\nreal_server 10.0.0.2 80 {\nUDP_CHECK {\npayload sesame\n}\n}\n}\n"},
  };
  for (const auto &[finding, conf] : cases) {
    const auto loaded = parse::text(conf);
    CAPTURE(conf, parse::rendered(loaded));
    CHECK(parse::found(loaded, finding));
    CHECK(all_findings(loaded).find("sesame") == std::string::npos);
  }
}

TEST_CASE("a secret on a line of its own is not shown") {
  const auto in = [](const std::string &block, const std::string &lines) {
    return parse::instance(block + " {\n" + lines + "\n}");
  };
  for (const auto &conf : {
           in("authentication", "auth_type PASS\nsesame"),
           in("authentication", "auth_pass\nopen!sesame"),
           in("authentication", "auth_pass\nopen}sesame"),
           in("authentication", "auth_pass\n\"open sesame\""),
           in("auth_hmac", "key\n1 sesame"),
           in("auth_hmac", "key 1 0123456789abcdef\nsesame\nsesame\nactive_key 1"),
           parse::instance("hex:sesame"),
           parse::instance("notify \"/bin/a -p\nsesame --user\nport sesame\""),
           std::string{"vrrp_track_process p {\nprocess /bin/a --token\nsesame\n}\n"},
           std::string{"SSL {\npassword\n}\nsesamesesamesesamesesame\n}\n"},
           std::string{"$PASSWORD=\nsesame\n"},
       }) {
    const auto loaded = parse::text(conf);
    CAPTURE(conf, parse::rendered(loaded));
    CHECK_FALSE(loaded.valid());
    CHECK(all_findings(loaded).find("sesame") == std::string::npos);
  }
  for (const auto &conf : {in("authentication", "auth_typ PASS"), parse::instance("notify \"/bin/a x\"\nauth_typ 1")})
    CHECK(parse::rendered(parse::text(conf)).find("`auth_typ`") != std::string::npos);
}

TEST_CASE("a word that is not understood is shown only if it resembles a known one") {
  const auto authentication = [](const std::string &line) { return "authentication {\n" + line + "\n}"; };
  for (const std::string secret : {"Zq7sesame", "sesame", "open_sesame", "0p3n-sesame!x"})
    for (const auto &lines : {
             "track_script {\n\"/usr/bin/mysqladmin ping -p" + secret + "\"\n}",
             "track_script {\n/usr/bin/redis-cli -a " + secret + "\n}",
             authentication("auth_type " + secret),
             authentication("auth_type PASS " + secret),
             authentication("auth_type PAS # " + secret),
             "authentification { auth_type PASS pw " + secret + " }",
             "track_script {\n" + secret + " wieght 2\n}",
             "PW=" + secret,
             "$X=" + secret + "\nstate $X",
             secret,
             "priority " + secret,
             "priority 100 " + secret,
             "priorty 100 " + secret,
             "priority 999 # " + secret,
             "unicast_src_ip 192.0.2.1/" + secret,
             "unicast_peer {\n" + secret + "\n}",
         }) {
      const auto loaded = parse::text(parse::instance(lines));
      CAPTURE(lines, parse::rendered(loaded));
      CHECK_FALSE(parse::findings(loaded).empty());
      CHECK_FALSE(all_findings(loaded).contains("esame"));
    }
  CHECK_FALSE(all_findings(parse::text(parse::instance(authentication("auth_type PASS 918273")))).contains("918273"));
  CHECK_FALSE(all_findings(parse::text("global_defs {\nsmtp_server me:sesame@mail:25\n}\n")).contains("esame"));
  for (const std::string line : {"state MASTR", "priority 10O", "advert_int 1s", "unicast_src_ip 192.0.2.300",
                                 "track_everything", "priority $PRIORITY", "nopreempt yes", "state VI_2"})
    CHECK(parse::rendered(parse::text(parse::instance(line))).contains("    " + line + "\n"));
}

TEST_CASE("after 1,024 words that are not understood, the rest of a line is masked") {
  std::string shown = "on";
  for (int count = 1; count < 1024; ++count) shown += " on";
  const auto clear = shown + " on sesame";
  auto masked = clear;
  const auto loaded = parse::text("");
  KnownWords{loaded.source}.mask_others(clear, {}, masked);
  CHECK(masked == shown + "**********");
}

TEST_CASE("a placeholder in a password is not shown") {
  for (const std::string value : {"x${sesame}", "${sesame}", "x${sesame:-y}", "{{sesame}}x", "${PASS:-sesame}",
                                  "${PASS=sesame}", "{{ pass | default('sesame') }}"}) {
    const auto loaded = parse::text(parse::instance("authentication {\nauth_type PASS\nauth_pass " + value + "\n}"));
    CAPTURE(parse::rendered(loaded));
    CHECK(all_findings(loaded).find("sesame") == std::string::npos);
    CHECK(parse::rendered(loaded).find("was not filled in") != std::string::npos);
  }
}

TEST_CASE("arguments that cannot be a secret stay visible, in findings and in reports") {
  for (const std::string command :
       {"pidof nginx", "/usr/bin/killall -0 haproxy", "systemctl is-active --quiet x", "/bin/sh -c 'exit 1'",
        "/bin/sh -c 'killall -0 nginx && exit 0 || exit 1'", "/bin/bash -c </dev/tcp/127.0.0.1/80",
        "/bin/a > /run/a.log 2>&1", "ps -ef | grep -v grep | grep nginx", "timeout 2 nc -z 192.0.2.1 80",
        "curl -sf -m 2 http://127.0.0.1:8080/health", "/bin/sh /etc/check.sh", "test -e /run/up"}) {
    const auto line = "script \"" + command + '"';
    CHECK(masked_line(line) == line);
    CHECK(all_output("vrrp_script s {\n" + line + "\n}\n").find(line) != std::string::npos);
  }
  CHECK(masked_line(R"(notify_master "/bin/a x"> /tmp/file)") == R"(notify_master "/bin/a *"> *********)");
}

TEST_CASE("arguments that may be a secret are masked, in findings and in reports") {
  for (const std::string command : {"mysqladmin ping -psesame",
                                    "redis-cli -a sesame ping",
                                    "curl -u root:sesame http://127.0.0.1/",
                                    "curl -H 'X-Token: sesame' localhost",
                                    "curl http://root:sesame@127.0.0.1/",
                                    "curl http://localhost/?sesame",
                                    "curl https://hooks.example.org/sesame",
                                    "curl -d sesame localhost",
                                    "curl -usesame localhost",
                                    "MYSQL_PWD=sesame mysql",
                                    "'/usr/bin/curl -u root:sesame localhost'",
                                    "'MYSQL_PWD=sesame mysql'",
                                    "/bin/a\u00a0-p\u00a0sesame",
                                    "http://root:sesame@localhost/health",
                                    "[/bin/a,-p,sesame]",
                                    "env TOKEN=sesame pidof nginx",
                                    "systemctl set-environment KEY=sesame",
                                    "pidof nginx && mysql sesame",
                                    "pidof nginx; mysql sesame",
                                    "pidof nginx;mysql sesame",
                                    "pidof nginx&&mysql sesame",
                                    "pgrep -f 'server sesame'",
                                    "pidof --password sesame",
                                    "ping -p sesame",
                                    "sudo -p /sesame pidof",
                                    "/bin/sh -c 'pidof nginx' sesame",
                                    "/bin/sh -c 'echo sesame | nc 192.0.2.1 80'",
                                    "/bin/sh /etc/check.sh sesame",
                                    "/bin/a | grep sesame",
                                    "test x = sesame",
                                    "/bin/a <<< sesame",
                                    "/bin/a pidof sesame",
                                    "/bin/a /sesame",
                                    "/bin/a -p 'open | pidof sesame'"}) {
    const auto line = "script \"" + command + '"';
    CAPTURE(line);
    CHECK(masked_line(line).find("sesame") == std::string::npos);
    CHECK(all_output("vrrp_script s {\n" + line + "\n}\n").find("sesame") == std::string::npos);
  }
}

TEST_CASE("an argument on the line below its command is masked") {
  for (const std::string line : {"--password=sesame", "-psesame", "PGPASSWORD=sesame", "root:sesame@localhost"}) {
    CAPTURE(line);
    const auto findings = all_findings(parse::text("vrrp_script s {\nscript \"/bin/a -v\"\n" + line + "\n}\n"));
    CHECK(findings.find("unknown-keyword") != std::string::npos);
    CHECK(findings.find("sesame") == std::string::npos);
  }
}

TEST_CASE("words after a command are masked unless they are surely its user and group") {
  for (const std::string words :
       {"/bin/a --token sesame", "/bin/a root sesame", "/usr/bin/curl https://example.org/sesame", "/bin/a sesame1",
        R"("/bin/sh -c "curl -u a:sesame localhost"")"}) {
    const auto text = "vrrp_instance A {\nnotify_master " + words + "\n}\n";
    CAPTURE(words);
    CHECK(masked_line("notify_master " + words).find("sesame") == std::string::npos);
    CHECK(all_output(text).find("sesame") == std::string::npos);
  }
  for (const std::string line : {"notify /bin/a www-data www-data", R"(notify "/bin/a" user1 staff)"})
    CHECK(masked_line(line) == line);
}

TEST_CASE("values that are not secret stay visible") {
  CHECK(masked_line("  auth_pass sesame") == "  auth_pass ******");
  CHECK(masked_line("authentication { auth_pass sesame }") == "authentication { auth_pass ****** }");
  CHECK(masked_line("key 12 sesame") == "key 12 ******");
  CHECK(masked_line(R"(notify "/bin/a -v x >/dev/null" root adm # why)") ==
        R"(notify "/bin/a -v * >/dev/null" root adm # ***)");
  CHECK(masked_line("vrrp_script s { script /bin/a }") == "vrrp_script s { script /bin/a }");
  CHECK(masked_line("path http://u:p@host/a?b=c") == "path http://***@host/a?***");
  CHECK(masked_line("ca /etc/key/password.pem") == "ca /etc/key/password.pem");
  CHECK(masked_unknown_statement("priorty 100", "priority") == "priorty 100");
  CHECK(masked_url("http://u:p@host/a?b=c") == "http://...@host/a?...");
  CHECK(masked_url("/really?") == "/really?");
  CHECK(parse::rendered(parse::text("SSL {\nca ${VAULT}\n}\n")).find("no parameter ${VAULT}") != std::string::npos);
}

TEST_CASE("the dump shows no secret, whatever keyword holds it") {
  for (const auto *place : all_keyword_tables())
    for (const auto &row : place->rows)
      if (is_secret(row) && !row.positional) {
        INFO(place->path << "/" << row.name);
        CHECK(everything.find(" " + std::string{row.name} + " ") != std::string::npos);
      }
  const auto whole = dump_text(parse::text(everything).config);
  CHECK(whole.find("auth_pass sesame") != std::string::npos);
  const auto text = all_output(everything);
  INFO(text);
  CHECK(text.find("sesame") == std::string::npos);
  CHECK(text.find("73 65 73") == std::string::npos);
  CHECK(text.find("7365") == std::string::npos);
}

TEST_CASE("a password among the recipients of mails is neither a recipient nor shown") {
  for (const std::string line : {"auth_pass s@same918", "smtp_password 918273"}) {
    const auto loaded = parse::text("global_defs {\nnotification_email {\nroot a@b.example\n" + line + "\n}\n}\n");
    CHECK(loaded.config.global.notification_email == std::vector<std::string>{"root", "a@b.example"});
    CHECK(all_findings(loaded).contains("is no address"));
    CHECK_FALSE(all_findings(loaded).contains("918"));
  }
}

TEST_CASE("equal secrets are masked equally, and other values are unchanged") {
  const auto text = all_output(everything);
  INFO(text);
  CHECK(text.find("password mark") != std::string::npos);
  const auto mark = text.substr(text.find("password mark") + 9, 5);
  CHECK(text.find("auth_pass " + mark) != std::string::npos);
  CHECK(text.find("startup_script \"/bin/a " + mark + "\" root root") != std::string::npos);
  CHECK(text.find("script \"/bin/a -c mark") != std::string::npos);
  CHECK(text.find("--verbose\"") != std::string::npos);
  CHECK(text.find("path /health?mark") != std::string::npos);
  CHECK(text.find("@host/health") != std::string::npos);
}

TEST_CASE("keywords whose names suggest a secret are declared secret") {
  constexpr std::array<std::string_view, 5> words{"The password", "Password", "secret", "credential", "The key:"};
  for (const auto *place : all_keyword_tables())
    for (const auto &row : place->rows)
      for (const auto word : words)
        if (row.help.find(word) != std::string_view::npos && row.inside == nullptr) {
          INFO(place->path << "/" << row.name);
          CHECK(is_secret(row));
        }
}

}  // namespace secrets_test
