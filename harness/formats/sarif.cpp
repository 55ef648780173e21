// SARIF 2.1.0, for code scanning: a result per verdict that somebody should look at, placed at the line that caused it,
// or else where head declares the benchmark. GitHub refuses a file with a result that is nowhere: a benchmark whose
// suite does not say where has none.
#include <fmt/format.h>

#include <cstdlib>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/text/cause_finding.h"
#include "harness/text/file_text.h"
#include "harness/text/printable_text.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace harness::sarif_format {
namespace {

using nlohmann::json;

struct Rule {
  const char *id, *level, *text;
};
constexpr Rule rules[] = {
    {"slower", "error", "A slowdown beyond the tolerance, confirmed by a second measurement."},
    {"acknowledged", "note", "A confirmed slowdown that was accepted in bench.toml."},
    {"failed", "error", "A benchmark crashed, hung, or returned a wrong result."},
    {"missing", "error", "The base has this benchmark, and the new version does not."},
    {"incomparable", "warning", "The two versions do not measure the same thing."},
    {"unsure", "warning", "The measurements are too noisy to show whether it changed."},
};

const Rule* rule_of(const Verdict& v) {
  for (const Rule& rule : rules) {
    if (shown_as(v) == rule.id) return &rule;
  }
  return nullptr;
}

// A path as RFC 3986 writes it.
std::string uri_of(const std::string& path) {
  std::string uri;
  for (const char c : path) {
    const bool plain = (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z') ||
                       std::string_view("-._~/!$&'()*+,;=@").find(c) != std::string_view::npos;
    uri += plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return uri;
}

// Null where the suite does not say it.
json location_of(const Verdict& v) {
  const std::size_t colon = v.source.rfind(':');
  const int line = colon == std::string::npos ? 0 : std::atoi(v.source.substr(colon + 1).c_str());
  if (line < 1 || colon == 0) return nullptr;
  return {
      {"logicalLocations", json::array({{{"fullyQualifiedName", visible(v.series.benchmark)}, {"kind", "function"}}})},
      {"physicalLocation",
       {{"artifactLocation", {{"uri", uri_of(v.source.substr(0, colon))}, {"uriBaseId", "%SRCROOT%"}}},
        {"region", {{"startLine", line}}}}}};
}

json result_of(const Verdict& v, const Rule& rule) {
  std::string text = fmt::format("{} on {}: {}", v.series.benchmark, v.series.lane, rule.id);
  if (v.change) text += fmt::format(" {} {}", change_text(*v.change, v), interval_text(v));
  if (!v.note.empty()) text += "; " + v.note.text();
  if (v.cause) text += "; " + cause_text(*v.cause);
  return {{"ruleId", rule.id},
          {"level", rule.level},
          {"message", {{"text", visible_lines(text)}}},
          {"locations", json::array({location_of(v)})},
          {"partialFingerprints",
           {{"series/v1",
             fmt::format("{}|{}|{}|{}", visible(v.series.benchmark), v.series.lane, v.series.impl, v.series.metric)}}}};
}

std::string write(const std::vector<Record>& records) {
  const FileTextScope for_file;
  json results = json::array(), known = json::array();
  for (const Rule& rule : rules) known.push_back({{"id", rule.id}, {"shortDescription", {{"text", rule.text}}}});
  for (const Record& record : records) {
    for (Verdict v : record.verdicts) {
      if (v.cause && !likeliest_line(*v.cause).empty()) v.source = likeliest_line(*v.cause);
      if (const Rule* rule = rule_of(v); rule != nullptr && !location_of(v).is_null())
        results.push_back(result_of(v, *rule));
    }
  }
  json run = json::object();
  run["tool"]["driver"] = {{"name", "swarmperf"}, {"version", SWARMPERF_VERSION}, {"rules", known}};
  run["columnKind"] = "utf16CodeUnits";
  run["results"] = results;
  json out = json::object();
  out["$schema"] = "https://json.schemastore.org/sarif-2.1.0.json";
  out["version"] = "2.1.0";
  out["runs"] = json::array({run});
  return exported_json(out);
}

EXPORT({"sarif", "SARIF 2.1.0: verdicts, with the place in the source", write});

}  // namespace
}  // namespace harness::sarif_format
