#include "daemon/options/version.hpp"

#include <sys/utsname.h>

#include "base/format.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::string_view compiler =
#ifdef __clang__
    "clang " __clang_version__;
#else
    "gcc " __VERSION__;
#endif

/// These use the spelling of keepalived's build, because monitoring tools look for some of them, for example before
/// they request a JSON dump.
constexpr std::string_view configure_options =
    "--enable-json --enable-bfd --enable-regex --enable-sha1 --with-init=systemd"
#ifdef SEMPERVIVUM_SNMP
    " --enable-snmp --enable-snmp-rfcv2 --enable-snmp-rfcv3"
#endif
#ifdef SEMPERVIVUM_DBUS
    " --enable-dbus"
#endif
    ;

constexpr std::string_view features =
    "NFTABLES LVS REGEX VRRP VRRP_AUTH VRRP_VMAC JSON BFD OLD_CHKSUM_COMPAT"
#ifdef SEMPERVIVUM_SNMP
    " SNMP_V3_FOR_V2 SNMP_VRRP SNMP_CHECKER SNMP_RFCV2 SNMP_RFCV3"
#endif
#ifdef SEMPERVIVUM_DBUS
    " DBUS"
#endif
    " INIT=systemd SYSTEMD_NOTIFY";

}  // namespace

std::string product_line() {
  return base::format("Keepalived v{} (Sempervivum-{})", compatible_version, SEMPERVIVUM_VERSION);
}

std::string_view own_version() { return SEMPERVIVUM_VERSION; }

OptionalFeatures built_in_features() {
  OptionalFeatures built_in;
#ifdef SEMPERVIVUM_SNMP
  built_in.snmp = true;
#endif
#ifdef SEMPERVIVUM_DBUS
  built_in.dbus = true;
#endif
  return built_in;
}

std::string kernel_line() {
  utsname system{};
  if (uname(&system) != 0) return "an unknown kernel";
  return base::format("{} {} {}", system.sysname, system.release, system.version);
}

std::string version_text(std::string_view commit) {
  return base::format(
      "{}\n\n"
      "A replacement for keepalived {} under the GNU General Public License, version 2 or later.\n\n"
      "Commit: {}\nBuilt with {}\nRunning on {}\n\n"
      "configure options: {}\n\n"
      "Config options:  {}\n",
      product_line(), compatible_version, commit, compiler, kernel_line(), configure_options, features);
}

}  // namespace sempervivum::daemon
