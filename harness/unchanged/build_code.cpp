#include "harness/unchanged/build_code.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/code/code_record.h"
#include "harness/hash_text.h"
#include "harness/refs/linked_code.h"
#include "harness/refs/toolchain.h"
#include "harness/suite/started_program.h"

namespace harness {
namespace {

std::string joined(const std::vector<std::string>& words) {
  std::string out;
  for (const std::string& word : words) out += word + '\n';
  return out;
}

std::string text_of(const CodeHash& hash) { return fmt::format("{:016x}{:016x}", hash.high, hash.low); }

}  // namespace

BuildCode::BuildCode(const Version& version, const InPlace& place) : files_(version, place), root_(place.root) {}

BenchmarkCode BuildCode::of(const Arm& arm, const Benchmark& benchmark) {
  BenchmarkCode code;
  const SuiteSpec& suite = arm.suite;
  code.inputs.push_back({"suite " + suite.name + " is started otherwise",
                         hash_text(joined(suite.command) + '\n' + joined(arm.lane_arguments))});
  const ReadFiles::Part& part = read_.of(arm, benchmark, files_.folder());
  if (const auto& read = part.files) {
    code.functions = &part.functions;
    const auto has_script = [&](bool (SuiteFiles::*does)(const std::string&)) {
      return std::any_of(read->begin(), read->end(), [&](const std::string& file) { return (files_.*does)(file); });
    };
    // A script that reads text may read any of these files.
    const bool reads_text = has_script(&SuiteFiles::reads_text);
    const bool needs_package = SuiteFiles::may_run_package_scripts(suite) || has_script(&SuiteFiles::names_package);
    for (const std::string& file : *read) {
      const bool is_package = file.ends_with("package.json");
      const std::string& whole = files_.hash_of(file);
      const std::string& hash = reads_text || (needs_package && is_package) ? whole : files_.hash_for_node(file);
      code.inputs.push_back({"", file + '\n' + hash, false, file, reads_text || is_package ? "" : whole});
    }
    return code;
  }
  const std::string started = files_.program_of(suite);
  const bool is_native = !started.empty() && files_.is_machine_code(started);
  const Program* known = is_native ? &program(started) : nullptr;
  const std::vector<std::string> told = is_native ? std::vector<std::string>() : add_modules(suite, benchmark, code);
  for (const std::string& file : files_.read_by(suite)) {
    // Those that it is linked with are known as they were built; where they are kept, their paths differ.
    if (known != nullptr && known->libraries.contains(file)) continue;
    if (std::find(told.begin(), told.end(), file) != told.end()) continue;
    code.inputs.push_back({fmt::format("{} differs, which suites may {}", file, is_library(file) ? "load" : "read"),
                           suite.kind == SuiteKind::jmh ? files_.hash_for_java(file) : files_.hash_of(file), false,
                           file});
  }
  if (is_native) {
    add_program(arm, benchmark, code);
  } else if (!started.empty()) {
    code.inputs.push_back({started + " differs, which suites may read", files_.hash_of(started)});
  }
  return code;
}

void BuildCode::add_program(const Arm& arm, const Benchmark& benchmark, BenchmarkCode& code) {
  const std::string file = files_.program_of(arm.suite);
  const Program& known = program(file);
  code.program = files_.hash_of(file);
  if (!known.obstacle.empty()) {
    code.inputs.push_back(
        {"the code of " + arm.suite.command[program_word(arm.suite.command)] + " is not known: " + known.obstacle,
         code.program, true});
    return;
  }
  std::string libraries;
  for (const auto& [path, hash] : known.libraries) libraries.append(path).append("\n").append(hash).append("\n");
  code.inputs.push_back({"a shared library of the project changed", hash_text(libraries)});
  code.inputs.push_back(
      {"the link command changed, or what is linked with its own code", hash_text(known.link_flags), true});
  // A program is measured as a whole.
  add_reached(file,
              is_whole_program(arm.suite.kind) ? known.reach->everything()
                                               : known.reach->beginnings_of(benchmark.suite_name, benchmark.source),
              code);
}

// A benchmark that is declared in a source of a module runs that module's code. Modules that do not have that source
// are of other benchmarks, unless the host may load them for all. Returns the modules that need no other look.
std::vector<std::string> BuildCode::add_modules(const SuiteSpec& suite, const Benchmark& benchmark,
                                                BenchmarkCode& code) {
  std::vector<std::string> holding, others;
  if (benchmark.source.empty() || is_script(benchmark.source.substr(0, benchmark.source.rfind(':')))) return {};
  for (const std::string& file : files_.read_by(suite)) {
    if (!is_module(file)) continue;
    const Program& module = program(file);
    std::vector<std::uint32_t> beginnings;
    if (module.obstacle.empty()) beginnings = module.reach->declared_in(benchmark.source);
    if (!beginnings.empty()) {
      code.inputs.push_back({"the link command of " + file + " changed", hash_text(module.link_flags)});
      add_reached(file, std::move(beginnings), code);
      holding.push_back(file);
    } else if (!files_.may_host_load(suite, file)) {
      others.push_back(file);
    }
  }
  if (holding.empty()) return {};
  holding.insert(holding.end(), others.begin(), others.end());
  return holding;
}

void BuildCode::add_reached(const std::string& file, std::vector<std::uint32_t> beginnings, BenchmarkCode& code) {
  Program& known = program(file);
  std::string& identity = known.identities[beginnings];
  if (identity.empty()) identity = text_of(known.reach->identity(beginnings));
  code.inputs.push_back({"", is_module(file) ? file + ' ' + identity : identity, true});
  code.reached.push_back({file, known.reach.get(), std::move(beginnings)});
}

std::string BuildCode::identity(const Arm& arm, const Benchmark& benchmark) {
  if (!is_known()) return "";
  std::string all = toolchain();
  for (const CodeInput& input : of(arm, benchmark).inputs) all += input.doubt + '\n' + input.hash + '\n';
  return hash_text(all);
}

BuildCode::Program& BuildCode::program(const std::string& file) {
  const auto [found, is_new] = programs_.try_emplace(file);
  Program& made = found->second;
  if (!is_new) return made;
  try {
    const std::string path = files_.folder() + "/" + file;
    std::optional<CodeRecord> record = root_.empty() ? read_code(path) : code_of(path, root_);
    if (!record) {
      made.obstacle = "an earlier version built it";
      return made;
    }
    made.obstacle = std::move(record->obstacle);
    made.link_flags = std::move(record->link_flags);
    made.libraries = std::move(record->libraries);
    if (!made.obstacle.empty()) return made;
    made.reach = std::make_unique<Reach>(std::move(record->graph));
    if (made.reach->everything().empty()) made.obstacle = "it has neither a constructor nor main";
  } catch (const std::exception& error) {
    made.obstacle = error.what();
  }
  return made;
}

}  // namespace harness
