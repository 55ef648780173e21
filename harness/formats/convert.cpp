#include "harness/formats/convert.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <ctime>
#include <span>

#include "harness/formats/format.h"
#include "harness/stats/summary.h"

namespace harness {

std::optional<std::int64_t> parse_time(const std::string& text) {
  std::tm moment{};
  const char* rest = strptime(text.c_str(), text.find('T') == 10 ? "%FT%T" : "%F %T", &moment);
  if (rest == nullptr || moment.tm_year < 70 || moment.tm_year > 300) return std::nullopt;
  std::int64_t ns = 0, unit = 100'000'000;
  if (*rest == '.' || *rest == ',') {
    for (++rest; *rest >= '0' && *rest <= '9'; ++rest, unit /= 10) ns += unit * (*rest - '0');
  }
  std::tm zone{};
  if ((*rest == '+' || *rest == '-') && strptime(rest, "%z", &zone) == nullptr) return std::nullopt;
  return (std::int64_t(timegm(&moment)) - zone.tm_gmtoff) * 1'000'000'000 + ns;
}

Record import_record(const std::string& label, const std::string& machine_class) {
  Record record;
  record.session.kind = SessionKind::import;
  record.session.state = SessionState::done;
  record.session.machine.machine_class = machine_class;
  record.session.machine.details = "{}";
  record.session.head = Build{};
  record.session.head->label = label;
  return record;
}

std::vector<Record> only(Record record) {
  std::vector<Record> records;
  records.push_back(std::move(record));
  return records;
}

Series foreign_series(const std::string& benchmark, const std::string& metric, const ForeignUnit& unit,
                      const std::string& lane) {
  Series series;
  series.benchmark = benchmark;
  series.metric = metric;
  series.unit = unit.unit;
  series.kind = unit.kind;
  series.better = unit.better;
  series.lane = lane;
  series.clock = "wall";
  return series;
}

const char* why_impossible(MetricKind kind, double value) {
  if (kind == MetricKind::time && value <= 0) return "a time must be above 0";
  return kind == MetricKind::bytes && value < 0 ? "a size must be 0 or more" : nullptr;
}

Sample foreign_sample(Series series, std::vector<double> values, const ForeignUnit& unit, const std::string& where,
                      std::int64_t iterations) {
  for (double& value : values) {
    if (!std::isfinite(value)) throw BadFormat(where + "a value is not a finite number");
    if (const char* why = why_impossible(series.kind, value))
      throw BadFormat(fmt::format("{}{}, not {}", where, why, value));
    value = unit.in_base(value);
  }
  if (values.empty()) throw BadFormat(where + "it has no value");
  return {std::move(series), std::max<std::int64_t>(1, iterations), std::move(values)};
}

std::vector<double> in_batches(const std::vector<double>& values) {
  constexpr std::size_t most_batches = 50;
  const std::size_t batches = std::min(values.size(), most_batches);
  std::vector<double> medians;
  for (std::size_t i = 0; i < batches; ++i) {
    const auto at = [&](std::size_t batch) { return values.begin() + std::ptrdiff_t(batch * values.size() / batches); };
    medians.push_back(stats::median(std::span(at(i), at(i + 1))));
  }
  return medians;
}

Launch foreign_launch(std::int64_t round, const std::string& lane) {
  Launch launch;
  launch.round = round;
  launch.lane = lane;
  return launch;
}

std::string exact_text(double value) { return fmt::format("{}", value); }

}  // namespace harness
