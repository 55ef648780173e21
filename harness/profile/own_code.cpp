#include "harness/profile/own_code.h"

#include <algorithm>

namespace harness {
namespace {

constexpr std::string_view library_suffix = "_[l]", runtime_suffix = "_[r]";

// Rust writes a method of a trait as "<Type as Trait>::method".
bool begins_with_any(std::string_view function, std::initializer_list<std::string_view> prefixes) {
  for (const std::string_view decoration : {"void ", "<"}) {
    if (function.starts_with(decoration)) function.remove_prefix(decoration.size());
  }
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return function.starts_with(prefix); });
}

bool is_own_frame(const SourceFrame& frame) { return !frame.file.empty(); }

bool calls_benchmarks(const SourceFrame& frame) {
  return begins_with_any(frame.function, {"bench::", "[libbenchmark"}) ||
         (!is_own_frame(frame) && begins_with_any(frame.function, {"benchmark::", "testing.", "criterion::", "divan::",
                                                                   "test::", "Catch::", "ankerl::nanobench::"}));
}

bool is_collector_frame(const SourceFrame& frame) {
  return begins_with_any(frame.function, {"runtime.gc", "runtime.bgsweep", "runtime.bgscavenge", "runtime.scanobject",
                                          "runtime.markroot", "[garbage collector]"});
}

bool belongs_to_runtime(const std::string& function) {
  const bool is_file = function.starts_with("[lib") && !function.starts_with("[libc.");
  return !is_file && begins_with_any(function, {"[", "runtime.", "runtime/", "internal/runtime", "gcWriteBarrier",
                                                "malloc", "calloc", "realloc", "free", "cfree", "_int_", "operator new",
                                                "operator delete", "__rust_", "__rdl_", "__cxa_", "_Unwind_"});
}

}  // namespace

bool has_library_name(const std::string& function) {
  return begins_with_any(function, {"std::", "core::", "alloc::", "runtime.", "testing.", "__", "_start",
                                    "operator new", "operator delete", "benchmark::"});
}

void keep_project_paths(StackProfile& profile, ProjectSources& sources) {
  for (StackSample& sample : profile.samples) {
    std::erase_if(sample.frames, [](const SourceFrame& frame) { return frame.function.empty(); });
    for (SourceFrame& frame : sample.frames) {
      if (frame.file != webassembly_file && frame.file != unknown_source_file) frame.file = sources.path_of(frame.file);
      // Without a repository, a relative path of Go's own sources looks like one of the project.
      if (begins_with_any(frame.function, {"runtime.", "testing."}) && frame.file.ends_with(".go")) frame.file.clear();
    }
  }
}

std::vector<SourceFrame> stack_from_benchmark(const std::vector<SourceFrame>& frames) {
  // A project's main() may call the tool, which calls the project again.
  const auto is_benchmark_code = [](const SourceFrame& frame) {
    return is_own_frame(frame) && !calls_benchmarks(frame);
  };
  const auto innermost = std::ranges::find_if(frames, is_benchmark_code);
  const bool only_starts_tool = innermost != frames.end() && std::any_of(frames.begin(), innermost, calls_benchmarks) &&
                                (innermost->function == "main" || innermost->function.ends_with("::main"));
  if (innermost == frames.end() || only_starts_tool) {
    if (std::ranges::any_of(frames, is_collector_frame)) return {{"[garbage collector]"}};
    if (frames.empty()) return {{"[outside your code]"}};
    return {{frames.front().function}, {"[outside your code]"}};
  }
  auto end = std::find_if(innermost, frames.end(), calls_benchmarks);
  while (!is_own_frame(*std::prev(end))) --end;
  return {frames.begin(), end};
}

std::vector<std::string> flame_boxes(const std::vector<SourceFrame>& frames) {
  constexpr std::size_t max_foreign_depth = 4;
  std::vector<std::string> boxes;
  std::size_t foreign_depth = 0;
  for (auto frame = frames.rbegin(); frame != frames.rend(); ++frame) {
    std::string box = frame->function;
    std::ranges::replace(box, ';', ',');
    if (!is_own_frame(*frame)) box += belongs_to_runtime(box) ? runtime_suffix : library_suffix;
    if (!boxes.empty() && boxes.back() == box) continue;
    foreign_depth = is_own_frame(*frame) ? 0 : foreign_depth + 1;
    if (foreign_depth > max_foreign_depth && std::next(frame) != frames.rend()) continue;
    if (is_own_frame(*frame)) boxes.erase(std::ranges::find(boxes, box), boxes.end());
    boxes.push_back(std::move(box));
  }
  return boxes;
}

FlameBox parse_flame_box(std::string_view box) {
  const bool is_library = box.ends_with(library_suffix), is_runtime = box.ends_with(runtime_suffix);
  if (!is_library && !is_runtime) return {std::string(box), "own"};
  return {std::string(box.substr(0, box.size() - library_suffix.size())), is_library ? "library" : "runtime"};
}

std::vector<std::string> split_call_chain(std::string_view chain) {
  std::vector<std::string> names;
  while (true) {
    const std::size_t end = chain.find(';');
    names.emplace_back(chain.substr(0, end));
    if (end == std::string_view::npos) return names;
    chain.remove_prefix(end + 1);
  }
}

}  // namespace harness
