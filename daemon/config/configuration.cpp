#include "daemon/config/configuration.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "base/format.hpp"
#include "base/shortage.hpp"
#include "base/text.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/config/lost_check.hpp"
#include "daemon/config/resolved_commands.hpp"
#include "daemon/host/system_view.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "parser/output/render.hpp"
#include "parser/reload_loss.hpp"

namespace sempervivum::daemon {
namespace {

/// Returns whether the finding is about a required file that could not be read.
bool is_unreadable(const parser::Finding &finding) {
  return finding.id == parser::FindingId::file_unreadable || finding.id == parser::FindingId::include_unreadable;
}

int exit_status_of(const parser::Diagnostics &diagnostics) {
  if (!diagnostics.fatal()) return exit_ok;
  return std::ranges::any_of(diagnostics.findings(), is_unreadable) ? exit_no_config : exit_config;
}

ConfigurationLine first_line(const Options &options, int exit_status) {
  if (exit_status == exit_no_config)
    return {base::Severity::error, base::format(messages::missing_file, options.config_file)};
  return {base::Severity::info, base::format(messages::configuration_file, options.config_file)};
}

void add_fatal_findings(const parser::Loaded &parsed, LoadedConfiguration &loaded) {
  constexpr std::size_t max_findings = 5;
  for (const auto &finding : parsed.diagnostics.findings()) {
    if (!finding.kind().fatal || loaded.fatal_findings.size() == max_findings) continue;
    loaded.fatal_findings.push_back(parser::render_line(finding, parsed.source));
    loaded.has_fatal_statement = loaded.has_fatal_statement || finding.span.is_set();
  }
  // A file with very many findings does not keep them all.
  if (!loaded.fatal_findings.empty()) return;
  loaded.fatal_findings.emplace_back("the configuration has too many errors to list");
  loaded.has_fatal_statement = true;
}

void add_lines(std::vector<ConfigurationLine> &lines, std::string_view text) {
  while (!text.empty()) lines.push_back({base::Severity::warning, std::string{base::take_field(text, '\n')}});
}

/// Returns the preprocessed text, with a comment that names the file before the lines of each file.
std::string consolidated(const parser::Source &source) {
  std::string text;
  auto file = parser::SourceFile::no_file;
  for (const auto &line : source.lines()) {
    if (line.hidden) continue;
    const auto pieces = source.pieces(line);
    const auto at = pieces.empty() ? file : pieces.front().position.file;
    if (at != file) text += base::format("# {}\n", source.files()[at].name);
    file = at;
    (text += line.text) += '\n';
  }
  return text;
}

std::string snapshot_of(std::string_view source, const ResolvedCommands &commands, const ResolvedNames &names,
                        const HostFiles &files) {
  return ByteWriter{}.put(source, commands.serialise(), names.serialise(), files.serialise()).take();
}

std::vector<std::string> error_messages_of(const parser::Diagnostics &diagnostics) {
  std::vector<std::string> texts;
  for (const auto &finding : diagnostics.findings())
    if (!finding.implied && finding.kind().severity == parser::Severity::error) texts.push_back(finding.message);
  return texts;
}

std::string describe_first_new_error(const std::vector<std::string> &before, const parser::Loaded &fresh) {
  std::multiset<std::string_view> known{before.begin(), before.end()};
  for (const auto &finding : fresh.diagnostics.findings()) {
    if (finding.implied || finding.kind().severity != parser::Severity::error) continue;
    if (known.extract(finding.message)) continue;
    if (!finding.span.is_set()) return std::string{finding.kind().name};
    return base::format("{} in line {}", finding.kind().name, fresh.source.outermost(finding.span).line);
  }
  return {};
}

/// The running configuration is parsed again from its snapshot, which is needed only for a file that has errors or
/// configures nothing.
void find_losses_in_text(const Configuration &running, const parser::Loaded &fresh, LoadedConfiguration &loaded) {
  const auto source = source_of(running);
  if (source.empty()) return;
  if (fresh.valid() && !parser::configures_nothing(fresh.config)) return;
  const auto before = parser::load_snapshot(source, {}, &running.files.keys);
  if (!fresh.valid()) loaded.loss = parser::find_reload_loss(before, fresh).value_or("");
  if (parser::has_become_empty(before, fresh)) loaded.silent_loss = "is empty";
}

/// The running configuration is judged with the routing names that it has, because the reload would read them anew.
void find_errors_on_host(const Configuration &running, LoadedConfiguration &loaded) {
  const auto fresh = check_source(source_of(*loaded.configuration));
  if (fresh.valid()) return;
  const auto before = error_messages_of(check_source(source_of(running), running.files.route_names).diagnostics);
  loaded.new_errors_on_host = count_new_errors(before, error_messages_of(fresh.diagnostics));
  if (loaded.first_new_error.empty()) loaded.first_new_error = describe_first_new_error(before, fresh);
}

std::vector<std::string> script_changes(const std::vector<UnusedScript> &before,
                                        const std::vector<UnusedScript> &after) {
  std::vector<std::string> lines;
  for (const auto &script : before)
    if (std::ranges::find(after, script.path, &UnusedScript::path) == after.end())
      lines.push_back(base::format("Script {} can be used now", script.path));
  for (const auto &script : after)
    if (std::ranges::find(before, script) == before.end())
      lines.push_back(base::format("Script {} is not used: {}", script.path, script.why));
  return lines;
}

/// Returns the name of a changed setting that needs a restart, or null.
const char *fixed_setting(const parser::ProcessSettings &before, const parser::ProcessSettings &after) {
  if (before.net_namespace != after.net_namespace) return "net_namespace";
  if (before.net_namespace_ipvs != after.net_namespace_ipvs) return "net_namespace_ipvs";
  return before.instance != after.instance ? "instance" : nullptr;
}

void run_reload_check(const Options &options, parser::FileReader &files, LoadedConfiguration &loaded) {
  const auto tested = check_file(options, CheckScope::config_test, files);
  auto result = parser::render_test(tested.diagnostics, tested.source);
  loaded.fails_test = result.exit_code != exit_ok;
  loaded.test_output = std::move(result.text);
}

bool matches_nothing(const parser::Finding &finding) {
  return finding.id == parser::FindingId::include_no_match || finding.id == parser::FindingId::quoted_include;
}

/// A source keeps only those include lines that have a finding.
std::ptrdiff_t count_failed_includes(const parser::Source &source) {
  return std::ranges::count_if(source.lines(), [](const parser::Source::Line &line) {
    return line.hidden && base::trimmed(line.text, " \t").starts_with("include");
  });
}

/// Returns the numbers of the files of `before` that have a statement of which `after` has fewer.
std::set<std::uint32_t> files_with_losses(const parser::Source &before, const parser::Source &after) {
  std::map<std::string_view, int> lost;
  for (const auto &line : before.lines()) ++lost[line.text];
  for (const auto &line : after.lines()) --lost[line.text];
  std::set<std::uint32_t> files;
  for (const auto &line : before.lines())
    if (!line.hidden && line.piece_count > 0 && lost[line.text] > 0)
      files.insert(before.pieces(line).front().position.file);
  return files;
}

/// Finds an included file that a reload would drop although it may still have its statements, and returns it with the
/// cause: "/etc/a.conf, which is executable". A file that is deleted or emptied does not count. Nor does one whose
/// include line is gone, or whose statements have moved. `running` is a snapshot of the source that runs.
///
/// The files are read again, because the finding for a denied directory names only the pattern of the include.
std::optional<std::string> find_lost_file(std::string_view running, const parser::Loaded &fresh,
                                          parser::FileReader &files) {
  const auto &findings = fresh.diagnostics.findings();
  const bool skips = std::ranges::contains(findings, parser::FindingId::include_skipped, &parser::Finding::id);
  const bool has_unmatched = std::ranges::any_of(findings, matches_nothing);
  const auto before = parser::Source::deserialise(skips || has_unmatched ? running : "");
  if (!before) return std::nullopt;
  const auto with_losses = files_with_losses(*before, fresh.source);
  // Each file that is deleted explains one include that has begun to fail.
  auto unexplained = count_failed_includes(fresh.source) - count_failed_includes(*before);
  std::optional<std::string> unread;
  for (std::uint32_t number = 1; number < before->files().size(); ++number) {
    const auto &name = before->files()[number].name;
    if (std::ranges::contains(fresh.source.files(), name, &parser::SourceFile::name)) continue;
    const auto text = files.read(name);
    if (!text && skips && text.error().is_read_error()) return name + ", which cannot be read";
    if (!text) --unexplained;
    if (!with_losses.contains(number)) continue;
    if (!text && skips && text.error().kind == parser::FileFailure::Kind::executable)
      return name + ", which is executable";
    if (text && !text->empty()) unread = name;
  }
  if (!unread || !has_unmatched || unexplained <= 0) return std::nullopt;
  return *unread + ", while a new include line matches nothing";
}

/// Looks up what the configuration needs on this host, and sets `loaded.configuration`.
void build_configuration(parser::Loaded parsed, const std::optional<ResolvedNames> &earlier,
                         LoadedConfiguration &loaded) {
  const ThisSystem system;
  ScriptSecurity security{system, parsed.config.global};
  auto survey = resolve_commands(parsed.config, security);
  auto names = resolve_local_names(parsed.config, security, earlier, survey.lines);
  for (auto &line : survey.lines) loaded.lines.push_back({base::Severity::warning, std::move(line)});
  if (parsed.config.global.files.config_save_dir) loaded.text = consolidated(parsed.source);
  HostFiles host_files{std::move(parsed.key_files), read_route_names(parsed.config)};
  auto snapshot = snapshot_of(parsed.source.serialise(), survey.resolved, names, host_files);
  loaded.configuration = std::make_shared<Configuration>(Configuration{std::move(parsed.config),
                                                                       std::move(survey.resolved),
                                                                       std::move(names),
                                                                       {},
                                                                       {},
                                                                       std::move(snapshot),
                                                                       error_messages_of(parsed.diagnostics)});
  loaded.configuration->unused_scripts = std::move(survey.unused);
  loaded.configuration->files = std::move(host_files);
  loaded.configuration->has_failed_test = loaded.fails_test;
  loaded.configuration->digest = digest_of(parsed.source);
}

/// Scripts and users are looked up by calls that report a shortage as "not found", so the host is probed before and
/// after.
template <class Load>
LoadedConfiguration unless_short(const Load &load) {
  LoadedConfiguration loaded;
  auto probe = base::probe_for_shortage();
  if (probe) {
    loaded = load();
    probe = base::probe_for_shortage();
  }
  return probe ? std::move(loaded) : LoadedConfiguration{.shortage = probe.error().message()};
}

LoadedConfiguration read_configuration(const Options &options, parser::DiskFiles &files,
                                       const std::optional<ResolvedNames> &earlier, const Configuration *running,
                                       ReloadRule rule) {
  const auto reading = source_options(options);
  auto parsed =
      parser::load({.source = reading, .net_namespace = options.net_namespace, .reads_key_files = true}, files);
  LoadedConfiguration loaded;
  loaded.exit_status = exit_status_of(parsed.diagnostics);
  loaded.lines.push_back(first_line(options, loaded.exit_status));
  add_lines(loaded.lines, parser::render_test(parsed.diagnostics, parsed.source).text);
  // A missing file would be reported twice: as the first line and as a finding.
  if (loaded.lines.size() > 1 && loaded.lines[1].text == loaded.lines[0].text)
    loaded.lines.erase(loaded.lines.begin() + 1);
  if (running != nullptr) loaded.first_new_error = describe_first_new_error(running->errors, parsed);
  if (parsed.config.global.files.reload_check_config ||
      (running != nullptr && running->config.global.files.reload_check_config))
    run_reload_check(options, files, loaded);
  if (loaded.exit_status != exit_ok) {
    add_fatal_findings(parsed, loaded);
    return loaded;
  }
  if (running != nullptr) find_losses_in_text(*running, parsed, loaded);
  if (const auto file = running != nullptr ? find_lost_file(source_of(*running), parsed, files) : std::nullopt)
    loaded.silent_loss = "would lose the statements of " + *file;
  build_configuration(std::move(parsed), earlier, loaded);
  loaded.configuration->random_seed = reading.built_ins.random_seed;
  if (running == nullptr || rule != ReloadRule::strict) return loaded;
  if (const auto lost = find_lost_check(*running, *loaded.configuration, options))
    loaded.silent_loss = "would lose " + *lost;
  return loaded;
}

}  // namespace

std::string_view source_of(const Configuration &configuration) {
  std::string_view source;
  return ByteReader{configuration.snapshot}.read(source) ? source : std::string_view{};
}

LoadedConfiguration load_configuration(const Options &options, const std::optional<ResolvedNames> &earlier,
                                       const Configuration *running, ReloadRule rule) {
  return unless_short([&] {
    parser::DiskFiles files;
    auto loaded = read_configuration(options, files, earlier, running, rule);
    if (files.shortage()) return LoadedConfiguration{.shortage = files.shortage()->message()};
    if (running != nullptr && rule == ReloadRule::strict && loaded.configuration) find_errors_on_host(*running, loaded);
    return loaded;
  });
}

LoadedConfiguration load_configuration(parser::Loaded parsed, const std::optional<ResolvedNames> &earlier) {
  return unless_short([&] {
    LoadedConfiguration loaded;
    build_configuration(std::move(parsed), earlier, loaded);
    return loaded;
  });
}

base::SystemResult<std::vector<std::string>> read_host_files_again(Configuration &configuration) {
  if (const auto probe = base::probe_for_shortage(); !probe) return std::unexpected(probe.error());
  const auto &config = configuration.config;
  const ThisSystem system;
  ScriptSecurity security{system, config.global};
  auto survey = resolve_commands(config, security);
  parser::DiskFiles files;
  // The key files may be a part of the edit that was undone.
  auto keys = configuration.undone_files ? configuration.files.keys : parser::read_key_files(config, files);
  HostFiles host_files{std::move(keys), read_route_names(config)};
  if (files.shortage()) return std::unexpected(*files.shortage());
  if (const auto probe = base::probe_for_shortage(); !probe) return std::unexpected(probe.error());
  auto lines = script_changes(configuration.unused_scripts, survey.unused);
  configuration.snapshot = snapshot_of(source_of(configuration), survey.resolved, configuration.names, host_files);
  configuration.commands = std::move(survey.resolved);
  configuration.unused_scripts = std::move(survey.unused);
  configuration.files = std::move(host_files);
  return lines;
}

std::uint32_t digest_of(const parser::Source &source) {
  std::uint32_t hash = 2166136261U;
  const auto add = [&hash](char byte) { hash = (hash ^ static_cast<unsigned char>(byte)) * 16777619U; };
  for (const auto &line : source.lines()) {
    bool in_word = false;
    bool is_empty = true;
    for (const char byte : line.text) {
      const bool is_blank = byte == ' ' || byte == '\t';
      if (!is_blank && !in_word) add(std::exchange(is_empty, false) ? '\n' : ' ');
      if (!is_blank) add(byte);
      in_word = !is_blank;
    }
  }
  return hash;
}

std::optional<bool> files_differ(const Options &options, const Configuration &running) {
  auto reading = source_options(options);
  reading.built_ins.random_seed = running.random_seed;
  parser::DiskFiles files;
  parser::Diagnostics ignored;
  const auto digest = digest_of(parser::read_source(reading, files, ignored));
  return files.shortage() ? std::nullopt : std::optional{digest != running.digest};
}

bool has_static_resources(const parser::Config &config) {
  return !config.static_addresses.empty() || !config.static_routes.empty() || !config.static_rules.empty();
}

bool needs_vrrp(const parser::Config &config, const Options &options) {
  return options.run_vrrp && (options.run_all || !config.instances.empty() || has_static_resources(config));
}

bool needs_checkers(const parser::Config &config, const Options &options) {
  return options.run_checkers && ((options.run_all && options.has_ipvs) || !config.virtual_servers.empty());
}

KnownSessions known_sessions(const Configuration &configuration, const Options &options) {
  if (options.run_bfd) return configuration.sessions;
  KnownSessions sessions;
  for (const auto &session : configuration.config.bfd_instances)
    sessions.emplace(session.name, base::BfdEvent::unwatched);
  return sessions;
}

std::expected<std::shared_ptr<Configuration>, std::string> from_snapshot(std::string snapshot) {
  std::string_view source;
  std::string_view commands;
  std::string_view names;
  std::string_view file_bytes;
  ByteReader in{snapshot};
  if (!in.read(source, commands, names, file_bytes)) return std::unexpected(std::string{"a damaged snapshot"});
  auto files = HostFiles::deserialise(file_bytes);
  if (!files) return std::unexpected(std::string{"a damaged list of files"});
  parser::LoadOptions options;
  options.known = true;
  auto loaded = parser::load_snapshot(source, options);
  if (!loaded.runnable()) return std::unexpected(std::string{"a snapshot that cannot be run"});
  auto resolved = ResolvedCommands::deserialise(commands);
  if (!resolved) return std::unexpected(std::move(resolved.error()));
  auto resolved_names = ResolvedNames::deserialise(names);
  if (!resolved_names) return std::unexpected(std::string{"a damaged list of names"});
  auto configuration = std::make_shared<Configuration>(Configuration{
      std::move(loaded.config), std::move(*resolved), std::move(*resolved_names), {}, {}, std::move(snapshot), {}});
  configuration->files = std::move(*files);
  return configuration;
}

std::size_t count_new_errors(std::vector<std::string> before, std::vector<std::string> after) {
  std::ranges::sort(before);
  std::ranges::sort(after);
  std::vector<std::string> fresh;
  std::ranges::set_difference(after, before, std::back_inserter(fresh));
  return fresh.size();
}

std::optional<ReloadRefusal> reason_to_refuse(const Configuration &running, const LoadedConfiguration &loaded,
                                              ReloadRule rule) {
  if (rule == ReloadRule::undo && loaded.configuration) return std::nullopt;
  const auto refusal = [](const std::string &cause, std::string_view rest) {
    return ReloadRefusal{base::format("{}{}{}", reload_refusal_prefix, cause, rest), cause};
  };
  const auto for_errors = [&](std::size_t count, std::string_view rest) {
    auto result = refusal(base::format("the new configuration has {} error{}", count, count == 1 ? "" : "s"),
                          base::format("; the running one stays{}", rest));
    if (!loaded.first_new_error.empty()) result.cause += base::format(" ({})", loaded.first_new_error);
    return result;
  };
  const auto count = loaded.configuration ? count_new_errors(running.errors, loaded.configuration->errors) : 1;
  // keepalived does not start with a file that has the keyword and fails -t. We do, so its faults must not block
  // reloads.
  if (const auto &log = running.config.global.files.reload_check_config;
      log && loaded.fails_test && (count > 0 || !running.has_failed_test))
    return refusal(std::string{messages::validation_failed},
                   base::format(messages::validation_log, log->empty() ? "/dev/null" : *log));
  if (loaded.exit_status != 0 || !loaded.configuration) return for_errors(1, "");
  if (count > 0 && !loaded.loss.empty()) return for_errors(count, ", because " + loaded.loss);
  if (const auto *fixed = fixed_setting(running.config.process, loaded.configuration->config.process))
    return refusal(base::format("{} can only be changed by a restart", fixed), "");
  if (rule == ReloadRule::tolerant) return std::nullopt;
  if (const auto all = std::max(count, loaded.new_errors_on_host); all > 0 && rule == ReloadRule::strict)
    return for_errors(all, ". With --force the wrong lines are skipped and the rest is applied");
  if (loaded.silent_loss.empty()) return std::nullopt;
  const auto *remedy =
      rule == ReloadRule::strict ? "With --force it is applied" : "'keepalivedctl reload --force' applies it";
  return refusal("the new configuration " + loaded.silent_loss, base::format("; the running one stays. {}", remedy));
}

}  // namespace sempervivum::daemon
