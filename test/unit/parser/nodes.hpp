/// The files of a cluster's nodes, lb1.conf, lb2.conf and so on, compared with each other.
#pragma once

#include <string>
#include <vector>

#include "parse.hpp"
#include "parser/cluster/cluster.hpp"

namespace parse {

class Nodes {
 public:
  explicit Nodes(const std::vector<std::string> &texts) {
    std::vector<std::string> names;
    for (const auto &text : texts) {
      names.push_back("lb" + std::to_string(names.size() + 1));
      MemoryFiles reader{{{names.back() + ".conf", text}}};
      LoadOptions options;
      options.source.file = names.back() + ".conf";
      loaded_.push_back(load(options, reader));
    }
    std::vector<NodeFile> files;
    for (std::size_t at = 0; at < loaded_.size(); ++at) files.push_back({names[at], &loaded_[at]});
    comparison_ = compare_nodes(files);
  }

  bool are_cluster() const { return comparison_.has_value(); }
  const Comparison &comparison() const { return *comparison_; }

  /// Returns the IDs of all findings in order, including notes.
  std::vector<std::string> findings() const {
    std::vector<std::string> names;
    for (const auto &finding : comparison_->diagnostics.findings())
      if (!finding.implied) names.emplace_back(finding.kind().name);
    return names;
  }
  std::string rendered() const { return render(comparison_->diagnostics, comparison_->source); }

 private:
  std::vector<Loaded> loaded_;
  std::optional<Comparison> comparison_;
};

/// A node's file whose check moves 10.0.0.100 when it fails, with `more` in the instance and `before` it.
inline std::string node(int priority, std::string_view more = "", std::string_view before = "") {
  return std::string{before} +
         "vrrp_script chk {\n script /x\n weight -20\n}\nvrrp_instance VI_1 {\n interface eth0\n" +
         " virtual_router_id 51\n priority " + std::to_string(priority) +
         "\n track_script {\n  chk\n }\n virtual_ipaddress {\n  10.0.0.100/24\n }\n" + std::string{more} + "\n}\n";
}

/// Replaces `from`, which must occur in `text`, with `to`.
inline std::string changed(std::string text, std::string_view from, std::string_view to) {
  return text.replace(text.find(from), from.size(), to);
}

}  // namespace parse
