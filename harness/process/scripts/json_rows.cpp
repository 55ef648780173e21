#include "harness/process/scripts/json_rows.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/process/scripts/json_documents.h"
#include "harness/process/scripts/table_units.h"

namespace harness {
namespace {

using nlohmann::json;

// A list of numbers has the samples of one figure.
std::optional<Reading> number_in(const json& value) {
  if (value.is_string()) return parse_reading(value.get<std::string>());
  if (value.is_number()) return parse_reading(value.dump());
  if (!value.is_array() || value.empty() || !std::ranges::all_of(value, &json::is_number)) return std::nullopt;
  std::vector<json> samples = value;
  std::ranges::sort(samples, {}, [](const json& sample) { return sample.get<double>(); });
  return number_in(samples[samples.size() / 2]);
}

// Returns the members that distinguish an object from its neighbours. Other strings may be a date or the machine's
// name.
std::string identity_of(const json& object, bool is_in_list) {
  std::string identity;
  for (const char* key : {"name", "benchmark", "bench", "case", "scenario", "test", "label", "title", "op", "library",
                          "impl", "size", "n"}) {
    const auto found = object.find(key);
    if (found == object.end() || !(found->is_string() || (found->is_number_integer() && is_in_list))) continue;
    identity += (identity.empty() ? "" : "/") + (found->is_string() ? found->get<std::string>() : found->dump());
  }
  for (const json& member : object) {
    if (identity.empty() && is_in_list && member.is_string() && !number_in(member)) identity = member;
  }
  return identity;
}

std::string joined_path(const std::string& path, const std::string& part) {
  return path.empty() || part.empty() ? path + part : path + "/" + part;
}

void add_json_rows(const json& node, std::string path, bool is_in_list, std::vector<OutputLine>& rows) {
  if (node.is_array()) {
    for (const json& element : node) add_json_rows(element, path, true, rows);
  }
  if (!node.is_object()) return;
  path = joined_path(path, identity_of(node, is_in_list));
  const auto common_unit = node.find("unit");
  OutputLine row;
  if (!path.empty()) row.tokens.push_back({path});
  for (const auto& [key, value] : node.items()) {
    std::optional<Reading> number = number_in(value);
    if (!number) {
      add_json_rows(value, joined_path(path, key), false, rows);
      continue;
    }
    if (number->unit.empty()) number->unit = unit_in_title(key);
    if (number->unit.empty() && number->step < 1 && common_unit != node.end() && common_unit->is_string())
      number->unit = *common_unit;
    row.tokens.push_back({value.is_array() ? "0" : value.dump(), number, true, true, key});
  }
  if (!row.tokens.empty() && row.tokens.back().number) rows.push_back(std::move(row));
}

}  // namespace

std::vector<OutputLine> take_json_rows(std::string& text) {
  std::vector<ScriptFigure> named = figures_in_json(text);
  make_names_unique(named);
  std::vector<OutputLine> rows;
  rows.reserve(named.size());
  for (const ScriptFigure& figure : named)
    rows.push_back({.tokens = {{figure.name}, {"0", figure.readings[0], true, true}}, .is_named_json = true});
  std::string rest;
  std::size_t done = 0;
  for (const JsonDocument& document : find_json_documents(text)) {
    if (text.find("\":", document.begin) >= document.end) continue;  // It's a list in a line, such as [0.1, 0.2].
    if (named.empty()) add_json_rows(document.value, "", false, rows);
    rest.append(text, done, document.begin - done);
    done = document.end;
  }
  text = rest + text.substr(done);
  return rows;
}

}  // namespace harness
