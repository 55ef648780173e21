#include "harness/runs/conditions.h"

#include <nlohmann/json.hpp>

namespace harness {
namespace {

struct Condition {
  const char *what, *path;  // `path` is a JSON pointer into the machine's details
  bool withholds = false;
};

constexpr Condition conditions[] = {
    {"Python", "/python_version"},  // pytest-benchmark, pyperf
    {"Python", "/python_implementation"},
    {"Java", "/jdkVersion"},  // JMH
    {"Java", "/vmName"},
    {"Go", "/toolchain"},  // a configuration line of Go's benchmark format
    {"Node", "/node_version"},
    {"processors", "/num_cpus", true},   // Google Benchmark
    {"processors", "/cpu/count", true},  // pytest-benchmark
    {"processors", "/cpu_count", true},  // pyperf
    {"processors", "/gomaxprocs", true},
    {"threads", "/threads", true},  // JMH
    {"Google Benchmark's library", "/library_build_type", true},
    {"build", "/build_type", true},  // --benchmark_context
    {"build", "/python_debug", true},
};

std::string text_at(const nlohmann::json& details, const char* path) {
  const nlohmann::json::json_pointer at(path);
  if (!details.is_object() || !details.contains(at)) return "";
  const nlohmann::json& value = details.at(at);
  if (value.is_string()) return value.get<std::string>();
  return value.is_number() || value.is_boolean() ? value.dump() : "";
}

}  // namespace

std::vector<ConditionDifference> other_conditions(const std::string& base, const std::string& head) {
  std::vector<ConditionDifference> differences;
  const auto base_details = nlohmann::json::parse(base, nullptr, false),
             head_details = nlohmann::json::parse(head, nullptr, false);
  for (const Condition& condition : conditions) {
    const std::string base_value = text_at(base_details, condition.path),
                      head_value = text_at(head_details, condition.path);
    if (!base_value.empty() && !head_value.empty() && base_value != head_value)
      differences.push_back({condition.what, base_value, head_value, condition.withholds});
  }
  return differences;
}

}  // namespace harness
