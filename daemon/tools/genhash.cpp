#include "daemon/tools/genhash.hpp"

#include <array>
#include <boost/asio/io_context.hpp>
#include <cstdio>
#include <filesystem>

#include "base/descriptor.hpp"
#include "base/format.hpp"
#include "base/text.hpp"
#include "checkers/probes/http_fetch.hpp"
#include "daemon/config/check_report.hpp"
#include "daemon/host/confinement.hpp"

namespace sempervivum::daemon {
namespace {

using base::Argument;
using base::OptionSpec;
using checkers::HttpPage;
using checkers::HttpProbe;

constexpr std::string_view own_name = "genhash";
constexpr std::chrono::seconds default_timeout{5};

/// The options, in the order of the usage text.
constexpr std::array rows{
    OptionSpec{'S', "use-ssl", Argument::none, "", "Use an SSL connection to the remote server."},
    OptionSpec{'I', "use-sni", Argument::none, "", "Use SNI in the SSL handshake (the virtualhost; see -V)."},
    OptionSpec{'s', "server", Argument::required, "ADDRESS", "The address of the remote server."},
    OptionSpec{'p', "port", Argument::required, "PORT", "The port of the remote server."},
    OptionSpec{'u', "url", Argument::required, "PATH", "The url to ask the remote server for."},
    OptionSpec{'V', "use-virtualhost", Argument::required, "HOST", "The virtualhost in the request."},
    OptionSpec{'v', "verbose", Argument::none, "", "Print the response time as well."},
    OptionSpec{'h', "help", Argument::none, "", "Show this help."},
    OptionSpec{'m', "fwmark", Argument::required, "MARK", "The firewall mark of the packets."},
    OptionSpec{'P', "protocol", Argument::required, "VERSION",
               "The HTTP protocol: 1.0, 1.0c (with 'Connection: close') or 1.1."},
    OptionSpec{'t', "timeout", Argument::required, "SECONDS", "Timeout in seconds."},
};

template <class Number>
std::optional<Number> number(std::string_view text, Number least) {
  const auto value = base::parse_number<Number>(text);
  return value >= least ? value : std::nullopt;
}

std::optional<parser::HttpProtocol> protocol(std::string_view word) {
  if (word == "1.0") return parser::HttpProtocol::http_1_0;
  if (word == "1.0c" || word == "1.0C") return parser::HttpProtocol::http_1_0c;
  if (word == "1.1") return parser::HttpProtocol::http_1_1;
  return std::nullopt;
}

/// Builds the probe from the options.
class Reader {
 public:
  Reader() {
    probe_.target.timeout = default_timeout;
    probe_.pages.emplace_back();
  }

  void take(const base::GivenOption &given) {
    const std::string_view value = given.value;
    switch (given.row && !given.lacks_value ? rows[*given.row].letter : '?') {
      case 'S': probe_.tls = true; return;
      case 'I': sni_ = true; return;
      case 'v': verbose_ = true; return;
      case 'h': help_ = true; return;
      case 's': return server(value);
      case 'u': page().path = value; return;
      case 'V': virtual_host_ = value; return;
      case 'p': return set(probe_.target.port, number<std::uint16_t>(value, 1), "port number", value);
      case 'm': return set(probe_.target.source.made().mark, number<std::uint32_t>(value, 0), "fwmark", value);
      case 'P': return set(probe_.protocol, protocol(value), "HTTP protocol version", value);
      case 't': return timeout(value);
      default: lines_.push_back("Unknown option " + given.spelling);
    }
  }

  ParsedGenhash result() {
    const bool complete = has_server_ && probe_.target.port != 0 && !page().path.empty();
    if (help_ || !lines_.empty() || !complete) return {std::nullopt, std::move(lines_)};
    const auto address = probe_.target.address.to_string();
    const bool is_ipv6 = probe_.target.address.family() == base::Family::ipv6;
    if (sni_) page().sni = virtual_host_;
    page().host = !virtual_host_.empty()
                      ? virtual_host_
                      : base::format(base::runtime(is_ipv6 ? "[{}]:{}" : "{}:{}"), address, probe_.target.port);
    return {GenhashOptions{std::move(probe_), verbose_}, {}};
  }

 private:
  HttpPage &page() { return probe_.pages.front(); }

  void server(std::string_view word) {
    const auto address = base::IpAddress::parse(word);
    if (!address) return lines_.push_back(base::format("server should be an IP, not {}", word));
    probe_.target.address = *address;
    has_server_ = true;
  }

  template <class To, class From>
  void set(To &target, const std::optional<From> &value, std::string_view what, std::string_view word) {
    if (!value) return lines_.push_back(base::format("invalid {} '{}'", what, word));
    target = *value;
  }

  void timeout(std::string_view word) {
    const auto seconds = number<unsigned>(word, 1);
    if (!seconds) return lines_.push_back(base::format("invalid timeout '{}'", word));
    probe_.target.timeout = std::chrono::seconds{*seconds};
  }

  HttpProbe probe_;
  std::string virtual_host_;
  bool sni_ = false;
  bool has_server_ = false;
  bool verbose_ = false;
  bool help_ = false;
  std::vector<std::string> lines_;
};

using Failed = std::optional<checkers::Outcome>;

/// Connects with the caller's privileges, which a firewall mark needs, and reads the response without them.
Failed fetch_confined(const HttpProbe &probe, checkers::HttpReply &reply, checkers::TlsContext &tls) {
  boost::asio::io_context loop{1};
  if (const auto prepared = base::prepare_loop(loop); !prepared) return checkers::local_failure(prepared.error());
  Failed failed;
  const auto finish = [&](Failed outcome) {
    failed = std::move(outcome);
    loop.stop();
  };
  checkers::connect_for_page(loop, probe.target, [&](checkers::Connection connection) {
    if (!connection) return finish(connection.error());
    if (const auto confined = confine(); !confined) return finish(checkers::local_failure(confined.error()));
    checkers::exchange_page(loop, std::move(*connection),
                            {probe, probe.pages.front(), reply, tls, base::Instant::max()}, finish);
  });
  loop.run();
  return failed;
}

/// Returns the digest, or why there is none.
std::expected<std::string, std::string> digest_of(const HttpProbe &probe) {
  checkers::TlsContext tls;
  if (probe.tls)
    if (const auto configured = tls.configure({}); !configured) return std::unexpected(configured.error());
  checkers::HttpReply reply{probe.pages.front(), true};
  if (const auto failed = fetch_confined(probe, reply, tls))
    return std::unexpected("Connection failed: " + failed->why);
  if (const auto missing = reply.end()) return std::unexpected(missing->why);
  return reply.digest();
}

/// Returns false if the output is lost.
bool print_digest(const GenhashOptions &options) {
  const auto begin = base::Clock::now();
  const auto digest = digest_of(options.probe);
  const auto taken = std::chrono::duration_cast<std::chrono::microseconds>(base::Clock::now() - begin);
  if (!digest) {
    std::fputs((digest.error() + "\n").c_str(), stderr);
    return true;
  }
  auto text = *digest + "\n";
  const auto &path = options.probe.pages.front().path;
  if (options.verbose) text += base::format("\nGlobal response time for [{}] = {} usecs\n", path, taken.count());
  return print_result(text);
}

}  // namespace

bool is_genhash(std::span<char *const> argv) {
  if (argv.empty()) return false;
  if (std::filesystem::path{argv.front()}.filename() == own_name) return true;
  if (argv.size() < 2) return false;
  const std::string_view first{argv[1]};
  return first == "--genhash" || first == "-T";
}

ParsedGenhash parse_genhash(std::span<char *const> argv) {
  Reader reader;
  for (const auto &given : base::read_command_line(argv, rows).options) reader.take(given);
  return reader.result();
}

std::span<const OptionSpec> genhash_table() { return rows; }

std::string genhash_usage(const std::string &program) {
  auto text = base::format("Usage: {} COMMAND [OPTIONS]\nCommands:\n", program);
  text += "   -s server-address -p port -u url\n   -S -s server-address -p port -u url\n   -h\n\nOptions:\n";
  for (const auto &row : rows) text += base::format("   --{:<15} -{}       {}\n", row.name, row.letter, row.help);
  return text;
}

int run_genhash(std::span<char *const> argv) {
  const bool by_name = std::filesystem::path{argv.front()}.filename() == own_name;
  const auto parsed = parse_genhash(by_name ? argv : argv.subspan(1));
  if (parsed.options) exit_confined(print_digest(*parsed.options) ? 0 : 1);
  for (const auto &line : parsed.lines) std::fputs((line + "\n").c_str(), stderr);
  std::fputs(genhash_usage(by_name ? argv.front() : base::format("{} --genhash", argv.front())).c_str(), stderr);
  return 1;
}

}  // namespace sempervivum::daemon
