#include "parser/load.hpp"

#include <algorithm>
#include <filesystem>

#include "parser/check/corrections.hpp"
#include "parser/model/defaults.hpp"
#include "parser/schema/build.hpp"
#include "parser/schema/secret_mask.hpp"
#include "parser/schema/tree.hpp"

namespace sempervivum::parser {

namespace {

struct ParsedSource {
  Loaded loaded;
  Tree tree;
};

ParsedSource parse_source(Source source, Diagnostics diagnostics, const LoadOptions &options) {
  Loaded loaded{{}, std::move(diagnostics), std::move(source)};
  auto tree = build_tree(loaded.source, root_table, loaded.diagnostics);
  loaded.config = build_config(loaded.source, tree, loaded.diagnostics, options.testing);
  locate_key_files(loaded.config, loaded.source);
  return {std::move(loaded), std::move(tree)};
}

/// The daemon never destroys a file of its configuration.
void spare_source_files(Config &config, const Source &source) {
  const auto normal = [](const std::string &name) { return std::filesystem::path{name}.lexically_normal(); };
  for (auto &tracked : config.track_files) {
    if (!tracked.file || !tracked.init_file || !tracked.init_file->overwrite) continue;
    const auto is_tracked = [&](const SourceFile &file) { return normal(file.name) == normal(*tracked.file); };
    tracked.init_file->overwrite = std::ranges::none_of(source.files(), is_tracked);
  }
}

Loaded check_and_complete(ParsedSource parsed, const LoadOptions &options, std::optional<KeyFiles> key_files) {
  auto loaded = std::move(parsed.loaded);
  const auto &namespace_name = options.net_namespace ? options.net_namespace : loaded.config.process.net_namespace;
  if (!options.known) {
    check_config(loaded.config, loaded.source, options.host, namespace_name, loaded.diagnostics);
    // The daemon has to read a key file itself, but a check of the host may be run by any user.
    if (key_files && options.host != nullptr)
      std::erase_if(*key_files, [](const auto &one) { return one.second.needs_root; });
    check_keys(loaded.config, key_files ? &*key_files : nullptr, loaded.diagnostics);
  }
  if (key_files) loaded.key_files = std::move(*key_files);
  if (options.fast_failover) check_fast_failover(loaded.config, SettingLocator{loaded.source}, loaded.diagnostics);
  if (options.replaced) check_switch(*options.replaced, loaded.config, loaded.source, options.host, loaded.diagnostics);
  derive_cautions(loaded.config, loaded.source, parsed.tree, loaded.diagnostics);
  spare_source_files(loaded.config, loaded.source);
  resolve_defaults(loaded.config);
  loaded.diagnostics.sort();
  mask_secrets(loaded.source, loaded.diagnostics);
  return loaded;
}

}  // namespace

Loaded load(const LoadOptions &options, FileReader &files) {
  Diagnostics diagnostics;
  auto source = read_source(options.source, files, diagnostics);
  auto parsed = parse_source(std::move(source), std::move(diagnostics), options);
  auto key_files = options.reads_key_files ? std::optional{read_key_files(parsed.loaded.config, files)} : std::nullopt;
  return check_and_complete(std::move(parsed), options, std::move(key_files));
}

Loaded load_snapshot(std::string_view bytes, const LoadOptions &options, const KeyFiles *key_files) {
  auto source = Source::deserialise(bytes);
  Diagnostics diagnostics;
  if (source)
    return check_and_complete(parse_source(std::move(*source), std::move(diagnostics), options), options,
                              key_files != nullptr ? std::optional{*key_files} : std::nullopt);
  diagnostics.add(FindingId::file_unreadable, {}, source.error());
  return {{}, std::move(diagnostics), {}};
}

std::string config_id_of(std::string_view node_name) { return std::string{node_name.substr(0, node_name.find('.'))}; }

}  // namespace sempervivum::parser
