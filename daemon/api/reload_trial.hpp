/// The messages by which `keepalivedctl -H ... reload` tries a reload on a node, and then confirms or undoes it.
///
/// Each request is answered at once, and may be repeated. The described members are JSON keys, and the nodes of a
/// cluster may run different releases: add new ones at the end.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/record.hpp"

namespace sempervivum::daemon {

inline constexpr std::string_view reload_trial_path = "/internal/trial";
/// The body is the name of an instance. If that is master, it announces its VIPs.
inline constexpr std::string_view announce_path = "/internal/announce";
/// The parent's commands to its children, which no socket serves. Between the two, a reload drops no hold, maintenance
/// or override of a real server, because an undo would bring its subject back into service.
inline constexpr std::string_view trial_begins_path = "trial-begins";
inline constexpr std::string_view trial_ends_path = "trial-ends";

/// A node undoes a trial whose command has been silent for this long.
inline constexpr std::chrono::seconds trial_lease{15};

/// Each action but `query` renews the lease.
///
///   store    Stores the running configuration on the disk.
///   load     Reloads the files.
///   confirm  Makes a start read the files. An undo is still possible.
///   finish   Removes the stored copy, after `confirm` or before `load`.
BOOST_DEFINE_FIXED_ENUM_CLASS(TrialAction, std::uint8_t, query, renew, store, load, confirm, finish, undo)

///   none        The daemon does not know this trial. It may have been restarted.
///   not_stored  `store` has failed, and nothing has changed.
///   refused     `load` has failed, and the old configuration runs.
///   superseded  An ordinary reload has ended the trial, which can no longer be undone.
BOOST_DEFINE_FIXED_ENUM_CLASS(TrialPhase, std::uint8_t, none, not_stored, stored, refused, loaded, confirmed, finished,
                              undone, not_undone, superseded)

struct ReloadTrialRequest {
  /// The command chooses it at random.
  std::uint32_t id = 0;
  TrialAction action = TrialAction::query;
};
BOOST_DESCRIBE_STRUCT(ReloadTrialRequest, (), (id, action))

struct ReloadTrialReply {
  TrialPhase phase = TrialPhase::none;
  /// An action is under way, so `phase` is about to change.
  bool is_busy = false;
  /// Why the last action has failed.
  std::string why{};
  /// The warnings and errors that `load` has logged.
  std::vector<std::string> problems{};
};
BOOST_DESCRIBE_STRUCT(ReloadTrialReply, (), (phase, is_busy, why, problems))

}  // namespace sempervivum::daemon
