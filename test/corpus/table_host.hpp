/// Shared by the comparisons with keepalived and by the fuzzer of the configuration: table readers and a fake host.
#pragma once

#include <algorithm>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "parser/check/checks.hpp"

namespace corpus {

using namespace sempervivum::parser;

using Row = std::map<std::string, std::string>;

inline std::vector<std::string> split(const std::string &text, char separator) {
  std::vector<std::string> parts;
  std::stringstream stream{text};
  for (std::string part; std::getline(stream, part, separator);) parts.push_back(part);
  return parts;
}

inline std::vector<Row> read_table(const std::string &path) {
  std::ifstream stream{path};
  std::string line;
  std::getline(stream, line);
  const auto heading = split(line, '\t');
  std::vector<Row> rows;
  while (std::getline(stream, line)) {
    const auto cells = split(line, '\t');
    Row row;
    for (std::size_t i = 0; i < heading.size() && i < cells.size(); ++i) row[heading[i]] = cells[i];
    rows.push_back(std::move(row));
  }
  return rows;
}

inline void replace_all(std::string &text, std::string_view from, std::string_view to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

/// The configurations of a file by their names; each begins with a line "%%% NAME".
inline std::map<std::string, std::string> read_contexts(const std::string &path) {
  constexpr std::string_view mark = "%%% ";
  std::map<std::string, std::string> contexts;
  std::ifstream stream{path};
  std::string name;
  for (std::string line; std::getline(stream, line);)
    if (line.starts_with(mark))
      name = line.substr(mark.size());
    else
      contexts[name] += line + "\n";
  return contexts;
}

/// The rows of keywords.tsv whose value is the whole line.
inline const std::set<std::string_view> positional{"IPADDR[/PREFIX]", "IPADDR",     "IFNAME", "NAME",
                                                   "[type]",          "[to] PREFIX"};

/// The configuration of a row of keywords.tsv.
inline std::string keyword_case(const std::map<std::string, std::string> &contexts, const Row &row) {
  const auto &keyword = row.at("keyword");
  const auto own = contexts.find(row.at("path") + "#" + keyword);
  auto text = own != contexts.end() ? own->second : contexts.at(row.at("path"));
  auto word = positional.contains(keyword) ? std::string{} : keyword;
  if (word.starts_with("[type] ")) word.erase(0, std::string_view{"[type] "}.size());
  auto statement = word + " " + row.at("value");
  replace_all(statement, "\\n", "\n");
  replace_all(text, "@@", statement);
  return text;
}

/// The configuration of a row of complaints.tsv.
inline std::string complaint_case(const std::map<std::string, std::string> &contexts, const Row &row) {
  auto statement = row.at("statement");
  replace_all(statement, " ; ", "\n");
  auto text = contexts.at(row.at("context"));
  replace_all(text, "@@", statement);
  return text;
}

/// The programs among the scripts of both collections that the recording machine had.
inline const std::set<std::string> programs{"/bin/true",
                                            "/usr/bin/true",
                                            "/etc/init.d/postgresql",
                                            "/usr/bin/curl",
                                            "/usr/bin/killall",
                                            "/usr/bin/pgrep",
                                            "/usr/sbin/ip",
                                            "echo",
                                            "killall",
                                            "nft",
                                            "pidof",
                                            "systemctl"};
/// A file that exists but is not executable.
inline const std::string no_program = "/etc/passwd";

/// The names of both collections that iproute2's files know.
inline const std::set<std::string_view> routing_names{
    "main",   "local", "default",    "global",   "site", "link", "host",      "nowhere", "kernel", "boot",
    "static", "ra",    "keepalived", "dnrouted", "tcp",  "udp",  "ipv6-icmp", "icmp",    "cosmos"};

/// Exactly the interfaces of a table exist, of scripts the programs above, and the users root and nobody.
class TableHost final : public HostFacts {
 public:
  TableHost(const std::string &interfaces, bool namespaces) : namespaces_{namespaces} {
    // A label is no interface of its own.
    for (auto &name : split(interfaces, ','))
      if (name.find(':') == std::string::npos) names_.insert(std::move(name));
    names_.insert("lo");
  }
  bool namespace_exists(const std::string &) const override { return namespaces_; }
  bool user_exists(const std::string &name) const override { return name == "root" || name == "nobody"; }
  bool group_exists(const std::string &name) const override { return name == "root"; }
  bool routing_name_exists(const FileSettings &, RoutingNameKind, std::string_view text) const override {
    return routing_names.contains(text);
  }
  bool interface_exists(const std::string &name) const override { return names_.contains(name); }
  std::optional<LinkFacts> link(const std::string &name) const override {
    if (!interface_exists(name)) return std::nullopt;
    return LinkFacts{.is_ethernet = name != "tun0", .has_multicast = name != "nomcast0"};
  }
  PathKind path_kind(const std::string &path) const override {
    if (path.starts_with("/nonexistent") || path.starts_with(no_program + "/")) return PathKind::missing;
    return path == no_program ? PathKind::regular : path == "/tmp" ? PathKind::directory : PathKind::unknown;
  }
  ScriptFacts script(const Command &command, const Identity *run_as, const GlobalDefs &global) const override {
    if (global.enable_script_security && !run_as)
      return {ScriptFacts::Verdict::unknown_user, "there is no user keepalived_script"};
    if (run_as && !user_exists(run_as->user)) return {ScriptFacts::Verdict::unknown_user, "there is no such user"};
    if (run_as && run_as->group == "no_such_group")
      return {ScriptFacts::Verdict::unknown_user, "there is no such group"};
    if (programs.contains(command.argv.front())) return {};
    if (command.argv.front() == "/mnt/writable") return {ScriptFacts::Verdict::unsafe, "writable by everybody"};
    if (command.argv.front() == no_program) return {ScriptFacts::Verdict::not_executable, "not executable"};
    return {ScriptFacts::Verdict::not_found, "not found"};
  }

 private:
  std::set<std::string> names_;
  bool namespaces_;
};

}  // namespace corpus
