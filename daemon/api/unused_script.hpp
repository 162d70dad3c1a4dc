/// A configured script that the daemon does not run. A check is never one, because it is tried at each interval.
#pragma once

#include <boost/describe/class.hpp>
#include <string>

namespace sempervivum::daemon {

struct UnusedScript {
  /// The command's first word.
  std::string path{};
  /// "its interpreter /usr/bin/python does not exist"
  std::string why{};

  bool operator==(const UnusedScript &) const = default;
};
BOOST_DESCRIBE_STRUCT(UnusedScript, (), (path, why))

}  // namespace sempervivum::daemon
