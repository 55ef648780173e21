// Finds figures in JSON that a script prints among other output: the list of name, unit and value that
// github-action-benchmark takes, such objects on lines of their own or inside a larger document, and Bencher's format.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "harness/process/scripts/bencher_format.h"
#include "harness/process/scripts/figures.h"
#include "harness/process/scripts/json_documents.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

using nlohmann::json;

// JavaScript's toFixed() turns a number into a string.
Reading json_reading(const json& value, const std::string& unit) {
  if (value.is_number()) return {value.get<double>(), unit, parse_reading(value.dump()).value_or(Reading()).step};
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
      figures.push_back({is_latency ? benchmark : fmt::format("{}/{}", benchmark, measure),
                         {json_reading(metrics["value"], known != nullptr ? known->unit : "")},
                         "",
                         true});
    }
  }
}

}  // namespace

std::vector<ScriptFigure> figures_in_json(const std::string& output) {
  std::vector<ScriptFigure> figures;
  for (const JsonDocument& document : find_json_documents(output)) {
    const std::size_t before = figures.size();
    add_named_values(document.value, "", figures);
    if (figures.size() == before) add_bencher_measures(document.value, figures);
  }
  return figures;
}

}  // namespace harness
