/// The product name and version, for -v, the log and the service manager.
#pragma once

#include <string>
#include <string_view>

namespace sempervivum::daemon {

/// The keepalived version whose configuration, signals and output we are compatible with. Tools that read `keepalived
/// -v` use this number to decide which features they can use.
inline constexpr std::string_view compatible_version = "2.2.7";

/// "Keepalived v2.2.7 (Sempervivum-VERSION)": three words, because programs take the version up to the last blank.
std::string product_line();

/// Returns Sempervivum's version, which meson.build declares.
std::string_view own_version();

/// The features that a build has only if their libraries were found.
struct OptionalFeatures {
  bool snmp = false;
  bool dbus = false;
};
OptionalFeatures built_in_features();

/// "Linux 6.1.0 #1 SMP ..." of the running kernel.
std::string kernel_line();

/// Returns the lines that -v prints: the product, the commit, the build and the system.
std::string version_text(std::string_view commit);

}  // namespace sempervivum::daemon
