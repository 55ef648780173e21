#include "harness/profile/stack_sampler.h"

#include <fstream>
#include <nlohmann/json.hpp>

namespace harness {

Command HookStackSampler::instead_of(const Command& command) {
  Command sampled = command;
  sampled.added["SWARMPERF_STACKS"] = folder_.path + "/stacks";
  return sampled;
}

StackProfile HookStackSampler::take(const Launch&, double timed_s) {
  StackProfile profile;
  double sampled_s = 0;
  std::ifstream lines(folder_.path + "/stacks");
  for (std::string line; std::getline(lines, line);) {
    const nlohmann::json stack = nlohmann::json::parse(line, nullptr, false);
    if (!stack.is_object()) continue;
    StackSample sample{.weight = stack.at("seconds").get<double>(), .count = stack.at("count").get<std::size_t>()};
    for (const nlohmann::json& frame : stack.at("frames"))
      sample.frames.push_back({frame.at(0).get<std::string>(), frame.at(1).get<std::string>(), frame.at(2).get<int>()});
    sampled_s += sample.weight;
    profile.samples.push_back(std::move(sample));
  }
  profile.has_untimed_work = sampled_s > most_sampled_per_timed * timed_s;
  return profile;
}

}  // namespace harness
