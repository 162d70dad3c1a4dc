#include "daemon/ctl/common/replaced_daemon.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <system_error>

#include "base/format.hpp"
#include "base/text.hpp"
#include "base/whole_file.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/ctl/common/config_file.hpp"
#include "daemon/ctl/common/daemon_config.hpp"
#include "daemon/ctl/common/daemons.hpp"
#include "parser/source/file_reader.hpp"

namespace sempervivum::ctl {
namespace {

/// Reads only a regular file, and only its start, because the owner of the process has chosen it.
base::SystemResult<std::string> read_program(const std::string &path) {
  constexpr std::uintmax_t max_size = 256U << 20U;
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (error) return std::unexpected(base::SystemError{error.value(), "read " + path});
  return base::read_start(path, static_cast<std::size_t>(std::min(size, max_size)));
}

/// Only root may read the program that runs. For another user, the file that is now at its path stands in.
base::SystemResult<std::string> read_program_of(pid_t process) {
  auto running = read_program(base::format("/proc/{}/exe", process));
  const auto path = program_of(process);
  return running || path.empty() ? std::move(running) : read_program(path);
}

/// Even a link has another meaning if the file has a relative include.
bool has_other_file_in_etc(pid_t process, const std::string &file) {
  const std::string in_etc = daemon::default_config_file;
  if (file == in_etc || options_of_daemon(command_line_of(process)).config_file_given) return false;
  const auto text = parser::DiskFiles{}.read(in_etc);
  return text && !daemon::is_keepalived_sample(*text) &&
         load_config_file(in_etc).config != load_config_file(file).config;
}

}  // namespace

parser::Release parse_release(std::string_view text) {
  parser::Release numbers{};
  for (auto &number : numbers) number = base::leading_number<unsigned>(base::take_field(text, '.'));
  return numbers;
}

bool is_sempervivum_program(std::string_view bytes) { return bytes.contains("(Sempervivum"); }

std::optional<parser::Release> keepalived_release_in(std::string_view bytes) {
  constexpr std::string_view label = "Keepalived v";
  if (is_sempervivum_program(bytes)) return std::nullopt;
  // The label also begins "Keepalived version".
  for (auto at = bytes.find(label); at != bytes.npos; at = bytes.find(label, at + 1))
    if (const auto rest = bytes.substr(at + label.size()); base::leading_number<unsigned>(rest) > 0)
      return parse_release(rest);
  return std::nullopt;
}

std::expected<std::optional<parser::ReplacedDaemon>, std::string> find_replaced_daemon(pid_t process,
                                                                                       const std::string &file) {
  const auto bytes = read_program_of(process);
  if (bytes && is_sempervivum_program(*bytes)) return std::nullopt;
  if (const auto release = bytes ? keepalived_release_in(*bytes) : std::nullopt)
    return parser::ReplacedDaemon{*release, has_other_file_in_etc(process, file)};
  return std::unexpected(base::format(
      "warning: the release of keepalived ({}) is unknown, so what a switch would change is not checked: {}", process,
      bytes ? "its program has no version text" : "cannot " + bytes.error().message()));
}

}  // namespace sempervivum::ctl
