#include "harness/languages/javascript/adapters/node_hook.h"

#include <cstdlib>
#include <filesystem>
#include <map>
#include <set>
#include <sstream>

#include "harness/formats/adapters/hook_request.h"
#include "harness/formats/convert.h"
#include "harness/formats/json_records.h"
#include "harness/languages/javascript/adapters/node_options.h"
#include "harness/languages/javascript/hooks/sources.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

constexpr const char* node_options_variable = "NODE_OPTIONS";

}  // namespace

void observe_node(const AdapterRequest& request, Command& command) {
  const std::filesystem::path folder = std::filesystem::absolute(request.answer).parent_path();
  command.added["SWARMPERF_QUESTION"] = write_hook_request(request);
  add_node_options(command, request);
  const std::string import = write_node_hooks(folder, "preload.mjs");
  const char* const inherited = std::getenv(node_options_variable);
  command.added[node_options_variable] =
      inherited == nullptr || *inherited == 0 ? import : std::string(inherited) + " " + import;
  for (std::string& argument : command.arguments) {  // `env NODE_OPTIONS=...` would override ours
    if (argument.starts_with(std::string(node_options_variable) + "=")) argument += " " + import;
  }
}

void add_node_samples(const std::string& name, const nlohmann::json& result, std::vector<Sample>& samples) {
  if (result.contains("skipped")) throw SkippedBenchmark(result["skipped"].get<std::string>());
  if (result.contains("error")) throw std::runtime_error(name + ": " + result["error"].get<std::string>());
  const auto add = [&](const std::string& metric, const char* unit, std::vector<double> values) {
    samples.push_back(foreign_sample(foreign_series(name, metric, foreign_unit(unit), "node"), std::move(values),
                                     foreign_unit(unit), name + ": ", result.at("operations").get<std::int64_t>()));
  };
  add("time", "s", result.at("values").get<std::vector<double>>());
  if (result.contains("bytes")) add("allocated bytes", "B", {result["bytes"].get<double>()});
  for (const auto& [metric, growth] : result.value("growth", std::map<std::string, double>()))
    add(metric, metric == retained_metric ? "B" : "1", {growth});
  if (!result.at("steady").get<bool>()) add(unsteady_times, "1", {1});
}

std::vector<NodeResult> node_results(const AdapterRequest& request) {
  std::vector<NodeResult> results;
  std::map<std::string, std::set<std::string>> projects;
  std::istringstream lines(whole_file(request.answer).value_or(""));
  for (std::string line; std::getline(lines, line);) {
    const json result = parse_json(line);
    results.push_back({result.at("name"), result});
    projects[results.back().name].insert(result.value("project", ""));
  }
  // Several projects of Vitest may run the same benchmark. tinybench.mjs understands these names.
  for (auto& [name, result] : results) {
    if (projects[name].size() > 1) name += " [" + result.value("project", "") + "]";
  }
  return results;
}

std::vector<Sample> samples_of(const AdapterRequest& request, const std::vector<NodeResult>& results) {
  const json estimate = {{"values", {1.0}}, {"operations", 1}, {"steady", true}};
  std::vector<Sample> samples;
  for (const auto& [name, result] : results) {
    const bool is_only_listed = request.benchmarks.empty() && !result.contains("values");
    if (is_requested(request, name)) add_node_samples(name, is_only_listed ? estimate : result, samples);
  }
  return samples;
}

std::vector<Sample> node_samples(const AdapterRequest& request, const Outcome&) {
  return samples_of(request, node_results(request));
}

std::vector<ListedSkip> skips_of(const std::vector<NodeResult>& results) {
  std::vector<ListedSkip> skips;
  for (const auto& [name, result] : results) {
    if (result.contains("skipped")) skips.push_back({name, result["skipped"]});
  }
  return skips;
}

std::string installed_version(const std::string& package, const std::string& folder) {
  std::filesystem::path ancestor = std::filesystem::absolute(folder.empty() ? "." : folder) / "x";
  while (ancestor != ancestor.root_path()) {
    ancestor = ancestor.parent_path();
    const auto text = whole_file((ancestor / "node_modules" / package / "package.json").string());
    const json manifest = json::parse(text.value_or(""), nullptr, false);
    if (manifest.is_object()) return manifest.value("version", "");
  }
  return "";
}

std::vector<TestedVersions> tested_with_node(const std::string& shown, const std::string& package,
                                             const std::string& oldest, const std::string& newest) {
  const auto node = [](const Command& command) {
    return match_command_output({"node", "--version"}, command, R"(v([\d.]+))");
  };
  const auto tool = [package](const Command& command) {
    return installed_version(package, started_program(command).folder);
  };
  return {{"Node", "18.19", "26", node}, {shown, oldest, newest, tool}};
}

}  // namespace harness
