#include "parser/findings/cautions.hpp"

#include "base/format.hpp"

namespace sempervivum::parser {

std::string caution_text(Cautions cautions) {
  constexpr std::string_view together = "change all nodes at the same time";
  constexpr std::string_view backup_first = "change the backup first, and see that its `health` is OK";
  if (cautions.adverts && cautions.checks)
    return base::format("if the edit affects the adverts, {}; if it affects a check, {}", together, backup_first);
  if (cautions.adverts) return base::format("the edit can affect the adverts, so {}", together);
  return cautions.checks ? base::format("the edit can affect a check, so {}", backup_first) : std::string{};
}

std::string with_caution(std::string help, Cautions cautions) {
  if (!help.empty() && cautions != no_cautions) help += '\n';
  return help += caution_text(cautions);
}

std::vector<std::string_view> caution_names(Cautions cautions) {
  std::vector<std::string_view> names;
  if (cautions.adverts) names.emplace_back("all-nodes-together");
  if (cautions.checks) names.emplace_back("backup-first");
  return names;
}

}  // namespace sempervivum::parser
