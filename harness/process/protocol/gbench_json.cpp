#include "harness/process/protocol/gbench_json.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>
#include <nlohmann/json.hpp>
#include <set>
#include <stdexcept>

#include "harness/support/input_limits.h"
#include "harness/text/utf8.h"

namespace harness {

using nlohmann::json;

namespace {

// JSON has no infinity, so the largest number stands in for it.
constexpr const char* largest_number = "1.7976931348623157e308";

std::string replace_bare_numbers(const std::string& text, bool keeps_infinity) {
  std::string out;
  out.reserve(text.size());
  bool in_string = false;
  for (std::size_t i = 0; i < text.size();) {
    if (in_string) {
      if (text[i] == '\\' && i + 1 < text.size()) {
        out += text[i++];  // and what it escapes, below, ends no string
      } else if (text[i] == '"') {
        in_string = false;
      }
      out += text[i++];
      continue;
    }
    bool replaced = false;
    for (const char* word : {"-NaN", "NaN", "-nan", "nan", "-Infinity", "Infinity", "-inf", "inf"}) {
      const std::size_t length = std::char_traits<char>::length(word);
      if (text.compare(i, length, word) == 0) {
        const bool is_infinity = keeps_infinity && std::string_view(word).find("nf") != std::string_view::npos;
        out += is_infinity ? (word[0] == '-' ? "-" : "") + std::string(largest_number) : "null";
        i += length;
        replaced = true;
        break;
      }
    }
    if (replaced) continue;
    if (text[i] == '"') in_string = true;
    out += text[i++];
  }
  return out;
}

double with_infinity(double value) {
  return std::abs(value) == std::numeric_limits<double>::max() ? value * HUGE_VAL : value;
}

double unit_seconds(const std::string& unit) {
  if (unit == "ns") return 1e-9;
  if (unit == "us") return 1e-6;
  if (unit == "ms") return 1e-3;
  if (unit == "s") return 1;
  throw std::runtime_error("unknown time_unit '" + unit + "'");
}

double number(const json& entry, const char* key) {
  const auto found = entry.find(key);
  return found != entry.end() && found->is_number() ? with_infinity(found->get<double>())
                                                    : std::numeric_limits<double>::quiet_NaN();
}

// Never empty: an entry without an error is a measurement.
std::string words(const json& entry, const char* key) {
  const std::string said = entry.value(key, std::string());
  return said.empty() ? "no message" : said;
}

}  // namespace

std::string without_bare_numbers(const std::string& text) { return replace_bare_numbers(text, false); }

Entry read_entry(const json& from) {
  static const std::set<std::string> known = {
      "iterations",  "real_time",        "cpu_time", "family_index", "per_family_instance_index",
      "repetitions", "repetition_index", "threads"};
  Entry entry;
  entry.name = from.value("name", from.value("run_name", std::string()));
  entry.iterations = std::int64_t(
      from.contains("iterations") && from["iterations"].is_number() ? from["iterations"].get<double>() : 0);
  if (from.value("error_occurred", false)) entry.error = words(from, "error_message");
  entry.skipped = from.value("skipped", false);
  if (entry.skipped) entry.error = words(from, "skip_message");
  if (!entry.error.empty()) return entry;
  const double unit = unit_seconds(from.value("time_unit", std::string("ns")));
  entry.real_time_s = number(from, "real_time") * unit;
  entry.cpu_time_s = number(from, "cpu_time") * unit;
  if (const double threads = number(from, "threads"); threads > 1) entry.threads = std::int64_t(threads);
  for (const auto& [key, value] : from.items()) {
    if (value.is_number() && !known.contains(key)) entry.counters[key] = with_infinity(value.get<double>());
  }
  return entry;
}

bool tell_time_of_operation(Entry& entry, const json& context) {
  if (entry.threads < 2 || !context.is_object() || !context.contains("library_version")) return false;
  entry.real_time_s /= double(entry.threads);
  if (entry.name.find("/process_time") != std::string::npos) entry.cpu_time_s /= double(entry.threads);
  return true;
}

SuiteOutput parse_gbench_json(const std::string& text) {
  if (text.empty()) throw std::runtime_error("it wrote no results");
  if (too_deep_json_line(text))
    throw std::runtime_error("its JSON is nested more than " + std::to_string(deepest_nesting) + " levels deep");
  const json document = json::parse(replace_bare_numbers(as_valid_utf8(text), true), nullptr, false);
  if (document.is_discarded()) {
    const std::size_t last = text.find_last_not_of(" \n\r\t");
    const bool opened =
        text[text.find_first_not_of(" \n\r\t") == std::string::npos ? 0 : text.find_first_not_of(" \n\r\t")] == '{';
    throw std::runtime_error(opened && last != std::string::npos && text[last] != '}' ? "its JSON is cut short"
                                                                                      : "it is not JSON");
  }
  SuiteOutput out;
  try {
    const json context = document.value("context", json::object());
    if (context.is_object()) out.declaration = context.value("swarmperf", std::string());
    std::set<std::string> measured;
    std::vector<Entry> medians;
    for (const json& entry : document.at("benchmarks")) {
      if (entry.value("run_type", std::string("iteration")) == "iteration") {
        measured.insert(out.entries.emplace_back(read_entry(entry)).name);
      } else if (entry.value("aggregate_name", std::string()) == "median") {
        medians.push_back(read_entry(entry));
        medians.back().name = entry.value("run_name", std::string());
        medians.back().is_median = true;
      }
    }
    std::copy_if(medians.begin(), medians.end(), std::back_inserter(out.entries),
                 [&](const Entry& median) { return !measured.contains(median.name); });
    for (Entry& entry : out.entries) tell_time_of_operation(entry, context);
  } catch (const json::exception& error) {
    throw std::runtime_error(std::string("it is not Google Benchmark's JSON: ") + error.what());
  }
  return out;
}

}  // namespace harness
