/// The files of test/data.
#pragma once

#include <fstream>
#include <iterator>
#include <string>

namespace sempervivum::test {

inline std::string data_file(const std::string &name) {
  std::ifstream file{TEST_DATA "/" + name, std::ios::binary};
  file.exceptions(std::ios::failbit);
  return {std::istreambuf_iterator<char>{file}, {}};
}

}  // namespace sempervivum::test
