#include "harness/config/policy.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include <algorithm>

#include "harness/model/memory_metrics.h"
#include "harness/support/error.h"
#include "harness/text/unicode_normalization.h"

namespace harness {
namespace {

// "a*b" splits into what stands before and after the star; a plain name is all before.
std::optional<std::string> through(const std::string& from, const std::string& to, const std::string& name) {
  const std::size_t star = from.find('*'), star_to = to.find('*');
  if (star == std::string::npos) return name == from ? std::optional(to) : std::nullopt;
  const std::string before = from.substr(0, star), after = from.substr(star + 1);
  if (name.size() < before.size() + after.size() || !name.starts_with(before) || !name.ends_with(after)) {
    return std::nullopt;
  }
  const std::string middle = name.substr(star, name.size() - before.size() - after.size());
  return to.substr(0, star_to) + middle + to.substr(star_to + 1);
}

}  // namespace

bool glob_matches(const std::string& pattern, const std::string& name) {
  if (pattern.empty()) return true;
  std::string glob;
  for (const char c : to_nfc(pattern)) {
    if (c == '[' || c == '\\') glob += '\\';  // Names such as test_parse[64] have brackets.
    glob += c;
  }
  return fnmatch(glob.c_str(), to_nfc(name).c_str(), 0) == 0;
}

bool name_matches(const std::string& text, bool is_exact, const std::string& name) {
  return is_exact ? to_nfc(text) == to_nfc(name) : glob_matches(text, name);
}

std::optional<std::string> new_name(const std::vector<Rename>& renames, const std::string& name) {
  for (const Rename& r : renames) {
    if (auto found = through(r.from, r.to, name)) return found;
  }
  return std::nullopt;
}

std::optional<std::string> old_name(const std::vector<Rename>& renames, const std::string& name) {
  for (const Rename& r : renames) {
    if (auto found = through(r.to, r.from, name)) return found;
  }
  return std::nullopt;
}

std::string unknown_verdict(const std::vector<std::string>& verdicts) {
  constexpr std::array known = {"slower", "failed", "missing", "incomparable", "unsure"};
  for (const std::string& verdict : verdicts) {
    if (std::ranges::count(known, verdict) == 0)
      return fmt::format("'{}' is not a verdict that can fail a gate; choose from {}", verdict, fmt::join(known, ", "));
  }
  return "";
}

std::optional<Metric> metric_named(const std::string& name) {
  if (const auto metric = Word<Metric>::find(name)) return *metric;
  if (name == peak_metric) return Metric::peak;
  if (name == allocated_metric) return Metric::allocations;
  return std::ranges::count(leak_kinds, name, &LeakKind::metric) > 0 ? std::optional(Metric::memory) : std::nullopt;
}

std::string unknown_metric(const std::vector<std::string>& metrics) {
  constexpr auto known = words_of(Metric{});
  if (metrics.empty()) return fmt::format("no metric was given; choose from {}", fmt::join(known, ", "));
  for (const std::string& metric : metrics) {
    if (!metric_named(metric))
      return fmt::format("'{}' is not a metric; choose from {}", metric, fmt::join(known, ", "));
  }
  return "";
}

std::vector<Word<Metric>> parse_metrics(const std::vector<std::string>& metrics, const std::string& what) {
  if (const std::string wrong = unknown_metric(metrics); !wrong.empty()) throw Error(Exit::usage, what + wrong);
  std::vector<Word<Metric>> parsed;
  parsed.reserve(metrics.size());
  for (const std::string& name : metrics) parsed.emplace_back(metric_named(name).value_or(Metric::time));
  return parsed;
}

bool has_metric(std::span<const Word<Metric>> metrics, Metric metric) {
  return std::find(metrics.begin(), metrics.end(), metric) != metrics.end();
}

bool measures_time(std::span<const Word<Metric>> metrics) { return has_metric(metrics, Metric::time); }

bool needs_launches(std::span<const Word<Metric>> metrics) {
  return measures_time(metrics) || watches_heap(metrics) || has_metric(metrics, Metric::declared);
}

bool measures_memory(std::span<const Word<Metric>> metrics) { return has_metric(metrics, Metric::memory); }

std::string date_text(const Date& date) {
  return fmt::format("{:04}-{:02}-{:02}", int(date.year()), unsigned(date.month()), unsigned(date.day()));
}

Date today() { return Date(std::chrono::floor<std::chrono::days>(std::chrono::system_clock::now())); }

}  // namespace harness
