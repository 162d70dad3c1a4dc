/// Fetches the configuration files of several nodes, and reads each as its daemon would.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "daemon/ctl/common/invocation.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"
#include "daemon/ctl/hosts/remote_files.hpp"
#include "parser/load.hpp"

namespace sempervivum::ctl {

/// Fetching or checking a file with thousands of instances takes longer than a status page.
inline constexpr std::chrono::seconds file_timeout{30};

/// The configuration of one node while it is fetched.
struct NodeConfig {
  parser::LoadOptions options{};
  /// The files among which the daemon chooses; empty if it names its file.
  std::vector<std::string> default_files{};
  RemoteFiles files{};
  parser::Loaded loaded{};
  /// Why it could not be fetched, as the rest of a sentence that begins with the node's name.
  std::string failure{};
};
/// By Host::name.
using NodeConfigs = std::map<std::string, NodeConfig>;

/// Says for each node which file to read, and how.
NodeConfigs prepare_configs(const std::vector<SurveyedNode> &nodes, const Invocation &invocation);

/// Each round reads what has been fetched, and fetches the next level of includes from all nodes at once.
void fetch_configs(const std::vector<SurveyedNode> &nodes, NodeConfigs &configs, RemoteShells &shells);

/// Returns the name of a node in findings, which has no user.
std::string name_in_findings(const Host &host);

}  // namespace sempervivum::ctl
