/// What the correction of a finding can do to a working cluster, and how to apply it without harm.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::parser {

struct Cautions {
  /// A node that has the correction and one that lacks it may reject each other's adverts, and both become master.
  bool adverts = false;
  /// The correction may start or change a check. If that fails on all nodes, no node has the VIP.
  bool checks = false;

  constexpr Cautions operator|(Cautions other) const { return {adverts || other.adverts, checks || other.checks}; }
  constexpr Cautions &operator|=(Cautions other) { return *this = *this | other; }
  bool operator==(const Cautions &) const = default;
};

inline constexpr Cautions no_cautions{};
inline constexpr Cautions advert_caution{.adverts = true};
inline constexpr Cautions check_caution{.checks = true};

/// Returns the sentence for the operator, or an empty string without a caution.
std::string caution_text(Cautions cautions);

/// Returns `help` with that sentence as a further line.
std::string with_caution(std::string help, Cautions cautions);

/// Returns the names for JSON and SARIF, which programs rely on.
std::vector<std::string_view> caution_names(Cautions cautions);

}  // namespace sempervivum::parser
