// Checks users, scripts, interfaces and routing names against the local host.

#include <algorithm>
#include <initializer_list>
#include <map>
#include <set>
#include <string>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/check/tracked.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/grammar/characters.hpp"
#include "parser/model/commands.hpp"
#include "parser/schema/command_secrets.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

using Verdict = ScriptFacts::Verdict;

/// `own_user` means that the command names its user. keepalived does not report an unknown one for notify scripts.
FindingId finding_for(Verdict verdict, CommandRole role, bool own_user) {
  const bool tracker = role == CommandRole::tracker;
  switch (verdict) {
    case Verdict::unsafe: return tracker ? FindingId::script_unsafe : FindingId::notify_unsafe;
    case Verdict::not_executable: return FindingId::script_not_executable;
    case Verdict::hidden: return tracker ? FindingId::hidden_script : FindingId::notify_not_found;
    case Verdict::unknown_user:
      if (role != CommandRole::notify || !own_user) return FindingId::unknown_user;
      break;
    case Verdict::not_found:
    case Verdict::fine: break;
  }
  return tracker ? FindingId::script_not_found : FindingId::notify_not_found;
}

std::string_view missing_program_advice(std::string_view program) {
  if (is_assignment(program)) return "no shell runs the command: write /usr/bin/env before the assignment";
  if (find_where(is_blank, program) != program.npos)
    return "the inner quotes make all words in them the name of one file: correct that name, or remove them";
  if (program.starts_with('/')) return "correct the path, or install the script where its user can reach it";
  return "use the full path, and quote the command together with its arguments";
}

std::string_view advice(Verdict verdict, const Command &command) {
  if (verdict == Verdict::unknown_user && command.run_as)
    return "the word after the command is its user: name an existing one, or move the word inside the quotes";
  switch (verdict) {
    case Verdict::not_found: return missing_program_advice(command.argv.front());
    case Verdict::not_executable: return "chmod +x, so that its user may run it";
    case Verdict::unsafe:
      return "the script and all its parent directories must be owned by root and not writable by others";
    case Verdict::unknown_user:
      return "name an existing user with `user` or `script_user`; one other than root may lack the rights that the "
             "script needs";
    case Verdict::hidden: return "run the check as root";
    case Verdict::fine: break;
  }
  return {};
}

class HostCheck {
 public:
  HostCheck(const Config &config, const SettingLocator &locator, const HostFacts &host, Diagnostics &diagnostics)
      : config_{config}, locator_{locator}, host_{host}, diagnostics_{diagnostics} {}

  void run() {
    users();
    settings();
    for_each_command(config_, [this](const Command &given, const Identity *run_as, CommandRole role) {
      command(given, run_as, role);
    });
    if (runnable_scripts_ > 0 && !config_.global.enable_script_security)
      diagnostics_
          .add(FindingId::script_security_off, first_script_,
               "scripts are configured, but enable_script_security is not set in global_defs", security_advice())
          .cautions = Cautions{.checks = has_check_};
  }

 private:
  /// Names the user that runs the scripts today. Under another one, a check may fail on all nodes.
  std::string security_advice() const {
    const std::string_view first =
        has_unsafe_script_ ? "make the unsafe scripts safe first, or they will not run; then " : "";
    if (config_.global.script_user) return base::format("{}add `enable_script_security` to global_defs", first);
    return base::format(
        "{}add `enable_script_security` and `script_user {}` to global_defs; that user runs the scripts today, and "
        "another one may lack the rights that they need",
        first, host_.user_exists(default_script_user) ? default_script_user : "root");
  }

  void users() {
    const auto &user = config_.global.script_user;
    if (!user) return;
    const bool good = host_.user_exists(user->user);
    if (good && (!user->group_name() || host_.group_exists(*user->group_name()))) return;
    unknown_user_ = true;
    diagnostics_.add(FindingId::unknown_user, config_.global.script_user_span,
                     base::format("script_user {}: there is no such {}", user->user, good ? "group" : "user"),
                     "name an existing one, or create it; scripts do not run here without it");
  }

  void settings() {
    const auto &global = config_.global;
    check_cpus("vrrp_cpu_affinity", global.vrrp_tuning);
    check_cpus("checker_cpu_affinity", global.checker_tuning);
    check_cpus("bfd_cpu_affinity", global.bfd_tuning);
  }

  void check_cpus(std::string_view keyword, const ProcessTuning &tuning) {
    const auto count = host_.cpu_count();
    for (const auto one : tuning.cpu_affinity)
      if (count > 0 && one >= count)
        add(FindingId::limited_value, keyword, base::format("there is no CPU {} on this host", one),
            base::format("CPUs are numbered from 0 to {}", count - 1));
  }

  void add(FindingId id, std::string_view keyword, std::string message, std::string help) {
    diagnostics_.add(id, locator_.anywhere("global_defs", keyword), std::move(message), std::move(help));
  }

  static bool is(const Command &given, const OptionalCommand &setting) { return setting && &*setting == &given; }

  bool is_start_or_stop(const Command &given) const {
    return is(given, config_.global.startup_script) || is(given, config_.global.shutdown_script);
  }

  bool is_of_sync_group(const Command &given) const {
    return std::ranges::any_of(config_.sync_groups, [&](const SyncGroup &group) {
      const auto &scripts = group.notify;
      return is(given, scripts.notify_master) || is(given, scripts.notify_backup) || is(given, scripts.notify_fault) ||
             is(given, scripts.notify_stop) || is(given, scripts.notify);
    });
  }

  /// The script of a FIFO runs only if there are instances or virtual servers that write to the FIFO, and those
  /// of sync groups only if there are instances.
  bool would_run(const Command &given) const {
    const auto &global = config_.global;
    if (config_.instances.empty() && is_of_sync_group(given)) return false;
    if (is(given, global.vrrp_notify_fifo.script)) return !config_.instances.empty();
    if (is(given, global.lvs_notify_fifo.script)) return !config_.virtual_servers.empty();
    return !is(given, global.notify_fifo.script) || !config_.instances.empty() || !config_.virtual_servers.empty();
  }

  void record_unusable(const Command &given, FindingId id) {
    if (would_run(given) && !untracked_.contains(&given)) diagnostics_.record_lack(id);
  }

  void interpreter(const Command &given, const InterpreterFacts &facts, CommandRole role) {
    const auto &name = given.argv.front();
    if (facts.kind == InterpreterFacts::Kind::unnamed)
      diagnostics_.add(FindingId::script_without_shebang, given.span,
                       base::format("script {} does not begin with #!, so /bin/sh runs it", name),
                       "make `#!/bin/sh` or `#!/bin/bash` its first line, with nothing before it");
    if (facts.obstacle.empty()) return;
    diagnostics_.add(FindingId::interpreter_not_found, given.span,
                     base::format("script {} cannot be run{}: {}", name,
                                  role == CommandRole::notify ? "" : ", and so has no result", facts.obstacle),
                     interpreter_advice(facts, name));
    record_unusable(given, FindingId::interpreter_not_found);
  }

  /// Reports a command that runs, but is known to fail or has never been tried by keepalived.
  void untried(const Command &given, const ScriptFacts &facts, CommandRole role) {
    const auto &disabled = facts.disabled_by_keepalived;
    const bool is_check = role != CommandRole::notify;
    if (facts.lacks_bash)
      diagnostics_.add(
          FindingId::redirection_needs_bash, given.span,
          base::format("/bin/sh runs this, and unlike bash it cannot connect, so it always fails{}",
                       disabled && is_check ? "; keepalived does not run it, so it never has a result" : ""),
          redirection_advice(given.argv));
    else if (disabled)
      diagnostics_.add(FindingId::script_disabled_by_keepalived, given.span,
                       base::format("{}; this daemon runs it{}", disabled->why,
                                    is_check ? ", and ignores its failures until it has passed once" : ""),
                       disabled->advice);
  }

  void command(const Command &given, const Identity *run_as, CommandRole role) {
    const auto *identity = run_as ? run_as : config_.global.script_user ? &*config_.global.script_user : nullptr;
    const auto facts = host_.script(given, identity, config_.global);
    const bool runs =
        facts.verdict == Verdict::fine || (facts.verdict == Verdict::unsafe && !config_.global.enable_script_security);
    if (runnable_scripts_ == 0) first_script_ = given.span;
    runnable_scripts_ +=
        (runs || facts.verdict == Verdict::not_executable) && would_run(given) && !is_redirection_command(given.argv);
    has_check_ = has_check_ || role != CommandRole::notify;
    has_unsafe_script_ = has_unsafe_script_ || facts.verdict == Verdict::unsafe;
    interpreter(given, facts.interpreter, role);
    untried(given, facts, role);
    if (facts.verdict == Verdict::fine) return;
    // The first word after an unquoted command is read as a user name.
    const bool swallowed = facts.verdict == Verdict::unknown_user && given.run_as && given.argv.size() == 1;
    const bool was_found = facts.verdict == Verdict::unsafe || facts.verdict == Verdict::not_executable;
    const auto *unusable = facts.verdict == Verdict::hidden ? "not checked" : "not used";
    const auto id = finding_for(facts.verdict, role, run_as != nullptr && !is_start_or_stop(given));
    if (!runs && facts.verdict != Verdict::hidden && !facts.runs_for_root) record_unusable(given, id);
    auto &finding = diagnostics_.add(
        id, given.span,
        base::format("script {} is {}: {}", was_found ? given.argv.front() : masked_program(given.argv.front()),
                     runs ? "not safe" : unusable, facts.reason),
        swallowed ? std::string{"the word after the command is read as a user name: put the command "
                                "and its arguments in quotes"}
                  : std::string{advice(facts.verdict, given)});
    if (has_shell_syntax_as_user(given) || has_shell_syntax_as_program(given)) finding.implied = true;
    // A missing user is reported once, however many scripts need it.
    if (facts.verdict == Verdict::unknown_user && !run_as) {
      finding.implied = finding.implied || unknown_user_;
      finding.cautions = check_caution;  // The default user is also that of the checks.
      unknown_user_ = true;
    }
  }

  const Config &config_;
  const SettingLocator &locator_;
  const HostFacts &host_;
  Diagnostics &diagnostics_;
  std::set<const Command *> untracked_ = untracked_commands(config_);
  /// The number of script files that would run. keepalived warns about script security only if there is one.
  unsigned runnable_scripts_ = 0;
  /// Whether enable_script_security would drop a script.
  bool has_unsafe_script_ = false;
  bool has_check_ = false;
  /// Whether the missing default script user has been reported.
  bool unknown_user_ = false;
  SourceSpan first_script_;
};

/// Returns whether the daemon may create an interface of this name. One without a configured name ends with the VRID.
bool may_be_own_link(const Config &config, const std::string &name) {
  return std::ranges::any_of(config.instances, [&](const VrrpInstance &instance) {
    if (!instance.use_vmac && !instance.use_ipvlan) return false;
    if (const auto &given = instance.use_vmac ? instance.use_vmac->name : instance.use_ipvlan->name)
      return *given == name;
    return instance.virtual_router_id && name.ends_with(base::format(".{}", instance.virtual_router_id->value()));
  });
}

class NetworkCheck {
 public:
  NetworkCheck(const Config &config, const SettingLocator &locator, const HostFacts &host, Diagnostics &diagnostics)
      : config_{config}, locator_{locator}, host_{host}, diagnostics_{diagnostics} {}

  void run() {
    for (const auto &delay : config_.interface_delays) polled(delay.interface, delay.span);
    for (const auto &linkbeat : config_.linkbeat_interfaces) polled(linkbeat.interface, linkbeat.span);
    // Instances' own interfaces come first, because the daemon does not start without them.
    for (const auto &one : config_.instances)
      if (one.interface) use(one.name, *one.interface, locator_.of(one.span, "interface"), Use::own);
    for (const auto &group : config_.garp_groups)
      for (const auto &name : group.interfaces) use("garp_group", name.name, name.span);
    for (const auto &group : config_.sync_groups)
      for (const auto &track : group.track_interface) use(group.name, track.name, track.span);
    for (const auto &address : config_.static_addresses) static_address(address);
    for (const auto &line : config_.static_routes) route("static_routes", line);
    for (const auto &line : config_.static_rules) rule("static_rules", line);
    for (const auto &one : config_.instances) instance(one);
    for (const auto &[name, missing] : missing_) report(name, missing);
  }

 private:
  enum class Use : std::uint8_t { own, address, other };

  /// A missing interface and its first use.
  struct Missing {
    std::string_view owner;
    SourceSpan span;
    Use use = Use::other;
    unsigned uses = 0;
  };

  bool known(const std::string &name) const { return host_.interface_exists(name); }

  void use(std::string_view owner, const std::string &name, SourceSpan span, Use use = Use::other) {
    if (config_.global.dynamic_interfaces != DynamicInterfaces::no) return;
    const auto found = missing_.find(name);
    if (found != missing_.end())
      ++found->second.uses;
    else if (!known(name))
      missing_.emplace(name, Missing{owner, span, use, 1});
  }

  void report(const std::string &name, const Missing &missing) {
    const auto times = missing.uses > 1 ? base::format(" (named {} times)", missing.uses) : std::string{};
    const bool own = missing.use == Use::own;
    // A missing interface may exist on the host that the file is for, but an alias is always an error.
    const auto primary = host_.primary_interface_name(name);
    diagnostics_
        .add(primary.empty() ? FindingId::unknown_interface : FindingId::interface_alias, missing.span,
             base::format("({}) there is no interface {}{}; {}", missing.owner, name, times,
                          own ? "the daemon will not start here" : "whatever needs it waits until it exists"),
             advice(name, primary, missing.use))
        .allows_start = !own;
    if (primary.empty() && (own || !may_be_own_link(config_, name)))
      diagnostics_.record_lack(FindingId::unknown_interface);
  }

  static std::string advice(const std::string &name, const std::string &primary, Use use) {
    if (primary.empty()) return value_advice(name, "name an existing one, or set dynamic_interfaces in global_defs");
    if (!name.contains(':')) return base::format("it is an alternative name of {0}; write `{0}`", primary);
    if (use == Use::address)
      return base::format("an alias is not an interface; did you mean `dev {} label {}`?", primary, name);
    return base::format("an alias is not an interface; write `{}{}`", use == Use::own ? "interface " : "", primary);
  }

  void optional(std::string_view owner, const std::optional<std::string> &name, SourceSpan span) {
    if (name) use(owner, *name, span);
  }

  /// Only an IPv4 address can have a label.
  static Use use_by(const VirtualAddress &address) {
    return address.prefix.address.family() == base::Family::ipv4 ? Use::address : Use::other;
  }

  void static_address(const StaticAddress &address) {
    if (address.dev) return use("static_ipaddress", *address.dev, address.span, use_by(address));
    const auto otherwise = config_.global.default_interface.value_or("eth0");
    if (!known(otherwise))
      diagnostics_
          .add(FindingId::no_such_interface, address.span,
               base::format("there is no interface {}, which this address is for", otherwise),
               "name its interface with `dev`, or all of them with default_interface in global_defs")
          .allows_start = true;
  }

  void polled(const std::string &name, SourceSpan span) {
    if (config_.global.dynamic_interfaces == DynamicInterfaces::no && !known(name))
      diagnostics_
          .add(FindingId::no_such_interface, span, base::format("there is no interface {}", name), "remove the line")
          .allows_start = true;
  }

  void instance(const VrrpInstance &instance) {
    for (const auto &track : instance.track_interface) use(instance.name, track.name, track.span);
    for (const auto *address : all_addresses(instance))
      if (address->dev) use(instance.name, *address->dev, address->span, use_by(*address));
    for (const auto &line : instance.virtual_routes) route(instance.name, line);
    for (const auto &line : instance.virtual_rules) rule(instance.name, line);
    if (instance.vrf) use(instance.name, *instance.vrf, locator_.of(instance.span, "vrf"));
  }

  void route(std::string_view owner, const Route &route) {
    optional(owner, route.dev, route.span);
    for (const auto &hop : route.nexthop) {
      optional(owner, hop.dev, route.span);
      realms(hop.realms, route.span);
      if (hop.encap) word(RoutingNameKind::dsfield, hop.encap->tos, route.span);
    }
    if (route.encap) word(RoutingNameKind::dsfield, route.encap->tos, route.span);
    word(RoutingNameKind::dsfield, route.tos, route.span);
    word(RoutingNameKind::table, route.table, route.span);
    word(RoutingNameKind::protocol, route.protocol, route.span);
    word(RoutingNameKind::scope, route.scope, route.span);
    realms(route.realms, route.span);
    if (route.vrf && !known(*route.vrf)) unknown(*route.vrf, "VRF", route.span);
  }

  void rule(std::string_view owner, const Rule &rule) {
    optional(owner, rule.iif, rule.span);
    optional(owner, rule.oif, rule.span);
    word(RoutingNameKind::dsfield, rule.tos, rule.span);
    word(RoutingNameKind::table, rule.table, rule.span);
    word(RoutingNameKind::group, rule.suppress_ifgroup, rule.span);
    word(RoutingNameKind::ip_protocol, rule.ipproto, rule.span);
    realms(rule.realms, rule.span);
    if (rule.table == "0") unknown(*rule.table, "routing table of rules", rule.span);
  }

  static std::string_view kind_name(RoutingNameKind kind) {
    switch (kind) {
      case RoutingNameKind::table: return "routing table";
      case RoutingNameKind::protocol: return "routing protocol";
      case RoutingNameKind::scope: return "scope";
      case RoutingNameKind::realm: return "realm";
      case RoutingNameKind::dsfield: return "type of service";
      case RoutingNameKind::group: return "group of interfaces";
      case RoutingNameKind::ip_protocol: break;
    }
    return "IP protocol";
  }

  /// A number must be in range, and a name must be defined on the host. The DS field is always hexadecimal.
  bool exists(RoutingNameKind kind, std::string_view text) const {
    const bool bare = base::is_always_hexadecimal(kind) && !text.starts_with("0x");
    const auto number = read_unsigned(bare ? base::format("0x{}", text) : std::string{text});
    if (number && *number <= largest(kind)) return true;
    // A name in rt_dsfield may consist of hexadecimal digits, so such text is looked up even if it is out of range.
    return (!number || bare) && host_.routing_name_exists(config_.global.files, kind, text);
  }

  static std::uint64_t largest(RoutingNameKind kind) {
    switch (kind) {
      case RoutingNameKind::table: return UINT32_MAX;
      case RoutingNameKind::group: return INT32_MAX;
      case RoutingNameKind::realm: return UINT16_MAX;
      case RoutingNameKind::protocol:
      case RoutingNameKind::scope:
      case RoutingNameKind::dsfield:
      case RoutingNameKind::ip_protocol: break;
    }
    return UINT8_MAX;
  }

  void unknown(std::string_view text, std::string_view kind, SourceSpan span) {
    diagnostics_.add(FindingId::unknown_name, span, base::format("there is no {} `{}`", kind, text));
  }

  void word(RoutingNameKind kind, std::optional<std::string_view> text, SourceSpan span) {
    if (!text || exists(kind, *text)) return;
    const auto error = host_.routing_names_error(config_.global.files, kind);
    diagnostics_.add(FindingId::unknown_name, span,
                     base::unknown_routing_name(base::format("{} `{}`", kind_name(kind), *text), error));
  }

  /// "[SOURCE/]REALM"
  void realms(const std::optional<std::string> &text, SourceSpan span) {
    if (!text) return;
    const auto slash = text->find('/');
    const std::string_view all{*text};
    const auto second = slash == std::string::npos ? all : all.substr(slash + 1);
    for (const auto one : {all.substr(0, slash), second}) word(RoutingNameKind::realm, one, span);
  }

  const Config &config_;
  const SettingLocator &locator_;
  const HostFacts &host_;
  Diagnostics &diagnostics_;
  std::map<std::string, Missing> missing_;
};

}  // namespace

std::string interpreter_advice(const InterpreterFacts &facts, std::string_view name) {
  if (facts.kind == InterpreterFacts::Kind::missing)
    return "install the interpreter, or correct the script's first line";
  return base::format("convert it with `dos2unix {}`", base::for_shell(name));
}

void check_host(const Config &config, const SettingLocator &locator, const HostFacts &host, Diagnostics &diagnostics) {
  HostCheck{config, locator, host, diagnostics}.run();
}

void check_host_network(const Config &config, const SettingLocator &locator, const HostFacts &host,
                        Diagnostics &diagnostics) {
  NetworkCheck{config, locator, host, diagnostics}.run();
}

}  // namespace sempervivum::parser
