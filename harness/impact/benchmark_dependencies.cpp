#include "harness/impact/benchmark_dependencies.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>

#include "harness/binary/code_record.h"
#include "harness/builds/committed_programs.h"
#include "harness/builds/toolchain.h"
#include "harness/impact/script_comments.h"
#include "harness/impact/touched_files.h"
#include "harness/layouts/linked_code.h"
#include "harness/process/adapter.h"
#include "harness/process/language.h"
#include "harness/process/scripts/script_suite.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/hash_text.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

// Joins the words, and removes the path of the version's tree, which differs between versions.
std::string join_without_root(const std::vector<std::string>& words, const std::string& root) {
  std::string out;
  for (const std::string& word : words) out += word + '\n';
  for (std::size_t at = 0; !root.empty() && (at = out.find(root, at)) != std::string::npos;) out.erase(at, root.size());
  return out;
}

bool runs_javascript(const SuiteSpec& suite) {
  return suite.kind != SuiteKind::benchmark && !is_whole_program(suite.kind) && adapter_of(suite.kind).part_of;
}

// Whether the trials of both versions only used this file as code, so that its debug information can't matter.
bool is_only_loaded(const std::string& file, const Footprint& own, const Footprint& other) {
  const auto is_data_in = [&](const Footprint& trial) {
    return trial.read.contains(file) && !trial.loaded.contains(file);
  };
  return (own.loaded.contains(file) || other.loaded.contains(file)) && !is_data_in(own) && !is_data_in(other);
}

std::string code_hash_to_hex(const CodeHash& hash) { return fmt::format("{:016x}{:016x}", hash.high, hash.low); }

}  // namespace

BuildCode::BuildCode(const Version& version, const InPlaceBuild& in_place)
    : files_(version, in_place), footprints_(version.footprints), root_(in_place.root) {
  if (footprints_) stamps_ = CommitStamps(footprints_->manifest(), footprints_->folders().root);
}

BenchmarkCode BuildCode::of(const Arm& arm, const Benchmark& benchmark) {
  static const Footprint no_trial;
  const Footprint* const seen = footprints_ ? footprints_->surveyed(arm, benchmark) : &no_trial;
  const Footprint& trial = seen != nullptr ? *seen : footprints_->of(arm, benchmark);
  return of(arm, benchmark, trial, trial);
}

BenchmarkCode BuildCode::of(const Arm& arm, const Benchmark& benchmark, const Footprint& own, const Footprint& other) {
  BenchmarkCode code;
  const std::string& root = files_.folder();
  code.inputs.push_back(
      {"the command of suite " + arm.suite.name + " changed",
       hash_text(join_without_root(arm.suite.command, root) + '\n' + join_without_root(arm.lane_arguments, root))});
  if (footprints_) {
    add_touched(arm, own, other, benchmark, code);
  } else {
    add_listed(arm, benchmark, code);
  }
  return code;
}

bool BuildCode::has_same_file(const BuildCode& other, const std::string& path) const {
  if (!footprints_ || !other.footprints_) return false;
  const Manifest &ours = footprints_->manifest(), &theirs = other.footprints_->manifest();
  return ours.contains(path) && theirs.contains(path) && ours.at(path).hash == theirs.at(path).hash;
}

std::string BuildCode::first_other_entry(const BuildCode& other, const std::string& folder) const {
  const std::set<std::string> ours = names_in(footprints_->manifest(), folder, stamps_),
                              theirs = names_in(other.footprints_->manifest(), folder, other.stamps_);
  std::vector<std::string> different;
  std::ranges::set_symmetric_difference(ours, theirs, std::back_inserter(different));
  return different.empty() ? folder : different[0].substr(1);
}

const ExecutedFunctions& BuildCode::functions_of(const Footprint& footprint) {
  const auto [found, is_new] = functions_.try_emplace(&footprint);
  if (!is_new) return found->second;
  found->second = parse_executed_functions(footprint.functions);
  // Such a module is compared as a whole, without its version.
  std::erase_if(found->second.code, [&](const auto& function) {
    return stamps_.hash_of(function.first.substr(0, function.first.rfind(' '))).has_value();
  });
  return found->second;
}

void BuildCode::add_touched(const Arm& arm, const Footprint& footprint, const Footprint& other,
                            const Benchmark& benchmark, BenchmarkCode& code) {
  const SuiteSpec& suite = arm.suite;
  const Manifest& manifest = footprints_->manifest();
  const std::string program_file = files_.program_of(suite);
  const bool is_native = !program_file.empty() && files_.is_machine_code(program_file);
  const ScriptComments comments(suite, files_.folder(), footprint.read);
  if (const std::string& why = std::max(footprint.blind_spot, other.blind_spot); !why.empty())
    code.inputs.push_back({why, footprint.has_timed_out ? comments.hash_of_all(manifest) : hash_of_all(manifest)});
  if (!footprint.functions.empty()) code.functions = &functions_of(footprint);
  const std::string start_folder = suite.folder.substr(files_.folder().size());
  std::set<std::string> listed = footprint.listed, touched = touched_files(footprint, manifest, start_folder);
  if (&other != &footprint) {
    listed.insert(other.listed.begin(), other.listed.end());
    touched.merge(touched_files(other, manifest, start_folder));
  }
  for (const Footprint* trial : {&footprint, &other}) {
    touched.merge(stamps_.own_paths(trial->read));
    touched.merge(stamps_.own_paths(trial->probed));
    listed.merge(stamps_.own_paths(trial->listed));
  }
  for (const std::string& folder : listed) {
    if (!folder.empty() && !manifest.contains(folder)) continue;  // The benchmark created it.
    const std::string name = stamps_.without_version(folder);
    std::string names;
    for (const std::string& entry : names_in(manifest, folder, stamps_)) names += entry + '\0';
    code.inputs.push_back(
        {.doubt = fmt::format("{}/ has other files, and the benchmark lists it", name.empty() ? "." : name),
         .hash = hash_text(names),
         .listed_folder = name});
  }
  // The program is compared by its code, and its libraries by their hashes from build time. The command may start the
  // program via a symlink.
  const std::string program_target = is_native ? target_in(files_.folder(), program_file) : "";
  std::vector<std::string> scripts;
  for (const std::string& file : touched) {
    if (const std::optional<std::string> hash = stamps_.hash_of(file)) {
      const std::string name = stamps_.without_version(file);
      code.inputs.push_back({name + " differs, and the benchmark uses it", *hash, false, name});
      continue;
    }
    const ManifestEntry& entry = manifest.at(file);
    const bool is_file = entry.type == ManifestEntry::Type::file;
    const bool is_code = is_file && is_machine_code(files_.folder() + "/" + file);
    if (is_code && !is_only_loaded(file, footprint, other) && files_.is_machine_code(file)) {
      code.inputs.push_back({file + " differs, and the benchmark uses it", entry.hash, false, file});
      continue;
    }
    if (is_native && (file == program_target || program(program_file).libraries.contains(file))) continue;
    // Scripts are compared below by their text or their functions, which ignores the executable bit.
    const bool is_interpreted = is_file && (runs_javascript(suite) || file.ends_with(".py"));
    if (is_interpreted && access((files_.folder() + "/" + file).c_str(), X_OK) == 0)
      code.inputs.push_back({file + " is only executable in one version, and the benchmark uses it", file});
    if (is_file && runs_javascript(suite)) {
      scripts.push_back(file);
    } else if (const std::optional<std::string> hash = is_file ? comments.hash_of(file) : std::nullopt) {
      code.inputs.push_back({file + " differs, and the benchmark uses it", *hash, false, file, entry.hash});
    } else if (is_file && code.functions != nullptr && file.ends_with(".py")) {
      code.inputs.push_back({"", file + '\n' + entry.hash, false, file, entry.hash});
    } else if (!is_file || is_native || !is_module(file) || !add_module(file, benchmark, code)) {
      // A built program or library is compared without its debug information.
      const SuiteKind kind = reports_only_speeds(suite) ? SuiteKind::command : SuiteKind(suite.kind);
      const bool has_own_hash = is_code ? !entry.is_tracked : is_file && language_of(suite.kind).hash != nullptr;
      code.inputs.push_back({file + " differs, and the benchmark uses it",
                             has_own_hash ? files_.hash_for(kind, file) : entry.hash, false, file});
    }
  }
  add_scripts(suite, scripts, code);
  if (is_native) add_program(arm, benchmark, code);
}

void BuildCode::add_scripts(const SuiteSpec& suite, const std::vector<std::string>& files, BenchmarkCode& code) {
  const auto any_script = [&](bool (SuiteFiles::*predicate)(const std::string&)) {
    return std::ranges::any_of(files, [&](const std::string& file) { return (files_.*predicate)(file); });
  };
  // If any script reads files as text, it may read any of these.
  const bool reads_text = any_script(&SuiteFiles::reads_text);
  const bool needs_package = SuiteFiles::may_run_package_scripts(suite) || any_script(&SuiteFiles::names_package);
  // If the suite doesn't show which files it runs, as Vitest before version 5 doesn't, the scripts' text decides.
  const bool lacks_functions = code.functions == nullptr || code.functions->code.empty();
  const bool runs_all_scripts = lacks_functions && !any_script(&SuiteFiles::names_sources);
  for (const std::string& file : files) {
    const bool is_package = file.ends_with("package.json");
    // A file that was opened but never executed is data, so its comments count.
    const bool is_run = lacks_functions ? runs_all_scripts && !is_package : code.functions->has_file(file);
    const bool is_code = !reads_text && is_run;
    const std::string& full_hash = files_.hash_of(file);
    const std::string& hash =
        is_code || (is_package && !needs_package && !reads_text) ? files_.hash_for_node(file) : full_hash;
    code.inputs.push_back({"", fmt::format("{}\n{}", file, hash), false, file, is_code ? full_hash : ""});
  }
}

void BuildCode::add_listed(const Arm& arm, const Benchmark& benchmark, BenchmarkCode& code) {
  const SuiteSpec& suite = arm.suite;
  if (const ScriptDependencies::Part& part = read_.of(arm, benchmark, files_.folder()); part.files) {
    code.functions = &part.functions;
    return add_scripts(suite, *part.files, code);
  }
  const std::string program_file = files_.program_of(suite);
  const bool is_native = !program_file.empty() && files_.is_machine_code(program_file);
  const Program* analysed = is_native ? &program(program_file) : nullptr;
  const std::vector<std::string> handled_modules =
      is_native ? std::vector<std::string>() : add_modules(suite, benchmark, code);
  for (const std::string& file : files_.read_by(suite)) {
    // Linked libraries are compared by their hashes from build time, because the cached copies contain different paths.
    if (analysed != nullptr && analysed->libraries.contains(file)) continue;
    if (std::find(handled_modules.begin(), handled_modules.end(), file) != handled_modules.end()) continue;
    code.inputs.push_back({fmt::format("{} differs, which suites may {}", file, is_library(file) ? "load" : "read"),
                           files_.hash_for(suite.kind, file), false, file});
  }
  if (is_native) {
    add_program(arm, benchmark, code);
  } else if (!program_file.empty()) {
    code.inputs.push_back({program_file + " differs, which suites may read", files_.hash_of(program_file)});
  }
}

void BuildCode::add_program(const Arm& arm, const Benchmark& benchmark, BenchmarkCode& code) {
  const std::string file = files_.program_of(arm.suite);
  const Program& analysed = program(file);
  code.program = files_.hash_of(file);
  if (!analysed.obstacle.empty()) {
    code.inputs.push_back(
        {"the code of " + arm.suite.command[program_index(arm.suite.command)] + " is not known: " + analysed.obstacle,
         code.program, true});
    return;
  }
  std::string libraries;
  for (const auto& [path, hash] : analysed.libraries) libraries.append(path).append("\n").append(hash).append("\n");
  code.inputs.push_back({"a shared library of the project changed", hash_text(libraries)});
  code.inputs.push_back(
      {"the link command changed, or what is linked with its own code", hash_text(analysed.link_flags), true});
  // A whole-program benchmark may reach all of the code.
  add_reached(file,
              is_whole_program(arm.suite.kind) ? analysed.reach->everything()
                                               : analysed.reach->beginnings_of(benchmark.suite_name, benchmark.source),
              code);
}

// Returns whether the benchmark is declared in a source of this module, and so depends only on the code that it can
// reach.
bool BuildCode::add_module(const std::string& file, const Benchmark& benchmark, BenchmarkCode& code) {
  if (benchmark.source.empty() || is_script(benchmark.source.substr(0, benchmark.source.rfind(':')))) return false;
  const Program& module = program(file);
  if (!module.obstacle.empty()) return false;
  std::vector<std::uint32_t> entry_points = module.reach->declared_in(benchmark.source);
  if (entry_points.empty()) return false;
  code.inputs.push_back({"the link command of " + file + " changed", hash_text(module.link_flags)});
  add_reached(file, std::move(entry_points), code);
  return true;
}

// A benchmark that is declared in a module's source runs that module's code. The remaining modules belong to other
// benchmarks, unless the host may load them for every benchmark. Returns the modules that the caller needn't check
// again.
std::vector<std::string> BuildCode::add_modules(const SuiteSpec& suite, const Benchmark& benchmark,
                                                BenchmarkCode& code) {
  std::vector<std::string> declaring, others;
  for (const std::string& file : files_.read_by(suite)) {
    if (!is_module(file)) continue;
    if (add_module(file, benchmark, code)) {
      declaring.push_back(file);
    } else if (!files_.may_host_load(suite, file)) {
      others.push_back(file);
    }
  }
  if (declaring.empty()) return {};
  declaring.insert(declaring.end(), others.begin(), others.end());
  return declaring;
}

void BuildCode::add_reached(const std::string& file, std::vector<std::uint32_t> entry_points, BenchmarkCode& code) {
  Program& analysed = program(file);
  std::string& identity = analysed.identities[entry_points];
  if (identity.empty()) identity = code_hash_to_hex(analysed.reach->identity(entry_points));
  code.inputs.push_back({"", is_module(file) ? file + ' ' + identity : identity, true});
  code.reached.push_back({file, analysed.reach.get(), std::move(entry_points)});
}

std::string BuildCode::identity(const Arm& arm, const Benchmark& benchmark) {
  if (!is_known()) return "";
  return identity(of(arm, benchmark));
}

std::string BuildCode::identity(const Arm& arm, const Benchmark& benchmark, const Footprint& footprint) {
  std::string hash = is_known() ? identity(of(arm, benchmark, footprint, footprint)) : "";
  functions_.erase(&footprint);  // The caller's footprint may not last.
  return hash;
}

std::string BuildCode::identity(const BenchmarkCode& code) {
  std::string all = toolchain();
  for (const CodeInput& input : code.inputs) all += input.doubt + '\n' + input.hash + '\n';
  return hash_text(all);
}

BuildCode::Program& BuildCode::program(const std::string& file) {
  const auto [found, is_new] = programs_.try_emplace(file);
  Program& entry = found->second;
  if (!is_new) return entry;
  try {
    const std::string path = files_.folder() + "/" + file;
    std::optional<CodeRecord> record = root_.empty() ? read_code(path) : code_of(path, root_);
    if (!record) {
      entry.obstacle = "an earlier version built it";
      return entry;
    }
    entry.obstacle = std::move(record->obstacle);
    entry.link_flags = std::move(record->link_flags);
    entry.libraries = std::move(record->libraries);
    if (!entry.obstacle.empty()) return entry;
    entry.reach = std::make_unique<Reachability>(std::move(record->graph));
    if (entry.reach->everything().empty()) entry.obstacle = "it has neither a constructor nor main";
  } catch (const std::exception& error) {
    entry.obstacle = error.what();
  }
  return entry;
}

}  // namespace harness
