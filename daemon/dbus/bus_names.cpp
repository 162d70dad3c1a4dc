#include "daemon/dbus/bus_names.hpp"

#include <algorithm>
#include <array>

#include "base/format.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::string_view root = "/org/keepalived/Vrrp1";

struct Status {
  std::uint32_t number;
  const char *text;
};
constexpr std::array statuses{Status{0, "Init"},  Status{1, "Backup"},   Status{2, "Master"},
                              Status{3, "Fault"}, Status{97, "Deleted"}, Status{98, "Stop"}};

bool is_allowed(char sign) {
  return (sign >= '0' && sign <= '9') || (sign >= 'A' && sign <= 'Z') || (sign >= 'a' && sign <= 'z') || sign == '_';
}

/// Returns "/NAME", or an empty string for an empty name.
std::string element(std::string_view name) {
  if (name.empty()) return {};
  std::string text{"/"};
  text += name;
  std::replace_if(text.begin() + 1, text.end(), [](char sign) { return !is_allowed(sign); }, '_');
  return text;
}

std::string base_path(const BusPathSettings &paths) {
  return base::format("{}{}{}", root, element(paths.net_namespace), element(paths.instance));
}

}  // namespace

std::string general_path(const BusPathSettings &paths) { return base_path(paths) + "/Vrrp"; }

std::string instance_path(const BusPathSettings &paths, std::string_view interface, base::Vrid vrid,
                          base::Family family) {
  return base::format("{}/Instance{}/{}/{}", base_path(paths),
                      element(interface.empty() ? paths.no_interface : interface), vrid.value(),
                      family == base::Family::ipv4 ? "IPv4" : "IPv6");
}

const char *bus_status_name(std::uint32_t status) {
  const auto *row = std::ranges::find(statuses, status, &Status::number);
  return row == statuses.end() ? "Unknown" : row->text;
}

}  // namespace sempervivum::daemon
