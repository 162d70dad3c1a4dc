// Checks that the build has the optional features that a configuration enables.

#include <array>
#include <string_view>

#include "base/format.hpp"
#include "parser/check/checks.hpp"

namespace sempervivum::parser {

void report_missing_feature(Feature feature, std::string_view setting, SourceSpan span, Diagnostics &diagnostics) {
  const bool is_snmp = feature == Feature::snmp;
  diagnostics.add(
      FindingId::feature_missing, span,
      base::format("`{}` has no effect, because this build has no {}", setting, is_snmp ? "SNMP" : "D-Bus"),
      base::format("remove it, or build again with the headers of {}", is_snmp ? "net-snmp" : "libsystemd"));
  diagnostics.record_lack(FindingId::feature_missing);
}

void check_features(const Config &config, const SettingLocator &locator, const HostFacts &host,
                    Diagnostics &diagnostics) {
  struct Switch {
    std::string_view keyword;
    bool is_on;
    Feature feature = Feature::snmp;
  };
  const auto &snmp = config.global.snmp;
  const auto place = [&](std::string_view keyword) { return locator.anywhere("global_defs", keyword); };
  const std::array switches{
      Switch{place("enable_snmp_keepalived").is_set() ? "enable_snmp_keepalived" : "enable_snmp_vrrp", snmp.vrrp},
      Switch{"enable_snmp_rfc", snmp.rfc},
      Switch{"enable_snmp_rfcv2", snmp.rfcv2},
      Switch{"enable_snmp_rfcv3", snmp.rfcv3},
      Switch{"enable_snmp_checker", snmp.checker},
      Switch{"enable_dbus", config.global.dbus.enable, Feature::dbus}};
  for (const auto &[keyword, is_on, feature] : switches)
    if (is_on && !host.is_built_with(feature)) report_missing_feature(feature, keyword, place(keyword), diagnostics);
}

}  // namespace sempervivum::parser
