// Runs JavaScript suites unchanged, with hooks (the .mjs files) that are loaded into their processes and take over the
// benchmarking tool.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/process/adapter.h"

namespace harness {

// Writes the hooks and the request next to the result file, and makes every Node process of the command load them.
void observe_node(const AdapterRequest& request, Command& command);

// Adds the samples of one benchmark from the hooks' result (values, operations and steady), or throws the benchmark's
// error as a std::runtime_error. If the times never became steady, it also adds the metric unsteady_times.
void add_node_samples(const std::string& name, const nlohmann::json& result, std::vector<Sample>& samples);

struct NodeResult {
  std::string name;
  nlohmann::json result;  // It has `values`, an `error`, or the reason why the benchmark is `skipped`.
};

// Parses the result file, for tools whose benchmark names the hooks know.
std::vector<NodeResult> node_results(const AdapterRequest& request);

// A failed benchmark only causes an error if it was requested.
std::vector<Sample> samples_of(const AdapterRequest& request, const std::vector<NodeResult>& results);
std::vector<Sample> node_samples(const AdapterRequest& request, const Outcome&);
std::vector<ListedSkip> skips_of(const std::vector<NodeResult>& results);

// Returns the version of an npm package as resolved from this folder, such as "5.1.2", or "" if it isn't installed.
std::string installed_version(const std::string& package, const std::string& folder);
std::vector<TestedVersions> tested_with_node(const std::string& shown, const std::string& package,
                                             const std::string& oldest, const std::string& newest);

}  // namespace harness
