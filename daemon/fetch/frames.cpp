#include "daemon/fetch/frames.hpp"

#include <utility>

#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {

void append_frame(std::string &stream, const Frame &frame) {
  stream += ByteWriter{}.put(static_cast<std::uint32_t>(frame.message.size()), frame.file).take();
  stream += frame.message;
}

void FrameReader::add(std::string_view bytes) {
  if (is_broken_) return;
  bytes_.erase(0, std::exchange(consumed_, 0));
  bytes_ += bytes;
}

std::optional<Frame> FrameReader::next() {
  std::uint32_t size = 0;
  std::uint8_t file = 0;
  constexpr auto header_size = sizeof size + sizeof file;
  const auto rest = std::string_view{bytes_}.substr(consumed_);
  if (!ByteReader{rest}.read(size, file)) return std::nullopt;
  is_broken_ = size > max_message_size_;
  if (is_broken_ || rest.size() - header_size < size) return std::nullopt;
  consumed_ += header_size + size;
  return Frame{file, rest.substr(header_size, size)};
}

}  // namespace sempervivum::daemon
