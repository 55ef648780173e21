#include "harness/unchanged/read_files.h"

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "harness/error.h"
#include "harness/suite/adapter.h"
#include "harness/suite/opened_files.h"
#include "harness/suite/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Of the tools themselves, which write them as they run.
bool is_cache(const std::string& file) {
  for (const char* folder : {"node_modules/.vite", "node_modules/.cache"}) {
    if (file.find(folder) != std::string::npos) return true;
  }
  return false;
}

ReadFiles::Part run_once(const SuiteSpec& suite, const Adapter& adapter, const std::vector<Benchmark>& benchmarks,
                         const std::string& folder) {
  const TemporaryFolder temporary;
  const std::string functions = temporary.path + "/functions";
  const Question question{.benchmarks = benchmarks, .answer = temporary.path + "/answer"};
  Command command;
  command.arguments = suite.command;
  command.folder = suite.folder;
  adapter.ask(question, command);
  std::error_code none;
  const fs::path root = fs::canonical(folder, none);
  record_functions(command, functions, root);
  std::set<std::string> found;
  for (const fs::path file : files_opened_by(command, suite.limit_s, {root})) {
    const std::string path = file.lexically_relative(root);
    if (!path.starts_with("..") && !is_cache(path) && fs::exists(file, none)) found.insert(path);
  }
  // All of them must have run. If the question names none, read() accepts those that failed, too.
  std::set<std::string> ran;
  try {
    for (const Sample& sample : adapter.read({.answer = question.answer}, {})) ran.insert(sample.series.benchmark);
  } catch (const std::runtime_error&) {
    return {};
  }
  const auto has_run = [&](const Benchmark& b) { return ran.contains(b.suite_name); };
  if (found.empty() || !std::all_of(benchmarks.begin(), benchmarks.end(), has_run)) return {};
  return {std::vector(found.begin(), found.end()), ran_functions(functions)};
}

}  // namespace

const ReadFiles::Part& ReadFiles::of(const Arm& arm, const Benchmark& benchmark, const std::string& folder) {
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
  found->second = run_once(suite, adapter, benchmarks, folder);
  return found->second;
}

RanFunctions ReadFiles::run_by(const Arm& arm, const std::set<std::string>& names, const std::string& folder) {
  std::vector<Benchmark> benchmarks;
  std::copy_if(arm.listing.benchmarks.begin(), arm.listing.benchmarks.end(), std::back_inserter(benchmarks),
               [&](const Benchmark& b) { return names.contains(b.suite_name); });
  return run_once(arm.suite, adapter_of(arm.suite.kind), benchmarks, folder).functions;
}

}  // namespace harness
