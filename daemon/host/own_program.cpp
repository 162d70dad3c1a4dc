#include "daemon/host/own_program.hpp"

#include <unistd.h>

#include <cstdlib>
#include <utility>

namespace sempervivum::daemon {

OwnProgram::OwnProgram(std::vector<std::string> arguments) : arguments_{std::move(arguments)} {
  for (auto &argument : arguments_) argv_.push_back(argument.data());
  argv_.push_back(nullptr);
  if (const char *path = std::getenv("LD_LIBRARY_PATH")) {
    libraries_ = std::string{"LD_LIBRARY_PATH="} + path;
    environment_.front() = libraries_.data();
  }
}

void OwnProgram::execute() const { execve("/proc/self/exe", argv_.data(), environment_.data()); }

}  // namespace sempervivum::daemon
