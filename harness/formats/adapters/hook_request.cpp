#include "harness/formats/adapters/hook_request.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "harness/support/whole_file.h"

namespace harness {

bool is_short_run(const AdapterRequest& request) {
  constexpr double min_full_run_s = 0.025;  // `run` asks for 30 ms
  return !request.is_plain && request.seconds > 0 && request.seconds < min_full_run_s;
}

std::string write_hook_request(const AdapterRequest& request) {
  const std::filesystem::path result_path = std::filesystem::absolute(request.answer);
  const std::filesystem::path path = result_path.parent_path() / "question";
  nlohmann::json suite_names = nlohmann::json::array();
  for (const Benchmark& b : request.benchmarks) suite_names.push_back(b.suite_name);
  std::ofstream(path) << nlohmann::json{{"wanted", std::move(suite_names)},
                                        {"seconds", request.seconds},
                                        {"calls", request.calls},
                                        {"answer", result_path.string()},
                                        {"is_plain", request.is_plain},
                                        {"is_short", is_short_run(request)},
                                        {"is_in_pair", request.seed.has_value()},
                                        {"left_out", request.left_out},
                                        {"own_length_limit", request.own_length_limit_s}};
  return path.string();
}

std::vector<std::string> unfinished_benchmarks(const AdapterRequest& request) {
  std::vector<std::string> names;
  std::istringstream lines(whole_file(request.answer + ".started").value_or(""));
  for (std::string line; std::getline(lines, line);) {
    const nlohmann::json event = nlohmann::json::parse(line, nullptr, false);
    if (event.contains("started")) names.push_back(event["started"]);
    if (event.contains("finished")) std::erase(names, event["finished"].get<std::string>());
  }
  return names;
}

bool is_requested(const AdapterRequest& request, const std::string& name) {
  if (std::ranges::count(request.left_out, name) > 0) return false;
  const auto& requested = request.benchmarks;
  return requested.empty() ||
         std::any_of(requested.begin(), requested.end(), [&](const Benchmark& b) { return b.suite_name == name; });
}

}  // namespace harness
