#include "daemon/ctl/common/config_file.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "base/host_name.hpp"
#include "daemon/config/piped_files.hpp"
#include "parser/cluster/cluster.hpp"

namespace sempervivum::ctl {

parser::Loaded load_config_file(const std::string &argument) {
  auto [file, config_id] = parser::parse_node_argument(argument);
  std::error_code none;
  parser::LoadOptions options;
  options.source.file = std::move(file);
  options.source.working_directory = std::filesystem::current_path(none).string();
  options.source.built_ins.config_id = config_id.empty() ? parser::config_id_of(base::host_name()) : config_id;
  daemon::PipedFiles files;
  files.add(options.source.file);
  return parser::load(options, files);
}

}  // namespace sempervivum::ctl
