// Writes what the fuzzer of the configuration needs besides files: a dictionary with the keywords and choices of the
// schema, and a seed for each case in the tables of test/corpus.
//
//   write_config_inputs KEYWORD_CONTEXTS KEYWORDS COMPLAINT_CONTEXTS COMPLAINTS DICTIONARY SEED_DIRECTORY

#include <filesystem>

#include "base/format.hpp"
#include "parser/schema/schema.hpp"
#include "table_host.hpp"

namespace {

using namespace corpus;

/// A keyword comes with the line end or the blanks that keep it apart from the text into which it is inserted.
std::string dictionary() {
  std::set<std::string> entries;
  for (const auto *table : all_keyword_tables()) {
    for (const auto &row : table->rows) {
      for (const auto word : words_of(row.takes.choices)) entries.emplace(word);
      if (row.positional || row.fallback) continue;
      entries.insert(sempervivum::base::format("\\x0a{} {}", row.name, takes_block(row) ? "{\\x0a" : ""));
    }
    for (const auto &row : table->rows)
      if (row.shape == Shape::options || row.shape == Shape::items)
        for (const auto option : names_of(*row.inside)) entries.insert(sempervivum::base::format(" {} ", option));
  }
  std::string text;
  for (const auto &entry : entries) text += sempervivum::base::format("\"{}\"\n", entry);
  return text;
}

bool write_file(const std::filesystem::path &path, const std::string &text) {
  std::ofstream stream{path};
  return (stream << text).flush().good();
}

bool write_seeds(const std::filesystem::path &directory, const std::string &contexts_path,
                 const std::filesystem::path &table, decltype(&keyword_case) make_case) {
  const auto contexts = read_contexts(contexts_path);
  // A seed is named after its line in the table, which has a heading.
  std::size_t line = 1;
  for (const auto &row : read_table(table))
    if (!write_file(directory / sempervivum::base::format("{}-{}", table.stem().string(), ++line),
                    make_case(contexts, row)))
      return false;
  return line > 1;
}

}  // namespace

int main(int count, char **arguments) {
  if (count != 7) return 2;
  const std::filesystem::path seeds{arguments[6]};
  std::filesystem::remove_all(seeds);
  std::filesystem::create_directories(seeds);
  const bool written = write_seeds(seeds, arguments[1], arguments[2], keyword_case) &&
                       write_seeds(seeds, arguments[3], arguments[4], complaint_case) &&
                       write_file(arguments[5], dictionary());
  return written ? 0 : 1;
}
