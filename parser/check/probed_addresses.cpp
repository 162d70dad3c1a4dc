#include "parser/check/probed_addresses.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "parser/schema/command_secrets.hpp"

namespace sempervivum::parser {

namespace {

/// An unknown script may get an address only to see whether this node has it.
bool is_network_client(std::string_view word) {
  constexpr auto clients = std::to_array<std::string_view>(
      {"curl", "wget", "nc", "ncat", "netcat", "telnet", "ping", "ping6", "fping", "arping", "dig", "nslookup", "mysql",
       "mysqladmin", "psql", "pg_isready", "redis-cli", "check_http", "check_tcp"});
  return std::ranges::contains(clients, program_name(word));
}

/// Returns what follows the scheme of a URL, or the /dev/tcp/ of bash.
std::optional<std::string_view> after_scheme(std::string_view word) {
  for (const std::string_view scheme : {"://", "/dev/tcp/"})
    if (const auto at = word.find(scheme); at != word.npos) return word.substr(at + scheme.size());
  return std::nullopt;
}

/// Reads the address of `USER@HOST:PORT/PATH`, `[HOST]:PORT`, `--host=HOST` or `-hHOST`.
std::optional<base::IpAddress> host_address_in(std::string_view word) {
  word = word.substr(0, word.find_first_of("/]?>"));
  if (word.starts_with("-h")) word.remove_prefix(2);
  word = word.substr(word.find_last_of("@=[") + 1);
  const auto whole = base::IpAddress::parse(word);
  return whole ? whole : base::IpAddress::parse(word.substr(0, word.find(':')));
}

}  // namespace

std::vector<std::string_view> command_words(const Command &command) {
  std::vector<std::string_view> words;
  for (std::string_view rest : command.argv)
    while (!rest.empty()) {
      const auto end = std::min(rest.find_first_of(" \t'\";|&()"), rest.size());
      if (end > 0) words.push_back(rest.substr(0, end));
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
  return words;
}

std::vector<base::IpAddress> probed_addresses(const Command &command) {
  std::vector<base::IpAddress> addresses;
  bool has_client = false;
  for (const auto word : command_words(command)) {
    has_client = is_network_client(word) || (has_client && program_name(word) != "grep");
    const auto url = after_scheme(word);
    if (!url && !has_client) continue;
    if (const auto address = host_address_in(url.value_or(word))) addresses.push_back(*address);
  }
  return addresses;
}

}  // namespace sempervivum::parser
