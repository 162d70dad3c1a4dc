/// Divides the byte stream between the checker process and a fetch process into messages. Pure.
///
/// A frame is the size of its message as a 32-bit number, one byte for `file`, and the message.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sempervivum::daemon {

struct Frame {
  /// Which descriptor of its batch belongs to the message, counted from 1; 0 for none.
  std::uint8_t file = 0;
  std::string_view message;
};

void append_frame(std::string &stream, const Frame &frame);

class FrameReader {
 public:
  explicit FrameReader(std::size_t max_message_size) : max_message_size_{max_message_size} {}

  /// It invalidates the frames that next() has returned.
  void add(std::string_view bytes);
  /// Returns nothing if no frame is complete.
  std::optional<Frame> next();
  /// Whether next() has met a message that is too long. It then returns no more frames.
  bool is_broken() const { return is_broken_; }

 private:
  std::size_t max_message_size_;
  std::string bytes_;
  std::size_t consumed_ = 0;
  bool is_broken_ = false;
};

}  // namespace sempervivum::daemon
