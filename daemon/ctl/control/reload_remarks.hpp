/// What `keepalivedctl reload` says after "reloaded". Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "daemon/api/control_records.hpp"
#include "daemon/ctl/control/reload_outcome.hpp"

namespace sempervivum::ctl {

/// The output of `reload --json` for an accepted reload. The described members are JSON keys. A key is missing if its
/// value is unknown.
struct ReloadSummary : daemon::ReloadReply {
  /// See changed_adverts().
  base::Omittable<std::vector<std::string>> changed_adverts{};
  base::Omittable<std::vector<CheckOutcome>> checks{};
  base::Omittable<std::vector<daemon::Problem>> critical{};
  /// The warnings about edited files that the daemon ignores.
  base::Omittable<std::vector<std::string>> ignored_files{};
};
BOOST_DESCRIBE_STRUCT(ReloadSummary, (daemon::ReloadReply), (changed_adverts, checks, critical, ignored_files))

/// Returns the texts of the page's warnings about edited files that the daemon ignores.
std::vector<std::string> ignored_file_warnings(const daemon::StatusPage &page);

/// Returns a line for each of the warnings.
std::string warning_lines(const std::vector<std::string> &warnings);

/// Returns the warning of a reload that has changed the adverts, or an empty text. `preview` is empty if the dry run
/// has failed.
std::string advert_remarks(const std::optional<daemon::ReloadPreview> &preview);

/// Returns a line for each check that has not passed and for each new critical problem, and then what to do on the
/// other nodes. `outcome` is empty if the daemon's status could not be read. The text is empty if all is well.
std::string outcome_remarks(const daemon::ReloadPreview &preview, const std::optional<ReloadOutcome> &outcome);

}  // namespace sempervivum::ctl
