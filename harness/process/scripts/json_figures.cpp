// Finds figures in JSON that a script prints among other output: the list of name, unit and value that
// github-action-benchmark takes, such objects on lines of their own or inside a larger document, and Bencher's format.
#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "harness/process/gbench_json.h"
#include "harness/process/scripts/bencher_format.h"
#include "harness/process/scripts/figures.h"
#include "harness/support/input_limits.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

using nlohmann::json;

// Returns the length of the array or object at the beginning of the text, or 0 if it can't be JSON. Log lines such as
// "[INFO] ..." are ruled out within a few characters.
std::size_t json_document_length(std::string_view text) {
  constexpr std::string_view outside_strings = " \t\r\n,:+-.0123456789eE truefalsn NaIfiy";
  int depth = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (in_string) {
      if (c == '\n') return 0;
      at += c == '\\';
      in_string = c != '"';
    } else if (c == '"') {
      in_string = true;
    } else if (c == '{' || c == '[') {
      if (++depth > deepest_nesting) return 0;
    } else if (c == '}' || c == ']') {
      if (--depth == 0) return at + 1;
    } else if (outside_strings.find(c) == std::string_view::npos) {
      return 0;
    }
  }
  return 0;
}

// JavaScript's toFixed() turns a number into a string.
Reading json_reading(const json& value, const std::string& unit) {
  if (value.is_number()) return {value.get<double>(), unit, value.is_number_integer() ? 1.0 : 0.0};
  Reading reading = parse_reading(value.is_string() ? value.get<std::string>() : "").value_or(Reading{NAN});
  if (reading.unit.empty()) reading.unit = unit;
  return reading;
}

std::string string_member(const json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

void add_named_values(const json& node, const std::string& section, std::vector<ScriptFigure>& figures) {
  const std::string name = trimmed(string_member(node, "name"), " ");
  if (!name.empty() && node.contains("value") && !node["value"].is_structured()) {
    figures.push_back({name, {json_reading(node["value"], string_member(node, "unit"))}, section, true});
  } else if (node.is_structured()) {
    for (const auto& [key, inner] : node.items())
      add_named_values(inner, !name.empty() ? name : node.is_object() ? key : section, figures);
  }
}

void add_bencher_measures(const json& document, std::vector<ScriptFigure>& figures) {
  json benchmarks;
  try {
    if (document.is_object()) benchmarks = without_bencher_parameters(document);
  } catch (const json::exception&) {
    return;  // It's some other JSON.
  }
  for (const auto& [benchmark, measures] : benchmarks.items()) {
    if (!measures.is_object()) continue;
    for (const auto& [measure, metrics] : measures.items()) {
      if (!metrics.contains("value")) continue;
      const BencherMeasure* const known = find_bencher_measure(measure);
      const bool is_latency = known == &bencher_measures[0];
      figures.push_back({is_latency ? benchmark : benchmark + "/" + measure,
                         {json_reading(metrics["value"], known != nullptr ? known->unit : "")},
                         "",
                         true});
    }
  }
}

}  // namespace

std::vector<ScriptFigure> figures_in_json(const std::string& output) {
  std::vector<ScriptFigure> figures;
  for (std::size_t at = output.find_first_of("[{"); at != std::string::npos; at = output.find_first_of("[{", at)) {
    const std::size_t length = json_document_length(std::string_view(output).substr(at));
    // Python writes NaN and Infinity.
    const json document = json::parse(without_bare_numbers(output.substr(at, length)), nullptr, false);
    if (document.is_discarded()) {
      at = output.find_first_not_of(output[at], at);
      continue;
    }
    at += length;
    const std::size_t before = figures.size();
    add_named_values(document, "", figures);
    if (figures.size() == before) add_bencher_measures(document, figures);
  }
  return figures;
}

}  // namespace harness
