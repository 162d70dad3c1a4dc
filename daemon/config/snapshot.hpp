/// The bytes a configuration can be made of again: what parent and children exchange, and what
/// the parent keeps of it, compressed. Compressing takes a while: neither a start nor a reload
/// waits for it, but with --handover, where a child keeps it for its successor.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace sempervivum::daemon {

/// Makes bytes that are kept for long, and seldom read, small (zlib, at its quickest).
/// A configuration of thousands of virtual routers shrinks to a tenth.
std::string compress(std::string_view bytes);

/// Nothing if it is not what compress() makes, or of more than 1 GiB.
std::optional<std::string> decompress(std::string_view compressed);

class Snapshot {
 public:
  /// Empty.
  Snapshot() = default;
  /// Of bytes() of another.
  explicit Snapshot(std::string bytes) : held_{std::move(bytes)} {}
  /// Not compressed yet.
  static Snapshot fresh(std::string contents);

  /// Compressed; quick after pack().
  std::string bytes() const;
  void pack();
  /// Empty again, and its memory free, which assigning an empty one would keep.
  void clear();
  /// What was compressed; nothing if it is damaged.
  std::optional<std::string> contents() const;

 private:
  std::string held_;
  bool fresh_ = false;
};

}  // namespace sempervivum::daemon
