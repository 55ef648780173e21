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
  int read = 0;
  if (std::sscanf(text.c_str(), "%4d-%2d-%2d%*1[T ]%2d:%2d:%2d%n", &moment.tm_year, &moment.tm_mon, &moment.tm_mday,
                  &moment.tm_hour, &moment.tm_min, &moment.tm_sec, &read) != 6)
    return std::nullopt;
  if (moment.tm_year < 1970 || moment.tm_year > 2200) return std::nullopt;
  moment.tm_year -= 1900;
  moment.tm_mon -= 1;
  std::int64_t ns = 0;
  std::size_t at = std::size_t(read);
  if (at < text.size() && (text[at] == '.' || text[at] == ',')) {
    std::int64_t unit = 100'000'000;
    for (++at; at < text.size() && text[at] >= '0' && text[at] <= '9'; ++at, unit /= 10) ns += unit * (text[at] - '0');
  }
  std::int64_t offset_s = 0;
  if (at < text.size() && (text[at] == '+' || text[at] == '-')) {
    int hours = 0, minutes = 0;
    const std::string zone = text.substr(at + 1);
    if (std::sscanf(zone.c_str(), "%2d:%2d", &hours, &minutes) < 1) return std::nullopt;
    if (zone.size() == 4 && zone[2] != ':') minutes = std::atoi(zone.substr(2).c_str());
    offset_s = (text[at] == '-' ? -1 : 1) * (hours * 3600 + minutes * 60);
  }
  return (std::int64_t(timegm(&moment)) - offset_s) * 1'000'000'000 + ns;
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
