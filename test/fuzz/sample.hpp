/// Lets an entry do its expensive work for only one of N inputs, if FUZZ_SAMPLE=N is in the environment. test/fuzz/run
/// sets that while it searches, and then replays every input that it has kept without it.
#pragma once

#include <cstddef>
#include <cstdlib>
#include <functional>
#include <string>
#include <string_view>

namespace sempervivum::fuzz {

/// The input's bytes decide, so that each run of it does the same.
inline bool is_in_sample(std::string_view bytes, std::size_t rarer_by = 1) {
  static const char *const sample = std::getenv("FUZZ_SAMPLE");
  return sample == nullptr || std::hash<std::string_view>{}(bytes) % (std::stoul(sample) * rarer_by) == 0;
}

}  // namespace sempervivum::fuzz
