#include "netlink/own_tables.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"
#include "base/whole_file.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::netlink {
namespace {

constexpr std::string_view table_suffix = "_sempervivum";
/// A replacement is planned again this often if another program commits between the examination and our transaction.
constexpr int max_replacement_attempts = 3;

/// FNV-1a. Another release must compute the same value, which std::hash does not promise.
std::uint64_t daemon_hash(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char letter : text) hash = (hash ^ static_cast<unsigned char>(letter)) * 0x100000001b3;
  return hash;
}

/// The last column of /proc/net/netlink is the inode of the socket.
bool lists_socket(std::string_view sockets, std::uint64_t inode) {
  const auto ending = base::format(" {}", inode);
  return std::ranges::any_of(base::split(sockets, '\n'),
                             [&ending](std::string_view line) { return base::trimmed(line, " ").ends_with(ending); });
}

std::optional<FilterStamp> first_stamp(const FilterContents &contents) {
  const auto rule = std::ranges::find_if(contents.rules, [](const auto &one) { return one.stamp.has_value(); });
  return rule == contents.rules.end() ? std::nullopt : rule->stamp;
}

/// The kernel makes such a set for the values that a rule lists.
bool is_anonymous_set(std::string_view name) { return name.starts_with("__"); }

}  // namespace

bool is_table_name_for(std::string_view name, std::string_view configured) {
  if (!name.starts_with(configured)) return false;
  const auto suffix = name.substr(configured.size());
  if (suffix.empty() || suffix == table_suffix) return true;
  return suffix.starts_with(table_suffix) && base::parse_number<unsigned>(suffix.substr(table_suffix.size()));
}

OwnTables::OwnTables(boost::asio::io_context &io, base::Log log, TableLayout layout, Callbacks callbacks)
    : log_{log}, layout_{layout}, callbacks_{std::move(callbacks)}, watch_timer_{io} {}

// Containers that share the host's network have the same path in different directories.
void OwnTables::set_daemon(const std::string &runtime_file) {
  struct stat directory{};
  if (stat(runtime_file.substr(0, runtime_file.rfind('/') + 1).c_str(), &directory) != 0) directory = {};
  target_.stamp.daemon = daemon_hash(base::format("{} {} {}", directory.st_dev, directory.st_ino, runtime_file));
}

void OwnTables::adopt_stamped(const std::string &configured) {
  adopt(configured);
  needs_own_stamp_ = true;
}

base::SystemResult<void> OwnTables::open() {
  if (socket_.is_open()) return {};
  auto opened = callbacks_.in_namespace([this] { return socket_.open(); });
  if (opened) target_.stamp.socket = socket_.inode();
  // A kernel without nfnetlink has no tables, and refuses only a transaction that changes something.
  return !opened && opened.error().code == EPROTONOSUPPORT ? base::SystemResult<void>{} : opened;
}

// Which tables exist, and whose they are.

base::SystemResult<std::vector<OwnTables::Examined>> OwnTables::examine(const std::set<std::string> &configured) {
  FilterRuleset ruleset;
  if (auto listed = socket_.read_tables(ruleset); !listed) return std::unexpected(listed.error());
  std::vector<Examined> tables;
  for (const auto &key : ruleset | std::views::keys | std::ranges::to<std::vector>()) {
    if (std::ranges::none_of(configured, [&key](const auto &name) { return is_table_name_for(key.second, name); }))
      continue;
    const auto owner = read_layout(key, ruleset).and_then([&] { return owner_of(ruleset[key]); });
    if (!owner) return std::unexpected(owner.error());
    tables.push_back({key, std::move(ruleset[key]), *owner});
  }
  return tables;
}

/// Reads the names of the sets, and our chains with their rules. The host's chains may be many, and are not read.
base::SystemResult<void> OwnTables::read_layout(const FilterTableKey &key, FilterRuleset &ruleset) {
  auto done = socket_.read_sets(key, ruleset);
  for (const auto *chain : layout_.chains)
    if (done) done = socket_.read_chain(key, chain, ruleset);
  return done;
}

base::SystemResult<OwnTables::Owner> OwnTables::owner_of(const FilterContents &contents) {
  const auto sets = contents.sets | std::views::keys;
  const bool has_other_parts = contents.parts > contents.chains.size() + contents.sets.size();
  const auto stamp = first_stamp(contents);
  if (needs_own_stamp_ && (!stamp || stamp->daemon != target_.stamp.daemon)) return Owner::other_daemon;
  if (!stamp) {
    const bool has_layout = std::ranges::contains(contents.chains, std::string_view{layout_.chains.front()}) &&
                            std::ranges::any_of(sets, layout_.is_own_set);
    return has_layout && !has_other_parts ? Owner::us : Owner::host;
  }
  if (stamp->daemon != target_.stamp.daemon && stamp->socket != target_.stamp.socket) {
    const auto runs = is_running(*stamp);
    if (!runs) return std::unexpected(runs.error());
    if (*runs) return Owner::other_daemon;
  }
  // A daemon may use the name for tables of the other purpose.
  if (std::ranges::none_of(sets, layout_.is_own_set)) return Owner::host;
  const auto is_other_set = [this](std::string_view set) { return !layout_.is_own_set(set) && !is_anonymous_set(set); };
  return has_other_parts || std::ranges::any_of(sets, is_other_set) ? Owner::us_and_host : Owner::us;
}

/// Where /proc is hidden, only a process of another daemon counts as running.
base::SystemResult<bool> OwnTables::is_running(const FilterStamp &stamp) {
  bool runs = stamp.daemon != target_.stamp.daemon;
  const auto done = callbacks_.in_namespace([&] {
    return base::read_file("/proc/self/net/netlink").transform([&](const std::string &sockets) {
      runs = lists_socket(sockets, stamp.socket);
    });
  });
  if (failed_transiently(done)) return std::unexpected(done.error());
  return runs;
}

base::SystemResult<OwnTables::Found> OwnTables::find(const std::string &configured) {
  const auto tables = open().and_then([&] { return examine({configured}); });
  if (!tables) return std::unexpected(tables.error());
  Found found;
  for (const auto &table : *tables) {
    if (table.owner == Owner::other_daemon)
      found.of_other_daemons.insert(table.key.second);
    else if (table.owner != Owner::host)
      found.replaceable.insert(table.key.second);
  }
  return found;
}

// The replacement.

/// The present name stays if it can, so that two daemons do not swap their tables after a flush.
std::string OwnTables::free_name(const std::string &configured, std::span<const Examined> tables) const {
  const auto is_free = [tables](const std::string &name) {
    return std::ranges::none_of(tables,
                                [&](const auto &one) { return one.key.second == name && one.owner != Owner::us; });
  };
  if (is_table_name_for(target_.name, configured) && is_free(target_.name)) return target_.name;
  auto name = configured;
  for (unsigned number = 1; !is_free(name); ++number)
    name = base::format("{}{}{}", configured, table_suffix, number == 1 ? "" : std::to_string(number));
  return name;
}

base::SystemResult<void> OwnTables::replace(const std::optional<std::string> &configured) {
  stop_watch();
  if (auto opened = open(); !opened) return opened;
  for (int attempt = 0; attempt < max_replacement_attempts; ++attempt) {
    auto done = commit_replacement(configured);
    if (done || done.error().code != ERESTART) return done;
  }
  return std::unexpected(base::SystemError{EAGAIN, "commit beside another program that changes the ruleset"});
}

base::SystemResult<void> OwnTables::commit_replacement(const std::optional<std::string> &configured) {
  const auto before = socket_.generation();
  auto names = configured_names_;
  if (configured) names.insert(*configured);
  const auto tables = examine(names);
  if (!tables) return std::unexpected(tables.error());
  auto batch = begin_filter_transaction(before);
  for (const auto &[key, contents, owner] : *tables) {
    FilterTable table{batch, key.first, {key.second}};
    if (owner == Owner::us) table.remove();
    for (const auto &rule : contents.rules)
      if (owner == Owner::us_and_host && rule.stamp) table.remove_rule(rule.chain, rule.handle);
  }
  const auto removals = batch.size();
  const FilterTarget target{configured ? free_name(*configured, *tables) : "", target_.stamp};
  if (configured) callbacks_.write(batch, target);
  const bool has_tables = batch.size() > removals;
  auto done = socket_.commit(std::move(batch));
  if (failed_transiently(done)) configured_names_ = std::move(names);
  if (!done) return done;
  for (const auto &table : *tables)
    if (table.owner == Owner::us_and_host) remove_unused_parts(table);
  configured_names_.clear();
  needs_own_stamp_ = false;
  if (!has_tables) return {};
  if (before) generation_ = *before + 1;
  start_watch(*configured, target);
  return {};
}

/// Our chains and sets have no effect without our rules, so they stay if the host's rules use one of them.
void OwnTables::remove_unused_parts(const Examined &shared) {
  auto batch = begin_filter_transaction();
  FilterTable table{batch, shared.key.first, {shared.key.second}};
  for (const auto &chain : shared.contents.chains) {
    const auto is_of_host = [&chain](const auto &rule) { return rule.chain == chain && !rule.stamp; };
    if (std::ranges::none_of(shared.contents.rules, is_of_host)) table.remove_chain(chain);
  }
  for (const auto &set : shared.contents.sets | std::views::keys)
    if (layout_.is_own_set(set)) table.remove_set(set);
  if (const auto done = socket_.commit(std::move(batch)); !done)
    log_.info("Unused chains and sets stay in the nftables table {}: {}", shared.key.second, done.error().message());
}

base::SystemResult<void> OwnTables::change(const std::function<void(Batch &, const FilterTarget &)> &write) {
  if (!is_installed_) return {};
  auto batch = begin_filter_transaction();
  write(batch, target_);
  const bool counts = batch.size() > 1 && generation_ && generation_ == socket_.generation();
  auto done = socket_.commit(std::move(batch));
  if (done && counts) ++*generation_;
  return done;
}

// The watch.

void OwnTables::start_watch(const std::string &configured, const FilterTarget &target) {
  if (target.name != configured && target.name != target_.name)
    log_.warning("The nftables table {} belongs to the host or to another daemon: using {} instead", configured,
                 target.name);
  configured_names_.insert(configured);
  target_ = target;
  is_installed_ = true;
  watch();
}

base::SystemResult<OwnTables::Condition> OwnTables::compare() {
  const auto generation = socket_.generation();
  if (generation && generation == generation_) return Condition::intact;
  Batch requests;
  callbacks_.write(requests, target_);
  for (const auto &[key, wanted] : ruleset_of(requests))
    if (auto condition = compare(key, wanted); condition != Condition::intact) return condition;
  generation_ = generation;
  return Condition::intact;
}

base::SystemResult<OwnTables::Condition> OwnTables::compare(const FilterTableKey &key, const FilterContents &wanted) {
  FilterRuleset ruleset;
  auto done = socket_.read_table(key, ruleset).and_then([&] { return read_layout(key, ruleset); });
  if (!done) return std::unexpected(done.error());
  const auto &found = ruleset[key];
  if (const auto stamp = first_stamp(found); stamp && stamp->daemon == target_.stamp.daemon && stamp != target_.stamp)
    return is_running(*stamp).transform(
        [](bool runs) { return runs ? Condition::with_successor : Condition::changed; });
  const auto rules = std::ranges::count(found.rules, std::optional{target_.stamp}, &FilterContents::Rule::stamp);
  if (std::cmp_not_equal(rules, wanted.rules.size()) || found.flags != wanted.flags) return Condition::changed;
  for (const auto &[set, elements] : wanted.sets) {
    auto present = socket_.elements(key.first, key.second, set.c_str());
    if (!present) return std::unexpected(present.error());
    if (*present != elements) return Condition::changed;
  }
  return Condition::intact;
}

bool OwnTables::are_intact() { return is_installed_ && compare() == Condition::intact; }

// A comparison that fails for a shortage is repeated at the next interval.
void OwnTables::watch() {
  lifeline_.call_after(watch_timer_, watch_interval_, [this] {
    if (!is_installed_) return;
    if (compare() != Condition::changed) return watch();
    log_.warning("Another program has removed or changed the nftables table {}: restoring it", target_.name);
    callbacks_.restore();
  });
}

void OwnTables::stop_watch() {
  is_installed_ = false;
  generation_.reset();
  watch_timer_.cancel();
}

}  // namespace sempervivum::netlink
