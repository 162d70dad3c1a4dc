/// The kernel's packet filter (nf_tables): the tables, sets, chains and expressions that the daemon needs.
///
///     auto batch = begin_filter_transaction();
///     FilterTable table{batch, base::Family::ipv4, {"keepalived"}};
///     table.add();
///     ...
///     socket.commit(std::move(batch));
#pragma once

#include <linux/netfilter/nf_tables.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "netlink/channel.hpp"

namespace sempervivum::netlink {

/// A value as the kernel compares it: a string of bytes.
using FilterValue = std::string;

template <class T>
FilterValue filter_value(const T &value) {
  return {reinterpret_cast<const char *>(&value), sizeof value};
}

/// The type of a set's keys. The kernel only stores `id`; nft(8) prints the elements by it.
struct FilterType {
  std::uint32_t id;
  std::uint32_t length;
  bool host_order = false;
};

/// Keys and their values. The values are empty unless the set is a map.
using FilterElements = std::map<FilterValue, FilterValue>;

/// Tells who has written a rule. It is a record in the rule's user data, which other releases read too.
struct FilterStamp {
  /// nft(8) skips a record of this type.
  static constexpr std::uint8_t record_type = 0x70;

  /// It is the same for all processes of one daemon, also after a restart.
  std::uint64_t daemon = 0;
  /// The inode of the writer's FilterSocket, which exists for as long as the writer does.
  std::uint64_t socket = 0;

  bool operator==(const FilterStamp &) const = default;
};

/// The name of a table, and the stamp of its rules.
struct FilterTarget {
  std::string name;
  FilterStamp stamp{};
};

struct FilterContents;
using FilterTableKey = std::pair<base::Family, std::string>;
/// See filter_contents.hpp.
using FilterRuleset = std::map<FilterTableKey, FilterContents>;

/// Bytes of a packet, counted from the start of a header (NFT_PAYLOAD_*).
struct PacketField {
  std::uint32_t header;
  std::uint32_t offset;
  std::uint32_t length;
};

/// A rule at the end of a chain, as a sequence of expressions. It is complete when it is destroyed.
/// The conditions test NFT_REG_1; a key of two parts has its second part in NFT_REG_2.
class FilterRule {
 public:
  explicit FilterRule(Batch &batch) : batch_{batch}, expressions_{batch.nest(NFTA_RULE_EXPRESSIONS)} {}

  FilterRule &load(const PacketField &field, nft_registers target = NFT_REG_1);
  FilterRule &load(nft_meta_keys key, nft_registers target = NFT_REG_1);
  FilterRule &mask(const FilterValue &bits);
  FilterRule &equals(const FilterValue &value);
  FilterRule &in_set(const char *set);
  /// Sends a copy to the address in NFT_REG_1, through the interface that `map` has for NFT_REG_2.
  FilterRule &duplicate(const char *map);
  /// Gives the packet the firewall mark that `map` has for the key. The rule ends here if it has none.
  FilterRule &set_mark(const char *map);
  FilterRule &count();
  /// `code` is NF_DROP, NF_ACCEPT, NFT_RETURN, or NFT_GOTO with a chain.
  void verdict(std::int32_t code, const char *chain = nullptr);

 private:
  Batch &batch_;
  Batch::Nest expressions_;
};

/// Writes the requests for a table of one family into a batch.
class FilterTable {
 public:
  FilterTable(Batch &batch, base::Family family, FilterTarget target);

  void add();
  /// Removes the table with its contents. The transaction fails if the table does not exist.
  void remove();
  /// Adds a chain that is reached by NFT_GOTO.
  void add_chain(const char *chain);
  /// Adds a base chain. `hook` is NF_INET_LOCAL_IN or the like.
  void add_chain(const char *chain, std::uint32_t hook, std::int32_t priority);
  /// `flags` are NFT_SET_*. With NFT_SET_MAP the values have the type of the keys. A set that is to grow
  /// needs its `capacity`.
  void add_set(const char *set, FilterType type, const FilterElements &elements, std::uint32_t flags = 0,
               std::size_t capacity = 0);
  void add_map(const char *map, FilterType key, FilterType value, const FilterElements &elements);
  /// An element that the set has already is no error.
  void add_elements(const char *set, const FilterElements &elements);
  /// An element that the set lacks is no error.
  void remove_elements(const char *set, const FilterElements &elements);
  FilterRule add_rule(const char *chain);
  /// These fail the transaction if their subject is missing or in use.
  void remove_rule(const std::string &chain, const FilterValue &handle);
  void remove_chain(const std::string &chain);
  void remove_set(const std::string &set);

 private:
  void begin(nf_tables_msg_types type, std::uint16_t flags, std::uint16_t name_attribute);
  void begin_set(const char *set, FilterType key, FilterType value, std::uint32_t flags, std::size_t size);
  void put_elements(nf_tables_msg_types type, std::uint16_t flags, const char *set, const FilterElements &elements);

  Batch &batch_;
  base::Family family_;
  FilterTarget target_;
  std::uint32_t sets_ = 0;
};

/// With a `generation`, the transaction fails with ERESTART if the ruleset has another one. Linux 4.12 added that test.
Batch begin_filter_transaction(std::optional<std::uint32_t> generation = std::nullopt);

/// A socket to nf_tables. The kernel has carried out each request when the call returns.
///
/// It is opened at the first use and stays open, because closing it soon after a commit waits for an RCU grace period.
class FilterSocket {
 public:
  /// Opens the socket now, in the present network namespace.
  base::SystemResult<void> open();
  bool is_open() const { return channel_.has_value(); }
  /// Returns the inode of the open socket, as /proc/net/netlink lists it.
  std::uint64_t inode() const;
  /// Carries out all of the transaction or none of it.
  base::SystemResult<void> commit(Batch transaction);
  /// Returns a number that each commit in this network namespace increments, or nothing if the kernel has none.
  std::optional<std::uint32_t> generation();
  /// These add what they find to `ruleset`, and fail only with transient errors (transient.hpp). A kernel without
  /// nf_tables has no table. Tables and sets are read without their contents, and a chain is read with its rules.
  base::SystemResult<void> read_tables(FilterRuleset &ruleset);
  base::SystemResult<void> read_table(const FilterTableKey &table, FilterRuleset &ruleset);
  base::SystemResult<void> read_sets(const FilterTableKey &table, FilterRuleset &ruleset);
  base::SystemResult<void> read_chain(const FilterTableKey &table, const char *chain, FilterRuleset &ruleset);
  /// A set that does not exist has no elements.
  base::SystemResult<FilterElements> elements(base::Family family, const std::string &table, const char *set);

 private:
  base::SystemResult<void> read(Batch query, FilterRuleset &ruleset);
  base::SystemResult<void> request(Batch batch, const std::function<void(const Message &)> &visit);

  std::optional<Channel> channel_;
};

}  // namespace sempervivum::netlink
