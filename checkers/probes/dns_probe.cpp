#include "checkers/probes/dns_probe.hpp"

#include <algorithm>
#include <array>
#include <random>
#include <utility>

#include "base/format.hpp"
#include "checkers/probes/datagram.hpp"

namespace sempervivum::checkers {
namespace {

constexpr std::size_t dns_header_size = 12;
constexpr std::size_t max_dns_label = 63;
constexpr std::size_t max_dns_name = 255;
constexpr unsigned response_bit = 0x80;
constexpr unsigned code_mask = 0x0f;
constexpr std::uint16_t recursion_desired = 0x0100;
constexpr std::uint16_t internet = 1;

void put16(std::vector<std::byte> &message, std::uint16_t value) {
  message.push_back(static_cast<std::byte>(value >> 8));
  message.push_back(static_cast<std::byte>(value & 0xff));
}

bool put_label(std::vector<std::byte> &message, std::string_view label) {
  if (label.empty() || label.size() > max_dns_label) return false;
  message.push_back(static_cast<std::byte>(label.size()));
  for (const char c : label) message.push_back(static_cast<std::byte>(c));
  return true;
}

bool put_name(std::vector<std::byte> &message, std::string_view name) {
  if (name.ends_with('.')) name.remove_suffix(1);
  while (!name.empty()) {
    const auto end = std::min(name.find('.'), name.size());
    if (!put_label(message, name.substr(0, end))) return false;
    if (end + 1 == name.size()) return false;
    name.remove_prefix(std::min(end + 1, name.size()));
  }
  message.push_back(std::byte{0});
  return message.size() - dns_header_size <= max_dns_name;
}

unsigned octet(std::span<const std::byte> message, std::size_t index) {
  return std::to_integer<unsigned>(message[index]);
}

/// Longer answers are truncated; only the header is evaluated.
constexpr std::size_t max_dns_answer = 512;

constexpr std::string_view root = ".";

/// The id is unpredictable, so that an answer is hard to spoof.
std::uint16_t random_id() {
  thread_local std::random_device device;
  return static_cast<std::uint16_t>(device());
}

/// By their RCODE (RFC 1035 section 4.1.1, RFC 2136 section 2.2).
constexpr auto dns_code_names =
    std::to_array<std::string_view>({"NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED", "YXDOMAIN",
                                     "YXRRSET", "NXRRSET", "NOTAUTH", "NOTZONE"});

Outcome dns_error(const DnsProbe &plan, unsigned code) {
  auto outcome = bad(base::format("read error occurred. (rcode = {})", code));
  if (code < dns_code_names.size())
    outcome = explained(std::move(outcome), base::format("the server answers {}", dns_code_names[code]));
  if (plan.name && *plan.name != root) return outcome;
  return explained(std::move(outcome),
                   base::format("the check asks for the root{}, so set `name` to a zone that the server has",
                                plan.type == parser::DnsType::soa ? "'s SOA record" : ""));
}

}  // namespace

std::optional<std::vector<std::byte>> encode_question(std::uint16_t id, std::string_view name, std::uint16_t type) {
  std::vector<std::byte> message;
  put16(message, id);
  put16(message, recursion_desired);
  put16(message, 1);
  message.resize(dns_header_size);
  if (!put_name(message, name)) return std::nullopt;
  put16(message, type);
  put16(message, internet);
  return message;
}

DnsAnswer evaluate_dns_answer(std::span<const std::byte> message, std::uint16_t id) {
  if (message.size() < dns_header_size) return {DnsAnswer::Kind::foreign, 0};
  const auto received_id = octet(message, 0) << 8 | octet(message, 1);
  if (received_id != id || (octet(message, 2) & response_bit) == 0) return {DnsAnswer::Kind::foreign, 0};
  const auto code = octet(message, 3) & code_mask;
  return {code == 0 ? DnsAnswer::Kind::good : DnsAnswer::Kind::refused, code};
}

Probing probe(const DnsProbe &plan, ProbeTools tools, base::Instant end) {
  const auto id = random_id();
  const auto question = encode_question(id, plan.name ? *plan.name : root, std::to_underlying(plan.type));
  if (!question) co_return bad("invalid DNS name", FailureKind::other);
  Datagrams socket{tools, plan.target, end, max_dns_answer};
  if (auto failed = socket.send(*question, Datagrams::LocalConnectError::untried)) co_return *failed;
  for (;;) {
    const auto reply = co_await socket.receive();
    if (reply.timed_out) co_return timed_out("read timeout from socket.", plan.target.timeout);
    if (is_shortage(reply.error)) co_return postponed(reply.error.message());
    if (reply.error)
      co_return bad(base::format("failed to read socket; errno {} ({})", reply.error.value(), reply.error.message()),
                    failure_kind(reply.error));
    const auto answer = evaluate_dns_answer(reply.bytes, id);
    if (answer.kind == DnsAnswer::Kind::good) co_return good();
    if (answer.kind == DnsAnswer::Kind::refused) co_return dns_error(plan, answer.code);
  }
}

}  // namespace sempervivum::checkers
