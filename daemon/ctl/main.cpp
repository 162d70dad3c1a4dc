#include <cstdio>
#include <cstring>
#include <exception>
#include <span>

#include "base/pid_namespace.hpp"
#include "daemon/ctl/commands.hpp"

int main(int argc, char *argv[]) try {
  using namespace sempervivum::ctl;
  sempervivum::base::end_at_stop_signals();
  const std::span words{argv, static_cast<std::size_t>(argc)};
  const auto parsed = parse(words);
  // A check such as `pgrep -f haproxy` must not find the command `try chk_haproxy`, and succeed because of it.
  if (parsed.command != nullptr && parsed.command->name == "try")
    for (char *word : words.subspan(1)) std::memset(word, 0, std::strlen(word));
  std::fputs(parsed.text.c_str(), parsed.status == exit_yes ? stdout : stderr);
  return parsed.command == nullptr ? parsed.status : parsed.command->execute(parsed.invocation);
} catch (const std::exception &error) {
  std::fprintf(stderr, "keepalivedctl: %s\n", error.what());
  return sempervivum::ctl::exit_no_answer;
}
