#include "parser/schema/values_checker.hpp"

#include <algorithm>
#include <array>
#include <span>

#include "base/format.hpp"
#include "base/text.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/grammar/quoting.hpp"
#include "parser/schema/values.hpp"

namespace sempervivum::parser {

namespace {

using Quality = Number::Quality;

const Word *next(Arguments &arguments, ReadContext &reading, std::string_view what) {
  const auto *word = arguments.take();
  if (!word)
    reading.report_finding(reading.missing(), arguments.end_span(),
                           base::format("`{}` needs {}", reading.name(), what));
  return word;
}

bool report_bad_value(const Word &word, ReadContext &reading, std::string_view expected) {
  reading.report_finding(FindingId::bad_value, word.span, base::format("`{}` is not {}", word.text, expected));
  return false;
}

std::optional<std::int64_t> bounded(std::string_view text, std::int64_t min, std::int64_t max) {
  const auto number = read_integer(text);
  if (number.quality != Quality::good || number.value < min || number.value > max) return std::nullopt;
  return number.value;
}

/// Like bounded(), but also accepts digits with trailing text.
std::optional<std::int64_t> leniently_bounded(const Word &word, std::int64_t min, std::int64_t max,
                                              const ReadContext &reading) {
  const auto number = read_integer(word.text);
  if (number.quality != Quality::trailing_text) return bounded(word.text, min, max);
  const bool in_range = number.value > 0 && number.value <= max;
  if (!in_range || !accept_leading_digits(word, std::to_string(number.value), reading)) return std::nullopt;
  return number.value;
}

bool read_port(Arguments &arguments, ReadContext &reading, std::optional<std::uint16_t> &port) {
  const auto *word = arguments.take();
  if (!word) return true;
  const auto number = leniently_bounded(*word, 0, 65535, reading);
  if (!number) return report_bad_value(*word, reading, "a port, 0 to 65535");
  port = static_cast<std::uint16_t>(*number);
  return true;
}

bool read_mark(Arguments &arguments, ReadContext &reading, std::int64_t lowest, std::uint32_t &mark) {
  const auto *word = next(arguments, reading, "a firewall mark");
  if (!word) return false;
  const auto number = leniently_bounded(*word, lowest, 4294967295, reading);
  if (!number) return report_bad_value(*word, reading, base::format("a firewall mark, {} to 4294967295", lowest));
  mark = static_cast<std::uint32_t>(*number);
  return true;
}

/// The address with its last byte (IPv4) or last two bytes (IPv6) replaced.
base::IpAddress with_tail(const base::IpAddress &address, std::int64_t tail) {
  std::array<std::byte, 16> bytes{};
  std::ranges::copy(address.bytes(), bytes.begin());
  const auto size = address.bytes().size();
  bytes[size - 1] = static_cast<std::byte>(tail & 0xff);
  if (address.family() == base::Family::ipv6) bytes[size - 2] = static_cast<std::byte>(tail >> 8U & 0xff);
  return {address.family(), std::span{bytes}.first(size)};
}

/// The last address of a prefix.
base::IpAddress last_of(const base::IpAddress &address, unsigned length) {
  std::array<std::byte, 16> bytes{};
  std::ranges::copy(address.bytes(), bytes.begin());
  const auto size = address.bytes().size();
  for (unsigned bit = length; bit < size * 8; ++bit) bytes[bit / 8] |= std::byte{0x80} >> (bit % 8);
  return {address.family(), std::span{bytes}.first(size)};
}

bool has_host_bits(const base::IpAddress &address, unsigned length) {
  for (unsigned bit = length; bit < address.bytes().size() * 8; ++bit)
    if ((address.bytes()[bit / 8] & std::byte{0x80} >> (bit % 8)) != std::byte{}) return true;
  return false;
}

/// Reads `text`, which is the part of `word` after its dash.
std::optional<base::IpAddress> range_end(const base::IpAddress &first, std::string_view text, const Word &word,
                                         const ReadContext &reading) {
  if (const auto address = base::IpAddress::parse(text)) return address;
  const bool ipv6 = first.family() == base::Family::ipv6;
  if (text.contains(ipv6 ? ':' : '.')) return std::nullopt;
  const auto tail = ipv6 ? read_c_integer(base::format("0x{}", text)) : read_integer(text);
  if (tail.quality == Quality::none || tail.value < 0 || tail.value > (ipv6 ? 0xffff : 0xff)) return std::nullopt;
  const auto last = with_tail(first, tail.value);
  if (tail.quality == Quality::good) return last;
  const auto range = base::format("{}-{}", first.to_string(), last.to_string());
  return first < last && accept_leading_digits(word, range, reading) ? std::optional{last} : std::nullopt;
}

bool read_span(const Word &word, const ReadContext &reading, GroupEntry &entry) {
  const auto text = word.text;
  const auto dash = text.find('-');
  if (dash == std::string_view::npos) {
    const auto prefix = read_prefix(text);
    if (!prefix.address || prefix.bad_length || prefix.has_trailing_text || prefix.length == 0) return false;
    if (prefix.length && has_host_bits(*prefix.address, *prefix.length)) return false;
    entry.first = *prefix.address;
    entry.last = prefix.length ? last_of(entry.first, *prefix.length) : entry.first;
    return true;
  }
  const auto first = base::IpAddress::parse(text.substr(0, dash));
  const auto last = first ? range_end(*first, text.substr(dash + 1), word, reading) : std::nullopt;
  if (!last || last->family() != first->family() || *last < *first) return false;
  entry.first = *first;
  entry.last = *last;
  return true;
}

std::optional<int> hex_digit(char c) { return base::parse_number<int>({&c, 1}, 16); }

/// Appends the byte that one or two digits stand for. Returns false if one of them is not a digit.
bool append_hex_byte(std::string_view digits, bool allows_wildcards, BytePattern &pattern) {
  int value = 0;
  int mask = 0xff;
  for (const char c : digits) {
    const bool wild = allows_wildcards && (c == 'x' || c == 'X');
    const auto digit = wild ? std::optional<int>{0} : hex_digit(c);
    if (!digit) return false;
    value = value << 4 | *digit;
    mask = (mask << 4 | (wild ? 0 : 0xf)) & 0xff;
  }
  pattern.bytes.push_back(static_cast<char>(value));
  pattern.mask.push_back(static_cast<char>(mask));
  return true;
}

/// Blanks may group digits within quotes. As in keepalived, a digit left over at the end of a group is a whole byte.
bool read_hex_word(const Word &word, ReadContext &reading, BytePattern &pattern) {
  constexpr std::string_view group_separators = " \t";
  const std::string_view text = word.text;
  bool has_odd_group = false;
  for (auto begin = text.find_first_not_of(group_separators); begin != std::string_view::npos;) {
    const auto end = std::min(text.find_first_of(group_separators, begin), text.size());
    const auto group = text.substr(begin, end - begin);
    for (std::size_t at = 0; at < group.size(); at += 2)
      if (!append_hex_byte(group.substr(at, 2), !reading.keyword->takes.exact, pattern))
        return report_bad_value(word, reading, "a string of hexadecimal digits");
    has_odd_group = has_odd_group || (group.size() > 1 && group.size() % 2 != 0);
    begin = text.find_first_not_of(group_separators, end);
  }
  if (has_odd_group)
    reading.report_finding(
        FindingId::ignored_value, word.span,
        base::format("`{}` has an odd number of digits; the last one is a byte of its own", reading.name()),
        "write two digits for each byte");
  return true;
}

}  // namespace

bool read_value(Arguments &arguments, ReadContext &reading, Service &service) {
  const auto *word = next(arguments, reading, "an address");
  const auto address = word ? read_address(*word, reading) : std::nullopt;
  if (!address) return false;
  service.address = *address;
  return read_port(arguments, reading, service.port);
}

bool read_service(Arguments &arguments, ReadContext &reading, Service &service) {
  const auto *word = arguments.peek();
  if (word && word->text == "fwmark") {
    arguments.take();
    service.kind = Service::Kind::fwmark;
    // IPVS takes the mark 0 for a service without a mark.
    return read_mark(arguments, reading, 1, service.fwmark);
  }
  if (!word || word->text != "group") return read_value(arguments, reading, service);
  arguments.take();
  service.kind = Service::Kind::group;
  const auto *name = next(arguments, reading, "the name of a virtual_server_group");
  if (name) service.group = name->text;
  return name != nullptr;
}

bool write_value(const Service &service, const Argument &, std::string &out) {
  switch (service.kind) {
    case Service::Kind::fwmark: out += base::format("fwmark {}", service.fwmark); break;
    case Service::Kind::group: out += "group " + quote_word(service.group); break;
    case Service::Kind::address:
      out += service.address.to_string();
      if (service.port) out += base::format(" {}", *service.port);
  }
  return true;
}

bool read_value(Arguments &arguments, ReadContext &reading, GroupEntry &entry) {
  const auto *word = next(arguments, reading, "an address or fwmark");
  if (!word) return false;
  entry.text = word->text;
  if (word->text == "fwmark") {
    entry.kind = Service::Kind::fwmark;
    if (!read_mark(arguments, reading, 0, entry.fwmark)) return false;
    entry.text = base::format("fwmark {}", entry.fwmark);
    const auto *family = arguments.take();
    if (!family) return true;
    if (family->text != "inet" && family->text != "inet6") return report_bad_value(*family, reading, "inet or inet6");
    entry.family = family->text == "inet" ? base::Family::ipv4 : base::Family::ipv6;
    entry.text += base::format(" {}", family->text);
    return true;
  }
  if (!read_span(*word, reading, entry)) return report_bad_value(*word, reading, "an address, a range or a prefix");
  const auto dash = word->text.find('-');
  if (dash != std::string_view::npos && entry.first == entry.last &&
      !base::IpAddress::parse(word->text.substr(dash + 1)))
    reading.report_finding(FindingId::tolerated, word->span, "keepalived ignores a range of one address",
                           base::format("write `{}`", entry.first.to_string()));
  if (!read_port(arguments, reading, entry.port)) return false;
  if (entry.port) entry.text += base::format(" {}", *entry.port);
  return true;
}

bool read_value(Arguments &arguments, ReadContext &reading, BytePattern &pattern) {
  if (arguments.left() == 1 && arguments.peek()->text.empty())
    return report_bad_value(*arguments.take(), reading, "a string of hexadecimal digits");
  for (const auto *word = next(arguments, reading, "hexadecimal digits"); word; word = arguments.take())
    if (!read_hex_word(*word, reading, pattern)) return false;
  return !pattern.bytes.empty();
}

bool write_value(const BytePattern &pattern, const Argument &, std::string &out) {
  for (std::size_t i = 0; i < pattern.bytes.size(); ++i)
    for (const unsigned shift : {4U, 0U}) {
      const auto mask = unsigned{static_cast<unsigned char>(pattern.mask[i])} >> shift & 0xfU;
      const auto digit = unsigned{static_cast<unsigned char>(pattern.bytes[i])} >> shift & 0xfU;
      out += mask == 0 ? std::string{"x"} : base::format("{:x}", digit);
    }
  return true;
}

bool read_value(Arguments &arguments, ReadContext &reading, std::vector<StatusRange> &codes) {
  const auto *word = arguments.take();
  if (!word)
    reading.report_finding(FindingId::ignored_value, arguments.end_span(), "`status_code` needs a status code");
  for (; word; word = arguments.take()) {
    const auto dash = std::min(word->text.find('-'), word->text.size());
    const auto first = bounded(word->text.substr(0, dash), 100, 599);
    const auto last = dash == word->text.size() ? first : bounded(word->text.substr(dash + 1), 100, 599);
    if (!first || !last || *last < *first)
      report_bad_value(*word, reading, "a status code or a range of them, 100 to 599");
    else
      codes.push_back({static_cast<std::uint16_t>(*first), static_cast<std::uint16_t>(*last)});
  }
  return !codes.empty();
}

bool write_value(const std::vector<StatusRange> &codes, const Argument &, std::string &out) {
  for (const auto &[first, last] : codes) {
    if (!out.empty()) out += ' ';
    out += first == last ? std::to_string(first) : base::format("{}-{}", first, last);
  }
  return !codes.empty();
}

}  // namespace sempervivum::parser
