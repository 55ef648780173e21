#include "harness/profile/python_profile.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <sstream>
#include <vector>

#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* py_spy_program = "py-spy";
constexpr const char* samples_per_second = "200";  // py-spy pauses the program for each sample.
constexpr double min_runtime_fraction = 0.05;      // A runtime with a smaller fraction of the samples is ignored.

// Whether this frame belongs to pytest-benchmark, pytest-codspeed, asv or timeit, which call the measured function.
bool is_benchmark_tool_frame(const std::string& call) {
  constexpr std::string_view files[] = {"(pytest_benchmark/fixture.py", "(pytest_codspeed/", "(asv_runner/",
                                        "(timeit.py", "(<timeit-src>"};
  return std::ranges::any_of(files, [&](std::string_view file) { return call.find(file) != std::string::npos; });
}

struct Chain {
  std::size_t count = 0;
  std::vector<std::string> calls = {};  // outermost first
  bool is_measured = false;
};

Chain chain_of(const std::string& line) {
  Chain chain;
  const std::size_t last_space = line.rfind(' ');
  if (last_space == std::string::npos) return chain;
  chain.count = std::size_t(std::strtoull(line.c_str() + last_space, nullptr, 10));
  std::istringstream calls(line.substr(0, last_space));
  for (std::string call; std::getline(calls, call, ';');) {
    if (call.starts_with("process ")) continue;  // process 93:"python3 a.py"
    if (is_benchmark_tool_frame(call)) {
      chain.calls.clear();
      chain.is_measured = true;
    } else {
      chain.calls.push_back(call);
    }
  }
  return chain;
}

}  // namespace

std::string find_py_spy(const SuiteSpec& suite) {
  for (const std::string& word : suite.command) {
    const fs::path sibling = fs::path(suite.folder) / fs::path(word).parent_path() / py_spy_program;
    std::error_code ignored;
    if (word.find('/') != std::string::npos && fs::is_regular_file(sibling, ignored)) return fs::absolute(sibling);
  }
  return found_in_path(py_spy_program);
}

ScriptTime python_time(const std::string& lines, ScriptNames& names) {
  std::vector<Chain> chains;
  std::istringstream all(lines);
  for (std::string line; std::getline(all, line);) chains.push_back(chain_of(line));
  const bool has_tool = std::ranges::any_of(chains, &Chain::is_measured);
  std::string text;
  for (const Chain& chain : chains) {
    if (chain.calls.empty() || chain.is_measured != has_tool) continue;
    text += fmt::format("{} {}\n", chain.count, fmt::join(chain.calls, ";"));
  }
  ScriptTime time = script_time(text, names);
  time.is_of_whole_process = !has_tool;
  return time;
}

Command PythonProfile::instead_of(const Command& command) {
  Command observed = command;
  observed.arguments = {py_spy_, "record", "--subprocesses",   "--function", "--format",
                        "raw",   "--rate", samples_per_second, "--output",   folder_.path + "/profile",
                        "--"};
  observed.arguments.insert(observed.arguments.end(), command.arguments.begin(), command.arguments.end());
  return observed;
}

ScriptTime PythonProfile::take(ScriptNames& names) const {
  return python_time(whole_file(folder_.path + "/profile").value_or(""), names);
}

std::optional<Runtime> runtime_of(const Watched& watched) {
  std::map<std::string, double> hits;  // by the runtime's name
  const auto name_of = [](const Mapping& mapping) -> std::string {
    std::string file = fs::path(mapping.file).filename();
    if (file == "libjvm.so") return "Java";
    if (file.starts_with("lib")) file.erase(0, 3);
    if (!file.starts_with("python3")) return "";
    return "Python " + file.substr(6, file.find_first_not_of("0123456789.", 6) - 6);
  };
  std::map<int, std::string> runtimes;  // by process
  for (const Mapping& mapping : watched.mappings) {
    if (const std::string name = name_of(mapping); !name.empty()) runtimes[mapping.process] = name;
  }
  bool has_function_names = false;
  for (const Hit& hit : watched.hits) {
    const auto runtime = runtimes.find(hit.process);
    if (runtime == runtimes.end()) continue;
    hits[runtime->second] += 1;
    has_function_names |= watched.made.contains(hit.process);
  }
  const auto busiest = std::ranges::max_element(hits, {}, [](const auto& each) { return each.second; });
  if (busiest == hits.end() || busiest->second < min_runtime_fraction * double(watched.hits.size()))
    return std::nullopt;
  std::string name = busiest->first;
  while (name.ends_with('.')) name.pop_back();  // "libpython3.11.so.1.0"
  return Runtime{name, name.starts_with("Python"), has_function_names};
}

}  // namespace harness
