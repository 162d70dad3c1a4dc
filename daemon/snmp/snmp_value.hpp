/// SNMP values as plain data: object identifiers, cells and rows. Pure.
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

/// Parses an OID such as "1.3.6.1".
Oid oid(std::string_view dotted);
/// Appends `right` to `left`.
Oid operator+(Oid left, const Oid &right);

enum class SnmpType : std::uint8_t { integer, gauge, counter32, counter64, ticks, octets, address, object };

/// The value of a column in one row: a number, an octet string, or nothing if the row lacks this column.
using Cell = std::optional<std::variant<std::int64_t, std::string>>;

struct SnmpValue {
  SnmpType type = SnmpType::integer;
  std::variant<std::int64_t, std::string> value{};

  bool operator==(const SnmpValue &) const = default;
};

inline SnmpValue snmp_integer(std::int64_t value) { return {SnmpType::integer, value}; }

/// The objects of a subtree, in OID order.
using SnmpRows = std::map<Oid, SnmpValue>;

// Conversions to MIB values.

/// TruthValue: true(1), false(2). KEEPALIVED-MIB uses the same numbers for enabled and disabled.
constexpr std::int64_t truth_value(bool value) { return value ? 1 : 2; }
/// InetAddressType: ipv4(1), ipv6(2).
std::int64_t address_type(base::Family family);
/// InetAddress: 4 or 16 bytes.
std::string address_bytes(const base::IpAddress &address);
/// Returns the command line as the dumps print it, or an empty cell for a null pointer.
Cell command_cell(const base::Command *command);
/// Converts a number, string, bool, address family or address to a cell. An empty optional gives an empty cell.
template <class Value>
Cell cell(Value value) {
  if constexpr (std::is_same_v<Value, Cell>)
    return value;
  else if constexpr (std::is_same_v<Value, bool>)
    return truth_value(value);
  else if constexpr (std::is_same_v<Value, base::Family>)
    return address_type(value);
  else if constexpr (std::is_same_v<Value, base::IpAddress>)
    return address_bytes(value);
  else if constexpr (std::is_convertible_v<Value, std::string_view>)
    return std::string{std::move(value)};
  else if constexpr (requires { value.has_value(); })
    return value ? cell(*value) : Cell{};
  else
    return static_cast<std::int64_t>(value);
}

/// Like cell(), but 0 and an empty string give an empty cell.
template <class Value>
Cell if_any(const Value &value) {
  return value == Value{} ? Cell{} : cell(value);
}

template <class Value>
Cell only_if(bool there, const Value &value) {
  return there ? cell(value) : Cell{};
}

/// Converts a member of an optional struct. The cell is empty if the struct is absent.
template <class Whole, class Member>
Cell part(const std::optional<Whole> &whole, Member Whole::*member) {
  return whole ? cell((*whole).*member) : Cell{};
}

std::int64_t seconds(base::Duration duration);
std::int64_t microseconds(base::Duration duration);
std::int64_t centiseconds(base::Duration duration);

// A MIB table is declared as a list of columns, each with its number, type and getter.

template <class Row>
struct Column {
  /// The getter is a lambda without captures. cell() converts its result.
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

/// Writes the cells of a row to the OIDs ENTRY.COLUMN.INDEX.
template <class Row, std::size_t Count>
void put_row(SnmpRows &rows, const Oid &entry, const std::array<Column<Row>, Count> &columns, const Oid &index,
             const Row &row) {
  for (const auto &column : columns)
    if (auto cell = column.get(row)) rows[entry + Oid{column.number} + index] = {column.type, std::move(*cell)};
}

/// A subtree, and the function that fills it from a view of the process.
template <class View>
struct SnmpTable {
  Oid root;
  void (*fill)(const View &view, const Oid &root, SnmpRows &rows);
};

}  // namespace sempervivum::daemon
