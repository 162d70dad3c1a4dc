#include "netlink/message.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <limits>

namespace sempervivum::netlink {
namespace {

static_assert(NLMSG_ALIGNTO == NLA_ALIGNTO && NLMSG_ALIGNTO == RTNH_ALIGNTO);

// The kernel sends an errno negated.
int errno_of(std::int32_t status) { return status == std::numeric_limits<std::int32_t>::min() ? EBADMSG : -status; }

// Returns the offset of the next message or attribute. The last one may lack its padding.
std::size_t padded(std::size_t length, std::size_t available) { return std::min(aligned(length), available); }

// The kernel repeats the request in its reply: all of it, or only the header with NLM_F_CAPPED.
Parsed<Bytes> skip_request(const nlmsghdr &request, Bytes rest, bool capped) {
  const std::size_t length = capped ? sizeof(nlmsghdr) : request.nlmsg_len;
  if (length < sizeof(nlmsghdr)) return std::unexpected(ParseError::bad_length);
  const auto payload = length - sizeof(nlmsghdr);
  if (payload > rest.size()) return std::unexpected(ParseError::truncated);
  return rest.subspan(padded(payload, rest.size()));
}

Parsed<void> take_ack_text(const Attribute &attribute, std::string_view &text) {
  if (attribute.type == NLMSGERR_ATTR_MSG) text = read_text(attribute.value);
  return {};
}

}  // namespace

std::size_t aligned(std::size_t length) { return (length + NLMSG_ALIGNTO - 1) & ~std::size_t{NLMSG_ALIGNTO - 1}; }

bool Message::operator==(const Message &other) const {
  return type == other.type && flags == other.flags && sequence == other.sequence && port == other.port &&
         std::ranges::equal(payload, other.payload);
}

Parsed<Message> take_message(Bytes &datagram) {
  Bytes rest = datagram;
  const auto header = take<nlmsghdr>(rest);
  if (!header) return std::unexpected(header.error());
  if (header->nlmsg_len < sizeof(nlmsghdr)) return std::unexpected(ParseError::bad_length);
  if (header->nlmsg_len > datagram.size()) return std::unexpected(ParseError::truncated);
  const auto payload = rest.first(header->nlmsg_len - sizeof(nlmsghdr));
  datagram = datagram.subspan(padded(header->nlmsg_len, datagram.size()));
  return Message{header->nlmsg_type, header->nlmsg_flags, header->nlmsg_seq, header->nlmsg_pid, payload};
}

Parsed<Attribute> take_attribute(Bytes &attributes) {
  Bytes rest = attributes;
  const auto header = take<nlattr>(rest);
  if (!header) return std::unexpected(header.error());
  if (header->nla_len < sizeof(nlattr)) return std::unexpected(ParseError::bad_length);
  if (header->nla_len > attributes.size()) return std::unexpected(ParseError::truncated);
  const auto value = rest.first(header->nla_len - sizeof(nlattr));
  attributes = attributes.subspan(padded(header->nla_len, attributes.size()));
  return Attribute{static_cast<std::uint16_t>(header->nla_type & NLA_TYPE_MASK), value};
}

std::string_view read_text(Bytes value) {
  const auto end = std::ranges::find(value, std::byte{0});
  return {reinterpret_cast<const char *>(value.data()), static_cast<std::size_t>(end - value.begin())};
}

Parsed<void> read_name(Bytes value, std::string &name) {
  name = read_text(value);
  if (name.empty() || name.size() >= IF_NAMESIZE) return std::unexpected(ParseError::bad_value);
  return {};
}

Parsed<base::IpAddress> read_address(base::Family family, Bytes value) {
  if (value.size() != base::address_size(family)) return std::unexpected(ParseError::bad_value);
  return base::IpAddress{family, value};
}

std::optional<base::Family> family_of(std::uint8_t socket_family) {
  if (socket_family == AF_INET) return base::Family::ipv4;
  if (socket_family == AF_INET6) return base::Family::ipv6;
  return std::nullopt;
}

Parsed<Ack> parse_ack(const Message &message) {
  if (message.type != NLMSG_ERROR) return std::unexpected(ParseError::wrong_type);
  Bytes rest = message.payload;
  const auto code = take<std::int32_t>(rest);
  const auto request = take<nlmsghdr>(rest);
  if (!code || !request) return std::unexpected(ParseError::truncated);
  Ack ack{message.sequence, errno_of(*code), {}};
  if ((message.flags & NLM_F_ACK_TLVS) == 0) return ack;
  const bool capped = (message.flags & NLM_F_CAPPED) != 0;
  const auto attributes = skip_request(*request, rest, capped);
  if (!attributes) return std::unexpected(attributes.error());
  const auto text = read_attributes(*attributes, std::string_view{}, take_ack_text);
  if (!text) return std::unexpected(text.error());
  ack.text = *text;
  return ack;
}

int code_of_done(const Message &message) {
  auto rest = message.payload;
  return errno_of(take<std::int32_t>(rest).value_or(0));
}

}  // namespace sempervivum::netlink
