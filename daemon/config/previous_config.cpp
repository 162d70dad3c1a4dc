#include "daemon/config/previous_config.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <boost/crc.hpp>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "base/denial.hpp"
#include "base/directory.hpp"
#include "base/fd.hpp"
#include "base/format.hpp"
#include "base/shortage.hpp"
#include "base/whole_file.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::string_view previous_config_heading = "sempervivum-previous-1\n";

std::uint64_t digest_of_files(const parser::Loaded &files) {
  constexpr auto all_bits = ~std::uint64_t{0};
  boost::crc_optimal<64, 0x42F0E1EBA9EA3693, all_bits, all_bits, true, true> digest;
  const auto add = [&digest](std::string_view path, std::string_view bytes) {
    for (const auto text : {path, bytes}) {
      digest.process_bytes(text.data(), text.size());
      digest.process_byte(0);
    }
  };
  for (const auto &file : files.source.files()) add(file.name, file.text);
  for (const auto &[path, file] : files.key_files) add(path, file.content);
  return digest.checksum();
}

/// Without this, a power failure could bring the former name of a file back.
base::SystemResult<void> sync_directory_of(const std::string &path) {
  const auto name = std::filesystem::path{path}.parent_path();
  const base::UniqueFd directory{open(name.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  // Some file systems cannot do that for a directory.
  if (directory && (fsync(directory.number()) == 0 || errno == EINVAL)) return {};
  return std::unexpected(base::SystemError{errno, "write " + name.string()});
}

bool is_absent(const std::string &path) { return access(path.c_str(), F_OK) != 0 && base::is_missing(errno); }

/// The copy names scripts that the daemon runs, so no other user may have written it.
bool is_own_file(const std::string &path) {
  struct stat status{};
  return lstat(path.c_str(), &status) == 0 && status.st_uid == geteuid() && (status.st_mode & (S_IWGRP | S_IWOTH)) == 0;
}

}  // namespace

base::SystemResult<EditedFiles> examine_files(const Options &options, const Configuration &running) {
  parser::LoadOptions how{.source = source_options(options), .known = true, .net_namespace = options.net_namespace};
  how.source.built_ins.random_seed = running.random_seed;
  how.reads_key_files = true;
  parser::DiskFiles reader;
  const auto files = parser::load(how, reader);
  if (reader.shortage()) return std::unexpected(*reader.shortage());
  const auto content = [](const auto &entry) { return entry.second.content; };
  const bool has_same_keys = std::ranges::equal(files.key_files, running.files.keys, {}, content, content);
  return EditedFiles{digest_of_files(files), !has_same_keys || digest_of(files.source) != running.digest};
}

std::expected<PreviousConfig, std::string> parse_previous_config(std::string_view bytes) {
  if (!bytes.starts_with(previous_config_heading)) return std::unexpected("has a format that this release cannot read");
  auto stored = from_bytes<PreviousConfig>(bytes.substr(previous_config_heading.size()));
  if (!stored) return std::unexpected("is damaged");
  return std::move(*stored);
}

base::SystemResult<void> store_previous_config(const std::string &path, const Configuration &running,
                                               std::uint64_t edited_files) {
  PreviousConfig stored{.edited_files = edited_files,
                        .source = std::string{source_of(running)},
                        .errors = running.errors,
                        .random_seed = running.random_seed,
                        .has_failed_test = running.has_failed_test};
  for (const auto &[name, file] : running.files.keys) stored.keys.push_back({name, file.content, file.failure});
  const auto bytes = std::string{previous_config_heading} + to_bytes(stored);
  if (bytes.size() > base::max_file_size) return std::unexpected(base::SystemError{EFBIG, "write " + path});
  return base::create_directory_of(path)
      .and_then([&] { return base::replace_file(path, bytes, {.mode = base::owner_only, .sync = true}); })
      .and_then([&] { return sync_directory_of(path); });
}

LoadedConfiguration load_previous_config(const std::string &path, const std::optional<ResolvedNames> &earlier) {
  const auto bytes = base::read_file(path);
  if (!bytes && base::is_shortage(bytes.error().code)) return {.shortage = bytes.error().message()};
  if (!bytes) return {.failure = "cannot " + bytes.error().message()};
  if (!is_own_file(path)) return {.failure = path + " belongs to another user, or others may write it"};
  auto stored = parse_previous_config(*bytes);
  if (!stored) return {.failure = base::format("{} {}", path, stored.error())};
  parser::KeyFiles keys;
  for (const auto &key : stored->keys) keys.emplace(key.path, parser::KeyFile{key.content, key.failure});
  parser::LoadOptions how;
  how.known = true;
  auto parsed = parser::load_snapshot(stored->source, how, &keys);
  if (!parsed.runnable()) return {.failure = path + " has a configuration that cannot run"};
  auto loaded = load_configuration(std::move(parsed), earlier);
  if (!loaded.configuration) return loaded;
  loaded.configuration->errors = std::move(stored->errors);
  loaded.configuration->random_seed = stored->random_seed;
  loaded.configuration->has_failed_test = loaded.fails_test = stored->has_failed_test != 0;
  loaded.configuration->undone_files = stored->edited_files;
  return loaded;
}

base::SystemResult<void> rename_previous_config(const std::string &from, const std::string &to) {
  if (std::rename(from.c_str(), to.c_str()) != 0) return std::unexpected(base::SystemError{errno, "rename " + from});
  return sync_directory_of(to);
}

base::SystemResult<void> remove_previous_config(const std::string &path) {
  for (const auto &name : {path, confirmed_config_file(path)}) {
    // On a read-only file system unlink fails even if there is no such file.
    if (is_absent(name)) continue;
    if (auto removed = base::remove_file(name).and_then([&] { return sync_directory_of(name); }); !removed)
      return removed;
  }
  return {};
}

LoadedConfiguration previous_config_at_start(const std::string &path, const Options &options,
                                             const Configuration &from_files) {
  base::discard_file(confirmed_config_file(path));
  // A directory that the daemon may not search has no copy of this daemon.
  if (access(path.c_str(), F_OK) != 0) return {};
  auto loaded = load_previous_config(path, {});
  if (!loaded.configuration) return loaded;
  const auto files = examine_files(options, from_files);
  if (!files) return {.shortage = files.error().message()};
  if (files->digest == loaded.configuration->undone_files) return loaded;
  const auto removed = remove_previous_config(path);
  return {.failure =
              removed ? "" : "it was stored for other files, and the daemon cannot " + removed.error().message()};
}

}  // namespace sempervivum::daemon
