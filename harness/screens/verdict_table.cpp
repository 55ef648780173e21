#include "harness/screens/verdict_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "harness/gate/unsure.h"
#include "harness/model/noisy.h"
#include "harness/model/uncompared.h"
#include "harness/stats/contrast.h"
#include "harness/text/effect_text.h"
#include "harness/text/geometric_mean.h"
#include "harness/text/headline.h"
#include "harness/text/log_detection.h"
#include "harness/text/metric_direction.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_remark.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"
#include "harness/text/verdict_groups.h"

namespace screens {
namespace {

using namespace harness;

enum class Fold { needs_time, too_noisy, within_tolerance };

Direction direction_of_row(const Verdict& v) {
  const Shown word = shown_as(v);
  return word == Shown::slower || word == Shown::failed ? Direction::worse
         : word == Shown::faster                        ? Direction::better
                                                        : Direction::none;
}

// Returns the verdict of a line that sums up rows, as wide as the table's first column.
std::string padded_word(Shown word, std::size_t columns) {
  const std::string text = verdict_word(word);
  return text + std::string(std::max(columns, width(text)) - width(text), ' ') + "  ";
}

// Returns whether an unsure benchmark hints at a change. Without an interval, its estimate has to be a slowdown.
bool looks_changed(const Verdict& v) {
  if (v.lo && v.hi) return *v.lo > 0 || *v.hi < 0;
  return v.change.value_or(0) > stats::tolerance_on_scale(v.tolerance, v.series.kind, v.base_median.value_or(0));
}

// Folds measured benchmarks that show no change, or no result yet, because dozens of such rows would bury the others. A
// `same` benchmark with a remark keeps its row.
class FoldedRows {
 public:
  FoldedRows(const ComparisonResult& result, const std::vector<Verdict>& verdicts, bool explains)
      : lists_unsure_(explains || result.session.kind != SessionKind::gate ||
                      result.exits.front() == Exit::no_verdict) {
    for (const Verdict& v : verdicts) {
      if (const std::optional<Fold> fold = fold_of(v)) ++counts_[*fold];
    }
    std::erase_if(counts_, [&](const auto& entry) { return entry.second <= max_rows(entry.first); });
  }

  bool includes(const Verdict& v) const {
    const std::optional<Fold> fold = fold_of(v);
    return fold && counts_.contains(*fold);
  }

  std::string text(const char* noun, bool is_stored, std::size_t word_columns) const {
    std::string out;
    for (const auto& [fold, count] : counts_) {
      out += fmt::format("{}{}, {} ({} shows them)\n",
                         padded_word(fold == Fold::within_tolerance ? Shown::same : Shown::unsure, word_columns),
                         number_of(count, noun),
                         fold == Fold::needs_time  ? "which need more time"
                         : fold == Fold::too_noisy ? "too noisy for their tolerance"
                                                   : "within their tolerance",
                         is_stored ? "swarmperf report" : "--json");
    }
    return out;
  }

 private:
  // Logs get fewer `same` rows, because people read a log to find what went wrong.
  std::size_t max_rows(Fold fold) const {
    if (fold == Fold::within_tolerance) return is_output_a_log() ? 5 : 20;
    return lists_unsure_ ? 20 : 3;
  }

  std::optional<Fold> fold_of(const Verdict& v) const {
    if (!v.base_median || runs_unchanged_code(v)) return std::nullopt;
    if (shown_as(v) == Shown::same && v.note.empty()) return Fold::within_tolerance;
    if (shown_as(v) != Shown::unsure || looks_changed(v)) return std::nullopt;
    if (!lists_unsure_ && is_too_noisy(v)) return Fold::too_noisy;
    return gate::more_time_helps(v) ? std::optional(Fold::needs_time) : std::nullopt;
  }

  const bool lists_unsure_;  // Unsure benchmarks only matter if they're why there's no answer.
  std::map<Fold, std::size_t> counts_;
};

// Returns "= same  58 of 60 benchmarks run unchanged code". With `explains`, their names follow, one per line, because
// names may contain commas and spaces. A few are also named after a crash, to show that it didn't cost their verdicts.
std::string unchanged_text(const std::vector<Verdict>& verdicts, const char* noun, bool explains,
                           std::size_t word_columns) {
  const auto unchanged = std::ranges::count_if(verdicts, runs_unchanged_code);
  if (unchanged == 0) return "";
  std::string text = padded_word(Shown::same, word_columns);
  text += verdicts.size() == 1 ? "the benchmark runs unchanged code, so it wasn't measured\n"
                               : fmt::format("{} of {} run{} unchanged code\n", unchanged,
                                             number_of(verdicts.size(), noun), unchanged == 1 ? "s" : "");
  constexpr std::ptrdiff_t most_named = 3;
  const bool has_failure = std::ranges::any_of(verdicts, [](const Verdict& v) { return shown_as(v) == Shown::failed; });
  const bool names_them = explains || (has_failure && unchanged <= most_named);
  std::set<std::string> listed;  // A benchmark has a verdict for each platform.
  for (const Verdict& v : verdicts) {
    if (names_them && runs_unchanged_code(v) && listed.insert(v.series.benchmark).second)
      text += "    " + visible_name(v.series.benchmark) + "\n";
  }
  return text;
}

}  // namespace

std::string verdict_table(const ComparisonResult& result, const std::vector<Verdict>& worst_first, bool explains) {
  const std::vector<Verdict> verdicts = with_shown_notes(worst_first, explains, utf8_locale());
  const FoldedRows folded(result, verdicts, explains);
  std::vector<std::vector<std::string>> rows;
  std::string note_above;
  std::set<std::string> levels;
  std::vector<Verdict> listed = verdicts;
  std::erase_if(listed, [&](const Verdict& v) { return runs_unchanged_code(v) || folded.includes(v); });
  for (const VerdictGroup& group : grouped_rows(listed, !explains)) {
    const Verdict& v = *group.first;
    constexpr std::size_t min_abbreviated_columns = 20;
    const std::string range = family_range_text(group);
    const std::string note = range + (range.empty() || v.note.empty() ? "" : "; ") + v.note.text();
    const bool is_repeated = std::exchange(note_above, note) == note && width(note) >= min_abbreviated_columns;
    const std::string level = lower_confidence_text(v);
    if (!level.empty()) levels.insert(fmt::format("* {} pairs give {}\n", v.pairs, level));
    const RowValues values = row_values(v, "-");
    const Direction direction = direction_of_row(v);
    const std::string impl = v.series.impl == own_impl ? "" : " (" + v.series.impl + ")";
    const std::string word = is_repaired(v) ? repaired_row_word : verdict_word(shown_as(v));
    rows.push_back({coloured(in_words_of(v.series, word), direction), row_name(v.series) + impl + others_text(group),
                    v.series.lane, values.base.text(), values.head.text(),
                    v.change ? coloured(change_text(*v.change, v), direction) : "-",
                    (level.empty() ? "" : "*") + interval_text(v), pairs_text(v), is_repeated ? "as above" : note});
  }
  const std::vector<Column> columns = {{"verdict"},        {"benchmark"},         {"platform", false, true},
                                       {"base", true},     {"head", true},        {"change", true},
                                       {"interval", true}, {"pairs", true, true}, {""}};
  std::size_t word_columns = rows.empty() ? 0 : columns[0].title.size();
  for (const std::vector<std::string>& row : rows) word_columns = std::max(word_columns, width(row[0]));
  const char* const noun = has_several_results_per_benchmark(verdicts) ? "result" : "benchmark";
  std::string text = (rows.empty() ? "" : table(columns, rows)) +
                     folded.text(noun, result.session.id != 0, word_columns) +
                     unchanged_text(verdicts, noun, explains, word_columns);
  for (const std::string& level : levels) text += std::string(word_columns + 2, ' ') + level;
  if (const std::string mean = geometric_mean_text(verdicts); !mean.empty()) text += mean + "\n";
  return text.empty() ? "" : text + "\n";
}

}  // namespace screens
