#include "harness/init/likely_scripts.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <regex>

#include "harness/discovery/project_files.h"
#include "harness/languages/javascript/init/npm_scripts.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

namespace fs = std::filesystem;

std::string interpreter_of(const fs::path& file) {
  static const std::map<std::string, std::string> interpreters = {
      {".cjs", "node"}, {".js", "node"},    {".lua", "lua"}, {".mjs", "node"}, {".mts", "npx tsx"}, {".php", "php"},
      {".pl", "perl"},  {".py", "python3"}, {".rb", "ruby"}, {".sh", "bash"},  {".ts", "npx tsx"}};
  const auto found = interpreters.find(file.extension());
  return found == interpreters.end() ? "" : found->second;
}

bool reads_a_clock(const std::string& file) {
  const std::string text = harness::whole_file(file).value_or("");
  constexpr std::string_view calls[] = {"perf_counter", "time.time",       "monotonic",  "process_time", "timeit",
                                        "hrtime",       "performance.now", "Date.now",   "console.time", "date +",
                                        "Time.now",     "clock_gettime",   "Benchmark.", "microtime",    "os.clock"};
  return std::ranges::any_of(calls, [&](std::string_view call) { return text.find(call) != std::string::npos; });
}

}  // namespace

std::vector<std::string> likely_script_commands() {
  constexpr std::size_t max_commands = 5;
  static const std::regex bench_word("bench|(^|[^a-z])perf([^a-z]|ormance|$)", std::regex::icase),
      entry_point("(run|main|index|__main__)([-_.].*)?"),
      helper("__init__|conftest|test_.*|.*[._]test|_?(utils?|helpers?|common|lib)|.*(compare|plot|report).*");
  std::vector<std::string> commands;
  std::string started_by_npm;
  for (const auto& [name, line] : scripts_by_preference()) {
    if (!std::regex_search(name, bench_word) || name.starts_with("pre") || name.starts_with("post")) continue;
    commands.push_back("npm run " + harness::quoted(name));
    started_by_npm += line + "\n";
  }
  std::multimap<int, std::string> by_rank;
  for (const std::string& file : project_files()) {
    const fs::path path = file;
    const std::string interpreter = interpreter_of(path), stem = path.stem();
    if (interpreter.empty() || !std::regex_search(file, bench_word) ||
        file.find("node_modules/") != std::string::npos || std::regex_match(stem, helper) ||
        started_by_npm.find(file) != std::string::npos)
      continue;
    const bool has_likely_name = std::regex_search(stem, bench_word) || std::regex_match(stem, entry_point);
    const int depth = int(std::ranges::count(file, '/'));
    by_rank.emplace(depth + (has_likely_name ? 0 : 2) + (reads_a_clock(file) ? 0 : 2),
                    interpreter + " " + harness::quoted(file));
  }
  for (const auto& [rank, command] : by_rank) commands.push_back(command);
  commands.resize(std::min(commands.size(), max_commands));
  return commands;
}

}  // namespace setup
