#include "harness/process/protocol/emscripten.h"

#include <filesystem>
#include <string_view>

#include "harness/process/starting/started_program.h"
#include "harness/support/script_files.h"
#include "harness/support/whole_file.h"

namespace harness {

std::string emscripten_module_of(const SuiteSpec& suite) {
  const StartedCommand started = without_env_prefix(suite.command);
  for (const std::string& word : started.arguments) {
    if (!is_javascript_file(word)) continue;
    const auto module = (suite.folder / started.entered / word).replace_extension(".wasm");
    std::error_code is_missing;
    if (std::filesystem::is_regular_file(module, is_missing)) return module;
  }
  return "";
}

// A suite that only follows the protocol has the same flags, but not this message.
bool contains_google_benchmark(const std::string& module) {
  return !module.empty() && whole_file(module).value_or("").contains("Could not compile benchmark re");
}

// The reporter writes its context, and each result, in one piece. The benchmarks only run between those.
std::string printed_benchmark_json(const std::string& output) {
  constexpr std::string_view context_start = "{\n  \"context\": {", context_end = "\n  \"benchmarks\": [";
  constexpr std::string_view result_start = "    {\n      \"name\": ", result_end = "\n    }";
  std::size_t at = 0;
  const auto next_piece = [&](std::string_view start, std::string_view end) -> std::string {
    const std::size_t begin = output.find(start, at);
    at = output.find(end, begin);
    return at == std::string::npos ? "" : output.substr(begin, at + end.size() - begin);
  };
  std::string json = next_piece(context_start, context_end);
  if (json.empty()) return "";
  for (std::string result; !(result = next_piece(result_start, result_end)).empty();)
    json += (json.ends_with('[') ? "" : ",") + result;
  return json + "]}";
}

}  // namespace harness
