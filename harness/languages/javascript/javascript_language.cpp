// Describes JavaScript and TypeScript, and their benchmarking tools.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include "harness/git/repository.h"
#include "harness/languages/javascript/hooks/sources.h"
#include "harness/process/language.h"
#include "harness/process/starting/started_program.h"
#include "harness/profile/program_stack_sampler.h"
#include "harness/profile/stack_sampler.h"
#include "harness/support/error.h"
#include "harness/support/limited_json.h"
#include "harness/support/script_files.h"
#include "harness/support/whole_file.h"
#include "harness/versions/version_pair.h"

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

// hooks/profile.mjs takes the samples, with V8's own profiler.
class ScriptStackSampler final : public HookStackSampler {
 public:
  Command instead_of(const Command& command) override {
    Command sampled = HookStackSampler::instead_of(command);
    for (std::string& argument : sampled.arguments) enable_concurrent_compilation(argument);
    enable_concurrent_compilation(sampled.added["SWARMPERF_NODE_OPTIONS"]);
    return sampled;
  }
};

std::unique_ptr<StackSampler> make_script_stack_sampler() { return std::make_unique<ScriptStackSampler>(); }

namespace fs = std::filesystem;

// A suite may start a script directly with Node, while developers start it with `npm run`. If a change edits what npm
// would add, such as a flag in package.json, each version has to run with the command of its own npm script.

// Describes how npm would run one script of a version.
struct NpmRun {
  std::string script;
  std::vector<std::string> variables;
  bool operator==(const NpmRun&) const = default;
};

nlohmann::json package_json_section(const fs::path& folder, const char* name) {
  const auto package = json_or_discarded(whole_file(folder / "package.json").value_or(""));
  return package.is_object() && package.contains(name) && package[name].is_object() ? package[name]
                                                                                    : nlohmann::json::object();
}

NpmRun npm_run_of(const fs::path& folder, const std::string& name) {
  const nlohmann::json script = package_json_section(folder, "scripts").value(name, nlohmann::json());
  NpmRun run{script.is_string() ? script.get<std::string>() : "", {}};
  const nlohmann::json settings = package_json_section(folder, "config");
  for (const auto& setting : settings.items()) {
    const nlohmann::json& value = setting.value();
    run.variables.push_back(fmt::format("npm_package_config_{}={}", setting.key(),
                                        value.is_string() ? value.get<std::string>() : value.dump()));
  }
  static const std::regex option(R"re(\s*node-options\s*=\s*"?(.*?)"?\s*)re");
  std::istringstream lines(whole_file(folder / ".npmrc").value_or(""));
  std::smatch match;
  for (std::string line; std::getline(lines, line);) {
    if (line.size() < 1000 && std::regex_match(line, match, option))
      run.variables.push_back("NODE_OPTIONS=" + match.str(1));
  }
  return run;
}

// Returns the name of the npm script that starts the same file as the command or, for a Vitest command, the script that
// runs `vitest bench`.
std::string matching_npm_script(const std::vector<std::string>& command, const fs::path& folder) {
  static const std::regex file(R"(.*\.[cm]?[jt]s)");
  const auto script_word = std::find_if(command.rbegin(), command.rend(),
                                        [](const std::string& word) { return std::regex_match(word, file); });
  const bool is_vitest = names_program(command, "vitest");
  if (!is_vitest && script_word == command.rend()) return "";
  const std::string search_text = is_vitest ? "vitest bench" : fs::path(*script_word).lexically_normal().string();
  const nlohmann::json scripts = package_json_section(folder, "scripts");
  std::string name;  // The shortest name wins, because "bench:profile" is only a variant of "bench".
  for (const auto& script : scripts.items()) {
    if (script.value().is_string() && script.value().get<std::string>().find(search_text) != std::string::npos &&
        (name.empty() || script.key().size() < name.size()))
      name = script.key();
  }
  return name;
}

void use_npm_script(SuiteSpec& suite, const NpmRun& run, const std::string& name) {
  const StartedCommand original = without_env_prefix(suite.command);
  if (run.script.find_first_of("&|;<>$`*(") != std::string::npos) {
    throw Error(Exit::no_verdict,
                fmt::format("this change alters how npm runs the script '{}' of package.json, but suite {} doesn't use "
                            "that script; write this into the suite in bench.toml: command = \"npm run {}\"",
                            name, suite.name, name));
  }
  std::vector<std::string> words = split_arguments(run.script);
  const auto program =
      std::ranges::find_if(words, [](const std::string& word) { return word.find('=') == std::string::npos; });
  if (program != words.end() && fs::exists(suite.folder / original.entered / "node_modules/.bin" / *program))
    program->insert(0, "node_modules/.bin/");
  suite.command = {"env", "-C", original.entered.empty() ? "." : original.entered.string()};
  suite.command.insert(suite.command.end(), run.variables.begin(), run.variables.end());
  suite.command.insert(suite.command.end(), words.begin(), words.end());
}

// Replaces the commands of such suites. Throws Error(no_verdict) if a changed script is more than one plain command.
void follow_changed_npm_scripts(VersionPair& sides, Repository&, const Checkout&, const Checkout&) {
  Version &base = sides.base, &head = sides.head;
  for (SuiteSpec& head_suite : head.suites) {
    const auto base_suite = std::ranges::find(base.suites, head_suite.name, &SuiteSpec::name);
    if (base_suite == base.suites.end() || base_suite->command != head_suite.command) continue;
    const StartedCommand started = without_env_prefix(head_suite.command);
    const fs::path old_folder = base_suite->folder / started.entered, new_folder = head_suite.folder / started.entered;
    const std::string name = matching_npm_script(started.arguments, old_folder);
    if (name.empty()) continue;
    const NpmRun old_run = npm_run_of(old_folder, name), new_run = npm_run_of(new_folder, name);
    if (old_run == new_run || new_run.script.empty()) continue;
    use_npm_script(*base_suite, old_run, name);
    use_npm_script(head_suite, new_run, name);
  }
}

bool starts_vitest(const std::vector<std::string>& words) { return names_program(words, "vitest"); }

void load_node_profiler(const fs::path& folder, Command& command) {
  prepend_for_interpreters(command, folder, {"node"}, "NODE_OPTIONS", write_node_hooks(folder, "program.mjs"), ' ');
}
const ProgramProfilerRegistration node_profiler(load_node_profiler);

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
          .make_stack_sampler = make_script_stack_sampler,
          .library_paths = {"/node_modules/"},
          .check_commits = follow_changed_npm_scripts};
}

}  // namespace harness
