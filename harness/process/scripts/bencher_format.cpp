#include "harness/process/scripts/bencher_format.h"

#include <algorithm>

#include "harness/support/lower_case.h"

namespace harness {

const BencherMeasure* find_bencher_measure(const std::string& measure) {
  std::string slug = lower_case(measure);
  std::ranges::replace(slug, ' ', '-');
  std::ranges::replace(slug, '_', '-');
  for (const BencherMeasure& known : bencher_measures) {
    if (slug == known.name) return &known;
  }
  return nullptr;
}

nlohmann::json without_bencher_parameters(nlohmann::json document) {
  using nlohmann::json;
  if (!document.is_object()) return document;
  json converted = json::object();
  for (const auto& [benchmark, variants] : document.items()) {
    if (!variants.is_array()) converted[benchmark] = variants;
    for (const json& variant : variants.is_array() ? variants : json::array()) {
      std::string name = benchmark;
      const json parameters = variant.value("parameters", json::object());
      for (const auto& [key, value] : parameters.items())
        name += "/" + key + "=" + (value.is_string() ? value.get<std::string>() : value.dump());
      for (const auto& [measure, given] : variant.at("measures").items()) {
        json& metrics = converted[name][measure];  // Like Bencher, this merges entries with equal parameters.
        metrics.merge_patch(given);
        for (const char* typical : {"median", "typical", "mean"}) {
          if (metrics.contains(typical) && !metrics.contains("value")) metrics["value"] = metrics[typical];
        }
      }
    }
  }
  return converted;
}

}  // namespace harness
