#include "keyword_sections.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <vector>

#include "base/format.hpp"
#include "keyword_facts.hpp"
#include "parser/schema/schema.hpp"
#include "troff.hpp"

namespace sempervivum::manual {

namespace {

using namespace parser;

/// A block with more keywords gets its own section. Smaller blocks are described where they are used.
constexpr std::size_t max_inline_keywords = 10;

/// A subsection of global_defs, with the keywords whose names contain one of the `marks`.
struct Topic {
  std::string_view title;
  std::array<std::string_view, 8> marks;

  bool has(std::string_view name) const {
    return std::ranges::any_of(marks, [=](auto mark) { return !mark.empty() && name.contains(mark); });
  }
};
constexpr std::array topics{
    Topic{"Email", {"smtp", "email", "router_id"}},
    Topic{"Scripts and FIFOs", {"script", "fifo", "notif", "symlink"}},
    Topic{"Gratuitous ARP", {"garp", "gna"}},
    Topic{"Load balancing", {"lvs_", "checker_log"}},
    Topic{"Packet filter", {"nftables", "iptables", "ipsets"}},
    Topic{"Processes", {"process_name", "_priority", "no_swap", "affinity", "rlimit"}},
    Topic{"SNMP and D-Bus", {"snmp", "dbus", "traps"}},
    Topic{"Buffers", {"_bufs"}},
    Topic{"Files", {"_dir", "_file", "umask", "reload", "include_check", "json_", "data_use"}},
};

const Topic *topic_of(const Keyword &row) {
  const auto *found = std::ranges::find_if(topics, [&](const Topic &topic) { return topic.has(row.name); });
  return found == topics.end() ? nullptr : &*found;
}

std::string bold(std::string_view text) { return base::format("\\fB{}\\fR", troff(text)); }

std::string alias_text(const KeywordTable &place, const Keyword &row, std::string_view word, bool old) {
  std::string names;
  for (const auto name : aliases(place, row, old))
    names += base::format("{} {}", names.empty() ? word : ",", bold(name));
  return names.empty() ? names : names + ".\n";
}

std::string default_text(const Keyword &row) {
  const auto text = default_value(row);
  return base::format("Default: {}{}\n", troff(text), text.ends_with('.') ? "" : ".");
}

/// Returns the text after a keyword's help: its default, aliases, deprecation and release.
std::string remarks(const KeywordTable &place, const Keyword &row) {
  std::string text;
  if (!row.otherwise.empty()) text += default_text(row);
  text += alias_text(place, row, "Also", false) + alias_text(place, row, "Formerly", true);
  if (is_deprecated(row)) text += "Deprecated.\n";
  if (is_own(row)) text += "keepalived has no such keyword.\n";
  if (const auto since = release_text(place, row); !since.empty()) text += since + "\n";
  return text;
}

class Sections {
 public:
  std::string run() {
    const auto blocks = ordered_blocks();
    out_ += ".SH BLOCKS\nThese are all top-level blocks. Each has a section below.\n";
    for (const auto *row : blocks) put(".TP\n.B {}\n{}\n", troff(row->name), troff(row->help));
    for (const auto *row : blocks) chapter(*row);
    out_ += ".SH \"OUTSIDE ANY BLOCK\"\n";
    Rows rows;
    for (const auto &row : root_table.rows)
      if (!is_block(row) || !row.needless.empty()) rows.push_back(&row);
    entries(root_table, rows);
    return std::move(out_);
  }

 private:
  template <class... Args>
  void put(base::FormatString<Args...> format, Args &&...args) {
    out_ += base::format(format, std::forward<Args>(args)...);
  }

  void chapter(const Keyword &row) {
    put(".SH {}\n{}\n{}", troff(row.name), troff(row.help), remarks(root_table, row));
    labels_.emplace(row.inside, bold(row.name));
    body(*row.inside);
    while (!waiting_.empty()) {
      const auto &place = *waiting_.front();
      waiting_.pop_front();
      put(".SS {}\n", troff(title(place)));
      body(place);
    }
  }

  /// Prints the keywords of a block, and refers to an earlier block for those that both have.
  void body(const KeywordTable &place) {
    if (are_lines(place)) put("Each line:\n.IR {} .\n", troff_argument(synopsis(place).substr(1)));
    const auto *model = model_of(place, printed_);
    printed_.push_back(&place);
    if (model != nullptr) refer(place, *model);
    const auto rows = own_rows(place, model);
    if (place.path == "global_defs")
      by_topic(place, rows);
    else
      entries(place, rows);
  }

  void refer(const KeywordTable &place, const KeywordTable &model) {
    std::string missing;
    for (const auto name : missing_names(place, model))
      missing += base::format("{}{}", missing.empty() ? "" : ", ", bold(name));
    put("{} the same {} as {}", are_lines(place) ? "A line takes" : "This block takes",
        are_lines(place) ? "options" : "keywords", labels_.at(&model));
    if (!missing.empty()) put(", except {}", missing);
    out_ += own_rows(place, &model).empty() ? ".\n" : ", and:\n";
  }

  void by_topic(const KeywordTable &place, const Rows &rows) {
    const auto part = [&](const Topic *topic) {
      Rows chosen;
      std::ranges::copy_if(rows, std::back_inserter(chosen),
                           [=](const Keyword *row) { return topic_of(*row) == topic && row->needless.empty(); });
      entries(place, chosen);
    };
    part(nullptr);
    for (const auto &topic : topics) {
      put(".SS {}\n", topic.title);
      part(&topic);
    }
    out_ += ".SS \"Keywords without effect\"\n";
    needless(rows);
  }

  void entries(const KeywordTable &place, const Rows &rows) {
    const auto before = waiting_.size();
    for (const auto *row : rows)
      if (row->needless.empty() && !is_alias(*row)) entry(place, *row);
    needless(rows);
    // The smallest block comes first, because the others refer to it.
    std::stable_sort(waiting_.begin() + static_cast<std::ptrdiff_t>(before), waiting_.end(),
                     [](const KeywordTable *a, const KeywordTable *b) { return a->rows.size() < b->rows.size(); });
  }

  void entry(const KeywordTable &place, const Keyword &row) {
    if (row.fallback && row.inside != nullptr) return entries(*row.inside, own_rows(*row.inside, nullptr));
    if (is_named(row))
      put(".TP\n.BR {} {}\n", troff(row.name), troff_argument(argument_text(row)));
    else
      put(".TP\n.I {}\n", troff(positional_heading(row)));
    put("{}\n{}", troff(row.help), remarks(place, row));
    if (row.inside != nullptr) inside(place, row);
  }

  /// Prints the content of a block or line inline, or a reference to its section.
  void inside(const KeywordTable &place, const Keyword &row) {
    const auto &target = *row.inside;
    if (const auto known = labels_.find(&target); known != labels_.end()) return put("See {}.\n", known->second);
    if (own_rows(target, model_of(target, printed_)).size() > max_inline_keywords) {
      waiting_.push_back(&target);
      labels_.emplace(&target, bold(title(target)));
      return put("See {} below.\n", bold(title(target)));
    }
    labels_.emplace(&target, base::format("{} of {}", bold(row.name), bold(title(place))));
    out_ += ".RS\n";
    body(target);
    out_ += ".RE\n";
  }

  /// Prints the keywords that have no effect, grouped by reason.
  void needless(const Rows &rows) {
    std::vector<std::pair<std::string_view, std::string>> reasons;
    for (const auto *row : rows) {
      if (row->needless.empty()) continue;
      const auto found = std::ranges::find(reasons, row->needless, &std::pair<std::string_view, std::string>::first);
      if (found == reasons.end())
        reasons.emplace_back(row->needless, bold(row->name));
      else
        found->second += ", " + bold(row->name);
    }
    for (const auto &[reason, names] : reasons) put(".TP\n{}\nAccepted but has no effect: {}.\n", names, troff(reason));
  }

  std::string out_;
  std::vector<const KeywordTable *> printed_;
  /// The blocks whose sections are still to be printed in this chapter.
  std::deque<const KeywordTable *> waiting_;
  /// The label by which the text refers to each block.
  std::map<const KeywordTable *, std::string> labels_;
};

}  // namespace

std::string keyword_sections() { return Sections{}.run(); }

}  // namespace sempervivum::manual
