#include "netlink/filter_contents.hpp"

#include <arpa/inet.h>
#include <linux/netfilter/nfnetlink.h>

namespace sempervivum::netlink {
namespace {

// Each message has the name of its table in the same attribute.
static_assert(int{NFTA_CHAIN_TABLE} == NFTA_TABLE_NAME && int{NFTA_SET_TABLE} == NFTA_TABLE_NAME &&
              int{NFTA_SET_ELEM_LIST_TABLE} == NFTA_TABLE_NAME && int{NFTA_RULE_TABLE} == NFTA_TABLE_NAME);

/// Returns the value of the first attribute of that type, or no bytes.
Bytes filter_attribute(Bytes attributes, std::uint16_t type) {
  while (const auto attribute = take_attribute(attributes))
    if (attribute->type == type) return attribute->value;
  return {};
}

FilterValue to_filter_value(Bytes value) { return {reinterpret_cast<const char *>(value.data()), value.size()}; }

std::string filter_name(Bytes attributes, std::uint16_t type) {
  return std::string{read_text(filter_attribute(attributes, type))};
}

std::uint32_t filter_number(Bytes attributes, std::uint16_t type) {
  return ntohl(read<std::uint32_t>(filter_attribute(attributes, type)).value_or(0));
}

void add_set_elements(FilterElements &elements, Bytes list) {
  while (const auto element = take_attribute(list)) {
    const auto part = [&element](std::uint16_t type) {
      return to_filter_value(filter_attribute(filter_attribute(element->value, type), NFTA_DATA_VALUE));
    };
    elements.try_emplace(part(NFTA_SET_ELEM_KEY), part(NFTA_SET_ELEM_DATA));
  }
}

/// Each record of a rule's user data has a type, a length and a value.
std::optional<FilterStamp> stamp_in(Bytes records) {
  const auto type = take<std::uint8_t>(records);
  const auto length = take<std::uint8_t>(records);
  if (type != FilterStamp::record_type || length != sizeof(FilterStamp)) return std::nullopt;
  const auto stamp = take<FilterStamp>(records);
  return stamp ? std::optional{*stamp} : std::nullopt;
}

}  // namespace

void add_to_ruleset(FilterRuleset &ruleset, const Message &message) {
  auto attributes = message.payload;
  const auto header = take<nfgenmsg>(attributes);
  const auto family = header ? family_of(header->nfgen_family) : std::nullopt;
  if (!family || NFNL_SUBSYS_ID(message.type) != NFNL_SUBSYS_NFTABLES) return;
  const auto table = [&]() -> FilterContents & { return ruleset[{*family, filter_name(attributes, NFTA_TABLE_NAME)}]; };
  switch (NFNL_MSG_TYPE(message.type)) {
    case NFT_MSG_NEWTABLE:
      table().flags = filter_number(attributes, NFTA_TABLE_FLAGS);
      table().parts = filter_number(attributes, NFTA_TABLE_USE);
      break;
    case NFT_MSG_NEWCHAIN: table().chains.push_back(filter_name(attributes, NFTA_CHAIN_NAME)); break;
    case NFT_MSG_NEWSET: table().sets.try_emplace(filter_name(attributes, NFTA_SET_NAME)); break;
    case NFT_MSG_NEWSETELEM:
      add_set_elements(table().sets[filter_name(attributes, NFTA_SET_ELEM_LIST_SET)],
                       filter_attribute(attributes, NFTA_SET_ELEM_LIST_ELEMENTS));
      break;
    case NFT_MSG_NEWRULE:
      table().rules.push_back({filter_name(attributes, NFTA_RULE_CHAIN),
                               to_filter_value(filter_attribute(attributes, NFTA_RULE_HANDLE)),
                               stamp_in(filter_attribute(attributes, NFTA_RULE_USERDATA))});
      break;
    default: break;
  }
}

FilterRuleset ruleset_of(const Batch &requests) {
  FilterRuleset ruleset;
  auto rest = requests.bytes();
  while (const auto message = take_message(rest)) add_to_ruleset(ruleset, *message);
  return ruleset;
}

}  // namespace sempervivum::netlink
