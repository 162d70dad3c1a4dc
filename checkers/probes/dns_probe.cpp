#include "checkers/probes/dns_probe.hpp"

#include <array>
#include <boost/endian/arithmetic.hpp>
#include <boost/endian/conversion.hpp>
#include <random>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "checkers/probes/datagram.hpp"

namespace sempervivum::checkers {
namespace {

constexpr std::size_t dns_header_size = 12;
constexpr std::size_t max_dns_label = 63;
constexpr std::size_t max_dns_name = 255;
constexpr unsigned response_bit = 0x8000;
constexpr unsigned code_mask = 0x0f;
constexpr std::uint16_t recursion_desired = 0x0100;
constexpr std::uint16_t internet = 1;

bool put_label(std::vector<std::byte> &message, std::string_view label) {
  if (label.empty() || label.size() > max_dns_label) return false;
  message.push_back(static_cast<std::byte>(label.size()));
  message.append_range(std::as_bytes(std::span{label}));
  return true;
}

bool put_name(std::vector<std::byte> &message, std::string_view name) {
  if (name.ends_with('.')) name.remove_suffix(1);
  for (const auto label : std::views::split(name, '.'))
    if (!put_label(message, std::string_view{label})) return false;
  message.push_back(std::byte{0});
  return message.size() - dns_header_size <= max_dns_name;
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
  using boost::endian::big_uint16_t;
  // One question, and no answers, authorities or additional records.
  const std::array<big_uint16_t, dns_header_size / 2> header{id, recursion_desired, 1, 0, 0, 0};
  auto message = std::ranges::to<std::vector>(std::as_bytes(std::span{header}));
  if (!put_name(message, name)) return std::nullopt;
  const std::array<big_uint16_t, 2> type_and_class{type, internet};
  message.append_range(std::as_bytes(std::span{type_and_class}));
  return message;
}

DnsAnswer evaluate_dns_answer(std::span<const std::byte> message, std::uint16_t id) {
  if (message.size() < dns_header_size) return {DnsAnswer::Kind::foreign, 0};
  const auto *header = reinterpret_cast<const unsigned char *>(message.data());
  const auto received_id = boost::endian::load_big_u16(header);
  const unsigned flags = boost::endian::load_big_u16(header + 2);
  if (received_id != id || (flags & response_bit) == 0) return {DnsAnswer::Kind::foreign, 0};
  const auto code = flags & code_mask;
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
