/// Value types that only virtual servers and their checks use.
#pragma once

#include "parser/model/checker.hpp"
#include "parser/schema/values.hpp"

namespace sempervivum::parser {

/// ADDRESS [PORT]
bool read_value(Arguments &arguments, ReadContext &reading, Service &service);
/// ADDRESS [PORT], fwmark NUMBER or group NAME.
bool read_service(Arguments &arguments, ReadContext &reading, Service &service);
bool write_value(const Service &service, const Argument &argument, std::string &out);

/// ADDRESS[-LAST|-ADDRESS|/LENGTH] [PORT] or fwmark NUMBER [inet|inet6].
bool read_value(Arguments &arguments, ReadContext &reading, GroupEntry &entry);

/// Hexadecimal digits in any number of words. Unless the row is `exact`, x matches any digit.
bool read_value(Arguments &arguments, ReadContext &reading, BytePattern &pattern);
bool write_value(const BytePattern &pattern, const Argument &argument, std::string &out);

/// CODE and CODE-CODE words.
bool read_value(Arguments &arguments, ReadContext &reading, std::vector<StatusRange> &codes);
bool write_value(const std::vector<StatusRange> &codes, const Argument &argument, std::string &out);

}  // namespace sempervivum::parser
