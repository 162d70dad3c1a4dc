/// The texts of decisions in the reports of earlier releases, which did not store the name of the reason.
#pragma once

#include <string_view>

#include "vrrp/protocol/effect.hpp"

namespace sempervivum::ctl {

/// Returns whether one of those releases wrote `text` for this decision.
bool is_released_text(std::string_view text, const vrrp::Explain &decision);

}  // namespace sempervivum::ctl
