// Describes JavaScript and TypeScript, and their benchmarking tools.
#include "harness/languages/javascript/changed_npm_scripts.h"
#include "harness/process/language.h"
#include "harness/profile/script_profile.h"
#include "harness/support/script_files.h"

namespace harness {
namespace {

bool starts_vitest(const std::vector<std::string>& words) { return names_program(words, "vitest"); }

}  // namespace

Language describe_javascript() {
  std::vector<std::string_view> endings = {".jsx", ".tsx"};  // Node can't run these itself.
  for (const std::string_view ending : javascript_endings) endings.push_back(ending);
  for (const std::string_view ending : typescript_endings) endings.push_back(ending);
  return {.name = "JavaScript",
          .tools = {{.kind = SuiteKind::vitest,
                     .title = "Vitest",
                     .is_started_by = starts_vitest,
                     .files = {.settings_prefix = "vitest."}},
                    {.kind = SuiteKind::tinybench, .title = "tinybench", .is_loaded_by_script = true},
                    {.kind = SuiteKind::mitata, .title = "mitata", .is_loaded_by_script = true},
                    {.kind = SuiteKind::benchmarkjs, .title = "benchmark.js", .is_loaded_by_script = true}},
          .source_endings = endings,
          .marker = R"((from|require|import)[ (]*["'](tinybench|mitata|benchmark)["']|^[[:space:]]*bench\(["'`])",
          .declaration = {.words = {"bench(", "add("},
                          .name = R"re(\b(?:bench|add)\(\s*['"`]([^'"`$]+)['"`])re",
                          .needs_bench_in_path = true},
          .is_linked = false,
          .needs_npm_package = true,
          .self_profiling_platform = "node",
          .make_stack_sampler = make_script_stack_sampler,
          .library_paths = {"/node_modules/"},
          .check_commits = follow_changed_npm_scripts};
}

}  // namespace harness
