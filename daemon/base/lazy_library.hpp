/// An optional shared library, loaded at its first use. The daemon runs without it.
///
/// It stays loaded until the process ends: such libraries keep things of their own.
#pragma once

#include <dlfcn.h>

namespace sempervivum::base {

class LazyLibrary {
 public:
  explicit LazyLibrary(const char *file) : handle_{dlopen(file, RTLD_NOW | RTLD_LOCAL)} {}

  /// Where something is: becomes a pointer to whatever type it is kept as, null if it is nowhere.
  class Place {
   public:
    explicit Place(void *address) : address_{address} {}
    template <class Symbol>
    operator Symbol *() const {
      return reinterpret_cast<Symbol *>(address_);
    }

   private:
    void *address_;
  };

  /// A function, or a variable.
  Place find(const char *name) {
    auto *symbol = handle_ == nullptr ? nullptr : dlsym(handle_, name);
    complete_ = complete_ && symbol != nullptr;
    return Place{symbol};
  }

  template <class Symbol>
  Symbol *find(const char *name) {
    return find(name);
  }

  /// Whether everything that was looked for has been found.
  bool complete() const { return complete_; }

 private:
  void *handle_;
  bool complete_ = true;
};

}  // namespace sempervivum::base
