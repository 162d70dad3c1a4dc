#include "daemon/fetch/fetch_messages.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

using checkers::Outcome;

enum class FetchTag : std::uint8_t { setup, request, ping, ready, answer };
enum class FetchVerdict : std::uint8_t { good, bad, untried, postponed };

// Each of these lists members once, for writing and for reading.

auto setup_fields(auto &setup) {
  auto &[password, ca, certificate, key] = setup.keys;
  return std::tie(setup.uses_tls, password, ca, certificate, key);
}

auto page_fields(auto &plan, auto &page) {
  [[maybe_unused]] auto &[path, host, sni, statuses, digest, regex, tls_compliant] = page;
  return std::tie(plan.target.address, plan.target.timeout, plan.tls, plan.protocol, path, host, sni, statuses, digest,
                  tls_compliant);
}

auto pattern_fields(auto &pattern) {
  auto &[text, no_match, options, min_offset, max_offset] = pattern;
  return std::tie(text, no_match, options, min_offset, max_offset);
}

void put_fields(ByteWriter &writer, const auto &fields) {
  std::apply([&writer](const auto &...values) { writer.put(values...); }, fields);
}

bool read_fields(ByteReader &reader, const auto &fields) {
  return std::apply([&reader](auto &...values) { return reader.read(values...); }, fields);
}

std::optional<FetchCommand> decode_fetch_setup(ByteReader &reader) {
  checkers::FetchSetup setup;
  if (!read_fields(reader, setup_fields(setup))) return std::nullopt;
  return setup;
}

std::optional<FetchCommand> decode_fetch_request(ByteReader &reader) {
  FetchRequest request;
  auto &page = request.plan.pages.emplace_back();
  bool has_pattern = false;
  if (!reader.read(request.id, request.end, request.is_traced, has_pattern)) return std::nullopt;
  if (!read_fields(reader, page_fields(request.plan, page))) return std::nullopt;
  if (has_pattern && !read_fields(reader, pattern_fields(page.regex.emplace()))) return std::nullopt;
  return request;
}

FetchVerdict verdict_of(const Outcome &outcome) {
  if (outcome.kind == Outcome::Kind::good) return FetchVerdict::good;
  if (outcome.kind == Outcome::Kind::bad) return FetchVerdict::bad;
  return outcome.lacked_resources ? FetchVerdict::postponed : FetchVerdict::untried;
}

std::optional<Outcome> outcome_for(FetchVerdict verdict, std::string why, base::CheckFailure failure) {
  if (verdict == FetchVerdict::good) return checkers::good();
  if (why.empty() || why.size() > max_fetch_reason_size) return std::nullopt;
  std::ranges::replace_if(why, [](char one) { return one < ' ' || one > '~'; }, '?');
  if (verdict == FetchVerdict::bad) return checkers::bad(std::move(why), failure.kind, failure.code);
  if (verdict == FetchVerdict::untried) return checkers::untried(std::move(why));
  if (verdict == FetchVerdict::postponed) return checkers::postponed(std::move(why));
  return std::nullopt;
}

// A report has numbers in place of booleans, because not every byte is a valid bool.
std::optional<FetchReport> decode_fetch_ready(ByteReader &reader) {
  std::uint8_t is_root = 0, has_filter = 0, origin = 0;
  if (!reader.read(is_root, has_filter, origin) || FetchOrigin{origin} > FetchOrigin::denied) return std::nullopt;
  return FetchReady{{is_root != 0, has_filter != 0}, FetchOrigin{origin}};
}

std::optional<FetchReport> decode_fetch_answer(ByteReader &reader) {
  FetchAnswer answer;
  FetchVerdict verdict{};
  std::string why;
  base::CheckFailure failure;
  if (!reader.read(answer.id, verdict, why, answer.received, failure.kind, failure.code)) return std::nullopt;
  // The later kinds belong to other checks.
  if (failure.kind > base::FailureKind::answer) return std::nullopt;
  auto outcome = outcome_for(verdict, std::move(why), failure);
  if (!outcome || answer.received.size() > checkers::ProbeTrace::max_bytes) return std::nullopt;
  answer.outcome = std::move(*outcome);
  return answer;
}

}  // namespace

std::string encode(const checkers::FetchSetup &setup) {
  ByteWriter writer;
  put_fields(writer.put(FetchTag::setup), setup_fields(setup));
  return writer.take();
}

std::string encode(FetchId id, const checkers::PageOrder &order, base::Instant end) {
  const auto &page = order.page();
  ByteWriter writer;
  writer.put(FetchTag::request, id, end, order.trace != nullptr, page.regex.has_value());
  put_fields(writer, page_fields(*order.plan, page));
  if (page.regex) put_fields(writer, pattern_fields(*page.regex));
  return writer.take();
}

std::string encode(FetchPing) { return to_bytes(FetchTag::ping); }

std::string encode(const FetchReady &ready) {
  const auto &[is_root, has_filter] = ready.confinement;
  return ByteWriter{}.put(FetchTag::ready, is_root, has_filter, ready.origin).take();
}

std::string encode(const FetchAnswer &answer) {
  const auto why = std::string_view{answer.outcome.why}.substr(0, max_fetch_reason_size);
  const auto received = std::string_view{answer.received}.substr(0, checkers::ProbeTrace::max_bytes);
  const auto &[kind, code] = answer.outcome.failure;
  return ByteWriter{}.put(FetchTag::answer, answer.id, verdict_of(answer.outcome), why, received, kind, code).take();
}

std::optional<FetchCommand> decode_fetch_command(std::string_view message) {
  ByteReader reader{message};
  FetchTag tag{};
  if (!reader.read(tag)) return std::nullopt;
  if (tag == FetchTag::request) return decode_fetch_request(reader);
  if (tag == FetchTag::setup) return decode_fetch_setup(reader);
  if (tag == FetchTag::ping) return FetchPing{};
  return std::nullopt;
}

std::optional<FetchReport> decode_fetch_report(std::string_view message) {
  ByteReader reader{message};
  FetchTag tag{};
  if (!reader.read(tag)) return std::nullopt;
  std::optional<FetchReport> report;
  if (tag == FetchTag::answer) report = decode_fetch_answer(reader);
  if (tag == FetchTag::ready) report = decode_fetch_ready(reader);
  if (tag == FetchTag::ping) report = FetchPing{};
  if (!reader.at_end()) return std::nullopt;
  return report;
}

}  // namespace sempervivum::daemon
