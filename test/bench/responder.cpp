// The real servers of test/bench/checkers: all of 127.0.0.0/8 at one port, in one process
// that costs as little as can be. `responder PORT [PEM]`, where PEM has the key and the
// certificate for TLS. It reads lines: "await COUNT" prints
// "ready" once so many different addresses have been checked; "begin" starts counting,
// "end" prints how many checks came and how late after a second since the one before to
// the same address, in milliseconds. It needs CAP_NET_RAW and CAP_NET_ADMIN.
#include <arpa/inet.h>
#include <err.h>
#include <linux/filter.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <print>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/fd.hpp"
#include "base/format.hpp"

namespace {

using sempervivum::base::UniqueFd;
using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr Milliseconds period{1000};
constexpr int backlog = 8192;
constexpr int capture_buffer = 16 << 20;
constexpr std::string_view answer = "HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok";

class Tally {
 public:
  void await(std::size_t count) {
    awaited_ = count;
    report_ready();
  }

  void begin() {
    counting_ = true;
    late_.clear();
    last_.clear();
    count_ = 0;
  }

  void record(std::uint32_t address, std::chrono::nanoseconds now) {
    if (met_.insert(address).second) report_ready();
    if (!counting_) return;
    ++count_;
    const auto [last, fresh] = last_.try_emplace(address, now);
    if (fresh) return;
    late_.push_back(Milliseconds{now - last->second} - period);
    last->second = now;
  }

  void end() {
    counting_ = false;
    std::ranges::sort(late_);
    std::print(R"({{"checks": {}, "p50": {:.2f}, "p99": {:.2f}, "max": {:.2f}}})"
               "\n",
               count_, late(0.5), late(0.99), late(1));
    std::fflush(stdout);
  }

 private:
  void report_ready() {
    if (awaited_ == 0 || met_.size() < awaited_) return;
    awaited_ = 0;
    std::print("ready\n");
    std::fflush(stdout);
  }

  double late(double share) const {
    if (late_.empty()) return -1;
    return late_[std::min(late_.size() - 1, static_cast<std::size_t>(share * static_cast<double>(late_.size())))]
        .count();
  }

  std::size_t awaited_ = 0;
  std::unordered_set<std::uint32_t> met_;
  bool counting_ = false;
  std::size_t count_ = 0;
  std::vector<Milliseconds> late_;
  std::unordered_map<std::uint32_t, std::chrono::nanoseconds> last_;
};

/// The SYN of each check, with the kernel's timestamp. The time of accept(2) would not do: this one process does the
/// TLS handshakes of all servers, so it accepts late when several checks begin together.
class SynCapture {
 public:
  SynCapture() : socket_{socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, htons(ETH_P_IP))} {
    // The namespace has no other traffic than TCP without IP options.
    std::array<sock_filter, 4> only_syn{{BPF_STMT(BPF_LD | BPF_B | BPF_ABS, sizeof(iphdr) + offsetof(tcphdr, th_flags)),
                                         BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, TH_SYN, 0, 1),
                                         BPF_STMT(BPF_RET | BPF_K, sizeof(iphdr)), BPF_STMT(BPF_RET | BPF_K, 0)}};
    set(SO_ATTACH_FILTER, sock_fprog{only_syn.size(), only_syn.data()});
    set(SO_RCVBUFFORCE, capture_buffer);
    set(SO_TIMESTAMPNS, 1);
  }

  void drain_into(Tally &tally) {
    for (;;) {
      iphdr header{};
      iovec part{&header, sizeof header};
      alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(timespec))> control{};
      msghdr message{};
      message.msg_iov = &part;
      message.msg_iovlen = 1;
      message.msg_control = control.data();
      message.msg_controllen = control.size();
      if (recvmsg(socket_.number(), &message, 0) < 0) return;
      timespec stamp{};
      std::memcpy(&stamp, control.data() + CMSG_LEN(0), sizeof stamp);
      tally.record(header.daddr, std::chrono::seconds{stamp.tv_sec} + std::chrono::nanoseconds{stamp.tv_nsec});
    }
  }

 private:
  template <class Value>
  void set(int option, const Value &value) {
    if (setsockopt(socket_.number(), SOL_SOCKET, option, &value, sizeof value) != 0) err(1, "cannot capture SYNs");
  }

  UniqueFd socket_;
};

class TlsServer {
 public:
  explicit TlsServer(const char *pem) : context_{SSL_CTX_new(TLS_server_method())} {
    if (SSL_CTX_use_certificate_chain_file(context_.get(), pem) != 1 ||
        SSL_CTX_use_PrivateKey_file(context_.get(), pem, SSL_FILETYPE_PEM) != 1)
      std::exit(1);
  }

  /// Continues with a connection that is readable, and returns whether it has ended.
  bool advance(int fd) {
    auto &session = sessions_[fd];
    if (!session) {
      session.reset(SSL_new(context_.get()));
      SSL_set_fd(session.get(), fd);
      SSL_set_accept_state(session.get());
    }
    std::array<char, 2048> room{};
    ERR_clear_error();
    const int size = SSL_read(session.get(), room.data(), static_cast<int>(room.size()));
    if (size <= 0 && SSL_get_error(session.get(), size) == SSL_ERROR_WANT_READ) return false;
    if (size > 0 && SSL_write(session.get(), answer.data(), static_cast<int>(answer.size())) > 0)
      SSL_shutdown(session.get());
    sessions_.erase(fd);
    return true;
  }

 private:
  struct Free {
    void operator()(SSL_CTX *context) const { SSL_CTX_free(context); }
    void operator()(SSL *session) const { SSL_free(session); }
  };

  std::unique_ptr<SSL_CTX, Free> context_;
  std::unordered_map<int, std::unique_ptr<SSL, Free>> sessions_;
};

class Responder {
 public:
  /// `pem` is null for plain HTTP.
  Responder(std::uint16_t port, const char *pem)
      : listener_{socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)},
        epoll_{epoll_create1(EPOLL_CLOEXEC)},
        tls_{pem == nullptr ? nullptr : std::make_unique<TlsServer>(pem)} {
    const int yes = 1;
    setsockopt(listener_.number(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    if (bind(listener_.number(), reinterpret_cast<sockaddr *>(&address), sizeof address) != 0 ||
        listen(listener_.number(), backlog) != 0)
      std::exit(1);
    watch(listener_.number());
    watch(STDIN_FILENO);
  }

  void run() {
    std::array<epoll_event, 256> events{};
    while (!ended_) {
      const int count = epoll_wait(epoll_.number(), events.data(), static_cast<int>(events.size()), -1);
      for (int at = 0; at < count; ++at) handle(events[static_cast<std::size_t>(at)].data.fd);
    }
  }

 private:
  void watch(int fd) {
    epoll_event event{};
    event.events = EPOLLIN;
    event.data.fd = fd;
    epoll_ctl(epoll_.number(), EPOLL_CTL_ADD, fd, &event);
  }

  void handle(int fd) {
    if (fd == listener_.number()) return accept_all();
    if (fd == STDIN_FILENO) return execute_command();
    if (!tls_) answer_plainly(fd);
    if (!tls_ || tls_->advance(fd)) close(fd);
  }

  static void answer_plainly(int fd) {
    std::array<char, 2048> room{};
    if (read(fd, room.data(), room.size()) > 0 && write(fd, answer.data(), answer.size()) < 0) std::exit(1);
  }

  void accept_all() {
    syns_.drain_into(tally_);
    for (;;) {
      const int fd = accept4(listener_.number(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
      if (fd < 0) return;
      watch(fd);
    }
  }

  void execute_command() {
    std::array<char, 64> room{};
    const auto size = read(STDIN_FILENO, room.data(), room.size());
    if (size <= 0) ended_ = true;
    syns_.drain_into(tally_);
    const std::string_view word{room.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
    if (word.starts_with("await ")) tally_.await(static_cast<std::size_t>(std::atol(room.data() + 6)));
    if (word.starts_with("begin")) tally_.begin();
    if (word.starts_with("end")) tally_.end();
  }

  SynCapture syns_;
  UniqueFd listener_;
  UniqueFd epoll_;
  std::unique_ptr<TlsServer> tls_;
  Tally tally_;
  bool ended_ = false;
};

}  // namespace

int main(int argc, char **argv) {
  if (argc != 2 && argc != 3) return 2;
  signal(SIGPIPE, SIG_IGN);
  Responder{static_cast<std::uint16_t>(std::atoi(argv[1])), argv[2]}.run();
}
