// Describes Python and its benchmarking tools.
#include <filesystem>
#include <memory>

#include "harness/languages/python/hooks/sources.h"
#include "harness/process/language.h"
#include "harness/profile/program_stack_sampler.h"

namespace harness {
namespace {

bool starts_pytest(const std::vector<std::string>& words) { return names_program(words, "pytest"); }

// The hook is hooks/swarmperf_stacks.py.
std::unique_ptr<StackSampler> make_python_stack_sampler() { return std::make_unique<HookStackSampler>(); }

void load_python_profiler(const std::filesystem::path& folder, Command& command) {
  write_python_hooks(folder);
  std::filesystem::rename(folder / "swarmperf_program.py", folder / "sitecustomize.py");
  prepend_for_interpreters(command, folder, {"python", "python3"}, "PYTHONPATH", folder, ':');
}
const ProgramProfilerRegistration python_profiler(load_python_profiler);

}  // namespace

Language describe_python() {
  return {
      .name = "Python",
      .tools = {{.kind = SuiteKind::pytest,
                 .title = "pytest-benchmark",
                 .is_started_by = starts_pytest,
                 .files = {.loaded = {"conftest.py", "pytest.ini"}},
                 .python_package = "pytest-benchmark",
                 .python_arguments = " -m pytest"},
                {.kind = SuiteKind::asv,
                 .title = "asv",
                 .files = {.settings_prefix = "asv.conf.", .marker = R"(^ *def (time|timeraw|track|mem|peakmem)_)"},
                 .python_package = "asv",
                 .isolates_benchmarks = true}},
      .source_endings = {".py"},
      .marker =
          R"(mark\.benchmark|def test.*[(, ]benchmark[,:)]|^ +benchmark(,$|: *Benchmark|\.pedantic\()|pytest_(benchmark|codspeed))",
      .declaration = {.words = {"def test"}, .name = R"(\bdef (test\w*)\s*\([^)]*\bbenchmark\b)"},
      .is_linked = false,
      .make_stack_sampler = make_python_stack_sampler,
      .library_paths = {"/lib/python", "/lib64/python"}};
}

}  // namespace harness
