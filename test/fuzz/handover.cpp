// Any bytes as each thing that a handover carries: the state of the VRRP process and of the checker process, notify
// scripts, events, and the snapshot of a configuration. What is read is written and read again as the same, and a
// router can continue from its state.
//
// An input whose first line is "successor" or "predecessor" is also what that process says in the dialogue. Each
// message is its kind in a byte, whose top bit puts the contents into a file, their size in a byte, and the contents.
#include "daemon/ipc/handover.hpp"

#include <sched.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <tuple>

#include "base/text.hpp"
#include "checkers/service/handover_state.hpp"
#include "daemon/api/record.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/ipc/handover_scripts.hpp"
#include "daemon/ipc/handover_snapshot.hpp"
#include "parser/load.hpp"
#include "parser/output/render.hpp"
#include "vrrp/engine/handover_state.hpp"

namespace handover_fuzzer {

using namespace sempervivum;
using namespace std::chrono_literals;
// The C library has a function named daemon.
namespace daemon = sempervivum::daemon;
using Kind = daemon::ControlMessage::Kind;

void expect(bool held) {
  if (!held) std::abort();
}

// The formats.

void continue_router(const vrrp::HandoverState::Instance &instance) {
  vrrp::RouterConfig config;
  config.version = vrrp::Version::v3;
  config.vrid = instance.vrid;
  vrrp::Router router{config, base::IpAddress::parse("10.0.0.1").value()};
  vrrp::Effects effects;
  base::Instant now{1h};
  router.resume(instance.memory, now, effects);
  expect(router.state() == instance.memory.state);
  for (const auto priority : {base::Priority{50}, base::Priority{0}, base::Priority{200}}) {
    now += 2s;
    for (std::size_t index = 0; index < vrrp::timer_count; ++index) {
      const auto timer = static_cast<vrrp::Timer>(index);
      effects.clear();
      if (router.deadline(timer).value_or(vrrp::never) <= now) router.apply(vrrp::input::Expire{timer}, now, effects);
    }
    router.apply(vrrp::input::Advert{{base::IpAddress::parse("10.0.0.2").value(), priority, 1s}}, now, effects);
  }
}

void read_vrrp_state(std::string_view bytes) {
  const auto state = vrrp::decode_handover_state(bytes);
  if (!state) return;
  const auto written = encode(*state);
  const auto again = vrrp::decode_handover_state(written);
  expect(again && encode(*again) == written);
  for (const auto &instance : state->instances) continue_router(instance);
}

void read_checkers_state(std::string_view bytes) {
  const auto rewritten = [](std::string_view text) {
    const auto state = record::from_json<checkers::HandoverState>(text);
    return state ? record::to_json(*state) : std::string{};
  };
  const auto first = rewritten(bytes);
  if (first.empty()) return;
  // The first writing replaces bytes that are not UTF-8, which may join two sessions.
  const auto second = rewritten(first);
  expect(!second.empty() && rewritten(second) == second);
}

void read_scripts(std::string_view bytes) {
  const auto written = daemon::encode_handover_scripts(daemon::decode_handover_scripts(bytes));
  expect(daemon::encode_handover_scripts(daemon::decode_handover_scripts(written)) == written);
}

void read_event_history(std::string_view bytes) {
  daemon::EventHistory history;
  history.inherit(bytes);
  daemon::EventHistory next;
  next.inherit(history.lines_after(0));
  expect(next.last() == history.last() && next.after(0).size() == history.after(0).size());
}

void read_snapshot(std::string_view bytes) {
  const auto inflated = daemon::decode_handover_snapshot(bytes);
  const auto snapshot = inflated ? std::string_view{*inflated} : bytes;
  expect(daemon::decode_handover_snapshot(daemon::encode_handover_snapshot(snapshot)) == snapshot);
  const auto loaded = parser::load_snapshot(snapshot, {});
  for (const auto &finding : loaded.diagnostics.findings()) render_line(finding, loaded.source);
}

// The dialogue.

/// Names no file. The pid keeps the socket apart from those of other fuzzers, if this one may not have its own network.
const std::string &pid_file() {
  static const auto path = [] {
    std::ignore = unshare(CLONE_NEWNET);
    return "/nonexistent/fuzz-" + std::to_string(getpid());
  }();
  return path;
}

/// Returns a socket after bind() or connect() to the address of the handover, which all releases share.
base::UniqueFd socket_after(int (*call)(int, const sockaddr *, socklen_t)) {
  const auto name = "sempervivum-handover:" + pid_file();
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::ranges::copy(name, address.sun_path + 1);
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  base::UniqueFd made{socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  expect(call(made.number(), reinterpret_cast<const sockaddr *>(&address), size) == 0);
  return made;
}

struct Said {
  Kind kind;
  std::string_view contents;
};

/// Sends the messages of the input, and then the end of file. Returns those that were sent.
std::vector<Said> say(base::Fd socket, std::string_view bytes) {
  constexpr std::size_t max_messages = 32;
  std::vector<Said> all;
  while (bytes.size() >= 2 && all.size() < max_messages) {
    const auto first = static_cast<unsigned char>(bytes[0]);
    const Said said{static_cast<Kind>(first & 0x7fU), bytes.substr(2, static_cast<unsigned char>(bytes[1]))};
    bytes.remove_prefix(2 + said.contents.size());
    daemon::ControlMessage message{said.kind};
    if (first > 0x7f)
      message.file = daemon::memory_file("fuzz", said.contents).value();
    else
      message.text = said.contents;
    expect(daemon::send_message(socket, message).has_value());
    all.push_back(said);
  }
  shutdown(socket.number(), SHUT_WR);
  return all;
}

bool has_received_state(base::Fd socket) {
  // The kernel reports an error once, before the messages, if the other end has closed with messages unread.
  for (int errors = 0; errors < 2;) {
    const auto message = daemon::receive_message(socket);
    if (!message) ++errors;
    if (message && message->kind == Kind::handover_state)
      return daemon::read_memory_file(message->file.borrow()).value_or("") == "state";
  }
  return false;
}

/// The old process exits as handed over only after a claim, and only if its successor has the state.
void hear_successor(std::string_view bytes) {
  boost::asio::io_context io;
  bool is_handed_over = false;
  daemon::HandoverServer::Callbacks callbacks;
  callbacks.reload = [](const std::string &snapshot, const auto &done) { done(snapshot.empty() ? "it is empty" : ""); };
  callbacks.prepare = [](const auto &ready) { ready(); };
  callbacks.handover_state = [] { return "state"; };
  callbacks.notify_scripts = [] { return std::vector<event::NotifyEvent>{{.subject = "VI"}}; };
  callbacks.end_waits = [] {};
  callbacks.event_history = [] { return "events"; };
  callbacks.handed_over = [&](pid_t) {
    is_handed_over = true;
    io.stop();
  };
  callbacks.unclaimed = [&] { io.stop(); };
  const auto server = daemon::HandoverServer::open(io, pid_file(), 1h, {}, callbacks).value();
  const auto successor = socket_after(connect);
  const auto said = say(successor.borrow(), bytes);
  io.poll();
  expect(!is_handed_over || std::ranges::count(said, Kind::claim, &Said::kind) > 0);
  expect(is_handed_over == has_received_state(successor.borrow()));
}

/// The new process takes nothing for the state but what was sent as the state.
void hear_predecessor(std::string_view bytes) {
  const auto listener = socket_after(bind);
  expect(listen(listener.number(), 1) == 0);
  auto client = daemon::HandoverClient::find(pid_file()).value().value();
  const base::UniqueFd predecessor{accept4(listener.number(), nullptr, nullptr, SOCK_CLOEXEC)};
  const auto said = say(predecessor.borrow(), bytes);
  expect(!client.send_configuration("snapshot") || said.front().kind == Kind::reloaded);
  const auto state = client.claim();
  expect(state.empty() || std::ranges::any_of(said, [&](const Said &one) {
           return one.kind == Kind::handover_state && one.contents == state;
         }));
}

void read_everything(std::string_view bytes) {
  read_vrrp_state(bytes);
  read_checkers_state(bytes);
  read_scripts(bytes);
  read_event_history(bytes);
  read_snapshot(bytes);
  const auto speaker = base::take_field(bytes, '\n');
  if (speaker == "successor") hear_successor(bytes);
  if (speaker == "predecessor") hear_predecessor(bytes);
}

}  // namespace handover_fuzzer

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t *data, std::size_t size) {
  handover_fuzzer::read_everything({reinterpret_cast<const char *>(data), size});
  return 0;
}
