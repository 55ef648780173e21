// Launches as CSV, one value a row: what anybody can write by hand to have samples of their own stored or judged, and
// what is exported.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <optional>
#include <set>

#include "harness/formats/convert.h"
#include "harness/formats/csv_table.h"
#include "harness/formats/decimals.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/formats/launch_rows.h"
#include "harness/model/notices.h"
#include "harness/stats/summary.h"
#include "harness/support/lower_case.h"

namespace harness::csv_format {
namespace {

const std::vector<std::string> needed = {"benchmark", "value"};

// Rows at the end of a spreadsheet that sum up the others. They are called so, and either hold what the others come to
// or leave columns empty that all of these fill. (A benchmark may be called "sum".)
class Summaries {
 public:
  explicit Summaries(const LaunchRows& rows) : rows_(rows) {}

  // The rows that are known to be no summary now that this one came.
  std::vector<CsvRow> take(const CsvRow& row) {
    if (benchmark_ == none) {
      for (std::size_t i = 0; i < row.fields.size(); ++i) {
        if (lower_case(row.fields[i]) == "benchmark") benchmark_ = i;
        if (lower_case(row.fields[i]) == "value") value_ = i;
      }
      return {row};
    }
    if (row.fields.size() > std::max(benchmark_, value_) && is_called_so(row)) {
      held_.push_back(row);
      return {};
    }
    std::vector<CsvRow> known = std::move(held_);
    held_.clear();
    known.push_back(row);
    for (const CsvRow& one : known) count(one);
    return known;
  }

  // Those at the end that are none, and what to say of the others.
  std::vector<CsvRow> rest(std::vector<Finding>& findings) {
    std::vector<CsvRow> others;
    for (const CsvRow& row : held_) {
      if (!sums_up(row)) {
        others.push_back(row);
        continue;
      }
      findings.push_back(notices::sums_up_others(row.fields[benchmark_], row.line));
    }
    return others;
  }

 private:
  static constexpr std::size_t none = std::size_t(-1);

  bool is_called_so(const CsvRow& row) const {
    static const std::set<std::string> words = {"total",   "totals",  "grand total", "subtotal", "sum",
                                                "average", "mean",    "median",      "min",      "max",
                                                "minimum", "maximum", "geomean"};
    std::string name = lower_case(row.fields[benchmark_]);
    while (name.ends_with(':') || name.ends_with(' ')) name.pop_back();
    return words.contains(name);
  }

  std::optional<double> number_of(const CsvRow& row) const {
    std::string text;
    try {
      text = rows_.value_of(row);
    } catch (const BadFormat&) {
      return std::nullopt;  // the reader of the row refuses it, with its line
    }
    char* end = nullptr;
    const double number = std::strtod(text.c_str(), &end);
    return text.empty() || *end != 0 ? std::nullopt : std::optional(number);
  }

  void count(const CsvRow& row) {
    if (const auto number = number_of(row)) values_.push_back(*number);
    if (filled_.empty()) filled_.resize(row.fields.size(), true);
    for (std::size_t i = 0; i < std::min(filled_.size(), row.fields.size()); ++i)
      filled_[i] = filled_[i] && !row.fields[i].empty();
  }

  bool sums_up(const CsvRow& row) {
    for (std::size_t i = 0; i < std::min(filled_.size(), row.fields.size()); ++i) {
      if (filled_[i] && row.fields[i].empty()) return true;
    }
    const auto number = number_of(row);
    if (!number || values_.size() < 2) return false;
    constexpr double rounded = 1e-3;
    double sum = 0, logarithms = 0;
    for (const double value : values_) sum += value, logarithms += std::log(value);
    const double count = double(values_.size());
    const auto [least, most] = std::minmax_element(values_.begin(), values_.end());
    for (const double whole : {sum, sum / count, std::exp(logarithms / count), stats::median(values_), *least, *most}) {
      if (std::abs(*number - whole) <= rounded * std::abs(whole)) return true;
    }
    return false;
  }

  const LaunchRows& rows_;
  std::size_t benchmark_ = none, value_ = 0;  // columns
  std::vector<bool> filled_;                  // which of them all rows fill
  std::vector<double> values_;
  std::vector<CsvRow> held_;
};

std::vector<Record> read(const Input& input) {
  const CsvStart start = csv_start(input.text, needed);
  LaunchRows reader(input.path, "line", start.separator);
  read_csv(input.text, start, [&](const CsvRow& row) { reader.see(row); });
  Summaries summaries(reader);
  const auto take = [&](CsvRow row) {
    for (std::string& field : row.fields) field = text_of_cell(field);
    reader.take(row);
  };
  read_csv(input.text, start, [&](const CsvRow& row) {
    for (const CsvRow& known : summaries.take(row)) take(known);
  });
  std::vector<Finding> findings;
  for (const CsvRow& row : summaries.rest(findings)) take(row);
  std::vector<Record> records = only(reader.done());
  std::move(findings.begin(), findings.end(), std::back_inserter(records[0].findings));
  return records;
}

std::string header() {
  std::string line;
  for (const std::string& name : launch_fields()) line += (line.empty() ? "" : ",") + name;
  return line + "\n";
}

std::string rows_of(const Record& record) {
  std::string out;
  for (const Launch& launch : record.launches) {
    if (!launch.failure.empty()) continue;  // a row has no word for it, and would read back as good
    for (const Sample& sample : launch.samples) {
      const Series& s = sample.series;
      const std::string head =
          fmt::format("{},{},{},{},{},{},{},{},{},{},{},{},{},", text_cell(s.benchmark), text_cell(s.impl),
                      text_cell(s.lane), text_cell(s.metric), text_cell(s.unit.empty() ? "1" : s.unit), s.kind,
                      s.better, s.clock, s.version, s.primary, launch.side, launch.round, sample.iterations);
      for (const double one : sample.values) out += head + unmistakable(exact_text(one)) + "\n";
    }
  }
  return out;
}

const Pieces& pieces() {
  static const Pieces all = {header(), "", "", rows_of};
  return all;
}

bool fits(const Input& in) {
  return !looks_like(in.text, '{', {}) && !looks_like(in.text, '[', {}) && csv_start(in.text, needed).has_columns;
}

IMPORT({"csv", "CSV of samples: benchmark, value, and optionally side, round, metric, unit ...", fits, read});
EXPORT({"csv", "CSV: one row per value, in base units",
        [](const std::vector<Record>& records) { return joined(pieces(), records); }, pieces()});

}  // namespace
}  // namespace harness::csv_format
