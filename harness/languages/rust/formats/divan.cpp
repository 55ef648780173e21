// Imports the tree that the Rust crate divan prints, with a line for each benchmark. The median is the process's only
// value. A benchmark's name is its path in the tree, as in "benches::parse::1000".
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <regex>
#include <sstream>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/means.h"
#include "harness/formats/repeated_names.h"
#include "harness/formats/skipped_records.h"
#include "harness/formats/unreadable_rows.h"
#include "harness/process/errors/terminal_text.h"

namespace harness::divan_format {
namespace {

constexpr const char* lane = "native";
constexpr std::string_view divan_column_separator = "│";
constexpr std::size_t divan_column_count = 6;  // fastest, slowest, median, mean, samples, iters
constexpr std::size_t median = 2, mean = 3, iters = 5;
constexpr std::size_t max_divan_row_bytes = 12'000;  // bytes; std::regex recurses over every character

// Splits a line into cells; the first one contains the tree's branches and the name. A name may contain the separator,
// so the line is split from the right.
std::vector<std::string> cells_of(std::string line) {
  std::vector<std::string> cells;
  while (cells.size() + 1 < divan_column_count) {
    const std::size_t at = line.rfind(divan_column_separator);
    if (at == std::string::npos) return {};
    cells.insert(cells.begin(), line.substr(at + divan_column_separator.size()));
    line.resize(at);
  }
  cells.insert(cells.begin(), line);
  return cells;
}

// Parses a cell such as "12.5 µs" into base units.
Sample time_of(const std::string& name, const std::vector<std::string>& cells, std::size_t column_index) {
  const std::string &cell = cells[column_index], error_prefix = fmt::format("'{}': ", name.substr(0, 60));
  const std::string error_message =
      fmt::format("{}the {} is not a time: {}", error_prefix, column_index == mean ? "mean" : "median", cell);
  char* end = nullptr;
  const double value = std::strtod(cell.c_str(), &end);
  std::string unit = end;
  std::erase(unit, ' ');
  if (end == cell.c_str() || unit.empty()) throw BadFormat(error_message);
  // foreign_unit() reads "m" as metres, which may be right for other formats, and "d" and "h" are rare, so these units
  // are converted here.
  const double seconds_per_unit = unit == "m" ? 60 : unit == "h" ? 3600 : unit == "d" ? 86400 : 1;
  const ForeignUnit time_unit = foreign_unit(seconds_per_unit > 1 ? "s" : unit);
  if (time_unit.kind != MetricKind::time) throw BadFormat(error_message);
  return foreign_sample(foreign_series(name, "time", time_unit, lane), {value * seconds_per_unit}, time_unit,
                        error_prefix, std::max<std::int64_t>(1, std::strtoll(cells[iters].c_str(), nullptr, 10)));
}

class Tree {
 public:
  Launch launch = foreign_launch(0, lane);
  RepeatedNames names = {};
  std::vector<std::string> unreadable = {};
  std::size_t wanted_column = median;

  // Throws BadFormat, beginning with `where`, if the line is a benchmark's row whose time can't be read.
  void parse_line(const std::string& error_prefix, std::string line) {
    static const std::regex heading("^(.*[^ ]) +fastest +│ slowest +│ median ");
    static const std::regex leaf("^(.*[^ ]) {2,}[0-9.]+ [^ ]+ *$");
    std::smatch found;
    const bool is_within_limit = line.size() <= max_divan_row_bytes;
    if (is_within_limit && line.find("│ slowest ") != std::string::npos && std::regex_search(line, found, heading)) {
      path_ = {found[1]};
      return;
    }
    std::size_t depth = 1;
    for (; is_within_limit && (line.starts_with("│  ") || line.starts_with("   ")); ++depth)
      line.erase(0, line.starts_with("   ") ? 3 : 5);
    // Other lines have the throughput and allocations of the row above, or were printed by the benchmarks.
    if (path_.empty() || (!line.starts_with("├─ ") && !line.starts_with("╰─ "))) return;
    line.erase(0, 7);
    const std::vector<std::string> cells = cells_of(line);
    const bool is_leaf = is_within_limit && !cells.empty() && std::regex_match(cells[0], found, leaf);
    const bool is_group = !cells.empty() && cells[median].find_first_not_of(' ') == std::string::npos;
    path_.resize(std::min(depth, path_.size()));
    path_.push_back(is_leaf    ? found[1].str()
                    : is_group ? cells[0].substr(0, cells[0].find_last_not_of(' ') + 1)
                               : line.substr(0, line.find("  ")));
    const std::string path = fmt::format("{}", fmt::join(path_, "::"));
    if (!is_leaf && is_group) return;  // a module, or a benchmark that is ignored
    const std::string unique_name = names.next(path);
    if (!is_leaf) {
      unreadable.push_back(unique_name);
      throw BadFormat(
          fmt::format("{}'{}': the row is cut off, or other output is in it", error_prefix, path.substr(0, 60)));
    }
    launch.samples.push_back(time_of(unique_name, cells, wanted_column));
    launch.benchmarks.push_back(unique_name);
  }

 private:
  std::vector<std::string> path_;
};

SkippedRecords parse_lines(const std::string& text, Tree& tree) {
  SkippedRecords skipped;
  std::istringstream lines(final_text(text));
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    const std::string error_prefix = fmt::format("line {}: ", ++number);
    skipped.attempt(error_prefix, [&] { tree.parse_line(error_prefix, line); });
  }
  return skipped;
}

std::vector<Record> read_column(const Input& input, std::size_t column_index) {
  Record record = import_record(input.path, "unknown machine (divan)");
  Tree tree;
  tree.wanted_column = column_index;
  const SkippedRecords skipped = parse_lines(input.text, tree);
  const bool has_samples = !tree.launch.samples.empty();
  record.findings = std::move(tree.names.findings);
  skipped.tell(record, has_samples);
  if (has_samples) record.launches.push_back(std::move(tree.launch));
  return only(std::move(record));
}

IMPORT({"divan", "the table that divan prints",
        [](const Input& in) {
          const std::string head = final_text(std::string_view(in.text).substr(0, 4096));
          return head.find(" fastest ") != std::string::npos && head.find("│ slowest ") != std::string::npos;
        },
        [](const Input& in) { return read_column(in, median); }});

}  // namespace
}  // namespace harness::divan_format

std::vector<harness::Record> harness::read_divan_means(const Input& input) {
  return divan_format::read_column(input, divan_format::mean);
}

std::vector<std::string> harness::unreadable_divan_rows(const std::string& output) {
  divan_format::Tree tree;
  divan_format::parse_lines(output, tree);
  return tree.unreadable;
}
