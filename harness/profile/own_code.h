// Tells the project's own frames from those of libraries and of the runtime, and cuts a stack down to what a reader
// needs. In all stacks here, the innermost frame comes first, and only the project's frames have a file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/profile/project_sources.h"
#include "harness/profile/stack_sampler.h"

namespace harness {

// The file of all frames that come from symbols. It's the same in both versions, whatever their executables are called.
inline constexpr const char* unknown_source_file = "?";

// Without a source file, only its name shows that a function belongs to a library that was linked into the program.
bool has_library_name(const std::string& function);

// Gives the project's frames their paths in the repository, and clears the file of all others.
void keep_project_paths(StackProfile& profile, ProjectSources& sources);

// Removes the frames outside the benchmark: the program's start, and the tool that calls the benchmark. A stack without
// the project's code becomes "[garbage collector]", or its innermost function below "[outside your code]".
std::vector<SourceFrame> stack_from_benchmark(const std::vector<SourceFrame>& frames);

// Returns the boxes of such a stack in a flame graph, outermost first. Recursion is collapsed, and a library's deeper
// calls are left out. As in folded stacks, a suffix marks the kind: "_[l]" for a library, and "_[r]" for the runtime.
std::vector<std::string> flame_boxes(const std::vector<SourceFrame>& frames);

struct FlameBox {
  std::string function;
  const char* kind;  // "own", "library" or "runtime"
};
FlameBox parse_flame_box(std::string_view box);

// Splits a stored stack at its semicolons.
std::vector<std::string> split_call_chain(std::string_view chain);

}  // namespace harness
