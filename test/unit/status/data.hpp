/// The files of test/data.
#pragma once

#include <fstream>
#include <iterator>
#include <string>

#include "daemon/api/record.hpp"

namespace sempervivum::test {

inline std::string contents(const std::string &path) {
  std::ifstream file{path, std::ios::binary};
  file.exceptions(std::ios::failbit);
  return {std::istreambuf_iterator<char>{file}, {}};
}

inline std::string data_file(const std::string &name) { return contents(TEST_DATA "/" + name); }

/// The same keys and values in the notation of record::to_json().
inline std::string normalized(const std::string &json) { return record::to_json(read_json(json)); }

}  // namespace sempervivum::test
