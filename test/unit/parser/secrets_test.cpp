// What a configuration tells others of itself: no secret, and where two are the same.
#include <map>

#include "catch.hpp"
#include "parse.hpp"
#include "parser/dump.hpp"
#include "parser/schema.hpp"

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

bool is_secret(const Keyword &row) {
  return row.alias_of.empty() && (row.secret != Secret::nothing || row.takes.kind == Argument::Kind::command);
}

std::string told(const std::string &text) {
  std::map<std::string, std::size_t, std::less<>> marks;
  return dump_text(parse::text(text).config, [&](std::string_view secret) {
    return "mark" + std::to_string(marks.try_emplace(std::string{secret}, marks.size() + 1).first->second);
  });
}

}  // namespace

TEST_CASE("no secret is told, whatever keyword holds it") {
  for (const auto *place : all_places())
    for (const auto &row : place->rows)
      if (is_secret(row) && !row.positional) {
        INFO(place->path << "/" << row.name);
        CHECK(everything.find(" " + std::string{row.name} + " ") != std::string::npos);
      }
  const auto whole = dump_text(parse::text(everything).config);
  CHECK(whole.find("auth_pass sesame") != std::string::npos);
  const auto text = told(everything);
  INFO(text);
  CHECK(text.find("sesame") == std::string::npos);
  CHECK(text.find("73 65 73") == std::string::npos);
  CHECK(text.find("7365") == std::string::npos);
}

TEST_CASE("equal secrets are seen to be equal, and all else is left") {
  const auto text = told(everything);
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

TEST_CASE("what sounds like a secret is declared as one") {
  constexpr std::array<std::string_view, 5> words{"The password", "Password", "secret", "credential", "The key:"};
  for (const auto *place : all_places())
    for (const auto &row : place->rows)
      for (const auto word : words)
        if (row.help.find(word) != std::string_view::npos && row.inside == nullptr) {
          INFO(place->path << "/" << row.name);
          CHECK(is_secret(row));
        }
}

}  // namespace secrets_test
