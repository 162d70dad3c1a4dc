// The checks of a real server.
#include <fmt/format.h>

#include <array>

#include "parser/schema/tables.hpp"
#include "parser/schema/values_checker.hpp"

namespace sempervivum::parser {

namespace {

constexpr std::int64_t port_limit = 65535;
using K = Connection;
using T = CheckTiming;
using H = HttpCheck;
using Url = HttpUrl;

constexpr auto http_protocols = std::to_array<Choice>({{"1.0", int(HttpProtocol::http_1_0)},
                                                       {"1.1", int(HttpProtocol::http_1_1)},
                                                       {"1.0C", int(HttpProtocol::http_1_0c)},
                                                       {"1.0c", int(HttpProtocol::http_1_0c)}});

/// The rows of a Connection reached by `To` from the check's object.
template <auto... To>
constexpr auto connection_rows = std::to_array<Keyword>({
    value("connect_ip", address(), member<To..., &K::connect_ip>, "Address to connect to.", "(the real server's)"),
    value("connect_port", integer(1, port_limit, "PORT"), member<To..., &K::connect_port>, "Port to connect to.",
          "(the real server's)"),
    value("bindto", address(), member<To..., &K::bindto>, "Source address."),
    value("bind_port", integer(1, port_limit, "PORT"), member<To..., &K::bind_port>, "Source port."),
    value("bind_if", interface_name(), member<To..., &K::bind_if>,
          "Interface to connect from; needed for link-local addresses."),
    value("connect_timeout", seconds(1, timer_limit_micro), member<To..., &K::timing, &T::connect_timeout>,
          "How long a connection may take.", "(the real server's)"),
    value("fwmark", integer(0, uint32_limit, "MARK"), member<To..., &K::fwmark>,
          "Firewall mark of the check's packets."),
    value("retry", integer(0, uint32_limit), member<To..., &K::timing, &T::retry>,
          "Further tries after a failure before the check counts as failed.", "(the real server's)"),
    value("delay_before_retry", seconds(0, delay_limit_micro), member<To..., &K::timing, &T::delay_before_retry>,
          "Time to a retry.", "(the real server's)"),
    value("warmup", seconds(0, delay_limit_micro), member<To..., &K::timing, &T::warmup>,
          "The first check comes at random within this time.", "(the real server's)"),
    value("delay_loop", seconds(1, delay_limit_micro), member<To..., &K::timing, &T::delay_loop>,
          "Time between checks.", "(the real server's)"),
    value("alpha", boolean(), member<To..., &K::alpha>, "Counts as failed until the first success.",
          "(the real server's)"),
    value("log_all_failures", boolean(), member<To..., &K::log_all_failures>, "Logs every failure, not only changes.",
          "(checker_log_all_failures)"),
});

constexpr Binding reply{[](void *object, Arguments &arguments, Reading &reading) {
                          static_cast<UdpCheck *>(object)->require_reply = true;
                          return arguments.empty() || member<&UdpCheck::reply>.read(object, arguments, reading);
                        },
                        [](const void *object, const Keyword &keyword, std::string &out) {
                          member<&UdpCheck::reply>.write(object, keyword, out);
                          return static_cast<const UdpCheck *>(object)->require_reply;
                        }};

constexpr auto tcp_rows = connection_rows<&TcpCheck::connection>;
constexpr auto ping_rows = connection_rows<&PingCheck::connection>;

constexpr auto udp_rows =
    connection_rows<&UdpCheck::connection> +
    std::to_array<Keyword>({
        mild(secret(value("payload", exact(special("HEX ...")), member<&UdpCheck::payload>, "The bytes sent."))),
        secret(value("require_reply", maybe(special("[HEX ...]")), reply,
                     "An answer must come, which begins with these bytes; x is any digit.")),
        value("min_reply_length", exact(integer(0, 65535, "BYTES")), member<&UdpCheck::min_reply_length>,
              "The shortest answer that counts.", "0"),
        value("max_reply_length", exact(integer(0, 65535, "BYTES")), member<&UdpCheck::max_reply_length>,
              "The longest answer that counts.", "255"),
    });

/// It takes what others connect with, and has no use for it; keepalived has no such keywords here.
constexpr auto misc_connection_rows = [] {
  auto rows = connection_rows<&MiscCheck::connection>;
  for (auto row = rows.begin(); row->name != "retry"; ++row) {
    row->needless = "the program makes its own connections";
    row->since = {};
  }
  return rows;
}();
constexpr auto misc_rows =
    misc_connection_rows +
    std::to_array<Keyword>({
        mild(value("misc_path", command(), member<&MiscCheck::misc_path>,
                   "The command line of the check; in quotes when it has arguments.")),
        value("misc_timeout", whole_seconds(0, timer_limit), member<&MiscCheck::misc_timeout>,
              "How long it may take; 0: delay_loop.", "(delay_loop)"),
        flag("misc_dynamic", member<&MiscCheck::misc_dynamic>,
             "Exit statuses from 2 to 255 succeed and set the weight to the status less 2."),
        mild(value("user", identity(), member<&MiscCheck::user>, "User and group it runs as.", "(script_user)")),
    });

constexpr auto host_rows = connection_rows<>;
constexpr Place host_place{"virtual_server/real_server/SMTP_CHECK/host", host_rows, "host"};

constexpr auto smtp_rows = std::to_array<Keyword>({
                               mild(value("helo_name", word("NAME"), member<&SmtpCheck::helo_name>, "The name in HELO.",
                                          "smtpchecker.keepalived.org")),
                           }) +
                           connection_rows<&SmtpCheck::connection> +
                           std::to_array<Keyword>({
                               discouraged(block("host", object<&SmtpCheck::hosts>, host_place,
                                                 "One of several addresses checked; better write several checks.")),
                           });

// What HTTP_GET and SSL_GET ask for, and what must be answered.

/// One word, written as a command is.
constexpr Binding pattern{
    [](void *object, Arguments &arguments, Reading &reading) {
      const auto line = arguments.line();
      const auto split = read_escaped(arguments, reading);
      if (!split) return false;
      const bool good = split->words.size() == 2;
      if (good) static_cast<Url *>(object)->regex = split->words[1].text;
      if (!good)
        reading.complain(FindingId::bad_value, {line, 0, 5}, "`regex` takes one pattern", "put it in double quotes");
      return good;
    },
    [](const void *object, const Keyword &, std::string &out) {
      const auto &regex = static_cast<const Url *>(object)->regex;
      if (regex) out += quote_text(*regex);
      return regex.has_value();
    }};

constexpr auto stack_rows = std::to_array<Keyword>({
    silent(positional(
        value("START", integer(0, uint32_limit, "BYTES"), member<&Url::regex_stack_start>, "Its size at first."))),
    silent(positional(
        value("MAX", integer(0, uint32_limit, "BYTES"), member<&Url::regex_stack_max>, "Its largest size."))),
});
constexpr Place stack_line{"virtual_server/real_server/HTTP_GET/url/regex_stack (line)", stack_rows, "regex_stack"};

Fault other_than_digest(const std::string &digest, std::string_view) {
  const bool good = digest.size() == 32 && digest.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos;
  return good ? Fault{} : Fault{"a digest has 32 hexadecimal digits; this one is ignored", "genhash(1) prints it"};
}

constexpr auto url_rows = std::to_array<Keyword>({
    secret(value("path", path(), member<&Url::path>, "The path asked for; required."), Secret::query),
    once(value("digest", word("MD5"), checked<&Url::digest, other_than_digest>,
               "MD5 of the answer in 32 hexadecimal digits, as genhash(1) prints it.")),
    value("status_code", special("CODE|CODE-CODE ..."), member<&Url::status_code>, "Status codes that succeed.",
          "200-299"),
    mild(value("virtualhost", word("HOST"), member<&Url::virtualhost>, "The Host header.", "(the check's)")),
    silent(value("regex", text_pattern(), pattern, "A PCRE2 pattern the answer must match.")),
    flag("regex_no_match", member<&Url::regex_no_match>, "The answer must not match."),
    silent(value("regex_options", words("OPTION ..."), member<&Url::regex_options>,
                 "Options of the pattern, such as caseless, dotall, multiline, ungreedy, utf.")),
    silent(value("regex_min_offset", integer(0, uint32_limit, "BYTES"), member<&Url::regex_min_offset>,
                 "The match must not begin before.")),
    silent(value("regex_max_offset", integer(0, uint32_limit, "BYTES"), member<&Url::regex_max_offset>,
                 "The match must not begin behind.")),
    needless(silent(options("regex_stack", itself, stack_line, "Stack of the pattern matcher, in bytes.")),
             "patterns are matched without a stack of their own, within fixed limits"),
});
constexpr auto ssl_url_rows = url_rows + std::to_array<Keyword>({
                                             value("tls_compliant", boolean(), member<&Url::tls_compliant>,
                                                   "A connection closed without close_notify fails.", {}, "2.2.8"),
                                             value("sni_name", word("HOST"), member<&Url::sni_name>,
                                                   "Sent in TLS as the host name.", "(the check's)", "2.4.4"),
                                         });
constexpr Place url_place{"virtual_server/real_server/HTTP_GET/url", url_rows, "url"};
constexpr Place ssl_url_place{"virtual_server/real_server/SSL_GET/url", ssl_url_rows, "url"};

constexpr auto common_http_rows =
    connection_rows<&H::connection> +
    std::to_array<Keyword>({
        old_name("nb_get_retry", value("retry", exact(integer(0, uint32_limit)),
                                       member<&H::connection, &K::timing, &T::retry>, "The same as retry.")),
        mild(value("virtualhost", word("HOST"), member<&H::virtualhost>, "The Host header.", "(the real server's)")),
        mild(value("http_protocol", choice(http_protocols), member<&H::http_protocol>,
                   "Version of the request; 1.0C adds Connection: close.", "1.0")),
        value("enable_sni", boolean(), member<&H::enable_sni>, "Sends the host name in TLS."),
        needless(value("fast_recovery", boolean(), member<&H::fast_recovery>,
                       "No pause between the pages of a server that was down."),
                 "no check pauses between its pages"),
    });

constexpr Keyword url_row(const Place &place) {
  return block("url", object<&H::url>, place, "What is asked for, and what must be answered.");
}
constexpr auto http_rows = common_http_rows + std::to_array<Keyword>({url_row(url_place)});
constexpr auto ssl_get_rows =
    common_http_rows + std::to_array<Keyword>({
                           value("tls_compliant", boolean(), member<&H::tls_compliant>,
                                 "A connection closed without close_notify fails.", {}, "2.2.8"),
                           value("sni_name", word("HOST"), member<&H::sni_name>, "Sent in TLS as the host name.",
                                 "(the virtualhost with enable_sni)", "2.4.4"),
                           url_row(ssl_url_place),
                       });

constexpr auto dns_types = std::to_array<Choice>({{"A", 1},
                                                  {"NS", 2},
                                                  {"CNAME", 5},
                                                  {"SOA", 6},
                                                  {"MX", 15},
                                                  {"TXT", 16},
                                                  {"AAAA", 28},
                                                  {"RRSIG", 46},
                                                  {"DNSKEY", 48}});
/// No label of a name is empty; the root is ".".
Fault empty_label(const std::string &name, std::string_view) {
  const bool good = name == "." || (!name.starts_with('.') && name.find("..") == std::string::npos);
  return good ? Fault{} : Fault{fmt::format("`{}` has an empty label", name)};
}
constexpr auto dns_rows =
    connection_rows<&DnsCheck::connection> +
    std::to_array<Keyword>({
        value("type", any_case(dns_types), member<&DnsCheck::type>, "The record asked for.", "SOA"),
        once(value("name", word("DOMAIN"), checked<&DnsCheck::name, empty_label>, "The name asked for.", ".")),
    });

constexpr auto file_check_rows = std::to_array<Keyword>({
    value("track_file", word("NAME"), member<&FileCheck::track_file>, "The track_file whose number decides; required."),
    mild(value("weight", overriding_weight(int32_limit), member<&FileCheck::weight>,
               "The number times this is added to the weight.", "(the track_file's)")),
});

constexpr auto bfd_check_rows = std::to_array<Keyword>({
    once(no_extra_words(mild(
        value("name", word("NAME", 31), member<&BfdCheck::name>, "The bfd_instance whose state decides; required.")))),
    value("alpha", boolean(), member<&BfdCheck::alpha>, "Counts as failed until the first success."),
});

}  // namespace

constexpr Place misc_place{"virtual_server/real_server/MISC_CHECK", misc_rows, "MISC_CHECK"};
constexpr Place smtp_place{"virtual_server/real_server/SMTP_CHECK", smtp_rows, "SMTP_CHECK"};
constexpr Place tcp_place{"virtual_server/real_server/TCP_CHECK", tcp_rows, "TCP_CHECK"};
constexpr Place ping_place{"virtual_server/real_server/PING_CHECK", ping_rows, "PING_CHECK"};
constexpr Place udp_place{"virtual_server/real_server/UDP_CHECK", udp_rows, "UDP_CHECK"};
constexpr Place http_place{"virtual_server/real_server/HTTP_GET", http_rows, "HTTP_GET"};
constexpr Place ssl_get_place{"virtual_server/real_server/SSL_GET", ssl_get_rows, "SSL_GET"};
constexpr Place dns_place{"virtual_server/real_server/DNS_CHECK", dns_rows, "DNS_CHECK"};
constexpr Place file_place{"virtual_server/real_server/FILE_CHECK", file_check_rows, "FILE_CHECK"};
constexpr Place bfd_check_place{"virtual_server/real_server/BFD_CHECK", bfd_check_rows, "BFD_CHECK"};

}  // namespace sempervivum::parser
