// The checks of a real server.

#include <array>

#include "base/format.hpp"
#include "parser/grammar/quoting.hpp"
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

/// The rows of a Connection. `To` is the member path from the check's object to it.
template <auto... To>
constexpr auto connection_rows = std::to_array<Keyword>({
    value("connect_ip", address(), member<To..., &K::connect_ip>, "Address to connect to.", "(the real server's)"),
    value("connect_port", integer(1, port_limit, "PORT"), member<To..., &K::connect_port>, "Port to connect to.",
          "(the real server's)"),
    value("bindto", address(), member<To..., &K::bindto>, "Source address."),
    zero_is_default(value("bind_port", integer(1, port_limit, "PORT"), member<To..., &K::bind_port>, "Source port.")),
    value("bind_if", interface_name(), member<To..., &K::bind_if>,
          "Interface to connect from; needed for link-local addresses."),
    value("connect_timeout", seconds(1, timer_limit_micro), member<To..., &K::timing, &T::connect_timeout>,
          "Timeout of each step: the connection, and each wait for data.", "(the real server's)"),
    value("fwmark", integer(0, uint32_limit, "MARK"), member<To..., &K::fwmark>,
          "Firewall mark of the check's packets."),
    value("retry", integer(0, uint32_limit), member<To..., &K::timing, &T::retry>,
          "Number of retries before the check counts as failed.", "(the real server's)"),
    value("delay_before_retry", seconds(0, delay_limit_micro), member<To..., &K::timing, &T::delay_before_retry>,
          "Delay before a retry.", "(the real server's)"),
    value("warmup", seconds(0, delay_limit_micro), member<To..., &K::timing, &T::warmup>,
          "Maximum random delay before the first check.", "(the real server's)"),
    value("delay_loop", seconds(1, delay_limit_micro), member<To..., &K::timing, &T::delay_loop>,
          "Interval between checks.", "(the real server's)"),
    value("alpha", boolean(), member<To..., &K::alpha>, "The check counts as failed until it first succeeds.",
          "(the real server's)"),
    value("log_all_failures", boolean(), member<To..., &K::log_all_failures>, "Logs every failure, not only changes.",
          "(checker_log_all_failures)"),
});

constexpr Binding reply{[](void *object, Arguments &arguments, ReadContext &reading) {
                          static_cast<UdpCheck *>(object)->require_reply = true;
                          return arguments.empty() || member<&UdpCheck::reply>.read(object, arguments, reading);
                        },
                        [](const void *object, const Keyword &keyword, std::string &out) {
                          member<&UdpCheck::reply>.write(object, keyword, out);
                          return static_cast<const UdpCheck *>(object)->require_reply;
                        }};

constexpr auto tcp_rows = connection_rows<&TcpCheck::connection>;
constexpr auto ping_rows = connection_rows<&PingCheck::connection>;

constexpr auto udp_rows = connection_rows<&UdpCheck::connection> +
                          std::to_array<Keyword>({
                              missing_not_fatal(secret(value("payload", exact(special("HEX ...")),
                                                             member<&UdpCheck::payload>, "Payload to send."))),
                              secret(value("require_reply", maybe(special("[HEX ...]")), reply,
                                           "Requires a reply that begins with these bytes; x matches any digit.")),
                              value("min_reply_length", exact(integer(0, 65535, "BYTES")),
                                    member<&UdpCheck::min_reply_length>, "Minimum length of a valid reply.", "0"),
                              value("max_reply_length", exact(integer(0, 65535, "BYTES")),
                                    member<&UdpCheck::max_reply_length>, "Maximum length of a valid reply.", "255"),
                          });

/// MISC_CHECK accepts the connection keywords of the other checks and ignores them. keepalived does not have them here.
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
        missing_not_fatal(value("misc_path", command(), member<&MiscCheck::misc_path>,
                                "Command line of the check. Quote it if it has arguments.")),
        value("misc_timeout", whole_seconds(0, timer_limit), member<&MiscCheck::misc_timeout>,
              "Timeout of the command; 0 means delay_loop.", "(delay_loop)"),
        flag("misc_dynamic", member<&MiscCheck::misc_dynamic>,
             "An exit status from 2 to 255 is a success and sets the weight to the status minus 2."),
        missing_not_fatal(value("user", identity(), member<&MiscCheck::user>,
                                "User and group that the command runs as.", "(script_user)")),
    });

constexpr auto host_rows = connection_rows<>;
constexpr KeywordTable smtp_host_table{"virtual_server/real_server/SMTP_CHECK/host", host_rows, "host"};

constexpr auto smtp_rows =
    std::to_array<Keyword>({
        missing_not_fatal(value("helo_name", word("NAME"), member<&SmtpCheck::helo_name>,
                                "Name to send in the HELO command.", "smtpchecker.keepalived.org")),
    }) +
    connection_rows<&SmtpCheck::connection> +
    std::to_array<Keyword>({
        discouraged(
            decides_check(block("host", object<&SmtpCheck::hosts>, smtp_host_table,
                                "One of several addresses to check. Use one SMTP_CHECK for each address instead.")),
            "write one `SMTP_CHECK` for each address, with the lines of its host block"),
    });

// The requests of HTTP_GET and SSL_GET, and the expected responses.

/// A regex is one word, quoted and escaped like a command.
constexpr Binding pattern{[](void *object, Arguments &arguments, ReadContext &reading) {
                            const auto line = arguments.line();
                            const auto split = read_escaped(arguments, reading);
                            if (!split) return false;
                            const bool good = split->words.size() == 2;
                            if (good) static_cast<Url *>(object)->regex = split->words[1].text;
                            if (!good)
                              reading.report_finding(FindingId::bad_value, {line, 0, 5}, "`regex` takes one pattern",
                                                     "put it in double quotes");
                            return good;
                          },
                          [](const void *object, const Keyword &, std::string &out) {
                            const auto &regex = static_cast<const Url *>(object)->regex;
                            if (regex) out += quote_text(*regex);
                            return regex.has_value();
                          }};

constexpr auto stack_rows = std::to_array<Keyword>({
    silent(positional(
        value("START", integer(0, uint32_limit, "BYTES"), member<&Url::regex_stack_start>, "Initial size."))),
    silent(positional(value("MAX", integer(0, uint32_limit, "BYTES"), member<&Url::regex_stack_max>, "Maximum size."))),
});
constexpr KeywordTable stack_line{"virtual_server/real_server/HTTP_GET/url/regex_stack (line)", stack_rows,
                                  "regex_stack"};

ValueError validate_digest(const std::string &digest, std::string_view) {
  const bool good = digest.size() == 32 && digest.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos;
  return good ? ValueError{}
              : ValueError{"a digest has 32 hexadecimal digits; this one is ignored", "genhash(1) prints it"};
}

constexpr auto url_rows = std::to_array<Keyword>({
    secret(value("path", path(), member<&Url::path>, "Path to request; required."), Secret::query),
    once(value("digest", word("MD5"), checked<&Url::digest, validate_digest>,
               "Expected MD5 digest of the response: 32 hexadecimal digits, as genhash(1) prints them.")),
    value("status_code", special("CODE|CODE-CODE ..."), member<&Url::status_code>,
          "HTTP status codes that count as success.", "200-299"),
    missing_not_fatal(
        value("virtualhost", word("HOST"), member<&Url::virtualhost>, "Value of the Host header.", "(the check's)")),
    silent(value(
        "regex", text_pattern(), pattern,
        "PCRE2 pattern that the page must match. The header is searched too if the page begins in the same read.")),
    flag("regex_no_match", member<&Url::regex_no_match>, "The response must not match the pattern."),
    silent(value("regex_options", words("OPTION ..."), member<&Url::regex_options>,
                 "Options of the pattern, such as caseless, dotall, multiline, ungreedy, utf.")),
    silent(value("regex_min_offset", exact(integer(0, uint32_limit, "BYTES")), member<&Url::regex_min_offset>,
                 "The match must not begin before this offset.")),
    silent(value("regex_max_offset", exact(integer(0, uint32_limit, "BYTES")), member<&Url::regex_max_offset>,
                 "The match must not begin after this offset.")),
    needless(silent(options("regex_stack", parent_object, stack_line, "Stack of the pattern matcher, in bytes.")),
             "a search has no separate stack, and ends without a result after a second, 2,000,000 steps or at its "
             "memory limit"),
});
constexpr auto ssl_url_rows =
    url_rows +
    std::to_array<Keyword>({
        value("tls_compliant", boolean(), member<&Url::tls_compliant>,
              "Ends each connection with a TLS close_notify, so that the server logs no error.", {}, "2.2.8"),
        value("sni_name", word("HOST"), member<&Url::sni_name>, "Host name to send in the TLS SNI extension.",
              "(the check's)", "2.4.4"),
    });
constexpr KeywordTable url_table{"virtual_server/real_server/HTTP_GET/url", url_rows, "url"};
constexpr KeywordTable ssl_url_table{"virtual_server/real_server/SSL_GET/url", ssl_url_rows, "url"};

constexpr auto common_http_rows =
    connection_rows<&H::connection> +
    std::to_array<Keyword>({
        deprecated_alias("nb_get_retry", value("retry", integer(0, uint32_limit),
                                               member<&H::connection, &K::timing, &T::retry>, "The same as retry.")),
        missing_not_fatal(value("virtualhost", word("HOST"), member<&H::virtualhost>, "Value of the Host header.",
                                "(the real server's)")),
        missing_not_fatal(value("http_protocol", choice(http_protocols), member<&H::http_protocol>,
                                "HTTP version of the request; 1.0C adds the header Connection: close.", "1.0")),
        value("enable_sni", boolean(), member<&H::enable_sni>, "Sends the host name in the TLS SNI extension."),
        value("fast_recovery", boolean(), member<&H::fast_recovery>,
              "Does not pause between the URLs at the start, or when a server that is down recovers."),
    });

constexpr Keyword url_row(const KeywordTable &table) {
  return block("url", object<&H::url>, table,
               "A URL to request, and the expected response. Several are requested in turn, one for each delay_loop, "
               "and each has its own retries.");
}
constexpr auto http_rows = common_http_rows + std::to_array<Keyword>({url_row(url_table)});
constexpr auto ssl_get_rows =
    common_http_rows +
    std::to_array<Keyword>({
        value("tls_compliant", boolean(), member<&H::tls_compliant>,
              "Ends each connection with a TLS close_notify, so that the server logs no error.", {}, "2.2.8"),
        value("sni_name", word("HOST"), member<&H::sni_name>, "Host name to send in the TLS SNI extension.",
              "(the virtualhost with enable_sni)", "2.4.4"),
        url_row(ssl_url_table),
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
/// Rejects a domain name with an empty label, except for the root ".".
ValueError validate_domain(const std::string &name, std::string_view) {
  const bool good = name == "." || (!name.starts_with('.') && !name.contains(".."));
  return good ? ValueError{} : ValueError{base::format("`{}` has an empty label", name)};
}
constexpr auto dns_rows =
    connection_rows<&DnsCheck::connection> +
    std::to_array<Keyword>({
        value("type", any_case(dns_types), member<&DnsCheck::type>, "Record type to query.", "SOA"),
        once(value("name", word("DOMAIN"), checked<&DnsCheck::name, validate_domain>, "Domain name to query.", ".")),
    });

constexpr auto file_check_rows = std::to_array<Keyword>({
    value("track_file", word("NAME"), member<&FileCheck::track_file>, "Name of the track_file to monitor; required."),
    missing_not_fatal(value("weight", overriding_weight(int32_limit), member<&FileCheck::weight>,
                            "The value in the file is multiplied by this number and added to the server's weight.",
                            "(the track_file's)")),
});

constexpr auto bfd_check_rows = std::to_array<Keyword>({
    once(no_extra_words(missing_not_fatal(
        value("name", word("NAME", 31), member<&BfdCheck::name>, "Name of the bfd_instance to monitor; required.")))),
    value("alpha", boolean(), member<&BfdCheck::alpha>, "The check counts as failed until it first succeeds."),
});

}  // namespace

constexpr KeywordTable misc_check_table{"virtual_server/real_server/MISC_CHECK", misc_rows, "MISC_CHECK"};
constexpr KeywordTable smtp_check_table{"virtual_server/real_server/SMTP_CHECK", smtp_rows, "SMTP_CHECK"};
constexpr KeywordTable tcp_check_table{"virtual_server/real_server/TCP_CHECK", tcp_rows, "TCP_CHECK"};
constexpr KeywordTable ping_check_table{"virtual_server/real_server/PING_CHECK", ping_rows, "PING_CHECK"};
constexpr KeywordTable udp_check_table{"virtual_server/real_server/UDP_CHECK", udp_rows, "UDP_CHECK"};
constexpr KeywordTable http_get_table{"virtual_server/real_server/HTTP_GET", http_rows, "HTTP_GET"};
constexpr KeywordTable ssl_get_table{"virtual_server/real_server/SSL_GET", ssl_get_rows, "SSL_GET"};
constexpr KeywordTable dns_check_table{"virtual_server/real_server/DNS_CHECK", dns_rows, "DNS_CHECK"};
constexpr KeywordTable file_check_table{"virtual_server/real_server/FILE_CHECK", file_check_rows, "FILE_CHECK"};
constexpr KeywordTable bfd_check_table{"virtual_server/real_server/BFD_CHECK", bfd_check_rows, "BFD_CHECK"};

}  // namespace sempervivum::parser
