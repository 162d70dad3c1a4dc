/// Runs a real probe against a server that sends given bytes. The program's socket(2) and connect(2) are replaced, so
/// that the probe gets one end of a socket pair, and needs neither a network nor privileges.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

#include "checkers/probes/probe.hpp"

namespace sempervivum::fuzz {

struct ServerScript {
  /// What the server does after the last piece.
  enum class End : unsigned char {
    /// It leaves the probe's request unread, so the probe sees a reset.
    closes,
    /// The probe needs a short timeout.
    stays_silent,
    /// It sends the pieces again, until the probe has ended or has got `max_repeated` bytes. Then it closes.
    repeats,
  };
  static constexpr std::size_t max_repeated = std::size_t{80} * 1024;

  /// The probe reads each piece before the next one is sent. For a datagram socket, a piece is one datagram.
  std::vector<std::string_view> pieces;
  End end = End::closes;
};

/// Starts the probe, plays the script, and returns when the probe has ended.
checkers::Outcome play(const ServerScript &script, const std::function<checkers::Probing(checkers::ProbeTools)> &probe);

}  // namespace sempervivum::fuzz
