#include "harness/profile/program_stack_sampler.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <vector>

#include "harness/profile/sampler.h"
#include "harness/profile/self_time.h"
#include "harness/text/command_line.h"

namespace harness {
namespace {

std::vector<LoadProgramProfiler>& program_profilers() {
  static std::vector<LoadProgramProfiler> all;
  return all;
}

bool is_on_path(const char* program) {
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (access((folder + "/" + program).c_str(), X_OK) == 0) return true;
  }
  return false;
}

}  // namespace

ProgramProfilerRegistration::ProgramProfilerRegistration(LoadProgramProfiler load) {
  program_profilers().push_back(load);
}

void prepend_to_variable(Command& command, const std::string& name, const std::string& value, char separator) {
  const char* const inherited = std::getenv(name.c_str());
  std::string& list = command.added.try_emplace(name, inherited == nullptr ? "" : inherited).first->second;
  list = list.empty() ? value : value + separator + list;
  if (std::filesystem::path(command.arguments.at(0)).filename() != "env") return;
  for (std::string& argument : command.arguments) {
    if (argument.starts_with(name + "=")) argument.insert(name.size() + 1, value + separator);
  }
}

void prepend_for_interpreters(Command& command, const std::filesystem::path& folder,
                              std::initializer_list<const char*> interpreters, const std::string& name,
                              const std::string& value, char separator) {
  prepend_to_variable(command, name, value, separator);
  const std::filesystem::path wrappers = folder / ("wrappers-" + name);
  std::filesystem::create_directory(wrappers);
  for (const char* interpreter : interpreters) {
    if (!is_on_path(interpreter)) continue;  // A script may choose the first one that exists.
    std::ofstream(wrappers / interpreter) << fmt::format(
        "#!/bin/sh\nown={0} value={1} PATH=:$PATH\n"
        "while [ \"${{PATH#*:\"$own\"}}\" != \"$PATH\" ]; do PATH=${{PATH%%:\"$own\"*}}${{PATH#*:\"$own\"}}; done\n"
        "PATH=${{PATH#:}}\n"
        "case ${2} in *\"$value\"*) ;; *) export {2}=\"$value${{{2}:+{3}${2}}}\" ;; esac\n"
        "exec {4} \"$@\"\n",
        harness::quoted(wrappers.string()), harness::quoted(value), name, separator, interpreter);
    std::filesystem::permissions(wrappers / interpreter, std::filesystem::perms::owner_all);
    // Started directly, Python would look for its own name in PATH, find the script, and miss its virtual environment.
    if (command.arguments[0] == interpreter) command.arguments[0] = wrappers / interpreter;
  }
  if (std::getenv("PATH") != nullptr) prepend_to_variable(command, "PATH", wrappers, ':');
}

Command ProgramStackSampler::instead_of(const Command& command) {
  Command sampled = HookStackSampler::instead_of(command);
  for (const LoadProgramProfiler load : program_profilers()) load(std::filesystem::absolute(folder()), sampled);
  if (is_server_) sampled.added["SWARMPERF_SERVER"] = "1";
  return sampled;
}

StackProfile ProgramStackSampler::take(const Launch& launch, double timed_s) {
  StackProfile profile = HookStackSampler::take(launch, timed_s);
  // A quick script may end before its first sample, but its hook still reports an overhead.
  if (profile.samples.empty() && (is_server_ || overhead_s() == 0)) return profile;
  if (is_server_) {
    // A handler that awaits something has no samples meanwhile. The warm-up is sampled too, but in both versions.
    double load_s = 0;
    for (const Launch::Batch& turn : launch.batches) load_s += turn.end_s - turn.start_s;
    if (load_s > 0 && time_sample(launch).series.clock == wall_clock)
      profile.seen_share = total_weight(profile) / load_s;
    profile.has_untimed_work = false;
    return profile;
  }
  // The time that no hook saw, such as the interpreter's start, is part of the program's time, too.
  const double sampled_s = total_weight(profile), launch_s = 1e-9 * double(launch.elapsed_ns);
  profile.elapsed_s = std::max(launch_s - overhead_s(), std::min(sampled_s, launch_s));
  if (const double unseen_s = profile.elapsed_s - sampled_s; unseen_s > 0)
    profile.samples.push_back({.weight = unseen_s, .count = std::size_t(unseen_s / sample_period_s)});
  // A program that prints its own times may spend most of its run outside them.
  profile.has_untimed_work = launch_s > most_sampled_per_timed * timed_s;
  return profile;
}

StackProfile EmscriptenStackSampler::take(const Launch& launch, double timed_s) {
  // NOLINTNEXTLINE(bugprone-parent-virtual-call): the samples don't stand for the time of the whole process.
  StackProfile profile = HookStackSampler::take(launch, timed_s);
  const auto keep_samples_with = [&](bool (*is_wanted)(const SourceFrame&)) {
    const auto lacks_it = [&](const StackSample& sample) { return std::ranges::none_of(sample.frames, is_wanted); };
    if (!std::ranges::all_of(profile.samples, lacks_it)) std::erase_if(profile.samples, lacks_it);
  };
  keep_samples_with([](const SourceFrame& frame) { return frame.file == webassembly_file; });
  // Before it runs a benchmark, Google Benchmark spends a second on an estimate of the processor's frequency.
  keep_samples_with([](const SourceFrame& frame) {
    return frame.function.contains("BenchmarkRunner::") || frame.function.contains("RunInThread");
  });
  profile.has_untimed_work = total_weight(profile) > most_sampled_per_timed * timed_s;
  return profile;
}

}  // namespace harness
