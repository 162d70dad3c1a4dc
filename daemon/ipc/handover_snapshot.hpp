/// The encoding of a configuration snapshot in version 1 of the handover protocol: its uncompressed size as a 32-bit
/// number in host byte order, followed by a zlib stream (RFC 1950).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sempervivum::daemon {

/// The stream consists of stored blocks. Compression would gain nothing within one host.
std::string encode_handover_snapshot(std::string_view snapshot);

/// Returns nothing if the bytes are damaged or compressed.
std::optional<std::string> decode_handover_snapshot(std::string_view bytes);

}  // namespace sempervivum::daemon
