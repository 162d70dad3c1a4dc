#include "parser/cluster/cluster.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <ranges>
#include <set>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/format.hpp"
#include "parser/cluster/nodes.hpp"

namespace sempervivum::parser {

namespace {

/// "lb1" of "hosts/lb1.conf", and of "keepalived.conf@lb1".
std::string stem_of(std::string_view file) {
  constexpr std::string_view suffix = ".conf";
  const auto name = file.substr(file.rfind('/') + 1);
  if (const auto id = name.rfind('@'); id != std::string_view::npos && id + 1 < name.size() && !name.ends_with(suffix))
    return std::string{name.substr(id + 1)};
  const bool plain = name.size() > suffix.size() && name.ends_with(suffix);
  return std::string{plain ? name.substr(0, name.size() - suffix.size()) : name};
}

/// Returns the name of the directory `level` levels above the file, or an empty string if there is none.
std::string ancestor_name(std::string_view file, unsigned level) {
  for (; level > 0; --level) {
    const auto slash = file.rfind('/');
    if (slash == std::string_view::npos) return {};
    file = file.substr(0, slash);
  }
  return std::string{file.substr(file.rfind('/') + 1)};
}

bool is_descriptor(std::string_view file) {
  return !file.contains('@') &&
         (file == "/dev/stdin" || file.starts_with("/dev/fd/") || file.starts_with("/proc/self/fd/"));
}

/// Returns the stem of a file, unless that is the same on every node.
std::string own_name(std::string_view file, const std::string &this_host) {
  static constexpr std::array<std::string_view, 6> usual{"keepalived", "etc", "local", "usr", ".", ".."};
  auto name = stem_of(file);
  if (name != usual.front()) return name;
  for (unsigned level = 1; std::ranges::contains(usual, name); ++level) name = ancestor_name(file, level);
  return name.empty() ? this_host : name;
}

bool are_distinct(const std::vector<std::string> &names) {
  const std::set<std::string_view> set{names.begin(), names.end()};
  return set.size() == names.size() && !set.contains("");
}

/// Identifies a finding by its kind, file, line, column and message.
using Key = std::tuple<FindingId, std::string, std::uint32_t, std::uint32_t, std::string>;
using ReportedFindings = std::set<Key>;

Key key_of(const Finding &finding, const Source &source, std::string message) {
  const auto trace = source.trace(finding.span);
  if (trace.empty()) return {finding.id, "", 0, 0, std::move(message)};
  const auto &[file, line, column] = trace.front().position;
  return {finding.id, source.files()[file].name, line, column, std::move(message)};
}

/// Each file is named with its first VIP, so that a mistyped one stands out.
void report_unrelated(std::span<const NodeFile> files, bool are_all, Diagnostics &diagnostics) {
  constexpr std::size_t shown = 5;
  std::vector<std::string> names;
  for (const auto &[name, loaded] : files.first(std::min(shown, files.size()))) {
    const auto &instances = loaded->config.instances;
    names.push_back(instances.empty() ? name : base::format("{} ({})", name, address_of(instances.front())));
  }
  if (files.size() > shown) names.push_back(base::format("{} more", files.size() - shown));
  const bool is_one = files.size() == 1;
  diagnostics.add(FindingId::not_compared, {},
                  base::format("{} share{} no virtual router{}, and {} not compared", base::join(names, ", "),
                               is_one ? "s" : "", are_all ? "" : " with the other files", is_one ? "was" : "were"));
}

void report_possible_pairs(std::span<const Node> nodes, Diagnostics &diagnostics) {
  for (const auto &[one, other] : find_possible_pairs(nodes))
    diagnostics
        .add(FindingId::possible_pair, other.at("virtual_ipaddress"),
             base::format("({}) {} has {} and {} has {}: if they belong to one cluster, a VIP is mistyped",
                          one.instance->name, one.name(), address_of(*one.instance), other.name(),
                          address_of(*other.instance)))
        .related.push_back({one.at("virtual_ipaddress"), base::format("{}'s are here", one.name())});
}

std::vector<Node> append_nodes(std::span<const NodeFile> files, Source &source) {
  std::vector<Node> nodes;
  for (const auto &file : files) nodes.emplace_back(file, source.append(file.loaded->source));
  return nodes;
}

}  // namespace

std::vector<std::string> node_names(std::span<const std::string> files, const std::string &this_host) {
  constexpr unsigned max_levels = 20;
  std::vector<std::string> names;
  const bool has_one_peer = std::ranges::count_if(files, is_descriptor) == 1;
  unsigned peers = 0;
  for (const auto &file : files)
    if (is_descriptor(file))
      names.push_back(has_one_peer ? "peer" : base::format("peer{}", ++peers));
    else
      names.push_back(own_name(file, this_host));
  for (unsigned level = 1; level < max_levels && !are_distinct(names); ++level)
    for (auto [name, file] : std::views::zip(names, files))
      if (!is_descriptor(file)) name = ancestor_name(file, level);
  return are_distinct(names) ? names : std::ranges::to<std::vector>(files);
}

NodeArgument parse_node_argument(const std::string &argument) {
  const auto path_exists = [](const std::string &path) {
    std::error_code none;
    return std::filesystem::exists(path, none);
  };
  const auto at = argument.rfind('@');
  if (at == std::string::npos || at + 1 == argument.size() || path_exists(argument) ||
      !path_exists(argument.substr(0, at)))
    return {argument, {}};
  return {argument.substr(0, at), argument.substr(at + 1)};
}

void hide_shared_findings(std::span<Loaded> nodes) {
  ReportedFindings reported;
  for (auto &node : nodes)
    node.diagnostics.mark_implied(
        [&](const Finding &finding) { return !reported.insert(key_of(finding, node.source, finding.message)).second; });
}

std::optional<Comparison> compare_nodes(std::span<const NodeFile> files) {
  Comparison comparison;
  const auto nodes = append_nodes(files, comparison.source);
  const auto clusters = find_clusters(nodes);
  if (clusters.empty()) return std::nullopt;
  std::set<const Node *> compared;
  for (const auto &cluster : clusters) {
    compared.insert_range(cluster.nodes);
    compare_adverts(cluster, comparison.diagnostics);
    compare_addresses(cluster, comparison.diagnostics);
    compare_groups(cluster, comparison.diagnostics);
    compare_checks(cluster, comparison.diagnostics);
    compare_services(cluster, comparison.diagnostics);
  }
  report_possible_pairs(nodes, comparison.diagnostics);
  std::vector<NodeFile> others;
  for (const auto [node, file] : std::views::zip(nodes, files))
    if (!compared.contains(&node)) others.push_back(file);
  if (!others.empty()) report_unrelated(others, false, comparison.diagnostics);
  comparison.diagnostics.sort();
  // One line may stand for many instances, by a repetition or in global_defs.
  ReportedFindings reported;
  comparison.diagnostics.mark_implied(
      [&](const Finding &finding) { return !reported.insert(key_of(finding, comparison.source, {})).second; });
  return comparison;
}

Comparison unrelated_nodes(std::span<const NodeFile> files) {
  Comparison comparison;
  report_possible_pairs(append_nodes(files, comparison.source), comparison.diagnostics);
  report_unrelated(files, true, comparison.diagnostics);
  return comparison;
}

}  // namespace sempervivum::parser
