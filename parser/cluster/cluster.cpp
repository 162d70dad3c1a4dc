#include "parser/cluster/cluster.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>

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

}  // namespace

std::vector<std::string> node_names(std::span<const std::string> files) {
  constexpr unsigned max_levels = 20;
  std::vector<std::string> names;
  for (const auto &file : files) names.push_back(stem_of(file));
  for (unsigned level = 1; level < max_levels && !are_distinct(names); ++level)
    for (std::size_t at = 0; at < files.size(); ++at) names[at] = ancestor_name(files[at], level);
  return are_distinct(names) ? names : std::vector<std::string>{files.begin(), files.end()};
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
  std::vector<Node> nodes;
  for (const auto &file : files) nodes.emplace_back(file, comparison.source.append(file.loaded->source));
  const auto clusters = find_clusters(nodes);
  if (clusters.empty()) return std::nullopt;
  for (const auto &cluster : clusters) {
    compare_adverts(cluster, comparison.diagnostics);
    compare_addresses(cluster, comparison.diagnostics);
    compare_groups(cluster, comparison.diagnostics);
    compare_checks(cluster, comparison.diagnostics);
    compare_services(cluster, comparison.diagnostics);
  }
  comparison.diagnostics.sort();
  // One line may stand for many instances, by a repetition or in global_defs.
  ReportedFindings reported;
  comparison.diagnostics.mark_implied(
      [&](const Finding &finding) { return !reported.insert(key_of(finding, comparison.source, {})).second; });
  return comparison;
}

}  // namespace sempervivum::parser
