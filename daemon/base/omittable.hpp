/// An optional member of a record whose key is left out of the JSON while it is empty.
#pragma once

#include <optional>

namespace sempervivum::base {

template <class T>
struct Omittable : std::optional<T> {
  using std::optional<T>::optional;
};

}  // namespace sempervivum::base
