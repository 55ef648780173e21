#include "harness/formats/suites/hook_question.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <utility>

namespace harness {

bool is_short_run(const Question& question) {
  constexpr double shortest_usual_s = 0.025;  // `run` asks for 30 ms
  return !question.is_plain && question.seconds > 0 && question.seconds < shortest_usual_s;
}

std::string write_question(const Question& question) {
  const std::filesystem::path answer = std::filesystem::absolute(question.answer);
  const std::filesystem::path path = answer.parent_path() / "question";
  nlohmann::json wanted = nlohmann::json::array();
  for (const Benchmark& b : question.benchmarks) wanted.push_back(b.suite_name);
  std::ofstream(path) << nlohmann::json{
      {"wanted", std::move(wanted)},   {"seconds", question.seconds},        {"answer", answer.string()},
      {"is_plain", question.is_plain}, {"is_short", is_short_run(question)}, {"is_in_pair", question.seed.has_value()}};
  return path.string();
}

bool is_asked(const Question& question, const std::string& name) {
  const auto& asked = question.benchmarks;
  return asked.empty() ||
         std::any_of(asked.begin(), asked.end(), [&](const Benchmark& b) { return b.suite_name == name; });
}

}  // namespace harness
