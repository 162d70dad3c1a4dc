// Any bytes as a configuration: parsed, checked, rendered, snapshotted, compared with what another
// node reads, and dumped, which reads back as the same. A first line "%%% NAME" begins another file of that name, so
// that includes are reached.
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

namespace {

using namespace sempervivum::parser;

constexpr std::string_view separator = "\n%%% ";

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

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t *data, std::size_t size) {
  const std::string bytes{data, data + size};
  MemoryFiles files{split_files(bytes)};
  LoadOptions options;
  options.source.file = std::string{"main.conf"};
  options.source.built_ins.config_id = std::string{"id"};
  // An input that comes to the usual ones takes seconds here: hardly any other would be tried.
  options.source.limits = {.lines = 2000, .expansions = 500, .bytes = 64UL << 10U};
  const auto loaded = load(options, files);
  const auto text = render(loaded.diagnostics, loaded.source, {.colours = true});
  const auto verdict = render_test(loaded.diagnostics, loaded.source);
  const auto again = load_snapshot(loaded.source.serialise(), options);
  if (!(again.config == loaded.config)) std::abort();
  options.source.built_ins.config_id = std::string{"other"};
  const auto other = load(options, files);
  const auto comparison = compare_nodes(std::array{NodeFile{"id", &loaded}, NodeFile{"other", &other}});
  const auto differences = comparison ? render(comparison->diagnostics, comparison->source) : std::string{};
  options.source.built_ins.config_id = std::string{"id"};
  // A dump has more lines than what it was made of.
  options.source.limits = {};
  MemoryFiles dump{{{"main.conf", dump_text(loaded.config)}}};
  if (!(load(options, dump).config == loaded.config)) std::abort();
  return 0;
}
