#include "harness/impact/script_dependencies.h"

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "harness/process/adapter.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// The tools write these caches themselves while they run.
bool is_tool_cache(const std::string& file) {
  for (const char* folder : {"node_modules/.vite", "node_modules/.cache"}) {
    if (file.find(folder) != std::string::npos) return true;
  }
  return false;
}

ScriptDependencies::Part trace_suite_part(const Arm& arm, const std::vector<Benchmark>& benchmarks,
                                          const std::string& folder) {
  std::error_code ignored;
  const fs::path root = fs::canonical(folder, ignored);
  const Footprint footprint = trace_benchmarks(arm, benchmarks, {.root = root});
  std::vector<std::string> files;
  std::ranges::copy_if(footprint.read, std::back_inserter(files), [&](const std::string& file) {
    return !is_tool_cache(file) && fs::exists(root / file, ignored);
  });
  if (files.empty() || !footprint.blind_spot.empty()) return {};
  return {std::move(files), parse_executed_functions(footprint.functions)};
}

}  // namespace

const ScriptDependencies::Part& ScriptDependencies::of(const Arm& arm, const Benchmark& benchmark,
                                                       const std::string& folder) {
  static const Part nothing;
  const SuiteSpec& suite = arm.suite;
  if (suite.kind == SuiteKind::benchmark || is_whole_program(suite.kind)) return nothing;
  const Adapter& adapter = adapter_of(suite.kind);
  if (!adapter.part_of) return nothing;
  const std::string part = adapter.part_of(benchmark.suite_name);
  const auto [found, is_new] = known_.try_emplace({suite.command, part});
  if (!is_new) return found->second;
  std::vector<Benchmark> benchmarks;
  for (const Benchmark& b : arm.listing.benchmarks) {
    if (adapter.part_of(b.suite_name) == part) benchmarks.push_back(b);
  }
  found->second = trace_suite_part(arm, benchmarks, folder);
  return found->second;
}

ExecutedFunctions ScriptDependencies::run_by(const Arm& arm, const std::set<std::string>& names,
                                             const std::string& folder) {
  std::vector<Benchmark> benchmarks;
  std::copy_if(arm.listing.benchmarks.begin(), arm.listing.benchmarks.end(), std::back_inserter(benchmarks),
               [&](const Benchmark& b) { return names.contains(b.suite_name); });
  return trace_suite_part(arm, benchmarks, folder).functions;
}

}  // namespace harness
