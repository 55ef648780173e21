#include "harness/formats/convert.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <ctime>
#include <map>
#include <set>
#include <span>

#include "harness/formats/format.h"
#include "harness/stats/summary.h"
#include "harness/support/lower_case.h"
#include "harness/support/trimmed.h"
#include "harness/text/rate.h"

namespace harness {
namespace {

const std::map<std::string, double> sizes = {{"b", 1},
                                             {"byte", 1},
                                             {"bytes", 1},
                                             {"kib", 1024.0},
                                             {"mib", 1048576.0},
                                             {"gib", 1073741824.0},
                                             {"tib", 1099511627776.0},
                                             {"kb", 1e3},
                                             {"mb", 1e6},
                                             {"gb", 1e9},
                                             {"tb", 1e12},
                                             {"kilobytes", 1e3},
                                             {"megabytes", 1e6},
                                             {"gigabytes", 1e9}};
// What a benchmark does over and over: a rate of it has no other unit than 1/s.
const std::set<std::string> work = {"1",     "op",         "ops",  "operation", "operations", "iter",
                                    "iters", "iterations", "loop", "loops",     "iteration"};
const std::map<char, double> prefixes = {{'k', 1e3}, {'m', 1e6}, {'g', 1e9}};

// How many pieces of work "kops" is; nothing for what is something else.
std::optional<double> work_in(const std::string& word) {
  if (work.contains(word)) return 1;
  const auto prefix = prefixes.find(word.empty() ? ' ' : word[0]);
  return prefix != prefixes.end() && work.contains(word.substr(1)) ? std::optional(prefix->second) : std::nullopt;
}

// Mb/s and b/s are bits; mb/s is no unit of bits, and means MB/s.
bool are_bits(const std::string& written) {
  return written == "b" || written == "kb" || (written.size() == 2 && written[1] == 'b' && written[0] < 'a');
}

}  // namespace

ForeignUnit foreign_unit(const std::string& text) {
  const std::string written = trimmed(text, " \t");
  const std::string word = lower_case(written);
  const std::size_t slash = word.rfind('/');
  const std::string top = trimmed(word.substr(0, slash), " \t");
  std::optional<Seconds> per;
  if (slash != std::string::npos) per = seconds_in(trimmed(word.substr(slash + 1), " \t"));
  const auto time = seconds_in(top);
  const auto size = sizes.find(top);
  if (!per) {  // alone, or of one operation, frame, request
    if (time) return {"s", MetricKind::time, Better::less, time->times, time->by};
    if (size != sizes.end()) return {"B", MetricKind::bytes, Better::less, size->second};
    if (word == "%" || word == "percent") return {"1", MetricKind::share, Better::less, 1, 100};
  } else if (!time) {
    if (size != sizes.end() && !are_bits(trimmed(written.substr(0, slash), " \t")))
      return {"B/s", MetricKind::count, Better::more, size->second * per->by, per->times};
    if (const auto pieces = work_in(top))
      return {"1/s", MetricKind::count, Better::more, *pieces * per->by, per->times};
  }
  const bool faster = !time && is_rate(written);
  return {written.empty() ? "1" : written, MetricKind::count, faster ? Better::more : Better::less, 1};
}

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
