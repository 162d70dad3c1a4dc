/// The binary encoding of the records that the daemon's processes exchange. Unlike JSON (daemon/api/record.hpp)
/// it keeps names and paths that are not UTF-8.
///
/// A string or a vector is its size as a 32-bit number, followed by its elements. A struct that BOOST_DESCRIBE_STRUCT
/// lists is its members. Any other value is its bytes in memory, because both ends are the same program.
///
/// The snapshot of a configuration also goes to other releases in a handover. It must consist of strings and 32-bit
/// numbers only.
#pragma once

#include <concepts>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/describe.hpp"

namespace sempervivum::daemon {

class ByteWriter {
 public:
  template <class... Values>
  ByteWriter &put(const Values &...values) {
    (add(values), ...);
    return *this;
  }

  std::string take() { return std::move(bytes_); }

 private:
  template <class T>
  void add(const T &value) {
    if constexpr (std::convertible_to<const T &, std::string_view>) {
      const std::string_view text{value};
      add(static_cast<std::uint32_t>(text.size()));
      bytes_ += text;
    } else if constexpr (base::Described<T>) {
      base::for_each_member(value, [this](std::string_view, const auto &member) { this->add(member); });
    } else if constexpr (std::is_trivially_copyable_v<T>) {
      bytes_.append(reinterpret_cast<const char *>(&value), sizeof value);
    } else {
      add(static_cast<std::uint32_t>(value.size()));
      for (const auto &element : value) add(element);
    }
  }

  std::string bytes_;
};

/// Reads values in the order in which ByteWriter wrote them.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_{bytes} {}

  /// Reads what put() has appended. Returns false if the bytes end too early, and from then on.
  template <class... Values>
  bool read(Values &...values) {
    (get(values), ...);
    return good_;
  }

  bool at_end() const { return rest_.empty(); }

 private:
  template <class T>
  void get(T &value) {
    if constexpr (std::convertible_to<const T &, std::string_view>) {
      value = T{take(get_size())};
    } else if constexpr (base::Described<T>) {
      base::for_each_member(value, [this](std::string_view, auto &member) { this->get(member); });
    } else if constexpr (std::is_trivially_copyable_v<T>) {
      const auto bytes = take(sizeof value);
      if (good_) std::memcpy(static_cast<void *>(&value), bytes.data(), sizeof value);
    } else {
      value.clear();
      for (auto count = get_size(); count > 0 && good_; --count) get(value.emplace_back());
    }
  }

  std::uint32_t get_size() {
    std::uint32_t size = 0;
    get(size);
    return size;
  }

  std::string_view take(std::size_t size) {
    good_ = good_ && size <= rest_.size();
    const auto front = rest_.substr(0, size);
    rest_.remove_prefix(front.size());
    return good_ ? front : std::string_view{};
  }

  std::string_view rest_;
  bool good_ = true;
};

template <class T>
std::string to_bytes(const T &value) {
  return ByteWriter{}.put(value).take();
}

/// Returns nothing if the bytes end too early.
template <class T>
std::optional<T> from_bytes(std::string_view bytes) {
  T value{};
  if (!ByteReader{bytes}.read(value)) return std::nullopt;
  return value;
}

}  // namespace sempervivum::daemon
