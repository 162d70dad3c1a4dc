/// The files, users and groups that the security checks of scripts look up.
///
/// This is an interface so that tests can supply a fake system.
#pragma once

#include <sys/types.h>

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "base/script_header.hpp"

namespace sempervivum::daemon {

struct FileFacts {
  uid_t owner = 0;
  gid_t group = 0;
  /// The file type and permission bits, as in st_mode.
  mode_t mode = 0;
};

struct UserFacts {
  uid_t user = 0;
  gid_t group = 0;

  bool operator==(const UserFacts &) const = default;
};

class SystemView {
 public:
  SystemView() = default;
  SystemView(const SystemView &) = delete;
  SystemView &operator=(const SystemView &) = delete;
  virtual ~SystemView() = default;

  /// Describes the file at `path`, without following a symbolic link.
  virtual std::optional<FileFacts> facts(const std::string &path) const = 0;
  /// Returns the absolute path without symbolic links, "." and "..", or an errno.
  virtual std::expected<std::string, int> real_path(const std::string &path) const = 0;
  /// Returns the target of the symbolic link at `path`, or nothing if it is not a link.
  virtual std::optional<std::string> link_target(const std::string &path) const = 0;
  /// Returns nothing if the file cannot be read.
  virtual std::optional<base::ScriptHeader> script_header(const std::string &path) const = 0;
  /// Looks up a user by name or number. The result has the user's primary group.
  virtual std::optional<UserFacts> user(const std::string &name) const = 0;
  virtual std::optional<gid_t> group(const std::string &name) const = 0;
  /// Returns the user's primary group and all groups that list the user; none if there is no such user.
  virtual std::vector<gid_t> groups_of(const std::string &user) const = 0;
  /// Returns the directories that are searched for a command name without a slash.
  virtual std::vector<std::string> search_path() const = 0;
  /// Returns the effective user and group of this process.
  virtual UserFacts self() const = 0;
};

/// The real system. Lookups of users and groups may block.
class ThisSystem final : public SystemView {
 public:
  std::optional<FileFacts> facts(const std::string &path) const override;
  std::expected<std::string, int> real_path(const std::string &path) const override;
  std::optional<std::string> link_target(const std::string &path) const override;
  std::optional<base::ScriptHeader> script_header(const std::string &path) const override;
  std::optional<UserFacts> user(const std::string &name) const override;
  std::optional<gid_t> group(const std::string &name) const override;
  std::vector<gid_t> groups_of(const std::string &user) const override;
  std::vector<std::string> search_path() const override;
  UserFacts self() const override;
};

}  // namespace sempervivum::daemon
