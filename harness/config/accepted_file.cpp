#include "harness/config/accepted_file.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdlib>
#include <map>

#include "harness/config/acknowledgement_toml.h"
#include "harness/config/toml_reader.h"
#include "harness/model/figure.h"
#include "harness/model/shown_series.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

std::string required_text(TomlReader& reader, const char* key) {
  std::string text = reader.text(key, "");
  if (text.empty()) reader.fail_here(fmt::format("{} is missing", key));
  return text;
}

std::string parse_commit_hash(const std::string& text, const std::string& what) {
  if (text.size() >= 7 && text.find_first_not_of("0123456789abcdef") == std::string::npos) return text;
  throw Error(Exit::usage, what + " must be the hash of a commit");
}

AcceptedSlowdown read_accepted_slowdown(TomlReader& reader) {
  for (const char* key : {"benchmark", "platform", "metric", "limit", "reason", "exact"}) reader.find(key);
  reader.refuse_unknown_keys();
  required_text(reader, "limit");
  return {.benchmark = required_text(reader, "benchmark"),
          .platform = required_text(reader, "platform"),
          .metric = required_text(reader, "metric"),
          .limit = reader.parsed("limit", parse_slowdown_limit).value_or(SlowdownLimit()),
          .reason = required_text(reader, "reason"),
          .is_exact = reader.flag("exact", false)};
}

// Returns the base unit, and how many of it one of these is.
std::pair<std::string, double> in_base_unit(const std::string& unit) {
  static const std::map<std::string, std::pair<std::string, double>> known = {
      {"ns", {"s", 1e-9}},    {"us", {"s", 1e-6}},   {"\u00b5s", {"s", 1e-6}}, {"\u03bcs", {"s", 1e-6}},
      {"ms", {"s", 1e-3}},    {"min", {"s", 60}},    {"bytes", {"B", 1}},      {"kB", {"B", 1e3}},
      {"KB", {"B", 1e3}},     {"MB", {"B", 1e6}},    {"GB", {"B", 1e9}},       {"KiB", {"B", 0x1p10}},
      {"MiB", {"B", 0x1p20}}, {"GiB", {"B", 0x1p30}}};
  const std::size_t slash = std::min(unit.find('/'), unit.size());
  const auto found = known.find(unit.substr(0, slash));
  return found == known.end() ? std::pair(unit, 1.0)
                              : std::pair(found->second.first + unit.substr(slash), found->second.second);
}

// Returns the limit's amount in the unit of the series, or nothing if they measure different things.
std::optional<double> amount_for(const SlowdownLimit& limit, const Series& series) {
  const auto [given, given_factor] = in_base_unit(limit.unit);
  const auto [needed, needed_factor] = in_base_unit(limit_unit_of(series));
  if (series.kind == MetricKind::share && given == "points") return limit.amount / 100;
  const bool fits = limit.amount == 0 || given == needed || (needed == "units" && given == series.metric);
  return fits ? std::optional(limit.amount * given_factor / needed_factor) : std::nullopt;
}

}  // namespace

bool AcceptedSlowdown::has_benchmark(const std::string& name) const { return name_matches(benchmark, is_exact, name); }

bool AcceptedSlowdown::has_metric(const std::string& name) const {
  return metric == "*" || name_matches(metric, is_exact, name);
}

bool AcceptedSlowdown::overlaps(const AcceptedSlowdown& other) const {
  return benchmark == other.benchmark && metric == other.metric &&
         (glob_matches(platform, other.platform) || glob_matches(other.platform, platform));
}

AcceptedFile parse_accepted_file(const std::string& text, const std::string& path) {
  const toml::table document = parse_toml(text, path);
  TomlReader top(path, document, "this file");
  AcceptedFile file{.id = top.text("id", ""),
                    .base = top.parsed("base", parse_commit_hash).value_or(""),
                    .commit = top.parsed("commit", parse_commit_hash).value_or("")};
  std::vector<TomlReader> entries = top.tables("slowdown");
  top.refuse_unknown_keys();
  if (file.id.empty() || file.base.empty() || entries.empty()) top.fail_here("it needs id, base and a [[slowdown]]");
  for (TomlReader& reader : entries) {
    AcceptedSlowdown entry = read_accepted_slowdown(reader);
    for (const AcceptedSlowdown& earlier : file.slowdowns) {
      if (earlier.overlaps(entry)) reader.fail_here("an earlier entry has the same benchmark, platform and metric");
    }
    entry.base = file.base;
    entry.file = path;
    file.slowdowns.push_back(std::move(entry));
  }
  return file;
}

std::string accepted_file_text(const AcceptedFile& file) {
  std::string text = fmt::format("id = {}\nbase = {}\n", quoted_toml(file.id), quoted_toml(file.base));
  if (!file.commit.empty()) text += fmt::format("commit = {}\n", quoted_toml(file.commit));
  for (const AcceptedSlowdown& s : file.slowdowns) {
    text += fmt::format("\n[[slowdown]]\nbenchmark = {}\nplatform = {}\nmetric = {}\nlimit = {}\nreason = {}\n",
                        quoted_toml(s.benchmark), quoted_toml(s.platform), quoted_toml(s.metric),
                        quoted_toml(slowdown_limit_text(s.limit)), quoted_toml(s.reason));
    if (s.is_exact) text += "exact = true\n";
  }
  return text;
}

std::string accepted_file_path(const AcceptedFile& file) {
  std::string name;
  for (const char c : file.slowdowns.at(0).benchmark.substr(0, 40) + "-") {
    if (c > ' ' && c <= 'z' && std::isalnum(c) != 0) {
      name += c;
    } else if (!name.empty() && name.back() != '-') {
      name += '-';
    }
  }
  return fmt::format("{}/{}{}.toml", accepted_folder, name, file.id);
}

SlowdownLimit parse_slowdown_limit(const std::string& text, const std::string& what) {
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  const std::string unit = trimmed(end, " ");
  if (!(number > 0) || unit.empty() || (unit == "%" && std::isinf(number)))  // A counter may become infinite.
    throw Error(Exit::usage,
                fmt::format("{} '{}': expected a percentage or an amount, such as 12% or '288 B'", what, text));
  return unit == "%" ? SlowdownLimit{.fraction = number / 100} : SlowdownLimit{.amount = number, .unit = unit};
}

std::string slowdown_limit_text(const SlowdownLimit& limit) {
  const std::string percent = fmt::format("+{:g}%", 100 * limit.fraction);
  std::string unit = limit.unit;
  for (const char* other :
       {"ns", "us", "ms", "s", "kB", "MB", "GB"}) {  // It's the largest unit that the amount has one of.
    const auto [base, factor] = in_base_unit(other);
    if (base == limit.unit && (limit.amount >= factor || factor == 1e-9)) unit = other;
  }
  const std::string amount =
      fmt::format("+{:g} {}", limit.amount / (unit == limit.unit ? 1 : in_base_unit(unit).second), unit);
  return limit.amount == 0 ? percent : limit.fraction == 0 ? amount : amount + " and " + percent;
}

std::string limit_unit_of(const Series& series) {
  return series.unit.empty() || series.unit == "1" || series.unit == "%" ? "units" : series.unit;
}

bool covers(const AcceptedSlowdown& accepted, const Series& series) {
  const bool has_metric = accepted.has_metric(series.metric) || accepted.has_metric(shown_metric(series));
  return accepted.has_benchmark(series.benchmark) && has_metric && glob_matches(accepted.platform, series.lane) &&
         amount_for(accepted.limit, series).has_value();
}

SlowdownLimit total_limit(std::span<const AcceptedSlowdown> all, const Series& series) {
  SlowdownLimit total{.unit = limit_unit_of(series)};
  const auto exactness = [&](const AcceptedSlowdown& entry) {
    return std::pair(entry.benchmark == series.benchmark,
                     entry.metric == series.metric || entry.metric == shown_metric(series));
  };
  std::vector<AcceptedSlowdown> chosen;  // one of each file
  for (const AcceptedSlowdown& entry : all) {
    if (!covers(entry, series)) continue;
    const auto rival = std::ranges::find_if(chosen, [&](const AcceptedSlowdown& other) {
      return other.file == entry.file && other.base == entry.base && !other.overlaps(entry);
    });
    if (rival == chosen.end()) {
      chosen.push_back(entry);
    } else if (exactness(entry) >= exactness(*rival)) {
      *rival = entry;
    }
  }
  for (const AcceptedSlowdown& accepted : chosen) {
    total.fraction += accepted.limit.fraction * (series.kind == MetricKind::share ? 1 : 1 + total.fraction);
    total.amount += amount_for(accepted.limit, series).value_or(0);
  }
  return total;
}

double allowed_change(const SlowdownLimit& limit, const Series& series, double base) {
  const Figure figure(series);
  if (!figure.is_ratio())
    return limit.amount + figure.change_of_fraction(limit.fraction, std::abs(base) + limit.amount);
  return std::log1p(limit.fraction) + (base > 0 ? std::log1p(limit.amount / base) : 0);
}

}  // namespace harness
