#include "harness/profile/script_profile.h"

#include <fmt/format.h>

#include <sstream>

#include "harness/profile/stack_sampler.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// V8 (seen in 11.3) doesn't report on-stack replacements to its profiler, unless a background thread compiled them. The
// time of the replaced functions would be attributed to their callers, so profiling restores V8's default of concurrent
// compilation.
void enable_concurrent_compilation(std::string& options) {
  constexpr std::string_view on_this_thread = "--no-concurrent-recompilation",
                             by_default = "--concurrent-recompilation";
  const std::size_t at = options.find(on_this_thread);
  if (at != std::string::npos) options.replace(at, on_this_thread.size(), by_default);
}

Command with_concurrent_compilation(Command command) {
  for (std::string& argument : command.arguments) enable_concurrent_compilation(argument);
  enable_concurrent_compilation(command.added["SWARMPERF_NODE_OPTIONS"]);
  return command;
}

class ScriptStackSampler final : public HookStackSampler {
 public:
  Command instead_of(const Command& command) override {
    return HookStackSampler::instead_of(with_concurrent_compilation(command));
  }
};

}  // namespace

std::unique_ptr<StackSampler> make_script_stack_sampler() { return std::make_unique<ScriptStackSampler>(); }

const std::string& ScriptNames::of(const std::string& name) {
  const std::size_t colon = name.rfind(':');
  const bool has_line = name.ends_with(')') && colon != std::string::npos && colon + 2 < name.size() &&
                        name.find_first_not_of("0123456789", colon + 1) == name.size() - 1;
  return known_.try_emplace(has_line ? name.substr(0, colon) : name, name).first->second;
}

ScriptTime script_time(const std::string& lines, ScriptNames& names) {
  ScriptTime time;
  std::istringstream all(lines);
  std::size_t count = 0;
  for (std::string chain; all >> count && std::getline(all >> std::ws, chain);) {
    std::istringstream calls(chain);
    std::string joined, last;
    for (std::string call; std::getline(calls, call, ';');) {
      last = names.of(call);
      joined += (joined.empty() ? "" : ";") + last;
    }
    time.own.hits += count;
    time.own.shares[last] += double(count);
    time.chains[joined] += double(count);
  }
  for (auto* shares : {&time.own.shares, &time.chains}) {
    for (auto& [name, share] : *shares) share /= double(time.own.hits);
  }
  return time;
}

Command ScriptProfile::instead_of(const Command& command) {
  Command profiled = sampler_.instead_of(with_concurrent_compilation(command));
  profiled.added["SWARMPERF_PROFILE"] = folder_.path + "/profile";
  return profiled;
}

ScriptTime ScriptProfile::take(ScriptNames& names) const {
  return script_time(whole_file(folder_.path + "/profile").value_or(""), names);
}

Command HostProfile::instead_of(const Command& command) {
  Command profiled = sampler_.instead_of(command);
  profiled.added["SWARMPERF_FUNCTION_LINES"] = "1";
  return profiled;
}

ScriptTime HostProfile::take(ScriptNames& names) {
  std::string lines;
  for (const StackSample& sample : sampler_.take({}, 0).samples) {
    std::string chain;
    for (auto frame = sample.frames.rbegin(); frame != sample.frames.rend(); ++frame) {
      if (frame->function.empty()) continue;
      chain += (chain.empty() ? "" : ";") + frame->function;
      if (frame->line > 0)
        chain += fmt::format(" ({}:{})", frame->file.substr(frame->file.rfind('/') + 1), frame->line);
    }
    if (!chain.empty()) lines += fmt::format("{} {}\n", sample.count, chain);
  }
  return script_time(lines, names);
}

}  // namespace harness
