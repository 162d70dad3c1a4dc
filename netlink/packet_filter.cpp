#include "netlink/packet_filter.hpp"

#include <arpa/inet.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "base/socket_options.hpp"
#include "netlink/filter_contents.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::netlink {
namespace {

constexpr int filter_reply_buffer = 1 << 16;
/// The length of an attribute has 16 bits, and an element takes up to 44 bytes.
constexpr std::size_t max_elements_per_request = 1000;
/// The kernel fills a large set much faster if it knows the size. Small sets have none, because nft(8) would list it.
constexpr std::size_t max_elements_without_size = 256;

void begin_filter_request(Batch &batch, nf_tables_msg_types type, std::uint16_t flags, int family) {
  const nfgenmsg header{static_cast<std::uint8_t>(family), NFNETLINK_V0, 0};
  batch.begin(static_cast<std::uint16_t>(NFNL_SUBSYS_NFTABLES << 8 | type), flags, header);
}

void put_batch_mark(Batch &batch, std::uint16_t type) {
  batch.begin(type, 0, nfgenmsg{AF_UNSPEC, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)});
}

void put_number(Batch &batch, std::uint16_t attribute, std::uint32_t value) { batch.put(attribute, htonl(value)); }

void put_filter_value(Batch &batch, std::uint16_t attribute, const FilterValue &value) {
  const auto data = batch.nest(attribute);
  batch.put(NFTA_DATA_VALUE, std::as_bytes(std::span{value}));
}

/// Adds an expression to a rule. The attributes that are put during its lifetime are its arguments.
class FilterExpression {
 public:
  FilterExpression(Batch &batch, const char *name)
      : element_{batch.nest(NFTA_LIST_ELEM)}, arguments_{begin_arguments(batch, name)} {}

 private:
  static Batch::Nest begin_arguments(Batch &batch, const char *name) {
    batch.put_text(NFTA_EXPR_NAME, name);
    return batch.nest(NFTA_EXPR_DATA);
  }

  Batch::Nest element_;
  Batch::Nest arguments_;
};

/// Replaces the key in a register by its value.
void put_map_lookup(Batch &batch, const char *map, nft_registers key) {
  const FilterExpression lookup{batch, "lookup"};
  batch.put_text(NFTA_LOOKUP_SET, map);
  put_number(batch, NFTA_LOOKUP_SREG, key);
  put_number(batch, NFTA_LOOKUP_DREG, key);
}

/// nft(8) reads the byte order of keys (type 0) and values (type 1) from a set's user data. Each record has a type,
/// a length and a value, where 1 means the host's order.
void put_host_byte_order(Batch &batch, FilterType key, FilterType value) {
  const auto host_order = filter_value(std::uint32_t{1});
  FilterValue records;
  if (key.host_order) records += FilterValue{'\0', '\4'} + host_order;
  if (value.host_order) records += FilterValue{'\1', '\4'} + host_order;
  if (!records.empty()) batch.put(NFTA_SET_USERDATA, std::as_bytes(std::span{records}));
}

void ignore_reply(const Message &) {}

/// Begins a request about one table. Every kind of request has the table's name in the same attribute.
Batch table_query(nf_tables_msg_types type, std::uint16_t flags, const FilterTableKey &table) {
  Batch query;
  begin_filter_request(query, type, flags, base::socket_family(table.first));
  query.put_text(NFTA_TABLE_NAME, table.second);
  return query;
}

}  // namespace

FilterRule &FilterRule::load(const PacketField &field, nft_registers target) {
  const FilterExpression payload{batch_, "payload"};
  put_number(batch_, NFTA_PAYLOAD_DREG, target);
  put_number(batch_, NFTA_PAYLOAD_BASE, field.header);
  put_number(batch_, NFTA_PAYLOAD_OFFSET, field.offset);
  put_number(batch_, NFTA_PAYLOAD_LEN, field.length);
  return *this;
}

FilterRule &FilterRule::load(nft_meta_keys key, nft_registers target) {
  const FilterExpression meta{batch_, "meta"};
  put_number(batch_, NFTA_META_DREG, target);
  put_number(batch_, NFTA_META_KEY, key);
  return *this;
}

FilterRule &FilterRule::mask(const FilterValue &bits) {
  const FilterExpression bitwise{batch_, "bitwise"};
  put_number(batch_, NFTA_BITWISE_SREG, NFT_REG_1);
  put_number(batch_, NFTA_BITWISE_DREG, NFT_REG_1);
  put_number(batch_, NFTA_BITWISE_LEN, static_cast<std::uint32_t>(bits.size()));
  put_filter_value(batch_, NFTA_BITWISE_MASK, bits);
  put_filter_value(batch_, NFTA_BITWISE_XOR, FilterValue(bits.size(), '\0'));
  return *this;
}

FilterRule &FilterRule::equals(const FilterValue &value) {
  const FilterExpression comparison{batch_, "cmp"};
  put_number(batch_, NFTA_CMP_SREG, NFT_REG_1);
  put_number(batch_, NFTA_CMP_OP, NFT_CMP_EQ);
  put_filter_value(batch_, NFTA_CMP_DATA, value);
  return *this;
}

FilterRule &FilterRule::in_set(const char *set) {
  const FilterExpression lookup{batch_, "lookup"};
  batch_.put_text(NFTA_LOOKUP_SET, set);
  put_number(batch_, NFTA_LOOKUP_SREG, NFT_REG_1);
  return *this;
}

FilterRule &FilterRule::set_mark(const char *map) {
  put_map_lookup(batch_, map, NFT_REG_1);
  const FilterExpression meta{batch_, "meta"};
  put_number(batch_, NFTA_META_KEY, NFT_META_MARK);
  put_number(batch_, NFTA_META_SREG, NFT_REG_1);
  return *this;
}

FilterRule &FilterRule::duplicate(const char *map) {
  put_map_lookup(batch_, map, NFT_REG_2);
  const FilterExpression dup{batch_, "dup"};
  put_number(batch_, NFTA_DUP_SREG_ADDR, NFT_REG_1);
  put_number(batch_, NFTA_DUP_SREG_DEV, NFT_REG_2);
  return *this;
}

FilterRule &FilterRule::count() {
  const FilterExpression counter{batch_, "counter"};
  return *this;
}

void FilterRule::verdict(std::int32_t code, const char *chain) {
  const FilterExpression immediate{batch_, "immediate"};
  put_number(batch_, NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT);
  const auto data = batch_.nest(NFTA_IMMEDIATE_DATA);
  const auto value = batch_.nest(NFTA_DATA_VERDICT);
  put_number(batch_, NFTA_VERDICT_CODE, static_cast<std::uint32_t>(code));
  if (chain != nullptr) batch_.put_text(NFTA_VERDICT_CHAIN, chain);
}

FilterTable::FilterTable(Batch &batch, base::Family family, FilterTarget target)
    : batch_{batch}, family_{family}, target_{std::move(target)} {}

void FilterTable::begin(nf_tables_msg_types type, std::uint16_t flags, std::uint16_t name_attribute) {
  begin_filter_request(batch_, type, flags, base::socket_family(family_));
  batch_.put_text(name_attribute, target_.name);
}

void FilterTable::add() { begin(NFT_MSG_NEWTABLE, NLM_F_CREATE, NFTA_TABLE_NAME); }

void FilterTable::remove() { begin(NFT_MSG_DELTABLE, 0, NFTA_TABLE_NAME); }

void FilterTable::add_chain(const char *chain) {
  begin(NFT_MSG_NEWCHAIN, NLM_F_CREATE, NFTA_CHAIN_TABLE);
  batch_.put_text(NFTA_CHAIN_NAME, chain);
}

void FilterTable::add_chain(const char *chain, std::uint32_t hook, std::int32_t priority) {
  add_chain(chain);
  batch_.put_text(NFTA_CHAIN_TYPE, "filter");
  const auto arguments = batch_.nest(NFTA_CHAIN_HOOK);
  put_number(batch_, NFTA_HOOK_HOOKNUM, hook);
  put_number(batch_, NFTA_HOOK_PRIORITY, static_cast<std::uint32_t>(priority));
}

void FilterTable::add_set(const char *set, FilterType type, const FilterElements &elements, std::uint32_t flags,
                          std::size_t capacity) {
  begin_set(set, type, type, flags, std::max(capacity, elements.size()));
  add_elements(set, elements);
}

void FilterTable::add_map(const char *map, FilterType key, FilterType value, const FilterElements &elements) {
  begin_set(map, key, value, NFT_SET_MAP, elements.size());
  add_elements(map, elements);
}

void FilterTable::begin_set(const char *set, FilterType key, FilterType value, std::uint32_t flags, std::size_t size) {
  begin(NFT_MSG_NEWSET, NLM_F_CREATE, NFTA_SET_TABLE);
  batch_.put_text(NFTA_SET_NAME, set);
  put_number(batch_, NFTA_SET_ID, ++sets_);
  put_number(batch_, NFTA_SET_FLAGS, flags);
  put_number(batch_, NFTA_SET_KEY_TYPE, key.id);
  put_number(batch_, NFTA_SET_KEY_LEN, key.length);
  if ((flags & NFT_SET_MAP) != 0) {
    put_number(batch_, NFTA_SET_DATA_TYPE, value.id);
    put_number(batch_, NFTA_SET_DATA_LEN, value.length);
  }
  put_host_byte_order(batch_, key, value);
  if (size > max_elements_without_size) {
    const auto description = batch_.nest(NFTA_SET_DESC);
    put_number(batch_, NFTA_SET_DESC_SIZE, static_cast<std::uint32_t>(size));
  }
}

void FilterTable::add_elements(const char *set, const FilterElements &elements) {
  put_elements(NFT_MSG_NEWSETELEM, NLM_F_CREATE, set, elements);
}

// The removal of a missing element would fail the transaction, so the elements are added first.
void FilterTable::remove_elements(const char *set, const FilterElements &elements) {
  add_elements(set, elements);
  put_elements(NFT_MSG_DELSETELEM, 0, set, elements);
}

void FilterTable::put_elements(nf_tables_msg_types type, std::uint16_t flags, const char *set,
                               const FilterElements &elements) {
  for (auto next = elements.begin(); next != elements.end();) {
    begin(type, flags, NFTA_SET_ELEM_LIST_TABLE);
    batch_.put_text(NFTA_SET_ELEM_LIST_SET, set);
    const auto list = batch_.nest(NFTA_SET_ELEM_LIST_ELEMENTS);
    for (std::size_t count = 0; count < max_elements_per_request && next != elements.end(); ++count) {
      const auto &[key, value] = *next++;
      const auto element = batch_.nest(NFTA_LIST_ELEM);
      put_filter_value(batch_, NFTA_SET_ELEM_KEY, key);
      if (!value.empty()) put_filter_value(batch_, NFTA_SET_ELEM_DATA, value);
    }
  }
}

FilterRule FilterTable::add_rule(const char *chain) {
  begin(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, NFTA_RULE_TABLE);
  batch_.put_text(NFTA_RULE_CHAIN, chain);
  const auto record = filter_value(FilterStamp::record_type) + filter_value(std::uint8_t{sizeof(FilterStamp)}) +
                      filter_value(target_.stamp);
  batch_.put(NFTA_RULE_USERDATA, std::as_bytes(std::span{record}));
  return FilterRule{batch_};
}

void FilterTable::remove_rule(const std::string &chain, const FilterValue &handle) {
  begin(NFT_MSG_DELRULE, 0, NFTA_RULE_TABLE);
  batch_.put_text(NFTA_RULE_CHAIN, chain);
  batch_.put(NFTA_RULE_HANDLE, std::as_bytes(std::span{handle}));
}

void FilterTable::remove_chain(const std::string &chain) {
  begin(NFT_MSG_DELCHAIN, NLM_F_NONREC, NFTA_CHAIN_TABLE);
  batch_.put_text(NFTA_CHAIN_NAME, chain);
}

void FilterTable::remove_set(const std::string &set) {
  begin(NFT_MSG_DELSET, 0, NFTA_SET_TABLE);
  batch_.put_text(NFTA_SET_NAME, set);
}

Batch begin_filter_transaction(std::optional<std::uint32_t> generation) {
  Batch batch;
  put_batch_mark(batch, NFNL_MSG_BATCH_BEGIN);
  if (generation) put_number(batch, NFNL_BATCH_GENID, *generation);
  return batch;
}

std::uint64_t FilterSocket::inode() const {
  struct stat facts{};
  return fstat(channel_->fd().number(), &facts) == 0 ? facts.st_ino : 0;
}

base::SystemResult<void> FilterSocket::commit(Batch transaction) {
  if (transaction.size() == 1) return {};
  // Older kernels do not acknowledge the end mark, so the last change asks for the acknowledgement.
  transaction.slice(0, transaction.bytes().size());
  put_batch_mark(transaction, NFNL_MSG_BATCH_END);
  return request(std::move(transaction), ignore_reply);
}

std::optional<std::uint32_t> FilterSocket::generation() {
  if (!open()) return std::nullopt;
  Batch query;
  begin_filter_request(query, NFT_MSG_GETGEN, 0, AF_UNSPEC);
  std::uint32_t id = 0;
  const auto done = request_short_reply(*channel_, std::move(query), [&id](const Message &reply) {
    const auto read_id = [&id](const Attribute &attribute) {
      return attribute.type == NFTA_GEN_ID ? read_big_endian(attribute.value, id) : Parsed<void>{};
    };
    auto attributes = reply.payload;
    if (!take<nfgenmsg>(attributes) || !for_each_attribute(attributes, read_id)) id = 0;
  });
  if (!done || id == 0) return std::nullopt;
  return id;
}

base::SystemResult<void> FilterSocket::read_tables(FilterRuleset &ruleset) {
  Batch query;
  begin_filter_request(query, NFT_MSG_GETTABLE, NLM_F_DUMP, AF_UNSPEC);
  return read(std::move(query), ruleset);
}

base::SystemResult<void> FilterSocket::read_table(const FilterTableKey &table, FilterRuleset &ruleset) {
  return read(table_query(NFT_MSG_GETTABLE, 0, table), ruleset);
}

base::SystemResult<void> FilterSocket::read_sets(const FilterTableKey &table, FilterRuleset &ruleset) {
  return read(table_query(NFT_MSG_GETSET, NLM_F_DUMP, table), ruleset);
}

base::SystemResult<void> FilterSocket::read_chain(const FilterTableKey &table, const char *chain,
                                                  FilterRuleset &ruleset) {
  auto query = table_query(NFT_MSG_GETCHAIN, 0, table);
  query.put_text(NFTA_CHAIN_NAME, chain);
  if (auto done = read(std::move(query), ruleset); !done) return done;
  auto &contents = ruleset[table];
  if (!std::ranges::contains(contents.chains, std::string_view{chain})) return {};
  auto rules = table_query(NFT_MSG_GETRULE, NLM_F_DUMP, table);
  rules.put_text(NFTA_RULE_CHAIN, chain);
  // Kernels before Linux 4.8 list the rules of all tables and chains.
  FilterRuleset listed;
  auto done = read(std::move(rules), listed);
  for (auto &rule : listed[table].rules)
    if (rule.chain == chain) contents.rules.push_back(std::move(rule));
  return done;
}

base::SystemResult<FilterElements> FilterSocket::elements(base::Family family, const std::string &table,
                                                          const char *set) {
  auto query = table_query(NFT_MSG_GETSETELEM, NLM_F_DUMP, {family, table});
  query.put_text(NFTA_SET_ELEM_LIST_SET, set);
  FilterRuleset found;
  return read(std::move(query), found).transform([&] { return std::move(found[{family, table}].sets[set]); });
}

base::SystemResult<void> FilterSocket::read(Batch query, FilterRuleset &ruleset) {
  auto done = request(std::move(query), [&ruleset](const Message &reply) { add_to_ruleset(ruleset, reply); });
  return failed_transiently(done) ? done : base::SystemResult<void>{};
}

base::SystemResult<void> FilterSocket::open() {
  if (channel_) return {};
  return Channel::open(NETLINK_NETFILTER, filter_reply_buffer).transform([this](Channel &&opened) {
    channel_ = std::move(opened);
  });
}

base::SystemResult<void> FilterSocket::request(Batch batch, const std::function<void(const Message &)> &visit) {
  if (auto opened = open(); !opened) return opened;
  // A transaction must be one datagram, however long it is.
  base::set_send_buffer(channel_->fd(), batch.bytes().size());
  return request_and_wait(*channel_, std::move(batch), visit);
}

}  // namespace sempervivum::netlink
