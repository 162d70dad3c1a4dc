/// What differs between two configurations, keyword by keyword. Pure.
///
/// They are compared as --dump-config=json has them, so that every keyword counts. A keyword that the
/// schema calls secret is named without its value.
#pragma once

#include <boost/json/object.hpp>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::daemon {

/// "advert_int 1 -> 2", "track_script", "nopreempt true": of two blocks, or of what stands outside any.
/// Blocks within the outermost object are left out.
std::vector<std::string> changed_settings(const boost::json::object &before, const boost::json::object &after);

/// "vrrp_script chk: interval 2 -> 3", "vrrp_script chk is new": of all blocks outside others but those of
/// these keywords, and, as "global_defs: ...", of what stands in none.
std::vector<std::string> changed_blocks(const boost::json::object &before, const boost::json::object &after,
                                        const std::vector<std::string_view> &but);

/// A block of `keyword` by its place in the file; an empty one if there is none.
const boost::json::object &block_at(const boost::json::object &config, std::string_view keyword, std::size_t place);

/// The blocks of one keyword by their names. The configuration must outlive it.
class NamedBlocks {
 public:
  NamedBlocks(const boost::json::object &config, std::string_view keyword);
  /// Returns an empty block for an unknown name.
  const boost::json::object &operator[](const std::string &name) const;

 private:
  std::map<std::string, const boost::json::object *> blocks_;
};

}  // namespace sempervivum::daemon
