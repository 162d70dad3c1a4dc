/// A shortage for tests: the process can open no descriptor while this object exists.
#pragma once

#include <sys/resource.h>

namespace sempervivum::test {

class WithoutDescriptors {
 public:
  WithoutDescriptors() {
    getrlimit(RLIMIT_NOFILE, &former_);
    const rlimit standard_streams{3, former_.rlim_max};
    setrlimit(RLIMIT_NOFILE, &standard_streams);
  }
  WithoutDescriptors(const WithoutDescriptors &) = delete;
  WithoutDescriptors &operator=(const WithoutDescriptors &) = delete;
  ~WithoutDescriptors() { setrlimit(RLIMIT_NOFILE, &former_); }

 private:
  rlimit former_{};
};

}  // namespace sempervivum::test
