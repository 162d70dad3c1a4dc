#include "daemon/config/default_config.hpp"

#include <vector>

#include "catch.hpp"

namespace default_config_test {

using namespace sempervivum::daemon;

namespace {

/// The names and addresses of keepalived's sample.
const std::string sample =
    "global_defs {\n router_id LVS_DEVEL\n}\nvrrp_instance VI_1 {\n interface eth0\n virtual_router_id 51\n"
    " priority 100\n virtual_ipaddress {\n 192.168.200.16\n 192.168.200.17\n 192.168.200.18\n }\n}\n"
    "virtual_server 10.10.10.2 1358 {\n real_server 192.168.200.2 1358 {\n }\n}\n# end\n";

}  // namespace

TEST_CASE("a sample that a site has made its own is no sample") {
  CHECK(is_keepalived_sample(sample));
  const auto [from, to] = GENERATE(table<std::string, std::string>({
      {"eth0", "ens3"},
      {"LVS_DEVEL", "lb1"},
      {"id 51", "id 52"},
      {"priority 100", "priority 90"},
      {"priority 100", "notify /x"},
      {"192.168.200.18", ""},
      {"10.10.10.2", "192.0.2.1"},
      {"192.168.200.2 ", "192.0.2.1 "},
      {"# end", "include conf.d/*.conf"},
      {"# end", "vrrp_script s {\n script /x\n}"},
      {"# end", "vrrp_instance B {\n interface eth0\n virtual_router_id 2\n}"},
  }));
  CAPTURE(to);
  CHECK_FALSE(is_keepalived_sample(std::string{sample}.replace(sample.find(from), from.size(), to)));
}

TEST_CASE("a sample is chosen only if there is no other file") {
  const auto chosen = [](const std::vector<std::string> &paths) {
    return choose_config_file(paths, [](const std::string &path) {
      if (path == "missing") return ConfigCandidate::missing;
      return path.starts_with("sample") ? ConfigCandidate::sample : ConfigCandidate::site;
    });
  };
  CHECK(chosen({"sample", "missing", "site 1", "site 2"}) == "site 1");
  CHECK(chosen({"missing", "sample 1", "sample 2"}) == "sample 1");
  CHECK_FALSE(chosen({"missing"}));
}

}  // namespace default_config_test
