#include "harness/builds/build_job.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "harness/builds/build_cache.h"
#include "harness/builds/build_extension.h"
#include "harness/builds/build_identity.h"
#include "harness/builds/build_time.h"
#include "harness/builds/build_watchdog.h"
#include "harness/builds/builder.h"
#include "harness/builds/checkout_copy.h"
#include "harness/builds/committed_programs.h"
#include "harness/builds/data_files.h"
#include "harness/builds/differing_code.h"
#include "harness/builds/first_build.h"
#include "harness/builds/flags_note.h"
#include "harness/builds/git_watch.h"
#include "harness/builds/libtool.h"
#include "harness/builds/named_variables.h"
#include "harness/builds/npm_install.h"
#include "harness/builds/pip_cache.h"
#include "harness/builds/relocatable_environments.h"
#include "harness/builds/relocated_outputs.h"
#include "harness/builds/sealed_tree.h"
#include "harness/builds/stale_objects.h"
#include "harness/builds/stale_outputs.h"
#include "harness/git/artefacts.h"
#include "harness/git/commit_names.h"
#include "harness/git/unfetched_submodules.h"
#include "harness/layouts/compiler_wrappers.h"
#include "harness/layouts/layouts.h"
#include "harness/layouts/link_recorder.h"
#include "harness/layouts/linked_code.h"
#include "harness/layouts/module_links.h"
#include "harness/process/errors/build_errors.h"
#include "harness/process/language.h"
#include "harness/process/machine/file_lock.h"
#include "harness/process/starting/shell.h"
#include "harness/process/starting/started_program.h"
#include "harness/source/file_kinds.h"
#include "harness/support/error.h"
#include "harness/support/hash_text.h"
#include "harness/support/secrets.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
constexpr double build_limit_s = 3600;

// Says what went wrong. If nothing did, the text is empty.
struct BuildProblem {
  std::string text = {};
  Unbuilt unbuilt = {};
};

Place place_in(const std::string& root, const Repository& repository) {
  return {root, repository.inside().empty() ? fs::path(root) : fs::path(root) / repository.inside()};
}

std::string rules_file(const fs::path& source) { return source.string() + ".rules"; }

std::vector<std::string> built_modules(const Manifest& manifest) {
  std::vector<std::string> modules;
  for (const auto& [path, entry] : manifest) {
    const bool is_built = entry.type == ManifestEntry::Type::file && !entry.is_tracked;
    if (is_built && path.ends_with(".wasm") && !path.contains("node_modules/")) modules.push_back(path);
  }
  return modules;
}

// One ref that is being built.
struct Job {
  Repository& repository;
  const Checkout& checkout;
  const Config& config;
  const Layout layout;
  const std::string variant;
  const Place source;
  std::function<void(const std::string&)> say = {};
  std::optional<CompilerWrappers> wrappers = {};
  std::optional<LinkRecorder> links = {};
  std::optional<ModuleLinks> module_links = {};
  Manifest previous = {};     // lists the source folder after the last build, if that one succeeded
  std::string go_macro = {};  // It's known once the commit is checked out.
  Manifest data = {};         // from find_data()
  bool may_reuse_outputs = true;

  // The caller has to hold the repository's lock, because another build may be calling these scripts.
  void write_scripts() {
    if (!config.build.commands.empty()) module_links.emplace(source.root);
    if (layout == Layout::shuffled && !config.build.commands.empty())
      wrappers.emplace(source.root, flags_for(layout, config));
    if (watches_links(layout, config.build)) links.emplace(source.root, config.build.commands);
  }

  void check_out(bool afresh) const {
    if (afresh) {
      remove_tree(source.root);
      fs::remove(git_state_file(source.root));
    }
    repository.check_out(checkout, variant, afresh);
    copy_data(data, repository, source.root, previous);
  }

  // The files that the build has to make.
  std::vector<std::string> wanted() const {
    std::vector<std::string> files = config.build.artefacts;
    for (const SuiteSpec& suite : config.suites) files.push_back(program_path(suite.command));
    return files;
  }

  // Removes what an earlier ref left in the place of the wanted files. Tracked ones come back with the checkout.
  void remove_earlier() const {
    std::vector<std::string> built = wanted();
    // Not by the build: whoever installs them removes them, too.
    std::erase_if(built, [](const std::string& file) { return file.find("node_modules/") != std::string::npos; });
    remove_files(built, source);
    remove_untraced_objects(source.root);
    const auto installs = [](const std::string& command) {
      return command.find("npm ") != std::string::npos || command.find("yarn") != std::string::npos ||
             command.find("bun ") != std::string::npos;
    };
    if (std::ranges::any_of(config.build.commands, installs)) remove_packed(source.root.string());
  }

  // The variables for this command, with the clock for a shared core, which is built into Go programs.
  std::map<std::string, std::string> all_variables(const std::string& command = "") const {
    std::map<std::string, std::string> all = build_variables();
    for (const BuildExtension* extension : build_extensions(config)) extension->add_variables(source.folder, all);
    if (!go_macro.empty()) {
      const auto append = [&](const char* name, const std::string& flag) {
        const char* const inherited = std::getenv(name);
        all.try_emplace(name, inherited != nullptr ? inherited : "").first->second += " " + flag;
      };
      append("CGO_CPPFLAGS", "-D" + go_macro);
      append("GOFLAGS", "-asmflags=./...=-D=" + go_macro);
    }
    if (wrappers) wrappers->add_to(all, command);
    if (links) links->add_to(all, command);
    if (module_links) module_links->add_to(all);
    if (!command.empty()) all.merge(prepare_pip_cache(source.root.parent_path().parent_path() / "pip"));
    return all;
  }

  // The note about git stays as long as any output may, because a tool such as cargo doesn't repeat a step that read
  // it.
  BuildProblem run_commands() const {
    if (config.build.commands.empty()) return {};
    const std::string state = repository.git_state(checkout), note = git_state_file(source.root);
    const GitWatch watch(Repository::git_folders(checkout, source.root));
    BuildProblem problem = run_each_command();
    if (watch.may_have_read_history() || fs::exists(note)) std::ofstream(note) << state;
    return problem;
  }

  BuildProblem run_each_command() const {
    const BuildWatchdog watchdog;
    const std::string log = source.root.string() + ".log";
    std::ofstream(log, std::ios::trunc).close();
    for (const std::string& command : config.build.commands) {
      const NpmInstall install(command, source.folder, config.build.commands);
      if (install.left().empty()) continue;
      std::ofstream(log, std::ios::app) << "$ " << masked(command) << "\n";
      const ShellResult result = shell_for_build(watchdog.start() + install.left(), source.folder,
                                                 all_variables(command), build_limit_s, log, say);
      if (result.exit == 0) {
        install.note();
        restore_times_of_generated(source.root, previous);
        continue;
      }
      const std::string& said = result.output;
      if (const std::string missing = missing_program(said); !missing.empty())
        return {fmt::format("building {} failed: {}\nwhole output: {}", checkout.label, missing, log),
                {.command = command}};
      return {fmt::format("building {} failed at: {}\nthe first error and the last lines of the output:\n{}...\n{}{}",
                          checkout.label, command, first_error(said), last_lines(said, 8), what_was_said()),
              {.command = command, .target = unknown_target(said)}};
    }
    return {};
  }

  // Whoever lacks something often only warns, and leaves out what needs it.
  std::string what_was_said() const {
    const std::string log = source.root.string() + ".log",
                      warnings = configuration_warnings(whole_file(log).value_or(""));
    return (warnings.empty() ? "" : "\nwarnings of the configuration:\n" + warnings) + "\nwhole output: " + log;
  }

  BuildProblem missing_artefact() const {
    for (const std::string& artefact : config.build.artefacts) {
      if (!named_by({artefact}, source).empty()) continue;
      return {
          fmt::format(
              "building {}: the build commands succeeded, but {} is missing; check [build] artefacts in bench.toml{}",
              checkout.label, artefact, what_was_said()),
          {.artefact = artefact}};
    }
    if (!config.build.artefacts.empty() || config.build.commands.empty()) return {};
    for (const SuiteSpec& suite : config.suites) {
      const std::string program = program_path(suite.command);
      if (program.find('/') == std::string::npos || program.starts_with('/') || fs::exists(source.folder / program))
        continue;
      return {fmt::format("building {}: the build commands succeeded, but {} is missing; check the command of suite {} "
                          "in bench.toml{}",
                          checkout.label, program, suite.name, what_was_said()),
              {.artefact = program}};
    }
    return {};
  }

  // Returns the files of the commit. Those of its submodules belong to it, too, and so does the data.
  std::set<std::string> tracked_files() const {
    std::set<std::string> files = repository.files_of(checkout);
    for (const auto& [path, entry] : data) files.insert(path);
    for (const Submodule& module : checkout.submodules) {
      files.insert({module.path, module.path + "/.git"});
      if (module.clone.objects.empty()) continue;
      const ShellResult listed = git("ls-files -z", source.root / module.path, {}, 60, Command::Keep::whole);
      for (const std::string& file : split_at_nul(listed.output)) files.insert(module.path + "/" + file);
    }
    return files;
  }

  // Go's cache ignores headers outside of a package's own folder, but it heeds flags. This macro has a hash of them.
  std::string macro_for_go() const {
    if (std::ranges::none_of(build_extensions(config), &BuildExtension::overlooks_c_headers)) return "";
    std::string sources;
    bool has_assembly = false;
    for (const std::string& file : tracked_files()) {
      if (is_c_source(file)) sources += file + hash_text(whole_file(source.root / file).value_or(""));
      has_assembly = has_assembly || file.ends_with(".s");
    }
    const bool is_needed = !sources.empty() && (has_assembly || repository.mentions(checkout, {"import \"C\""}));
    return is_needed ? "SWARMPERF_HEADERS_" + hash_text(sources) : "";
  }

  // Build tools only see the time of a link's target, which may be old although the link has changed.
  std::string targets_of_links(const std::set<std::string>& tracked) const {
    std::string targets;
    for (const std::string& file : tracked) {
      std::error_code no_link;
      const fs::path target = fs::read_symlink(source.root / file, no_link);
      if (!no_link) targets += file + '\0' + target.string() + '\0';
    }
    return targets;
  }

  // Removes what the last build made, unless the build tools can be trusted to bring it up to date.
  void remove_stale_outputs() const {
    const Manifest now = scan_checkout(source.root, tracked_files(), previous);
    outdate_hidden_dependents(source.root, previous, now);
    // No build tool notices that `git describe` has another answer now.
    const std::optional<std::string> state = whole_file(git_state_file(source.root));
    const bool has_other_history = state && *state != repository.git_state(checkout);
    // A script may append to its old output, and only a compiler's work is worth that risk.
    const bool has_objects = std::ranges::any_of(previous, [](const auto& file) {
      return !file.second.is_tracked && (file.first.ends_with(".o") || file.first.ends_with(".class"));
    });
    if (!has_objects || has_other_history || !only_sources_differ(source.root, previous, now))
      remove_configured_outputs(source.root, now);
  }

  // Whether a suite starts this file: itself, or by a program of the system, such as env, sh or node.
  bool is_started(const fs::path& file) const {
    return std::ranges::any_of(config.suites, [&](const SuiteSpec& suite) {
      std::error_code none;
      if (fs::equivalent(source.folder / program_path(suite.command), file, none)) return true;
      return suite.command[0].find('/') == std::string::npos &&
             std::ranges::any_of(suite.command, [&](const std::string& part) {
               return part.find(file.filename()) != std::string::npos;
             });
    });
  }

  std::string may_be_old(const fs::path& program, const std::string& what) const {
    const std::string name = program.lexically_relative(source.folder);
    return fmt::format(
        "building {}: {}, and may be older than its sources; to measure what a commit builds, let [build] commands in "
        "bench.toml compile {}, and remove the program from git: git rm --cached {}",
        checkout.label, what, name, quoted(name));
  }

  // A program that is the same as a committed one elsewhere, and that one; empty for none.
  std::pair<fs::path, fs::path> copied(const std::set<std::string>& tracked) const {
    for (const fs::path& built : named_by(wanted(), source)) {
      if (!is_started(built)) continue;
      if (const fs::path twin = committed_duplicate(tracked, built, source); !twin.empty()) return {built, twin};
    }
    return {};
  }

  // Lets the build make these committed files again, and returns the programs among them, which are gone now. What the
  // build may need, such as a library, is only older than any source.
  std::vector<fs::path> outdate(const std::vector<fs::path>& committed) const {
    constexpr std::chrono::sys_seconds old = std::chrono::sys_days(std::chrono::January / 1 / 2000);
    std::vector<fs::path> programs;
    for (const fs::path& file : committed) {
      if (is_started(file)) {
        programs.push_back(file);
      } else {
        fs::last_write_time(file, std::chrono::file_clock::from_sys(old));
      }
    }
    for (const fs::path& program : programs) fs::remove(program);
    return programs;
  }

  // Runs the commands in the folder as it is now.
  BuildProblem make(const std::vector<fs::path>& programs) const {
    if (BuildProblem problem = run_commands(); !problem.text.empty()) return problem;
    if (!config.build.commands.empty()) make_environments_relocatable(source.root);
    for (const fs::path& program : programs) {
      if (fs::exists(program)) continue;
      return {may_be_old(program, fmt::format("the build commands made no {}; the one there is committed",
                                              program.lexically_relative(source.folder).string()))};
    }
    return missing_artefact();
  }

  // Nothing of the last build survives if this hash differs from that build's.
  std::string hash_of_rules(const std::set<std::string>& tracked, const std::vector<fs::path>& committed) const {
    std::string commands;
    for (const std::string& command : config.build.commands) commands += command + '\n';
    return hash_text(toolchain() + commands + hash_of_named_variables(repository, checkout, config.build.commands) +
                     hash_make_rules({}, committed, source.root) + targets_of_links(tracked) + data_identity(data));
  }

  // A version with a folder of its own starts with the crates that were compiled in the common one. Returns whether
  // it got any.
  bool take_compiled_crates(const std::string& rules) const {
    const fs::path common = repository.source_folder(variant_of(layout, repository));
    if (common == source.root || whole_file(rules_file(common)) != rules) return false;
    return copy_cargo_folders(common, read_manifest(common).value_or(Manifest()), source.root);
  }

  void build() {
    const std::set<std::string> tracked = repository.files_of(checkout);
    const std::string note = rules_file(source.root), flags = flags_for(layout, config);
    const std::vector<std::string>& commands = config.build.commands;
    bool is_new = may_reuse_outputs && !fs::exists(source.root);
    // If files of an earlier ref are in the way, the build starts again from nothing.
    for (bool afresh = is_new || !may_reuse_outputs;; afresh = true) {
      if (!afresh) remove_earlier();
      check_out(afresh);
      std::vector<fs::path> committed;
      if (!commands.empty()) committed = committed_programs(tracked, wanted(), source);
      const std::string rules = hash_of_rules(tracked, committed);
      if (!afresh && (whole_file(note) != rules || has_other_flags(source.root, previous, flags))) continue;
      if (!afresh) remove_stale_outputs();
      if (std::exchange(is_new, false) && take_compiled_crates(rules)) {
        remove_earlier();
        afresh = false;
        check_out(afresh);
      }
      go_macro = macro_for_go();
      std::ofstream(note) << rules;
      write_flags_note(source.root, flags);
      const auto [problem, unbuilt] = make(outdate(committed));
      if (problem.empty()) break;
      if (!afresh) continue;
      const std::string empty = explain_unfetched(repository.root(), checkout.commit, checkout.submodules);
      refuse_full_disk(problem);
      refuse_full_disk(problem, source.root.string(), "SWARMPERF_CACHE");
      throw FailedBuild(unbuilt, empty.empty() ? problem : fmt::format("{}\n{}", problem, empty));
    }
    if (commands.empty()) return;
    const auto [copy, original] = copied(tracked);
    if (original.empty()) return;
    // Either a compiler made the same again, or it's needed.
    check_out(true);
    outdate(committed_programs(tracked, wanted(), source));
    fs::remove(original);
    if (make({}).text.empty()) return;
    throw Error(Exit::build, may_be_old(copy, fmt::format("{} is only a copy of {}, which is committed",
                                                          copy.lexically_relative(source.folder).string(),
                                                          original.lexically_relative(source.root).string())));
  }

  // Returns the suites' programs that were built here.
  std::set<std::string> executables(const Place& kept) const {
    std::set<std::string> found;
    for (const SuiteSpec& suite : config.suites) {
      const std::string executable = program_path(suite.command);
      if (!fs::path(executable).is_absolute() && fs::is_regular_file(kept.folder / executable))
        found.insert(executable);
    }
    return found;
  }

  // Records what code the programs run, so that comparisons measure only what a change can reach. It needs the files of
  // keep_links(): make and cargo leave nothing else that shows it.
  void record_code(const Place& kept, const Manifest& manifest) const {
    std::map<const BuildExtension*, BuildExtension::CodeReader> readers;
    for (const BuildExtension* extension : build_extensions(config))
      readers[extension] = extension->code_reader(source.root, source.folder, config.build.commands, all_variables());
    for (const std::string& executable : executables(kept)) {
      const std::string built = (source.folder / executable).lexically_normal(),
                        inputs = link_inputs_of(kept.folder / executable, Linker::lld);
      CodeRecord record =
          links && fs::exists(inputs) ? code_in(inputs, built, source.root) : code_of(built, source.root);
      const auto suite = std::ranges::find_if(config.suites, [&](const SuiteSpec& one) {
        return readers[language_of(one.kind).build_extension] && program_path(one.command) == executable;
      });
      if (suite != config.suites.end())
        record = readers[language_of(suite->kind).build_extension](kept.folder / executable);
      write_code(record, kept.folder / executable);
    }
    // Scripts load modules of WebAssembly.
    for (const std::string& path : built_modules(manifest))
      write_code(code_of(source.root / path, source.root), kept.root / path);
  }

  // Copies the checkout to `parts`, and returns its manifest. `final` is the later name of `parts`. `verbatim` gets the
  // result of copy_checkout().
  Manifest copy_to(const fs::path& parts, const std::string& final, Manifest& verbatim) const {
    // Bazel builds outside of the checkout, in a folder that the next commit uses, too.
    std::vector<std::string> outside;
    const auto add_if_outside = [&](const fs::path& path, const fs::path& link) {
      std::error_code none;
      if (fs::exists(path, none) && !lies_in(source.root, fs::weakly_canonical(link, none)))
        outside.push_back(path.lexically_relative(source.folder));
    };
    for (const fs::path& path : named_by(config.build.artefacts, source)) add_if_outside(path, path);
    for (const SuiteSpec& suite : config.suites) {
      const std::string program = program_path(suite.command);
      for (const fs::path& path : named_by({program, program + ".runfiles"}, source))
        add_if_outside(path, path.parent_path());
    }
    copy_artefacts(outside, source, parts);
    const Manifest detached = outside.empty() ? Manifest() : scan_checkout(parts, {}, {});
    Manifest manifest = scan_checkout(source.root, tracked_files(), previous);
    const std::string last_copy = source.root.string() + ".copy";
    verbatim = copy_checkout(source.root, manifest, parts, final, {whole_file(last_copy).value_or(""), previous});
    copy_git_folder(source.root / ".git", parts / ".git");
    std::ofstream(last_copy) << final;
    write_manifest(manifest, source.root);
    for (const auto& [path, entry] : detached) manifest[path] = entry;
    return manifest;
  }

  void keep_links(const Place& kept, const std::string& final) const {
    for (const std::string& executable : executables(kept)) {
      const fs::path file = kept.folder / executable, built = (source.folder / executable).lexically_normal();
      if (links && links->keep(built, file)) continue;
      const std::string obstacle = keep_link(built, file, source.root, final);
      // Beside it, for every session that takes the build from the cache.
      if (!obstacle.empty()) std::ofstream(file.string() + obstacle_ending) << obstacle;
    }
  }
};

std::vector<fs::path> cargo_programs(const fs::path& root, const Manifest& manifest) {
  std::vector<fs::path> programs;
  for (const auto& [path, entry] : manifest) {
    const bool is_program =
        has_cargo_hash(path) || (is_in_cargo_folder(path, "out") && !fs::path(path).has_extension());
    if (!entry.is_tracked && entry.type == ManifestEntry::Type::file && is_program) programs.push_back(root / path);
  }
  return programs;
}

// The caller has to hold the repository's lock.
Job begin_job(Repository& repository, const BuildOrder& order, const std::function<void(const std::string&)>& say) {
  const Place source = place_in(source_folder_of(repository, order), repository);
  Job job{repository, order.checkout, order.config, order.layout, source.root.filename(), source, say};
  job.data = order.data;
  job.write_scripts();
  job.previous = read_manifest(source.root).value_or(Manifest());
  fs::remove(manifest_file(source.root));  // It's untrue as soon as the build begins.
  return job;
}

class WorkTreeBuild final : public FirstBuild {
 public:
  WorkTreeBuild(Repository repository, const std::function<void(const std::string&)>& say)
      : repository_(std::move(repository)),
        lock_(repository_.lock_file(), "is building commits of this project", say) {}

  bool begin() {
    if (fs::exists(rules_file(source_.root)) || needs_separate_folders(repository_)) return false;
    checkout_ = repository_.resolve("");
    repository_.check_out(checkout_, variant_, true);
    return true;
  }

  bool run(const std::vector<std::string>& commands) override {
    const Job job = job_for(commands);
    write_flags_note(source_.root, flags_for(Layout::shuffled, config_));
    const bool has_built = job.run_commands().text.empty();
    has_failed_ = has_failed_ || !has_built;
    if (!has_built) return false;
    ran_.insert(ran_.end(), commands.begin(), commands.end());
    manifest_ = scan_checkout(source_.root, job.tracked_files(), manifest_);
    return copy_products(source_.root, manifest_, repository_.root());
  }

  void keep_for(const std::vector<std::string>& commands) override {
    const Job job = job_for(commands);
    for (const std::string& command : ran_) NpmInstall(command, source_.folder, commands).note();
    const auto scan = [&] { return manifest_ = scan_checkout(source_.root, job.tracked_files(), manifest_); };
    if (has_failed_ || ran_ != commands) remove_configured_outputs(source_.root, scan());
    write_manifest(scan(), source_.root);
    std::ofstream(rules_file(source_.root)) << job.hash_of_rules(repository_.files_of(checkout_), {});
  }

 private:
  Job job_for(const std::vector<std::string>& commands) {
    config_.build.commands = commands;
    Job job{repository_, checkout_, config_, Layout::shuffled, variant_, source_, [](const std::string&) {}};
    job.write_scripts();
    return job;
  }

  Repository repository_;
  const FileLock lock_;
  const std::string variant_ = variant_of(Layout::shuffled, repository_);
  const Place source_ = place_in(repository_.source_folder(variant_), repository_);
  Checkout checkout_;
  Config config_;
  Manifest manifest_;
  std::vector<std::string> ran_;
  bool has_failed_ = false;
};

}  // namespace

std::unique_ptr<FirstBuild> begin_first_build(Repository repository,
                                              const std::function<void(const std::string&)>& say) {
  auto build = std::make_unique<WorkTreeBuild>(std::move(repository), say);
  return build->begin() ? std::move(build) : nullptr;
}

void build_and_keep(Repository& repository, const BuildOrder& order,
                    const std::function<void(const std::string&)>& say) {
  const FileLock alone(repository.lock_file(), "is building commits of this project", say);
  const Checkout& checkout = order.checkout;
  const std::string commit = short_commit(checkout.commit, checkout.dirty);
  say("Building " + checkout.label + (checkout.label == commit ? "" : " (" + commit + ")"));
  const std::string empty = explain_unfetched(repository.root(), checkout.commit, checkout.submodules);
  if (!empty.empty()) say("note: " + empty);
  remove_build(repository, order.key);
  Job job = begin_job(repository, order, say);
  const Place& source = job.source;
  const auto start = std::chrono::steady_clock::now();
  job.build();
  // All builds use this name, so that a killed one leaves nothing behind for long.
  const std::string folder = repository.build_folder(order.key), parts = repository.build_folder("unfinished");
  remove_tree(parts);
  Manifest copied;
  const Manifest manifest = job.copy_to(parts, folder, copied);
  if (order.layout == Layout::shuffled) job.keep_links(place_in(parts, repository), folder);
  if (job.module_links) job.module_links->keep(built_modules(manifest), parts, folder);
  job.record_code(place_in(parts, repository), manifest);
  if (job.links) job.links->forget_unused(cargo_programs(source.root, order.has_own_folder ? Manifest() : manifest));
  // Finding libtool's scripts means opening every file, so look for its folders first.
  if (std::ranges::any_of(manifest, [](const auto& file) { return file.first.ends_with(".libs"); }))
    keep_libtool_programs(source.root, parts, folder);
  seal_tree(parts, folder, copied);
  if (order.has_own_folder) seal_tree(source.root, source.root, manifest);
  if (fs::exists(git_state_file(source.root))) fs::copy_file(git_state_file(source.root), git_state_file(folder));
  write_manifest(manifest, folder);
  fs::rename(parts, folder);
  const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - start;
  record_build_time(repository, elapsed.count());
  prune_builds(repository);
}

std::set<std::string> rebuild_and_compare(Repository& repository, const BuildOrder& order,
                                          const std::function<void(const std::string&)>& say) {
  const FileLock alone(repository.lock_file(), "is building commits of this project", say);
  say("checking the cached build of " + order.checkout.label + " against a clean one, to rule out the cache");
  Job job = begin_job(repository, order, say);
  job.previous.clear();
  job.may_reuse_outputs = false;
  fs::remove(job.source.root.string() + ".copy");  // The next copy mustn't take object files from the last one.
  job.build();
  const Manifest built = scan_checkout(job.source.root, job.tracked_files(), {});
  write_manifest(built, job.source.root);
  if (order.has_own_folder) seal_tree(job.source.root, job.source.root, built);
  const std::string kept = repository.build_folder(order.key);
  return differing_code(kept, read_manifest(kept).value_or(Manifest()), job.source.root, built);
}

}  // namespace harness
