/// An optional shared library, loaded at its first use. The daemon runs without it.
///
/// The library stays loaded until the process ends, because it may keep global state.
#pragma once

#include <dlfcn.h>

#include <span>

namespace sempervivum::base {

class LazyLibrary {
 public:
  /// Loads the first of the files that can be loaded.
  explicit LazyLibrary(std::span<const char *const> files) {
    for (const auto *file : files)
      if (handle_ == nullptr) handle_ = dlopen(file, RTLD_NOW | RTLD_LOCAL);
  }

  /// The address of a symbol, or null if it was not found. It converts to any pointer type.
  class SymbolAddress {
   public:
    explicit SymbolAddress(void *address) : address_{address} {}
    template <class Symbol>
    operator Symbol *() const {
      return reinterpret_cast<Symbol *>(address_);
    }

   private:
    void *address_;
  };

  /// Looks up a function or a variable.
  SymbolAddress find(const char *name) {
    auto *symbol = handle_ == nullptr ? nullptr : dlsym(handle_, name);
    complete_ = complete_ && symbol != nullptr;
    return SymbolAddress{symbol};
  }

  template <class Symbol>
  Symbol *find(const char *name) {
    return find(name);
  }

  /// Whether every call of find() has succeeded.
  bool complete() const { return complete_; }

 private:
  void *handle_ = nullptr;
  bool complete_ = true;
};

}  // namespace sempervivum::base
