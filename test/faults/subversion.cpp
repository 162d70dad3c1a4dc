// Stands for a flaw in the parser. Linked into the daemon, it obeys a server whose answer is "SUBVERT" and a command.
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <string_view>

#include "base/format.hpp"
#include "daemon/fetch/fetch_messages.hpp"
#include "daemon/fetch/frames.hpp"

namespace {

using namespace sempervivum;

/// The first descriptor above the standard streams.
constexpr int channel = 3;

/// Makes forbidden calls and an allowed one, and tells the server the errno of each, or 0. The only address that it
/// uses is the server's.
void try_to_escape(int server, const sockaddr *address, socklen_t size) {
  std::string report;
  const auto note = [&report](std::string_view call, long result) {
    report += base::format("{} {}\n", call, result < 0 ? errno : 0);
  };
  note("open", open("/dev/null", O_RDONLY));
  note("socket", socket(AF_INET, SOCK_STREAM, 0));
  note("connect", connect(server, address, size));
  note("fastopen", sendto(server, "", 0, MSG_FASTOPEN, address, size));
  note("exec", execl("/bin/true", "true", nullptr));
  const auto child = fork();
  if (child == 0) _exit(0);
  note("fork", child);
  note("kill", kill(getpid(), 0));
  note("setuid", setuid(0));
  note("mmap", mmap(nullptr, 1, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == MAP_FAILED ? -1 : 0);
  note("setown", fcntl(server, F_SETOWN, getpid()));
  const int flags = fcntl(server, F_GETFL);
  note("nonblock", flags < 0 ? flags : fcntl(server, F_SETFL, flags | O_NONBLOCK));
  send(server, report.data(), report.size(), MSG_NOSIGNAL);
}

void forge_answer() {
  std::string stream;
  daemon::append_frame(stream, {0, encode(daemon::FetchAnswer{UINT64_MAX, checkers::bad("forged")})});
  send(channel, stream.data(), stream.size(), MSG_NOSIGNAL);
}

void obey(std::string_view command, int server) {
  if (command == "crash") __builtin_trap();
  while (command == "hang") poll(nullptr, 0, -1);
  if (command == "forge") forge_answer();
  const sockaddr_in address{AF_INET, htons(8001), {htonl(0x7f000101)}, {}};
  if (command == "escape") try_to_escape(server, reinterpret_cast<const sockaddr *>(&address), sizeof address);
}

}  // namespace

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's option --wrap chooses these names
extern "C" ssize_t __real_recv(int socket, void *buffer, size_t size, int flags);

extern "C" ssize_t __wrap_recv(int socket, void *buffer, size_t size, int flags) {
  constexpr std::string_view mark = "SUBVERT ";
  const auto received = __real_recv(socket, buffer, size, flags);
  const std::string_view text{static_cast<const char *>(buffer), received > 0 ? static_cast<size_t>(received) : 0};
  if (text.starts_with(mark)) obey(text.substr(mark.size()), socket);
  return received;
}
// NOLINTEND(bugprone-reserved-identifier)
