// Keywords of global_defs that have options on their line.
#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "base/format.hpp"
#include "base/text.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/schema/suggest.hpp"
#include "parser/schema/tables.hpp"

namespace sempervivum::parser {

namespace {

using G = GlobalDefs;
using F = NotifyFifo;
using S = LvsSyncDaemon;

/// Whether the host looks like an IPv4 address but is invalid, such as 192.0.2.300.
bool is_mistyped_address(const std::string &host) {
  if (host.contains(':')) return false;
  const auto last_label = host.rfind('.') + 1;
  in_addr unused{};
  return std::ranges::count(host, '.') == 3 && host.find_first_not_of("0123456789.") > last_label &&
         inet_aton(host.c_str(), &unused) == 0;
}

/// Whether a resolver could know the name. /etc/hosts also allows underscores and letters beyond ASCII.
bool may_be_host_name(std::string_view name) {
  constexpr std::size_t max_name_size = 253;
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.' || c >= 0x80;
  };
  if (name.ends_with('.')) name.remove_suffix(1);
  const bool has_empty_label = name.empty() || name.starts_with('.') || name.contains("..");
  return !has_empty_label && name.size() <= max_name_size && std::ranges::all_of(name, is_allowed);
}

/// Rejects host names that can never be resolved, such as host:25 or a placeholder.
ValueError validate_smtp_host(const std::string &host, std::string_view) {
  const bool is_address = base::IpAddress::parse(host.substr(0, host.find('%'))).has_value();
  if (is_address || (may_be_host_name(host) && !is_mistyped_address(host))) return {};
  const auto colon = host.rfind(':');
  const bool port = colon != std::string::npos && colon + 1 < host.size() && !host.contains('/') &&
                    host.find_first_not_of("0123456789", colon + 1) == std::string::npos;
  if (!port) return {base::format("`{}` is neither an IP address nor a host name", host)};
  return {base::format("there is no mail server called `{}`", host),
          base::format("separate the port with a space: `smtp_server {} {}`", host.substr(0, colon),
                       host.substr(colon + 1))};
}

constexpr auto smtp_server_rows = std::to_array<Keyword>({
    positional(
        value("HOST", word("HOST"), checked<&G::smtp_server, validate_smtp_host>, "Name or address of the server.")),
    positional(
        value("PORT", maybe(integer(1, 65535)), lenient_member<&G::smtp_server_port>, "Port of the server.", "25")),
});

constexpr auto fifo_rows = std::to_array<Keyword>({
    positional(value("PATH", path(), member<&F::path>, "Path of the FIFO. It is created if it does not exist.")),
    positional(value("USER", maybe(identity()), member<&F::owner>, "Owner and group of the FIFO.")),
});

constexpr Keyword timeout_row(std::string_view name, Binding fills) {
  return value(name, integer(0, 2678400, "SECONDS"), fills, "The timeout.");
}
constexpr auto timeouts_rows = std::to_array<Keyword>({
    timeout_row("tcp", member<&LvsTimeouts::tcp>),
    timeout_row("tcpfin", member<&LvsTimeouts::tcpfin>),
    timeout_row("udp", member<&LvsTimeouts::udp>),
});

/// The old form of the line has the instance as its second value and the ID as its third.
bool read_sync_word(void *object, Arguments &arguments, ReadContext &reading) {
  auto &daemon = *static_cast<S *>(object);
  const auto position = arguments.position();
  if (position == 2) return read_value(arguments, reading, daemon.instance);
  const auto *word = arguments.take();
  const auto number = read_integer(word->text);
  if (position != 3 || number.quality != Number::Quality::good || number.value < 0 || number.value > 255) {
    reading.report_finding(FindingId::unknown_option, word->span,
                           base::format("`{}` is not an option of `lvs_sync_daemon`", word->text));
    return false;
  }
  reading.report_finding(FindingId::deprecated, word->span, "an ID without `id` is deprecated",
                         base::format("write `id {}`", word->text));
  daemon.id = static_cast<std::uint8_t>(number.value);
  return true;
}
constexpr Binding sync_word{&read_sync_word, &write_nothing};

ValueError validate_sync_group(const base::IpAddress &group, std::string_view written) {
  return group.is_multicast() ? ValueError{} : ValueError{base::format("{} is not a multicast address", written)};
}

constexpr auto sync_rows = std::to_array<Keyword>({
    positional(value("INTERFACE", interface_name(), member<&S::interface>, "Interface for the sync messages.")),
    once(value("inst", word("INSTANCE"), member<&S::instance>, "VRRP instance whose state decides which node sends.")),
    value("id", integer(0, 255, "ID"), member<&S::id>, "Sync ID.", "(the instance's VRID, or 0)"),
    value("maxlen", integer(1, 65507, "BYTES"), member<&S::maxlen>, "Maximum length of a sync message."),
    value("port", integer(1, 65535, "PORT"), member<&S::port>, "UDP port.", "8848"),
    value("ttl", integer(1, 255, "TTL"), member<&S::ttl>, "TTL of the messages."),
    value("group", address(), checked<&S::group, validate_sync_group>, "Multicast group.", "224.0.0.81"),
    fallback(
        value("INSTANCE", word("[INSTANCE [ID]]"), sync_word, "VRRP instance whose state decides which node sends.")),
});

constexpr Binding rx_word{[](void *object, Arguments &arguments, ReadContext &reading) {
                            auto &policy = *static_cast<ReceiveBuffers *>(object);
                            const auto word = arguments.peek()->text;
                            if (base::equal_ignoring_case(word, "MTU")) {
                              arguments.take();
                              policy.mtu = true;
                              return true;
                            }
                            if (base::equal_ignoring_case(word, "ADVERT")) {
                              arguments.take();
                              policy.advert = true;
                              return true;
                            }
                            return read_value(arguments, reading, policy.bytes);
                          },
                          [](const void *object, const Keyword &, std::string &out) {
                            const auto &policy = *static_cast<const ReceiveBuffers *>(object);
                            if (policy.bytes) out += base::format("{} ", *policy.bytes);
                            if (policy.mtu) out += "MTU ";
                            if (policy.advert) out += "ADVERT ";
                            if (out.ends_with(' ')) out.pop_back();
                            return true;
                          }};
constexpr auto rx_rows = std::to_array<Keyword>({
    fallback(value("MTU|ADVERT|BYTES", integer(0, uint32_limit, "MTU|ADVERT|BYTES"), rx_word,
                   "Sizes the buffers by the interface's MTU, by the size of an advert, or to this number of bytes.")),
});

std::string_view lacks_timeout(const void *object) {
  const auto &timeouts = *static_cast<const LvsTimeouts *>(object);
  return timeouts.tcp || timeouts.tcpfin || timeouts.udp ? std::string_view{} : "tcp, tcpfin or udp";
}

std::string_view lacks_policy(const void *object) {
  const auto &policy = *static_cast<const ReceiveBuffers *>(object);
  return policy.mtu || policy.advert || policy.bytes ? std::string_view{} : "MTU, ADVERT or a number of bytes";
}

}  // namespace

constexpr KeywordTable smtp_server_line{"global_defs/smtp_server (line)", smtp_server_rows, "smtp_server"};
constexpr KeywordTable fifo_line{"global_defs/notify_fifo (line)", fifo_rows, "notify_fifo"};
constexpr KeywordTable timeouts_line{
    .path = "global_defs/lvs_timeouts (line)", .rows = timeouts_rows, .title = "lvs_timeouts", .lacks = &lacks_timeout};
constexpr KeywordTable sync_line{"global_defs/lvs_sync_daemon (line)", sync_rows, "lvs_sync_daemon"};
constexpr KeywordTable rx_line{.path = "global_defs/vrrp_rx_bufs_policy (line)",
                               .rows = rx_rows,
                               .title = "vrrp_rx_bufs_policy",
                               .lacks = &lacks_policy};

}  // namespace sempervivum::parser
