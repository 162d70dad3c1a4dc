/// An optional for values that are usually absent. It takes the size of a pointer when empty, whereas std::optional
/// always reserves the whole value. It is copied and compared by value, and read like std::optional.
#pragma once

#include <memory>
#include <optional>
#include <utility>

namespace sempervivum::base {

template <class T>
class Rare {
 public:
  Rare() = default;
  Rare(T value) : held_{std::make_unique<T>(std::move(value))} {}  // NOLINT: converts as std::optional does
  Rare(std::optional<T> value) {                                   // NOLINT: stands in for std::optional
    if (value) held_ = std::make_unique<T>(std::move(*value));
  }
  Rare(const Rare &other) : held_{other ? std::make_unique<T>(*other) : nullptr} {}
  Rare(Rare &&) noexcept = default;
  Rare &operator=(Rare other) noexcept {
    held_ = std::move(other.held_);
    return *this;
  }
  ~Rare() = default;

  bool has_value() const { return held_ != nullptr; }
  explicit operator bool() const { return has_value(); }
  T &operator*() { return *held_; }
  const T &operator*() const { return *held_; }
  T *operator->() { return held_.get(); }
  const T *operator->() const { return held_.get(); }
  T value_or(T otherwise) const { return held_ ? *held_ : std::move(otherwise); }

  /// Returns the value, and default-constructs it first if there is none.
  T &made() { return held_ ? *held_ : emplace(); }
  /// Replaces the value with a default-constructed one.
  T &emplace() { return *(held_ = std::make_unique<T>()); }
  void reset() { held_.reset(); }

  friend bool operator==(const Rare &left, const Rare &right) {
    return left && right ? *left == *right : !left && !right;
  }

 private:
  std::unique_ptr<T> held_;
};

}  // namespace sempervivum::base
