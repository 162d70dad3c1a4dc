/// The last good copy of the configuration, which a node stores before `keepalivedctl -H ... reload` changes it.
///
/// An undo runs this copy, and so does a start that finds exactly the files of the edit. The functions may wait for a
/// disk. The file has mode 0600, because it contains passwords and keys.
///
/// Version 1 is the line "sempervivum-previous-1", followed by these values in the encoding of ipc/byte_stream.hpp:
/// the digest of the edited files in 64 bits, the snapshot of the source (parser/source/snapshot.hpp), the list of the
/// key files with path, content and failure, the list of the errors, and in 32 bits each the seed of ${_RANDOM} and
/// whether -t has failed.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/describe.hpp"
#include "base/system_error.hpp"
#include "daemon/config/configuration.hpp"

namespace sempervivum::daemon {

struct StoredKeyFile {
  std::string path{}, content{}, failure{};
};
BOOST_DESCRIBE_STRUCT(StoredKeyFile, (), (path, content, failure))

struct PreviousConfig {
  /// See EditedFiles::digest.
  std::uint64_t edited_files = 0;
  std::string source{};
  std::vector<StoredKeyFile> keys{};
  /// See Configuration.
  std::vector<std::string> errors{};
  std::uint32_t random_seed = 0;
  std::uint32_t has_failed_test = 0;
};
BOOST_DESCRIBE_STRUCT(PreviousConfig, (), (edited_files, source, keys, errors, random_seed, has_failed_test))

struct EditedFiles {
  /// The CRC-64/XZ of the path and the bytes of each configuration file and key file, each followed by a NUL.
  std::uint64_t digest = 0;
  /// Their statements or keys differ from those that run.
  bool has_edit = false;
};

/// Reads the configuration files and the key files. It fails only for a shortage.
base::SystemResult<EditedFiles> examine_files(const Options &options, const Configuration &running);

/// The error is the rest of a sentence that begins with the file's name. Pure.
std::expected<PreviousConfig, std::string> parse_previous_config(std::string_view bytes);

base::SystemResult<void> store_previous_config(const std::string &path, const Configuration &running,
                                               std::uint64_t edited_files);

/// Builds the configuration from the stored copy, and checks its scripts anew. It sets Configuration::undone_files, or
/// else `failure` or `shortage`. For `earlier`, see resolve_local_names().
LoadedConfiguration load_previous_config(const std::string &path, const std::optional<ResolvedNames> &earlier);

/// Returns the name that the copy has between the confirmation of the edit and its removal. A start ignores that file.
inline std::string confirmed_config_file(const std::string &path) { return path + ".confirmed"; }

/// Renames the copy, and waits until the disk has the new name.
base::SystemResult<void> rename_previous_config(const std::string &from, const std::string &to);
/// Removes the copy under both names.
base::SystemResult<void> remove_previous_config(const std::string &path);

/// Returns what a start runs in place of `from_files`. Without a configuration, the files run, and `failure` says why
/// if there is a copy that cannot be used. A copy that was stored for other files is removed.
LoadedConfiguration previous_config_at_start(const std::string &path, const Options &options,
                                             const Configuration &from_files);

}  // namespace sempervivum::daemon
