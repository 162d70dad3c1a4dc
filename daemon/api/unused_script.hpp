/// A configured script that the daemon does not run.
#pragma once

#include <boost/describe/class.hpp>
#include <string>

namespace sempervivum::daemon {

struct UnusedScript {
  /// The command's first word.
  std::string path{};
  /// "its interpreter /usr/bin/python does not exist"
  std::string why{};
  /// The name of the vrrp_script; empty for any other script.
  std::string tracker{};

  bool operator==(const UnusedScript &) const = default;
};
BOOST_DESCRIBE_STRUCT(UnusedScript, (), (path, why, tracker))

}  // namespace sempervivum::daemon
