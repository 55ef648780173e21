#include "harness/formats/launch_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <map>
#include <string_view>
#include <tuple>
#include <unordered_map>

#include "harness/formats/aggregates.h"
#include "harness/formats/convert.h"
#include "harness/formats/decimals.h"
#include "harness/formats/format.h"
#include "harness/model/notices.h"
#include "harness/support/lower_case.h"
#include "harness/support/trimmed.h"
#include "harness/text/rate.h"
#include "harness/text/unicode_normalization.h"

namespace harness {
namespace {

enum Field {
  benchmark,
  impl,
  lane,
  metric,
  unit,
  kind,
  better,
  clock_,
  version,
  primary,
  side,
  round_,
  iterations,
  value,
  columns
};
constexpr std::array<const char*, columns> names = {"benchmark", "impl",   "lane",       "metric",  "unit",
                                                    "kind",      "better", "clock",      "version", "primary",
                                                    "side",      "round",  "iterations", "value"};

constexpr Notice<std::string> remarks_not_imported{"W205", "not imported: the remarks in the column '{}'", {"column"}};

// Any other unknown column may be misspelt, or may tell benchmarks apart, as "threads" does. Ignoring it would mix up
// their values.
bool is_column_of_remarks(const std::string& name) {
  constexpr std::string_view words[] = {"note", "remark", "comment", "description"};
  return std::ranges::any_of(words, [&](std::string_view word) { return name.find(word) != std::string::npos; });
}

}  // namespace

class LaunchRows::Rows {
 public:
  Rows(const std::string& path, const char* place, char separator)
      : path_(path), place_(place), decimals_(separator), record_(import_record(path, "unknown machine (launches)")) {}

  // Columns as they are called, for headers that are refused later.
  void see(const CsvRow& row) {
    if (!seen_.empty()) {
      decimals_.see(seen(row, value), group_of(row));
      return;
    }
    seen_.resize(columns, absent);
    for (std::size_t i = 0; i < row.fields.size(); ++i) {
      const auto* const known = std::find(names.begin(), names.end(), lower_case(trimmed(row.fields[i], " ")));
      if (known != names.end()) seen_[std::size_t(known - names.begin())] = i;
    }
  }

  std::string value_of(const CsvRow& row) const { return decimals_.with_point(seen(row, value), group_of(row)); }

  void take(const CsvRow& row) {
    line_ = row.line;
    if (!headed_) return take_header(row);
    if (row.fields.size() != given_)
      refuse(fmt::format("{} fields, but the first line has {}", row.fields.size(), given_));
    for (const std::size_t i : unnamed_) {
      if (!trimmed(row.fields[i], " ").empty())
        refuse(fmt::format("column {} has a value but no name in the first line", i + 1));
    }
    const Series series = read_series(row);
    const std::string on = one_of(row, side, {"base", "head", "solo"}, "solo");
    const double number = read_value(row);
    std::int64_t count = whole(row, iterations, 1);
    if (count < 1) refuse("\"iterations\" must be 1 or more");
    const Key key{on, series.lane, series.impl,
                  has(round_) ? whole(row, round_, 0)
                              : next_round_[{on, series.lane, series.impl, series.benchmark + "\n" + series.metric}]++};
    Launch& launch = launch_at(key);
    const std::string identity = fmt::format("{}\n{}\n{}\n{}\n{}", &launch - record_.launches.data(), series.version,
                                             series.clock, series.metric, series.benchmark);
    const auto [found, fresh] = samples_.try_emplace(identity, launch.samples.size());
    if (!fresh) {  // a further batch of the same launch
      Sample& sample = launch.samples[found->second];
      if (!(sample.series == series))
        refuse("unit, kind, better or primary differs from an earlier row of the same metric");
      sample.values.push_back(number);
      return;
    }
    launch.samples.push_back({series, count, {number}});
    if (launch.benchmarks.empty() || launch.benchmarks.back() != series.benchmark)
      launch.benchmarks.push_back(series.benchmark);
  }

  Record done() {
    if (!headed_) throw BadFormat(fmt::format("{} 1: expected the column names", place_));
    if (const std::string guessed = decimals_.guessed(); !guessed.empty())
      record_.findings.push_back(notices::guessed_decimals("", guessed));
    const bool both = sides_.contains("base") && sides_.contains("head");
    if (sides_.contains("base") || sides_.contains("head")) {
      record_.session.base = Build{};
      record_.session.base->label = "base of " + path_;
      record_.session.head->label = "head of " + path_;
    }
    for (Launch& launch : record_.launches) {
      join_aggregates(launch);
      // With rounds the two sides are pairs; what interleaved them the file does not say.
      if (launch.side != Side::solo && both && has(round_)) launch.pairing = Pairing::alternate;
    }
    return std::move(record_);
  }

 private:
  using Key = std::tuple<std::string, std::string, std::string, std::int64_t>;

  [[noreturn]] void refuse(const std::string& what) const {
    throw BadFormat(fmt::format("{} {}: {}", place_, line_, what));
  }
  bool has(Field column) const { return position_[column] != absent; }

  void take_header(const CsvRow& row) {
    position_.fill(absent);
    for (std::size_t i = 0; i < row.fields.size(); ++i) {
      const std::string name = lower_case(trimmed(row.fields[i], " "));
      if (name.empty()) {  // as spreadsheets leave them behind
        unnamed_.push_back(i);
        continue;
      }
      std::size_t column = 0;
      while (column < names.size() && name != names[column]) ++column;
      if (column == names.size() && is_column_of_remarks(name)) {
        record_.findings.push_back(remarks_not_imported("", name.substr(0, 60)));
        continue;
      }
      if (column == names.size()) {
        std::string known;
        for (const char* one : names) known += (known.empty() ? "" : ", ") + std::string(one);
        refuse(fmt::format("'{}' is not a known column; the columns are {}; to have it ignored, call it 'notes'",
                           name.substr(0, 60), known));
      }
      if (position_[column] != absent) refuse(fmt::format("column '{}' appears twice", name));
      position_[column] = i;
    }
    for (const Field wanted : {benchmark, value}) {
      if (!has(wanted)) refuse(fmt::format("the column '{}' is missing", names[wanted]));
    }
    given_ = row.fields.size();
    headed_ = true;
  }

  std::string field(const CsvRow& row, Field column) const {
    return has(column) ? trimmed(row.fields[position_[column]], " ") : "";
  }

  std::string one_of(const CsvRow& row, Field column, std::initializer_list<const char*> words,
                     const char* otherwise) const {
    const std::string text = lower_case(field(row, column));
    if (text.empty()) return otherwise;
    std::string known;
    for (const char* word : words) {
      if (text == word) return text;
      known += (known.empty() ? "" : ", ") + std::string(word);
    }
    refuse(fmt::format("{} '{}': expected {}", names[column], text.substr(0, 60), known));
  }

  std::int64_t whole(const CsvRow& row, Field column, std::int64_t otherwise) const {
    const std::string text = field(row, column);
    if (text.empty() && column != round_) return otherwise;
    char* end = nullptr;
    errno = 0;
    const std::string digits = decimals_.without_thousands_separators(text);
    const long long number = std::strtoll(digits.c_str(), &end, 10);
    const std::string_view rest = end;  // pandas writes ".0" if a row had no number
    if (text.empty() || (!rest.empty() && rest != ".0") || errno != 0)
      refuse(fmt::format("{} '{}': expected a whole number", names[column], text.substr(0, 60)));
    return number;
  }

  std::string written_unit(const CsvRow& row) const {
    if (!field(row, unit).empty()) return field(row, unit);
    const std::string of = lower_case(field(row, kind)), called = field(row, metric);
    if (of == "bytes") return "B";
    return of == "time" || (of.empty() && (called.empty() || called == "time")) ? "s" : "1";
  }

  Series read_series(const CsvRow& row) {
    const std::string& written = row.fields[position_[benchmark]];
    const std::string& name = first_spellings_.try_emplace(to_nfc(written), written).first->second;
    if (name.empty()) refuse("a benchmark needs a name");
    const std::string called = field(row, metric).empty() ? "time" : field(row, metric);
    const ForeignUnit known = foreign_unit(written_unit(row));
    Series series = foreign_series(name, called, known, field(row, lane).empty() ? "native" : field(row, lane));
    series.impl = field(row, impl).empty() ? "own" : field(row, impl);
    series.better = one_of(row, better, {"less", "more"}, known.better.text().c_str());
    series.kind = one_of(row, kind, {"time", "bytes", "count", "share"}, known.kind.text().c_str());
    series.clock = one_of(row, clock_, {"cpu", "wall", "process_cpu"}, "wall");
    series.version = whole(row, version, 1);
    series.primary = one_of(row, primary, {"true", "false"}, "true") == "true";
    // Undeclared counters are exported as if more were better.
    series.judged = series.primary || series.kind != MetricKind::count || is_rate(series.unit);
    return series;
  }

  double read_value(const CsvRow& row) {
    std::string text;
    try {
      text = value_of(row);
    } catch (const BadFormat& error) {
      refuse(error.what());
    }
    char* end = nullptr;
    const double number = std::strtod(text.c_str(), &end);
    if (text.empty() || *end != 0)
      refuse(fmt::format("value '{}': expected a number, with a point for decimals", text.substr(0, 60)));
    if (!std::isfinite(number)) refuse(fmt::format("value '{}' is not a finite number", text));
    const Series series = read_series(row);
    if (const char* why = why_impossible(series.kind, number)) refuse(fmt::format("value '{}': {}", text, why));
    return foreign_unit(written_unit(row)).in_base(number);
  }

  Launch& launch_at(const Key& key) {
    const auto [found, fresh] = index_.try_emplace(key, record_.launches.size());
    if (fresh) {
      Launch launch = foreign_launch(std::get<3>(key), std::get<1>(key));
      launch.side = std::get<0>(key);
      launch.impl = std::get<2>(key);
      sides_.insert({launch.side, true});
      record_.launches.push_back(std::move(launch));
    }
    return record_.launches[found->second];
  }

  std::string seen(const CsvRow& row, Field column) const {
    return seen_[column] < row.fields.size() ? trimmed(row.fields[seen_[column]], " ") : "";
  }
  std::string group_of(const CsvRow& row) const { return seen(row, metric) + "\n" + seen(row, unit); }

  static constexpr std::size_t absent = std::size_t(-1);
  std::string path_;
  const char* place_;
  Decimals decimals_;
  Record record_;
  std::size_t line_ = 0, given_ = 0;
  bool headed_ = false;
  std::vector<std::size_t> unnamed_;  // columns
  std::array<std::size_t, columns> position_{};
  std::vector<std::size_t> seen_;  // the same, before the header is checked
  std::map<Key, std::size_t> index_;
  std::unordered_map<std::string, std::size_t> samples_;  // position in its launch
  std::map<std::tuple<std::string, std::string, std::string, std::string>, std::int64_t> next_round_;
  std::map<std::string, bool> sides_;
  std::unordered_map<std::string, std::string> first_spellings_;  // of the benchmarks, by their composed names
};

const std::vector<std::string>& launch_fields() {
  static const std::vector<std::string> fields(names.begin(), names.end());
  return fields;
}

LaunchRows::LaunchRows(const std::string& path, const char* place, char separator)
    : rows_(std::make_unique<Rows>(path, place, separator)) {}
LaunchRows::~LaunchRows() = default;
void LaunchRows::see(const CsvRow& row) { rows_->see(row); }
std::string LaunchRows::value_of(const CsvRow& row) const { return rows_->value_of(row); }
void LaunchRows::take(const CsvRow& row) { rows_->take(row); }
Record LaunchRows::done() { return rows_->done(); }

}  // namespace harness
