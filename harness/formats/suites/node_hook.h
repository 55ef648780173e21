// Benchmarking tools of JavaScript are observed while a suite runs as it is: node/ has what is loaded into its
// processes.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/suite/adapter.h"

namespace harness {

// Writes node/ beside the answer, has each Node that the command starts load it, and asks for these benchmarks.
void observe_node(const Question& question, Command& command);

// Adds what node/ tells of one benchmark: values, operations and steady, or an error. Throws std::runtime_error for
// that. Where its times never were steady, the metric unsteady_times says so.
void add_node_samples(const std::string& name, const nlohmann::json& told, std::vector<Sample>& samples);

// All that node/ wrote as the answer, if it knows the names. One benchmark that fails does not hide the others, unless
// it was asked for.
std::vector<Sample> node_samples(const Question& question, const Outcome&);

// The version of a package of npm that a command started in this folder loads, such as "5.1.2"; "" if there is none.
std::string installed_version(const std::string& package, const std::string& folder);
std::vector<Tested> tested_with_node(const std::string& shown, const std::string& package, const std::string& oldest,
                                     const std::string& newest);

}  // namespace harness
