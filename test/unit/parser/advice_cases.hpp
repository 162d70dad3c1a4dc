/// Reads the cases of test/data/advice, whose README has their format, and makes their files.
#pragma once

#include <expected>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>

#include "catch.hpp"
#include "fake_host.hpp"
#include "nodes.hpp"

namespace advice_cases {

using namespace sempervivum::parser;

struct Step {
  std::string verb;
  std::string text;
};

/// A line without indentation, and the indented lines below it.
struct Entry {
  Step head;
  std::string place;
  std::vector<Step> steps{};

  bool has(std::string_view verb) const { return std::ranges::find(steps, verb, &Step::verb) != steps.end(); }
  /// Returns the text of the first step with this verb, or an empty string.
  std::string text_of(std::string_view verb) const {
    const auto step = std::ranges::find(steps, verb, &Step::verb);
    return step == steps.end() ? std::string{} : step->text;
  }
};

inline std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (auto at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

inline std::string as_lines(const std::string &text) {
  return replaced(replaced(replaced(text, " ; ", "\n"), "<NBSP>", "\xc2\xa0"), "<NUL>", {"\0", 1});
}

inline Step step_of(const std::string &line) {
  const auto begin = line.find_first_not_of(' ');
  const auto end = std::min(line.find(' ', begin), line.size());
  return {line.substr(begin, end - begin), line.substr(std::min(line.find_first_not_of(' ', end), line.size()))};
}

inline std::vector<Entry> read_entries() {
  std::vector<Entry> entries;
  for (const auto &file : std::filesystem::directory_iterator{ADVICE_DATA}) {
    if (file.path().extension() != ".txt") continue;
    std::ifstream stream{file.path()};
    int number = 0;
    for (std::string line; std::getline(stream, line);) {
      ++number;
      if (line.empty() || line.starts_with('#')) continue;
      if (line.starts_with(' '))
        entries.back().steps.push_back(step_of(line));
      else
        entries.push_back({step_of(line), file.path().filename().string() + ':' + std::to_string(number)});
    }
  }
  return entries;
}

/// A file without findings. Each <NAME> is a place where a case may add lines.
inline const std::string sound_file = as_lines(
    "global_defs { ; enable_script_security ; <global> ; } ; <top> ; vrrp_script chk { ; script /x ; <script> ; } ; "
    "vrrp_instance VI_1 { ; interface eth0 ; virtual_router_id 51 ; priority 100 ; track_script { ; chk ; } ; "
    "virtual_ipaddress { ; 192.0.2.100/24 ; <vip> ; } ; <instance> ; } ; <end> ; ");
inline const std::string sound_service = as_lines(
    "virtual_server 192.0.2.100 80 { ; lb_algo rr ; lb_kind DR ; protocol TCP ; <service> ; "
    "real_server 192.0.2.8 80 { ; TCP_CHECK { ; <check> ; } ; <real> ; } ; } ; ");
inline const std::string second_instance = as_lines(
    "vrrp_instance VI_2 { ; interface eth0 ; virtual_router_id 52 ; priority 100 ; "
    "virtual_ipaddress { ; 192.0.2.101/24 ; } ; <second> ; } ; ");
inline const std::set<std::string> slots{"global", "top",     "script", "vip",  "instance",
                                         "end",    "service", "check",  "real", "second"};

using Files = std::vector<std::string>;

/// Applies "FROM => TO" to each file that the verb's number selects. FROM must occur.
inline void edit(Files &files, const Step &step, const std::smatch *help = nullptr) {
  const auto arrow = step.text.find(" =>");
  REQUIRE(arrow != std::string::npos);
  const auto from = as_lines(step.text.substr(0, arrow));
  const auto written = step.text.substr(std::min(arrow + 4, step.text.size()));
  const auto to = as_lines(help != nullptr ? help->format(written) : written);
  bool is_applied = false;
  for (std::size_t node = 0; node < files.size(); ++node) {
    const bool is_selected = std::isdigit(step.verb.back()) == 0 || step.verb.ends_with(std::to_string(node + 1));
    if (!is_selected || files[node].find(from) == std::string::npos) continue;
    files[node] = parse::changed(files[node], from, to);
    is_applied = true;
  }
  CAPTURE(from);
  REQUIRE(is_applied);
}

/// Returns the files of the case as their author meant them, before the steps `spoil`.
inline Files intended_files(const Entry &entry) {
  auto text = sound_file;
  if (entry.has("second")) text = replaced(text, "<end>", second_instance + "<end>");
  if (entry.has("service") || entry.has("check") || entry.has("real")) text += sound_service;
  for (const auto &step : entry.steps)
    if (slots.contains(step.verb) && !step.text.empty())
      text = replaced(text, '<' + step.verb + '>', as_lines(step.text) + "\n<" + step.verb + '>');
  for (const auto &slot : slots) text = replaced(text, '<' + slot + ">\n", "");
  Files files{text};
  if (entry.has("pair")) files.push_back(replaced(text, "priority 100", "priority 90"));
  return files;
}

/// Returns the bytes that are on the disk after a step `saved`.
inline std::string saved_as(const std::string &form, const std::string &text) {
  if (form == "with byte order mark") return "\xef\xbb\xbf" + text;
  if (form == "with carriage returns") return replaced(text, "\n", "\r");
  if (form == "as NUL bytes") return std::string(text.size(), '\0');
  REQUIRE(form == "as UTF-16");
  std::string wide = "\xff\xfe";
  for (const char character : text) wide += {character, '\0'};
  return wide;
}

/// The files of a case, of which one may be executable.
class CaseFiles final : public FileReader {
 public:
  CaseFiles(const std::string &text, std::string executable) : files_{text}, executable_{std::move(executable)} {}
  std::expected<std::string, FileFailure> read(const std::string &path) override {
    if (path == executable_) return std::unexpected(FileFailure{FileFailure::Kind::executable, 0});
    return files_.read(path);
  }
  KeyFile read_key(const std::string &path) override { return files_.read_key(path); }
  std::vector<std::string> glob(const std::string &pattern) override { return files_.glob(pattern); }

 private:
  parse::FakeFiles files_;
  std::string executable_;
};

/// As with --check, only a single file is checked against the host.
inline Loaded load_file(const std::string &text, const Entry &entry, const std::string &executable = {}) {
  const parse::FakeHost host;
  CaseFiles reader{text, executable};
  LoadOptions options;
  options.source.file = "main.conf";
  options.host = entry.has("pair") ? nullptr : &host;
  options.fast_failover = entry.head.text.starts_with("fast-failover-");
  return load(options, reader);
}

/// Returns the files with the case's mistake.
inline Files spoilt_files(const Entry &entry) {
  auto files = intended_files(entry);
  for (const auto &step : entry.steps)
    if (step.verb.starts_with("spoil")) edit(files, step);
  return files;
}

/// Returns the files after the steps `fix`. `help` is the match of the case's pattern.
inline Files fixed_files(const Entry &entry, const std::smatch &help) {
  auto files = spoilt_files(entry);
  for (const auto &step : entry.steps)
    if (step.verb.starts_with("fix")) edit(files, step, &help);
  return files;
}

}  // namespace advice_cases
