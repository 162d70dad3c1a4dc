// Adapts the advice on old keywords to a file that an old keepalived still reads.

#include "base/format.hpp"
#include "parser/check/old_releases.hpp"

namespace sempervivum::parser {

void postpone_newer_keywords(const Release &release, Diagnostics &diagnostics) {
  if (release >= Release{2, 2, 7}) return;
  diagnostics.reword([&](Finding &finding) {
    if (finding.id == FindingId::deprecated || finding.id == FindingId::discouraged ||
        finding.id == FindingId::iptables_not_supported)
      finding.help += base::format("; do that only after the switch, because keepalived {} may need the old form",
                                   base::join(release, "."));
  });
}

}  // namespace sempervivum::parser
