// Samples a whole program that's written in an interpreted language. Any process of its command may be the interpreter,
// so each language's profiler is loaded through the environment.
#pragma once

#include <filesystem>
#include <initializer_list>
#include <string>

#include "harness/profile/stack_sampler.h"

namespace harness {

// Writes a language's hook into `folder`, and makes the command's processes load it. The hook reports as described for
// HookStackSampler.
using LoadProgramProfiler = void (*)(const std::filesystem::path& folder, Command& command);

struct ProgramProfilerRegistration {
  explicit ProgramProfilerRegistration(LoadProgramProfiler load);
};

// Puts `value` at the start of a list in the command's environment, even if the command sets that list with `env`.
void prepend_to_variable(Command& command, const std::string& name, const std::string& value, char separator);

// Does the same, and also if a script replaces the list before it starts one of the `interpreters` from PATH. Those get
// wrappers below `folder`.
void prepend_for_interpreters(Command& command, const std::filesystem::path& folder,
                              std::initializer_list<const char*> interpreters, const std::string& name,
                              const std::string& value, char separator);

// The profile has no samples if no process loaded a hook.
class ProgramStackSampler : public HookStackSampler {
 public:
  // A server's hooks leave out its start and the time in which it waits for requests (SWARMPERF_SERVER).
  explicit ProgramStackSampler(SuiteKind kind) : is_server_(kind == SuiteKind::server) {}

  Command instead_of(const Command& command) override;
  StackProfile take(const Launch& launch, double timed_s) override;

 private:
  const bool is_server_;
};

// Samples a benchmarking tool that Emscripten has compiled. Node's start and the loading of the module are left out.
class EmscriptenStackSampler final : public ProgramStackSampler {
 public:
  EmscriptenStackSampler() : ProgramStackSampler(SuiteKind::benchmark) {}

  StackProfile take(const Launch& launch, double timed_s) override;
};

}  // namespace harness
