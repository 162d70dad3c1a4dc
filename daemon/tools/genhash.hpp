/// genhash(1): prints the digest of a page, for the `digest` keyword of HTTP_GET.
///
/// The program acts as genhash when it is called by that name, or with --genhash (-T) as the first option. Options and
/// output are keepalived's. -v adds the response time.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/command_line.hpp"
#include "checkers/plan/plan.hpp"

namespace sempervivum::daemon {

bool is_genhash(std::span<char *const> argv);

struct GenhashOptions {
  checkers::HttpProbe probe;
  bool verbose = false;
};
struct ParsedGenhash {
  /// If it is empty, the caller prints `lines` and the usage, and exits with status 1.
  std::optional<GenhashOptions> options;
  std::vector<std::string> lines;
};
/// `argv` begins with the program's name. Pure.
ParsedGenhash parse_genhash(std::span<char *const> argv);

std::string genhash_usage(const std::string &program);

/// Every option, in the order of the usage.
std::span<const base::OptionSpec> genhash_table();

/// Returns the exit status: 1 for wrong usage or lost output, otherwise 0, even if the page could not be fetched (as
/// keepalived does).
int run_genhash(std::span<char *const> argv);

}  // namespace sempervivum::daemon
