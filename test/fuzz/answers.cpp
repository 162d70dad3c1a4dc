// Any bytes as what a subverted fetch process sends: however they are cut into pieces, the checker reads the same
// reports, and each of them is harmless.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/fetch/fetch_messages.hpp"
#include "daemon/fetch/frames.hpp"

namespace {

using namespace sempervivum;
using namespace sempervivum::daemon;

void expect(bool held) {
  if (!held) std::abort();
}

void examine(const FetchAnswer &answer) {
  const auto &outcome = answer.outcome;
  expect(outcome.why.size() <= max_fetch_reason_size && answer.received.size() <= checkers::ProbeTrace::max_bytes);
  expect(std::ranges::all_of(outcome.why, [](char one) { return one >= ' ' && one <= '~'; }));
  expect(outcome.why.empty() == (outcome.kind == checkers::Outcome::Kind::good));
  expect(!outcome.contribution && !outcome.script);
}

/// Returns the valid reports, encoded again.
std::vector<std::string> reports_of(std::string_view stream, std::size_t piece) {
  std::vector<std::string> reports;
  FrameReader frames{max_fetch_report_size};
  for (std::size_t at = 0; at < stream.size(); at += piece) {
    frames.add(stream.substr(at, piece));
    while (const auto frame = frames.next()) {
      const auto report = decode_fetch_report(frame->message);
      if (!report) return reports;
      if (const auto *answer = std::get_if<FetchAnswer>(&*report)) examine(*answer);
      reports.push_back(std::visit([](const auto &one) { return encode(one); }, *report));
      expect(decode_fetch_report(reports.back()).has_value());
    }
  }
  return reports;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t *data, std::size_t size) {
  const std::string_view stream{reinterpret_cast<const char *>(data), size};
  expect(reports_of(stream, size + 1) == reports_of(stream, 7));
  return 0;
}
