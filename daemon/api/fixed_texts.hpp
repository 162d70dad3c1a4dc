/// Texts by which one release understands another: keepalivedctl compares them with the replies of a daemon, or of
/// keepalivedctl on another node, and these may be older or newer. Unlike our other prose, they must never change.
#pragma once

#include <string_view>

namespace sempervivum::daemon {

/// The body of the reply 503 to a client that exceeds the connection limit. The client then tries again.
inline constexpr std::string_view too_many_connections_reply = "too many open connections\n";
/// The body of the control socket's reply 404 to an unknown path, by which a client recognises an older daemon.
inline constexpr std::string_view unknown_path_reply = "there is no such order\n";

/// Begins the line that says why the parent refuses a reload. keepalivedctl prints the rest of the line.
inline constexpr std::string_view reload_refusal_prefix = "Reload refused: ";
/// Among the problems of a reload, this line tells a daemon that stops from one that refuses its file.
inline constexpr std::string_view reload_cancelled_line = "The reload is cancelled, because the daemon stops";

/// Begins the line in which keepalivedctl says why there is no status. `-H` reads it from other nodes.
inline constexpr std::string_view unknown_prefix = "UNKNOWN, ";

/// The entries of doctor's `not_examined` that `-H doctor` leaves out, because it examines several nodes.
inline constexpr std::string_view other_nodes_limit =
    "the other nodes and their files: run keepalivedctl -H HOST,... doctor";
inline constexpr std::string_view network_limit =
    "what the network drops, for example by a cloud's source address check";
/// The name of doctor's note on a master that has never heard a peer, which `-H doctor` leaves out too.
inline constexpr const char *no_peer_note = "no-peer-heard";

}  // namespace sempervivum::daemon
