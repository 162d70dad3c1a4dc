/// The texts of decisions in the reports of earlier releases, which did not store the name of the reason.
#pragma once

#include <optional>
#include <string>

#include "vrrp/router/effect.hpp"

namespace sempervivum::ctl {

/// Returns the reason for which one of those releases wrote `text`.
std::optional<vrrp::Why> reason_of_released_text(const std::string &text);

}  // namespace sempervivum::ctl
