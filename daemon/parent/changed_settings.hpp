/// Compares two configurations keyword by keyword. Pure.
///
/// The comparison uses the output of --dump-config=json, so it covers every keyword. A keyword that the schema marks as
/// secret is listed without its value.
#pragma once

#include <boost/json/object.hpp>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::daemon {

/// Lists the members that differ between two blocks, such as "advert_int 1 -> 2" or "nopreempt true is new". A nested
/// block or list that has changed is only named: "track_script changes".
std::vector<std::string> changed_settings(const boost::json::object &before, const boost::json::object &after);

/// Lists the differences of all top-level blocks except those of the keywords in `except`, such as "vrrp_script chk:
/// interval 2 -> 3" or "vrrp_script chk is new". Other settings are listed as "global_defs: ...".
std::vector<std::string> changed_blocks(const boost::json::object &before, const boost::json::object &after,
                                        const std::vector<std::string_view> &except);

/// Returns the block of `keyword` with this index in file order, or an empty block.
const boost::json::object &block_at(const boost::json::object &config, std::string_view keyword, std::size_t index);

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
