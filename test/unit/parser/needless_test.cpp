// Lists all keywords without effect, so that none is silently ignored.
#include <set>

#include "catch.hpp"
#include "parse.hpp"
#include "parser/schema/schema.hpp"

namespace needless_test {

using namespace sempervivum::parser;

namespace {

using Names = std::set<std::string>;

Names rows_that(bool (*wanted)(const Keyword &)) {
  Names names;
  for (const auto *place : all_keyword_tables())
    for (const auto &row : place->rows)
      if (wanted(row)) names.insert(std::string{place->path} + "/" + std::string{row.name});
  return names;
}

const Names needless{
    "/linkbeat_use_polling",
    "/linkbeat_interfaces",
    "/namespace_with_ipsets",
    "vrrp_instance/linkbeat_use_polling",
    "vrrp_instance/debug",
    "virtual_server/hashed",
    "virtual_server/real_server/HTTP_GET/url/regex_stack",
    "virtual_server/real_server/SSL_GET/url/regex_stack",
    "virtual_server/real_server/MISC_CHECK/connect_ip",
    "virtual_server/real_server/MISC_CHECK/connect_port",
    "virtual_server/real_server/MISC_CHECK/bindto",
    "virtual_server/real_server/MISC_CHECK/bind_port",
    "virtual_server/real_server/MISC_CHECK/bind_if",
    "virtual_server/real_server/MISC_CHECK/connect_timeout",
    "virtual_server/real_server/MISC_CHECK/fwmark",
    "global_defs/random_seed",
    "global_defs/tmp_config_directory",
    "global_defs/vrrp_netlink_cmd_rcv_bufs_force",
    "global_defs/vrrp_netlink_monitor_rcv_bufs_force",
    "global_defs/lvs_netlink_cmd_rcv_bufs",
    "global_defs/lvs_netlink_cmd_rcv_bufs_force",
    "global_defs/lvs_netlink_monitor_rcv_bufs",
    "global_defs/lvs_netlink_monitor_rcv_bufs_force",
};

}  // namespace

TEST_CASE("exactly these keywords are marked as having no effect") {
  CHECK(rows_that([](const Keyword &row) { return !row.needless.empty(); }) == needless);
}

TEST_CASE("a keyword without effect gets a note and leaves the configuration valid") {
  const auto loaded = parse::text("global_defs {\n tmp_config_directory /tmp\n}\n");
  CHECK(parse::rendered(loaded) ==
        "main.conf:2:2: note: `tmp_config_directory` has no effect: child processes get the configuration "
        "in memory [needless-setting]\n"
        "     tmp_config_directory /tmp\n"
        "     ^~~~~~~~~~~~~~~~~~~~\n  help: remove it\n"
        "note: nothing is configured: no instance, no service, no static address [nothing-configured]\n"
        "2 notes\n");
  CHECK(loaded.valid());
}

}  // namespace needless_test
