#include "daemon/ctl/hosts/remote_files.hpp"

#include <cerrno>
#include <sstream>

#include "base/format.hpp"
#include "base/text.hpp"
#include "daemon/ctl/hosts/remote.hpp"
#include "parser/source/include.hpp"

namespace sempervivum::ctl {
namespace {

using FailureKind = parser::FileFailure::Kind;

/// Prints records of three fields, each ended by NUL: a kind, a name, and the bytes of a file in hexadecimal. The
/// record of a pattern precedes those of its matches. The first record has no name, and ends any text of a login
/// script. The script exits with 77 if this user may not read something.
constexpr const char *fetch_script = R"sh(IFS=
export LC_ALL=C
printf '\000\000\000'
refuse() { printf 'refused\000%s\000\000' "$1"; echo "this user may not read $1" >&2; exit 77; }
for pattern do
  directory=$pattern
  while case $directory in ?*/*) true ;; *) false ;; esac; do
    directory=${directory%/*}
    [ ! -d "$directory" ] || [ -x "$directory" ] || refuse "$directory"
  done
  directory=${pattern%/*}
  case ${pattern##*/} in *[*?[]*) [ ! -d "$directory" ] || [ -r "$directory" ] || refuse "$directory" ;; esac
  printf 'pattern\000%s\000\000' "$pattern"
  for file in $pattern; do
    if [ -d "$file" ]; then kind=directory
    elif [ -f "$file" ]; then kind=file
    elif [ -e "$file" ]; then kind=special
    else continue; fi
    [ $kind != file ] || [ -r "$file" ] || refuse "$file"
    [ $kind != file ] || [ ! -x "$file" ] || kind=executable
    printf '%s\000%s\000' $kind "$file"
    [ $kind != file ] || od -An -v -tx1 <"$file" || exit
    printf '\000'
  done
done)sh";

/// The kernel takes 128 KiB in one argument, and the command has the patterns twice.
constexpr std::size_t max_pattern_bytes = 32U << 10U;

/// A POSIX shell does not expand braces.
std::vector<std::string> without_braces(const std::string &pattern) {
  auto alternatives = parser::brace_alternatives(pattern);
  if (alternatives == std::vector{pattern}) return alternatives;
  std::vector<std::string> all;
  for (const auto &alternative : alternatives)
    for (auto &one : without_braces(alternative)) all.push_back(std::move(one));
  return all;
}

std::expected<std::string, parser::FileFailure> content_of(std::string_view kind, std::string_view hexadecimal) {
  if (kind == "directory") return std::unexpected(parser::FileFailure{FailureKind::directory, EISDIR});
  if (kind == "special") return std::unexpected(parser::FileFailure{FailureKind::not_regular, 0});
  if (kind == "executable") return std::unexpected(parser::FileFailure{FailureKind::executable, 0});
  std::string bytes;
  std::istringstream numbers{std::string{hexadecimal}};
  for (unsigned byte = 0; numbers >> std::hex >> byte;) bytes += static_cast<char>(byte);
  return bytes;
}

}  // namespace

std::expected<std::string, parser::FileFailure> RemoteFiles::read(const std::string &path) {
  const auto found = files_.find(path);
  if (found == files_.end()) return std::unexpected(parser::FileFailure{FailureKind::missing, ENOENT});
  return found->second;
}

parser::KeyFile RemoteFiles::read_key(const std::string &path) {
  if (!matches_.contains(path)) wanted_.insert(path);
  return FileReader::read_key(path);
}

std::vector<std::string> RemoteFiles::glob(const std::string &pattern) {
  std::vector<std::string> all;
  for (const auto &plain : without_braces(pattern)) {
    const auto found = matches_.find(plain);
    if (found == matches_.end())
      wanted_.insert(plain);
    else
      all.append_range(found->second);
  }
  return all;
}

std::string RemoteFiles::fetch_command() const {
  if (wanted_.empty()) return {};
  std::string patterns;
  for (const auto &pattern : wanted_)
    if (patterns.size() < max_pattern_bytes) patterns += " " + base::shell_quoted(pattern);
  return base::format("sh -c {0} sh{1} || {{ [ $? = 77 ] && sudo -n sh -c {0} sh{1}; }}",
                      base::shell_quoted(fetch_script), patterns);
}

bool RemoteFiles::store(std::string_view output) {
  const auto wanted_before = wanted_.size();
  std::vector<std::string> *names = nullptr;
  while (!output.empty()) {
    const auto kind = base::take_field(output, '\0');
    const std::string name{base::take_field(output, '\0')};
    const auto bytes = base::take_field(output, '\0');
    if (kind == "refused") {
      needs_root_ = true;
    } else if (kind == "pattern") {
      // If the user was refused halfway, sudo repeats all patterns.
      names = &matches_.insert_or_assign(name, std::vector<std::string>{}).first->second;
      wanted_.erase(name);
    } else if (names != nullptr && !name.empty()) {
      files_.insert_or_assign(name, content_of(kind, bytes));
      names->push_back(name);
    }
  }
  return wanted_.size() < wanted_before;
}

}  // namespace sempervivum::ctl
