/// The plan of the checker process: the configuration with defaults filled in, groups expanded and names built. Pure.
///
/// make_plan() follows keepalived's rules: a check inherits unset values from its real server, and that from its
/// virtual server. It omits what cannot run (a check without a command, a server of another address family, a
/// duplicate); the parser has already reported these. A reload compares the parts of two plans for equality.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/rare.hpp"
#include "base/script.hpp"
#include "checkers/plan/verdict.hpp"
#include "event/tracked_files.hpp"
#include "netlink/destination_range.hpp"
#include "netlink/ipvs.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::checkers {

/// The source settings of a check, which are rarely configured.
struct Source {
  std::optional<base::IpAddress> address;
  std::uint16_t port = 0;
  /// Empty for any interface.
  std::string interface;
  /// SO_MARK, or 0 for none.
  std::uint32_t mark = 0;

  bool operator==(const Source &) const = default;
};

/// The destination and source of a check, and the timeout of each step.
struct Target {
  base::IpAddress address;
  std::uint16_t port = 0;
  base::Rare<Source> source;
  base::Duration timeout = std::chrono::seconds{5};

  bool operator==(const Target &) const = default;
};

struct TcpProbe {
  Target target;
  bool operator==(const TcpProbe &) const = default;
};

struct PingProbe {
  Target target;
  bool operator==(const PingProbe &) const = default;
};

struct UdpProbe {
  Target target;
  /// If unset, a default text is sent.
  base::Rare<std::string> payload;
  /// The reply must begin with this pattern, compared in the bits of its mask.
  base::Rare<parser::BytePattern> reply;
  std::uint16_t min_reply_length = 0;
  std::uint16_t max_reply_length = 255;
  bool require_reply = false;

  bool operator==(const UdpProbe &) const = default;
};

struct SmtpProbe {
  Target target;
  std::string helo_name;

  bool operator==(const SmtpProbe &) const = default;
};

struct DnsProbe {
  Target target;
  parser::DnsType type = parser::DnsType::soa;
  /// If unset, the root is queried.
  base::Rare<std::string> name;

  bool operator==(const DnsProbe &) const = default;
};

/// The regular expression that a page must match, or with `no_match` must not.
struct PagePattern {
  std::string text;
  bool no_match = false;
  std::vector<std::string> options;
  std::size_t min_offset = 0;
  std::optional<std::size_t> max_offset;

  bool operator==(const PagePattern &) const = default;
};

/// One URL of an HTTP check, and the expected response.
struct HttpPage {
  std::string path;
  /// The value of the Host header.
  std::string host;
  /// The TLS server name (SNI); empty for none.
  std::string sni;
  std::vector<parser::StatusRange> statuses;
  /// The expected MD5 in lower-case hexadecimal; empty if it is not checked.
  std::string digest;
  base::Rare<PagePattern> regex;
  bool tls_compliant = false;

  bool operator==(const HttpPage &) const = default;
};

struct HttpProbe {
  Target target;
  bool tls = false;
  bool fast_recovery = false;
  parser::HttpProtocol protocol = parser::HttpProtocol::http_1_0;
  std::vector<HttpPage> pages;

  bool operator==(const HttpProbe &) const = default;
};

struct MiscProbe {
  /// Always set.
  base::Rare<base::Command> command;
  base::Duration timeout{0};
  /// The exit status sets the weight.
  bool dynamic = false;

  bool operator==(const MiscProbe &) const = default;
};

struct FileProbe {
  std::string name;
  std::string path;
  parser::Weight weight;

  bool operator==(const FileProbe &) const = default;
};

struct BfdProbe {
  std::string name;
  bool operator==(const BfdProbe &) const = default;
};

/// There can be thousands of probes, so large members are behind a pointer (base::Rare) to keep the variant small.
using Probe =
    std::variant<TcpProbe, PingProbe, UdpProbe, SmtpProbe, DnsProbe, HttpProbe, MiscProbe, FileProbe, BfdProbe>;

struct CheckPlan {
  Probe probe;
  VerdictConfig verdict;
  /// The first probe starts at a random point within this time.
  base::Duration warmup{0};
  bool log_all_failures = false;
  /// Where the check's block is in the configuration.
  parser::SourceSpan span{};

  bool operator==(const CheckPlan &) const = default;
};

/// Identifies a check within a service, by its indices in the plan.
struct CheckId {
  std::size_t server = 0;
  std::size_t check = 0;

  auto operator<=>(const CheckId &) const = default;
};

/// A real server. There can be thousands, so keep this struct small.
struct ServerPlan {
  /// The index of its real_server block within the virtual_server.
  std::uint32_t given = 0;
  /// A port of 0 stands for the port of the service.
  netlink::IpvsDestination destination;
  /// The protocol of its service; unset for firewall marks.
  std::optional<parser::Protocol> protocol;
  bool inhibit = false;
  bool smtp_alert = true;
  base::Rare<base::Command> notify_up;
  base::Rare<base::Command> notify_down;
  std::vector<CheckPlan> checks;

  std::int32_t weight() const { return static_cast<std::int32_t>(destination.weight); }
  /// "[192.0.2.10]:tcp:80", in logs and FIFOs.
  std::string name() const;
  bool operator==(const ServerPlan &) const = default;
};

struct SorryPlan {
  std::string name;
  netlink::IpvsDestination destination;
  bool inhibit = false;

  bool operator==(const SorryPlan &) const = default;
};

struct ServicePlan {
  /// The index of its virtual_server block in the configuration.
  std::size_t given = 0;
  /// "[192.0.2.1]:tcp:80", "FWM 7" or "[GROUP]:80".
  std::string name;
  /// The IPVS services: one for an address or a mark, or one for each member of a group.
  std::vector<netlink::IpvsService> entries;
  /// With nftables_ipvs, the members of a group. `entries` then has the first address of each, until GroupMarks
  /// replaces them by the group's mark for each family.
  std::vector<netlink::DestinationRange> marked;
  std::uint32_t quorum = 1;
  std::uint32_t hysteresis = 0;
  bool alpha = false;
  bool omega = false;
  bool ha_suspend = false;
  bool smtp_alert = false;
  bool is_group = false;
  /// The `protocol` that the file gives a firewall mark. IPVS ignores it, but it tells what the mark carries.
  std::optional<parser::Protocol> mark_protocol;
  /// How long a server that a reload removes keeps its connections.
  base::Duration drain{0};
  base::Rare<base::Command> quorum_up;
  base::Rare<base::Command> quorum_down;
  std::optional<SorryPlan> sorry;
  std::vector<ServerPlan> servers;

  /// The addresses and ports at which clients reach the service, as far as they are known.
  std::vector<netlink::DestinationRange> addresses() const;
  bool operator==(const ServicePlan &) const = default;
};

struct Plan {
  std::vector<ServicePlan> services;
  /// The files that a FILE_CHECK uses.
  std::vector<event::TrackedFile> files;
  bool flush_at_start = false;
  parser::FlushOnStop flush_on_stop = parser::FlushOnStop::no;
  std::optional<netlink::IpvsTimeouts> timeouts;
  /// rs_init_notifies: run notify_up and notify_down for the initial state too.
  bool notify_at_start = false;
  /// Send a mail only when a server changes state, not for each of its checks.
  bool no_checker_mails = false;
  std::optional<parser::SslSettings> tls;

  bool operator==(const Plan &) const = default;
};

/// Resolves a configured command, or returns nothing if it must not run.
using ResolveCommand = std::function<std::optional<base::Command>(const parser::Command &command,
                                                                  const std::optional<parser::Identity> &user)>;

/// Whether nftables_ipvs can take effect. Without it, each address of a group is an IPVS service.
enum class Marking : std::uint8_t { as_configured, unavailable };

Plan make_plan(const parser::Config &config, const ResolveCommand &resolve, Marking marking = Marking::as_configured);

/// Sets the forwarding method and the tunnel options of an IPVS destination.
void set_forwarding(netlink::IpvsDestination &destination, const parser::ForwardingMethod &method);

/// Returns the destination with its port for this entry. NAT keeps the server's own port if it has one. Otherwise it is
/// the entry's port, which is 0 for a firewall mark.
netlink::IpvsDestination destination_for(const netlink::IpvsDestination &destination,
                                         const netlink::IpvsServiceKey &entry);

}  // namespace sempervivum::checkers
