/// Values of SNMP as plain data: object identifiers, cells, rows. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.hpp"
#include "base/script.hpp"

namespace sempervivum::daemon {

using Oid = std::vector<std::uint32_t>;

/// "1.3.6.1" as numbers.
Oid oid(std::string_view dotted);
/// One below the other.
Oid operator+(Oid left, const Oid &right);

enum class SnmpType : std::uint8_t { integer, gauge, counter32, counter64, ticks, octets, address, object };

/// What a getter says: a number, bytes, or that there is no such thing in this row.
using Cell = std::optional<std::variant<std::int64_t, std::string>>;

struct SnmpValue {
  SnmpType type = SnmpType::integer;
  std::variant<std::int64_t, std::string> value{};

  bool operator==(const SnmpValue &) const = default;
};

inline SnmpValue snmp_integer(std::int64_t value) { return {SnmpType::integer, value}; }

/// A part of the tree, in its order.
using SnmpRows = std::map<Oid, SnmpValue>;

// What MIBs say of things.

/// TruthValue, and what keepalived's MIB calls enabled and disabled.
constexpr std::int64_t truth(bool value) { return value ? 1 : 2; }
/// InetAddressType: ipv4(1), ipv6(2).
std::int64_t address_type(base::Family family);
/// InetAddress: 4 or 16 bytes.
std::string address_bytes(const base::IpAddress &address);
/// Null: there is none.
Cell command_words(const base::Command *command);
/// A number, bytes, or one of these: a truth, a family, an address; nothing of an optional value that is missing.
template <class Value>
Cell cell(Value value) {
  if constexpr (std::is_same_v<Value, Cell>)
    return value;
  else if constexpr (std::is_same_v<Value, bool>)
    return truth(value);
  else if constexpr (std::is_same_v<Value, base::Family>)
    return address_type(value);
  else if constexpr (std::is_same_v<Value, base::IpAddress>)
    return address_bytes(value);
  else if constexpr (std::is_convertible_v<Value, std::string_view>)
    return std::string{std::string_view{value}};
  else if constexpr (requires { value.has_value(); })
    return value ? cell(*value) : Cell{};
  else
    return static_cast<std::int64_t>(value);
}

/// The same, but nothing of 0 and of an empty text.
template <class Value>
Cell if_any(const Value &value) {
  return value == Value{} ? Cell{} : cell(value);
}

template <class Value>
Cell only_if(bool there, const Value &value) {
  return there ? cell(value) : Cell{};
}

/// A member of what may be missing.
template <class Whole, class Member>
Cell part(const std::optional<Whole> &whole, Member Whole::*member) {
  return whole ? cell((*whole).*member) : Cell{};
}

std::int64_t seconds(base::Duration duration);
std::int64_t microseconds(base::Duration duration);
std::int64_t centiseconds(base::Duration duration);

// Tables of a MIB as declarations: column, type, getter.

template <class Row>
struct Column {
  /// `getter` is a lambda; what it says of a row becomes a cell().
  template <class Getter>
    requires std::is_class_v<Getter>
  constexpr Column(std::uint32_t its_number, SnmpType its_type, Getter)
      : number{its_number}, type{its_type}, get{[](const Row &row) { return cell(Getter{}(row)); }} {}
  constexpr Column(std::uint32_t its_number, SnmpType its_type, Cell (*getter)(const Row &row))
      : number{its_number}, type{its_type}, get{getter} {}

  std::uint32_t number;
  SnmpType type;
  Cell (*get)(const Row &row);
};

/// Writes a row, which is at ENTRY.COLUMN.INDEX.
template <class Row, std::size_t Count>
void put_row(SnmpRows &rows, const Oid &entry, const std::array<Column<Row>, Count> &columns, const Oid &index,
             const Row &row) {
  for (const auto &column : columns)
    if (auto cell = column.get(row)) rows[entry + Oid{column.number} + index] = {column.type, std::move(*cell)};
}

/// A part of the tree, which fills itself from what there is to show.
template <class View>
struct SnmpTable {
  Oid root;
  void (*fill)(const View &view, const Oid &root, SnmpRows &rows);
};

}  // namespace sempervivum::daemon
