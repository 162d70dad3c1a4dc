// Any bytes as a configuration: it is parsed, checked and its findings are rendered. A line "%%% NAME" begins another
// file of that name, so that includes are reached.
//
// Three more properties each need another parse: its snapshot and its dump read back as the same, and it can be
// compared with what another node reads. A search tests them for only a sample of the inputs.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "parser/cluster/cluster.hpp"
#include "parser/load.hpp"
#include "parser/output/dump.hpp"
#include "parser/output/render.hpp"
#include "parser/output/render_machine.hpp"
#include "parser/reload_loss.hpp"
#include "sample.hpp"
#include "table_host.hpp"

namespace {

using namespace sempervivum::parser;
using sempervivum::fuzz::is_in_sample;

constexpr std::string_view separator = "\n%%% ";

void expect(bool held) {
  if (!held) std::abort();
}

std::map<std::string, std::string> split_files(std::string_view bytes) {
  std::map<std::string, std::string> files;
  std::string name{"main.conf"};
  for (;;) {
    const auto end = std::min(bytes.find(separator), bytes.size());
    files.emplace(name, bytes.substr(0, end));
    if (end == bytes.size()) return files;
    bytes.remove_prefix(end + separator.size());
    const auto line = std::min(bytes.find('\n'), bytes.size());
    name = bytes.substr(0, line);
    bytes.remove_prefix(std::min(line + 1, bytes.size()));
  }
}

LoadOptions options_of_node() {
  static const corpus::TableHost host{"eth0,eth1,tun0,nomcast0", true};
  LoadOptions options;
  options.source.file = std::string{"main.conf"};
  options.source.built_ins.config_id = std::string{"id"};
  // An input that comes to the usual limits takes seconds here: hardly any other would be tried.
  options.source.limits = {.lines = 2000, .expansions = 500, .bytes = 64UL << 10U};
  options.host = &host;
  options.fast_failover = true;
  options.reads_key_files = true;
  return options;
}

void check_other_outputs(const Loaded &loaded) {
  render_json(loaded.diagnostics, loaded.source);
  render_sarif(loaded.diagnostics, loaded.source, "1");
  for (const auto &finding : loaded.diagnostics.findings()) render_line(finding, loaded.source);
  dump_json(loaded.config);
  dump_text(loaded.config, [](std::string_view) { return std::string{"..."}; });
}

void check_round_trips(const Loaded &loaded) {
  auto options = options_of_node();
  options.known = true;
  expect(load_snapshot(loaded.source.serialise(), options).config == loaded.config);
  // A dump has more lines than what it was made of.
  options.source.limits = {};
  MemoryFiles dump{{{"main.conf", dump_text(loaded.config)}}};
  expect(load(options, dump).config == loaded.config);
}

/// The other node reads other.conf if there is one. Its configuration also stands for that of a reload.
void check_beside_other_node(const Loaded &loaded, MemoryFiles &files) {
  auto options = options_of_node();
  options.source.built_ins.config_id = std::string{"other"};
  if (files.read("other.conf")) options.source.file = std::string{"other.conf"};
  options.host = nullptr;
  const auto other = load(options, files);
  if (const auto comparison = compare_nodes(std::array{NodeFile{"id", &loaded}, NodeFile{"other", &other}}))
    render(comparison->diagnostics, comparison->source);
  find_reload_loss(loaded, other);
  has_become_empty(loaded, other);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t *data, std::size_t size) {
  const std::string_view bytes{reinterpret_cast<const char *>(data), size};
  MemoryFiles files{split_files(bytes)};
  const auto loaded = load(options_of_node(), files);
  render(loaded.diagnostics, loaded.source, {.colours = true});
  if (!is_in_sample(bytes)) return 0;
  render_test(loaded.diagnostics, loaded.source);
  // Most of this output is the same for every input, such as the rules of SARIF.
  if (is_in_sample(bytes, 16)) check_other_outputs(loaded);
  check_round_trips(loaded);
  check_beside_other_node(loaded, files);
  return 0;
}
