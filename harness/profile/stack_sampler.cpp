#include "harness/profile/stack_sampler.h"

#include <cctype>
#include <cstdint>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/binary/symbols.h"

namespace harness {
namespace {

// Returns "" for the engine's own code, whose time goes to its caller.
std::string wasm_function_name(std::string name) {
  if (name.starts_with('$')) name.erase(0, 1);
  // Binaryen writes "(" as "\28".
  const auto is_digit = [&](std::size_t at) { return at < name.size() && std::isxdigit(std::uint8_t(name[at])) != 0; };
  for (std::size_t at = name.find('\\'); at != std::string::npos; at = name.find('\\', at + 1)) {
    if (is_digit(at + 1) && is_digit(at + 2))
      name.replace(at, 3, 1, char(std::stoi(name.substr(at + 1, 2), nullptr, 16)));
  }
  const bool is_numbered =
      name.starts_with("wasm-function[") ||
      (name.starts_with("func") && is_digit(4) && name.find_first_not_of("0123456789", 4) == std::string::npos);
  if (name.starts_with("js-to-wasm") || name.starts_with("wasm-to-js")) return "";
  return is_numbered ? unnamed_webassembly_function : function_name(name);
}

}  // namespace

double total_weight(const StackProfile& profile) {
  if (profile.elapsed_s > 0) return profile.elapsed_s;
  double total = 0;
  for (const StackSample& sample : profile.samples) total += sample.weight;
  return total;
}

Command HookStackSampler::instead_of(const Command& command) {
  Command sampled = command;
  sampled.added["SWARMPERF_STACKS"] = folder_.path + "/stacks";
  if (!named_modules.empty()) sampled.added["SWARMPERF_NAMED_MODULES"] = named_modules;
  return sampled;
}

StackProfile HookStackSampler::take(const Launch&, double timed_s) {
  StackProfile profile;
  std::ifstream lines(folder_.path + "/stacks");
  for (std::string line; std::getline(lines, line);) {
    const nlohmann::json stack = nlohmann::json::parse(line, nullptr, false);
    if (!stack.is_object()) continue;
    overhead_s_ += stack.value("overhead", 0.0);
    if (!stack.contains("frames")) continue;
    StackSample sample{.weight = stack.at("seconds").get<double>(), .count = stack.at("count").get<std::size_t>()};
    for (const nlohmann::json& frame : stack.at("frames"))
      sample.frames.push_back({frame.at(0).get<std::string>(), frame.at(1).get<std::string>(), frame.at(2).get<int>()});
    for (SourceFrame& frame : sample.frames) {
      if (frame.file.starts_with("wasm:")) frame = {wasm_function_name(frame.function), webassembly_file};
    }
    profile.samples.push_back(std::move(sample));
  }
  profile.has_untimed_work = total_weight(profile) > most_sampled_per_timed * timed_s;
  return profile;
}

}  // namespace harness
