#include "harness/cli/trend_screen.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "harness/git/commits.h"
#include "harness/model/platforms.h"
#include "harness/stats/summary.h"
#include "harness/text/command_line.h"
#include "harness/text/metric_direction.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"
#include "harness/trend/anchored_changes.h"
#include "harness/trend/changed_functions.h"

namespace cli {
namespace {

using namespace harness;
using trend::Block;
using trend::CurrentChange;

constexpr std::size_t max_block_entries = 5;    // per block
constexpr std::size_t max_searched_blocks = 3;  // the number of blocks whose changed functions are looked up in git
constexpr std::size_t chart_columns = 16, max_trend_name_width = 44;
constexpr double min_chart_range = 0.1;  // a chart's smallest range, relative to its lowest value

std::string padded(const std::string& text, std::size_t columns, bool align_right = false) {
  const std::string space(columns > width(text) ? columns - width(text) : 0, ' ');
  return align_right ? space + text : text + space;
}

struct Row {
  std::string name, change, levels, sparkline, note;
  Direction direction;
};

Row row_of(const CurrentChange& entry, const TrendScreen& screen, bool has_lanes) {
  const Series& series = entry.history->stored.series;
  const std::string& reference = entry.history->reference;
  const double base = reference.empty() ? entry.before.value_or(0) : 0;
  const auto format_change = [&](double size) { return trend::size_text(size, series, base); };
  Row row;
  row.direction = !direction_of(series) ? Direction::none : entry.size > 0 ? Direction::worse : Direction::better;
  row.name = visible(name_with_metric(series) + (has_lanes ? " " + series.lane : ""));
  row.change = format_change(entry.size);
  if (entry.before && entry.after) {
    RowValues levels = trend::level_values(*entry.before, *entry.after, entry.size, *entry.history, utf8_locale());
    const auto as_factor = [&](double value) { return Quantity{fmt::format("{:.4g}", value), " x " + reference}; };
    if (!reference.empty()) levels = {as_factor(*entry.before), as_factor(*entry.after)};
    row.levels = joined(levels.base, screen.utf8 ? " → " : " -> ", levels.head);
  }
  row.sparkline = chart(entry.history->values, chart_columns, screen.utf8);
  if (format_change(entry.was) != row.change) row.note = fmt::format("was {}", format_change(entry.was));
  if (const auto cause = trend::cause_of(entry); cause && !cause->function.empty()) {
    row.note += fmt::format("{}{} {}", row.note.empty() ? "" : "; ", share_text(*cause),
                            visible(cause->function + ", " + location_text(*cause)));
  }
  return row;
}

class BlockLayout {
 public:
  BlockLayout(const trend::ScanResult& scan, const TrendScreen& screen, std::span<const Block> blocks)
      : screen_(screen) {
    std::set<std::string> lanes;
    for (const SeriesHistory& h : scan.histories) lanes.insert(h.stored.series.lane);
    for (const Block& block : blocks) {
      std::vector<Row> rows;
      const std::size_t shown = screen.all ? block.entries.size() : std::min(max_block_entries, block.entries.size());
      rows.reserve(shown);
      for (std::size_t i = 0; i < shown; ++i) rows.push_back(row_of(block.entries[i], screen, lanes.size() > 1));
      for (const Row& row : rows) {
        change_width_ = std::max(change_width_, width(row.change));
        levels_width_ = std::max(levels_width_, width(row.levels));
        name_width_ = std::max(name_width_, std::min(width(row.name), max_trend_name_width));
      }
      rows_.push_back(std::move(rows));
    }
    // The columns are sign, change, name, levels and chart. If space is short, the chart is dropped first. A long name
    // gets its own line.
    const std::size_t other_columns_width = 4 + change_width_ + 2 + 2 + levels_width_;
    has_chart_ = other_columns_width + 12 + 2 + chart_columns <= screen.room;
    const std::size_t remaining_width =
        screen.room - std::min(screen.room, other_columns_width + (has_chart_ ? 2 + chart_columns : 0));
    name_width_ = std::min(name_width_, std::max<std::size_t>(remaining_width, 12));
  }

  std::string text(std::span<const Block> blocks) const {
    std::string out;
    for (std::size_t i = 0; i < blocks.size(); ++i)
      out += "\n" + block_heading(blocks[i], i < max_searched_blocks) + block_rows(blocks[i], rows_[i]);
    return out;
  }

 private:
  std::string block_heading(const Block& block, bool shows_changed_functions) const {
    const trend::BlockName name = trend::name_of(block, screen_.commits);
    std::string out;
    const std::string title =
        name.commit.subject.empty() ? name.title : fmt::format("{} \"{}\"", short_commit(name.commit.id), name.title);
    for (const std::string& line : wrapped(visible(title), screen_.room)) out += line + "\n";
    std::string subtitle = name.commit.author.empty() ? "" : visible(name.commit.author) + ", ";
    const std::string age = trend::age_text(screen_.now_ns - block.since_ns);
    subtitle += fmt::format("{}{} ({})", block.is_drift ? "since " : "", trend::day_text(block.since_ns),
                            age == "today" ? age : age + " ago");
    if (!block.is_drift && !block.commit_after.empty() && block.commit_before != block.commit_after)
      subtitle += fmt::format(", {}..{}", short_commit(block.commit_before), short_commit(block.commit_after));
    for (const std::string& line : wrapped(subtitle, screen_.room - 2)) out += "  " + line + "\n";
    if (block.is_accepted) {
      for (const std::string& line : wrapped(visible(trend::acceptance_text(block)), screen_.room - 2))
        out += "  " + line + "\n";
    }
    if (shows_changed_functions && !name.commit.id.empty()) {
      const std::string edited =
          trend::edited_text(trend::edited_functions(screen_.commits.project, block.commit_before, block.commit_after,
                                                     block.entries[0].history->stored.series.benchmark));
      for (const std::string& line : wrapped(visible(edited), screen_.room - 2)) out += "  " + line + "\n";
    }
    return out;
  }

  std::string block_rows(const Block& block, const std::vector<Row>& rows) const {
    std::string out;
    const std::string indent(4 + change_width_ + 2, ' ');
    for (const Row& row : rows) {
      const char* sign = row.direction == Direction::none    ? "  "
                         : row.direction == Direction::worse ? (screen_.utf8 ? "▲ " : "^ ")
                                                             : (screen_.utf8 ? "▼ " : "v ");
      std::string line = "  " + coloured(sign + padded(row.change, change_width_, true), row.direction) + "  ";
      line += padded(row.name, name_width_);
      if (width(row.name) > name_width_) line += "\n" + indent + std::string(name_width_, ' ');
      line += "  " + padded(row.levels, levels_width_);
      if (has_chart_) line += "  " + row.sparkline;
      out += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
      if (!row.note.empty()) out += indent + row.note + "\n";
    }
    if (rows.size() < block.entries.size())
      out += fmt::format("  and {} more: swarmperf trend --all\n", block.entries.size() - rows.size());
    return out;
  }

  const TrendScreen& screen_;
  std::vector<std::vector<Row>> rows_;
  std::size_t change_width_ = 0, levels_width_ = 0, name_width_ = 0;
  bool has_chart_ = true;
};

// Returns whether bisect and profile can measure the series.
bool can_be_remeasured(const Series& series) {
  return (series.primary || series.mode == Mode::insn) && series.impl == own_impl;
}

// Suggests `bisect` if several commits could be responsible, and otherwise `profile`.
std::string next_step(const Block& block, const std::string& project) {
  const auto found = std::find_if(block.entries.begin(), block.entries.end(), [](const CurrentChange& s) {
    return s.regression != 0 && can_be_remeasured(s.history->stored.series);
  });
  if (found == block.entries.end() || block.is_drift) return "";
  const Series& series = found->history->stored.series;
  if (can_be_bisected(series, block.commit_before, block.commit_after, project))
    return fmt::format("Find the commit:  swarmperf bisect --regression {}", found->regression);
  if (const auto cause = trend::cause_of(*found); cause && !cause->function.empty()) return "";
  const bool is_single_commit = commits_between(project, block.commit_before, block.commit_after, 1).size() == 1;
  if (!is_single_commit || !is_native_platform(series.lane) || series.mode != Mode::time) return "";
  return "Find the function:  " + command_line("swarmperf profile", {series.benchmark},
                                               command_line({"--base", short_commit(block.commit_before), "--head",
                                                             short_commit(block.commit_after)}));
}

}  // namespace

std::string chart(std::span<const double> values, std::size_t columns, bool utf8) {
  static constexpr std::array<std::string_view, 8> blocks = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  static constexpr std::string_view ascii_blocks = "_.-=+*%#";
  std::vector<double> heights, bucket;
  const std::size_t n = values.size(), bucket_count = std::min(columns, n);
  for (std::size_t c = 0; c < bucket_count; ++c) {
    bucket.clear();
    for (std::size_t i = c * n / bucket_count; i < (c + 1) * n / bucket_count; ++i) {
      if (std::isfinite(values[i])) bucket.push_back(values[i]);
    }
    if (!bucket.empty()) heights.push_back(stats::median(bucket));
  }
  if (heights.empty()) return "";
  const auto [lowest, highest] = std::minmax_element(heights.begin(), heights.end());
  const double low = *lowest, range = std::max(*highest - low, min_chart_range * std::abs(low));
  std::string out;
  for (const double height : heights) {
    const std::size_t at = range > 0 ? std::size_t(std::lround(7 * (height - low) / range)) : 0;
    out += utf8 ? std::string(blocks[at]) : std::string(1, ascii_blocks[at]);
  }
  return out;
}

bool can_be_bisected(const Series& series, const std::string& before, const std::string& after,
                     const std::string& project) {
  return can_be_remeasured(series) && commits_between(project, before, after, 2).size() > 1;
}

std::string trend_summary_text(const trend::ScanResult& scan, const TrendScreen& screen) {
  const trend::HistoryResult result = trend::history_result(scan);
  const std::vector<Block>& slower = result.slower;
  std::string out = coloured(trend::headline(scan, result), slower.empty() ? Direction::none : Direction::worse) + "\n";
  std::string reasons;
  for (const std::string& sentence : trend::grounds(scan, result)) reasons += (reasons.empty() ? "" : " ") + sentence;
  for (const std::string& line : wrapped(reasons, screen.room)) out += line + "\n";
  std::vector<Block> all = slower;
  for (const std::vector<Block>* more : {&result.accepted, &result.faster, &result.changed})
    all.insert(all.end(), more->begin(), more->end());
  out += BlockLayout(scan, screen, all).text(all);
  for (const Block& block : slower) {
    const std::string step = next_step(block, screen.commits.project);
    if (step.empty()) continue;
    out += "\n" + step + "\n";
    break;
  }
  return out;
}

}  // namespace cli
