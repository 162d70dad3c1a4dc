/// A host and files on which every kind of finding can occur.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "parse.hpp"
#include "parser/check/checks.hpp"

namespace parse {

/// A host with root, eth0 at 192.0.2.1, eth1 without multicast, eth2 and the VMAC vrrp.9. A script's name determines
/// its verdict. The build has SNMP and no D-Bus.
class FakeHost final : public HostFacts {
 public:
  bool is_built_with(Feature feature) const override { return feature == Feature::snmp; }
  bool user_exists(const std::string &name) const override { return name == "root"; }
  bool group_exists(const std::string &name) const override { return name == "root"; }
  bool routing_name_exists(const FileSettings &, RoutingNameKind, std::string_view text) const override {
    return text != "nowhere";
  }
  bool namespace_exists(const std::string &name) const override { return name == "closed"; }
  const HostFacts *within(const std::string &) const override { return nullptr; }
  bool interface_exists(const std::string &name) const override {
    return name == "eth0" || name == "eth1" || name == "eth2" || name == "vrrp.9";
  }
  std::string primary_interface_name(const std::string &name) const override {
    return name == "eth0:1" || name == "enp0s3" ? "eth0" : "";
  }
  bool has_address(const sempervivum::base::IpAddress &address) const override {
    return address == sempervivum::base::IpAddress::parse("192.0.2.1");
  }
  std::vector<sempervivum::base::IpAddress> addresses_of(const std::string &name) const override {
    if (name != "eth0") return {};
    return {*sempervivum::base::IpAddress::parse("192.0.2.1")};
  }
  unsigned cpu_count() const override { return 2; }
  bool is_virtual_link(const std::string &name) const override { return name == "vrrp.9"; }
  std::optional<LinkFacts> link(const std::string &name) const override {
    return LinkFacts{.has_multicast = name != "eth1"};
  }
  PathKind path_kind(const std::string &path) const override {
    return path == "/plain" ? PathKind::regular : PathKind::unknown;
  }
  ScriptFacts script(const Command &command, const Identity *, const GlobalDefs &) const override {
    using Verdict = ScriptFacts::Verdict;
    const auto &name = command.argv.front();
    if (name == "/missing") return {Verdict::not_found, "No such file or directory"};
    if (name == "/hidden") return {Verdict::hidden, "Permission denied"};
    if (name == "/unsafe") return {Verdict::unsafe, "/ is writable by everybody (o+w)"};
    if (name == "/plain") return {Verdict::not_executable, "it is not executable for its user"};
    if (name == "/bare") return {Verdict::fine, "", {InterpreterFacts::Kind::unnamed}};
    if (name == "/old") return {Verdict::fine, "", {InterpreterFacts::Kind::missing, "its interpreter is missing"}};
    if (name == "dormant")
      return {Verdict::fine, "", {}, sempervivum::base::Probation{.why = "keepalived does not run it"}};
    if (name == "/bin/pidof") return {.reason = "", .program = "/sbin/killall5"};
    if (name.starts_with("</dev/tcp/")) return {Verdict::fine, "", {}, {}, true};
    return {};
  }
};

/// The main file, a directory, a file that includes itself, a part of global_defs, and key files that anyone may read.
class FakeFiles final : public FileReader {
 public:
  explicit FakeFiles(std::string conf)
      : files_{{{"main.conf", std::move(conf)},
                {"loop.conf", "include loop.conf\n"},
                {"folder", ""},
                {"part.inc", "router_id part\n"}}} {}
  std::expected<std::string, FileFailure> read(const std::string &path) override {
    if (path == "folder") return std::unexpected(FileFailure{FileFailure::Kind::directory, 0});
    return files_.read(path);
  }
  KeyFile read_key(const std::string &path) override {
    return {.content = std::string(32, 'k'), .is_shared = true, .needs_root = path == "/root-only"};
  }
  std::vector<std::string> glob(const std::string &pattern) override { return files_.glob(pattern); }

 private:
  MemoryFiles files_;
};

}  // namespace parse
