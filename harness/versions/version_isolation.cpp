#include "harness/versions/version_isolation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "harness/builds/build_cache.h"
#include "harness/git/artefacts.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/process/language.h"
#include "harness/process/machine/machine.h"
#include "harness/process/starting/step_log.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/source/file_kinds.h"
#include "harness/support/limited_json.h"
#include "harness/support/script_files.h"
#include "harness/support/whole_file.h"
#include "harness/text/step_listener.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/own_build_folder.h"
#include "harness/versions/python_environments.h"

namespace harness {

struct CommitOrigin {
  Repository repository;
  Checkout checkout;
};

namespace {

namespace fs = std::filesystem;

// A project file that a benchmark read from outside its own version.
struct ForeignFile {
  std::string file;          // as opened; for compiled Python modules, the source
  std::string project_path;  // relative to the repository's root
  std::string origin;        // for messages, such as "your checkout"
};

bool ends_with_any(const std::string& path, std::initializer_list<std::string_view> endings) {
  return std::any_of(endings.begin(), endings.end(), [&](std::string_view ending) { return path.ends_with(ending); });
}

bool is_python(const std::string& path) { return path.ends_with(".py"); }

bool is_code(const std::string& path) {
  return is_python(path) || path.find(".so") != std::string::npos || is_javascript_file(path) ||
         ends_with_any(path, {".pyc", ".jar", ".class", ".wasm", ".rb", ".sh"}) ||
         whole_file(path).value_or("").starts_with(
             "\x7f"
             "ELF");
}

std::string path_relative_to_folder(const std::string& folder, const std::string& path) {
  return path.starts_with(folder + "/") ? path.substr(folder.size() + 1) : "";
}
std::string without_first_component(const std::string& path) {
  return path.substr(std::min(path.find('/'), path.size() - 1) + 1);
}

// Prepends the folders to the PYTHONPATH that the command sets, or else to the inherited PYTHONPATH.
void prepend_python_path(SuiteSpec& suite, const std::set<std::string>& folders) {
  const std::string name = "PYTHONPATH=", path = fmt::format("{}", fmt::join(folders, ":"));
  bool sets_python_path = false;
  for (std::string& word : suite.command) {
    if (!word.starts_with(name)) continue;
    word.insert(name.size(), path + ":");
    sets_python_path = true;
  }
  if (sets_python_path) return;
  const char* const inherited = std::getenv("PYTHONPATH");
  suite.command.insert(
      suite.command.begin(),
      {"env", name + path + (inherited != nullptr && *inherited != 0 ? std::string(":") + inherited : "")});
}

// Checks the Python packages that a suite imported. `differing` has the tracked files in which the versions differ.
class PythonPackageCheck {
 public:
  PythonPackageCheck(const Version& base, const Version& head, const Repository& repository,
                     const std::set<std::string>& differing)
      : base_(base), head_(head), repository_(repository), differing_(differing) {}

  void check(const SuiteSpec& suite, const Footprint& footprint, const std::string& root) {
    bool uses_own_environment = false, uses_shared_environment = false;
    for (const std::string& file : footprint.read) {
      uses_own_environment = uses_own_environment || file.ends_with("/pyvenv.cfg") || !path_in_packages(file).empty();
      refuse_copy_of_changed_folder(suite, fs::path(root) / file, root);
    }
    for (const std::string& file : footprint.outside) {
      uses_shared_environment = uses_shared_environment || !path_in_packages(file).empty();
      refuse_copy_of_changed_folder(suite, file, root);
    }
    if (uses_shared_environment && !uses_own_environment && !std::exchange(has_compared_declarations_, true))
      refuse_changed_python_packages(suite, base_, head_, repository_);
  }

 private:
  // A package that was installed from the user's checkout is the same for both versions, whatever its sources say.
  void refuse_copy_of_changed_folder(const SuiteSpec& suite, const std::string& file, const std::string& root) {
    const std::string module = path_in_packages(file);
    if (module.empty()) return;
    const auto [installed, is_new] = sources_.try_emplace(file.substr(0, file.size() - module.size()));
    if (is_new) installed->second = files_installed_from_paths(installed->first);
    const auto source = installed->second.find(module);
    if (source == installed->second.end() || !lies_in(repository_.root(), source->second)) return;
    for (const std::string& path : differing_) {
      const bool is_in_source = lies_in(source->second, fs::path(repository_.root()) / path);
      if (!is_in_source || is_document(path) ||
          is_own_copy(file, module, fs::path(root) / source->second.lexically_relative(repository_.root())))
        continue;
      ask_for_own_environment(suite, head_, fmt::format("it imports {}, a copy that doesn't follow {}", file, path));
    }
  }

  // An installed module does no harm if the version has the same text.
  static bool is_own_copy(const std::string& file, const std::string& module, const std::string& project) {
    return std::ranges::any_of(std::array{"/", "/src/", "/lib/", "/python/"}, [&](const char* folder) {
      return whole_file(project + folder + module) == whole_file(file);
    });
  }

  const Version &base_, &head_;
  const Repository& repository_;
  const std::set<std::string>& differing_;
  bool has_compared_declarations_ = false;
  std::map<std::string, std::map<std::string, fs::path>> sources_;  // by site-packages folder
};

class IsolationCheck {
 public:
  IsolationCheck(const BuiltCommit& commit, Repository& repository)
      : version_(*commit.version),
        repository_(repository),
        checkout_(*commit.checkout),
        manifest_(version_.footprints->manifest()),
        builds_folder_(fs::path(repository.build_folder("")).parent_path()),
        version_root_(version_.footprints->folders().root) {}

  // A file that a suite read from an npm-installed copy of the project instead of from this version, or "".
  std::string installed_self;

  // Lists the suites with their current commands, and returns the selected benchmarks.
  std::vector<Footprints::TraceRequest> list(const Selection& selection, const std::vector<std::string>& lanes,
                                             Launcher& launcher, bool is_survey) {
    arms_.clear();
    std::vector<SuiteSpec> suites = version_.suites;
    for (SuiteSpec& suite : suites) {
      if (is_survey) suite.surveyed_folders = version_.footprints->folders().watched();
    }
    try {
      std::vector<UnlistedSuite> reported_later;
      arms_ = arms_of(launcher, suites, lanes, &reported_later);
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;  // The comparison reports other errors when it lists the suites.
    }
    std::vector<Footprints::TraceRequest> requests;
    for (const std::unique_ptr<Arm>& arm : arms_) {
      std::vector<Benchmark> benchmarks = arm->listing.benchmarks;
      std::erase_if(benchmarks, [&](const Benchmark& benchmark) { return !selected(*arm, benchmark, selection); });
      if (!benchmarks.empty()) requests.push_back({version_.footprints.get(), arm.get(), std::move(benchmarks)});
    }
    return requests;
  }

  // Returns false if the listing used a wrong file. A benchmark that isn't selected may be to blame, so the selected
  // ones then need their own traces.
  bool check_listing(const Footprints::TraceRequest& request, PythonPackageCheck packages, bool may_redirect) {
    const Arm& arm = *request.arm;
    Footprint footprint = footprint_of_listing(arm, version_.footprints->folders());
    try {
      std::set<std::string> folders = check_trial(arm.suite, "suite " + arm.suite.name, footprint, may_redirect);
      if (folders.empty()) {
        packages.check(arm.suite, footprint, version_root_);
        // A file that only an unselected benchmark uses mustn't count as measured.
        if (request.benchmarks.size() == arm.listing.benchmarks.size())
          version_.footprints->add_listing(arm, std::move(footprint));
      } else {
        python_folders_[arm.suite.name].merge(folders);
      }
      return true;
    } catch (const NeedsIsolation&) {
      throw;
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
      return false;
    }
  }

  // Returns the folders that Python has to search first, so that the benchmark imports this version's modules.
  std::set<std::string> check_trial(const SuiteSpec& suite, const std::string& name, const Footprint& footprint,
                                    bool may_redirect) {
    check_build_folder(name, footprint);
    const std::vector<ForeignFile> foreign = foreign_files(footprint);
    std::set<std::string> folders;
    for (const ForeignFile& found : foreign) {
      if (may_redirect && is_python_module(found.project_path)) folders.insert(import_root_of(found.project_path));
    }
    if (!foreign.empty() && folders.empty()) refuse(suite, foreign[0]);
    return folders;
  }

  // Returns whether the check changed a suite's command, in which case the suite has to be traced again.
  bool check(std::span<const Footprints::TraceRequest> traced, bool may_redirect) {
    auto python_folders = std::exchange(python_folders_, {});
    for (const Footprints::TraceRequest& request : traced) {
      if (request.footprints != version_.footprints.get()) continue;
      std::set<const Footprint*> seen;
      for (const Benchmark& benchmark : request.benchmarks) {
        const Footprint& footprint = request.footprints->of(*request.arm, benchmark);
        if (!seen.insert(&footprint).second) continue;
        std::set<std::string> folders = check_trial(request.arm->suite, benchmark.name, footprint, may_redirect);
        if (!folders.empty()) python_folders[request.arm->suite.name].merge(folders);
      }
    }
    for (SuiteSpec& suite : version_.suites) {
      if (python_folders.contains(suite.name)) prepend_python_path(suite, python_folders[suite.name]);
    }
    return !python_folders.empty();
  }

 private:
  bool is_python_module(const std::string& project_path) const {
    return manifest_.contains(project_path) && ends_with_any(project_path, {".py", ".so"});
  }

  void check_build_folder(const std::string& name, const Footprint& footprint) const {
    if (!version_.footprints->folders().own_build.empty()) {
      if (!footprint.reaches_build_folder) return;
      throw Error(Exit::no_verdict,
                  fmt::format("{} of version {} uses the build folder of another version; remove what your build "
                              "keeps outside of the checkout, such as a cache with absolute paths, and try again",
                              name, checkout_.label));
    }
    if (!needs_own_build_folder(*version_.footprints, footprint)) return;
    remember_separate_folders(repository_);
    throw NeedsSeparateFolders(fmt::format(
        "{} {} the build folder, so each version is now built in a folder of its own; to skip the first "
        "attempt in CI, add separate_folders = true to [build] in bench.toml",
        name, uses_build_folder(*version_.footprints, footprint) ? "uses" : "runs too long to see whether it uses"));
  }

  std::vector<ForeignFile> foreign_files(const Footprint& footprint) {
    std::vector<ForeignFile> foreign;
    for (const std::string& file : footprint.outside) {
      const auto [cached, is_new] = foreign_by_path_.try_emplace(file);
      if (is_new) cached->second = identify_foreign_file(file);
      if (is_new && cached->second && matches_this_version(*cached->second)) cached->second.reset();
      if (cached->second) foreign.push_back(*cached->second);
    }
    for (const std::string& file : footprint.read) {
      if (installed_self.empty() && is_installed_self(version_root_ + "/" + file)) installed_self = file;
    }
    return foreign;
  }

  // Returns nothing if the file belongs to this version, or to no version at all.
  std::optional<ForeignFile> identify_foreign_file(const std::string& file) {
    // swarmperf may be built or installed inside the checkout, and suites load its libraries.
    const std::string name = fs::path(file).filename();
    if (name.starts_with("swarmperf-") && file == beside_this_executable(name)) return std::nullopt;
    if (const std::string package = path_in_packages(file); !package.empty()) {
      const std::string project_path = project_path_of(package);
      if (project_path.empty()) return std::nullopt;
      return ForeignFile{file, project_path, "an installed copy (" + file + ")"};
    }
    if (const std::string project_path = path_relative_to_folder(builds_folder_, file); !project_path.empty())
      return ForeignFile{file, without_first_component(project_path), "the build of another version"};
    const std::string cache = fs::path(builds_folder_).parent_path();
    if (!path_relative_to_folder(cache, file).empty()) return std::nullopt;
    const std::string project_path = path_relative_to_folder(repository_.root(), file);
    if (project_path.starts_with(".git/")) return std::nullopt;  // A version borrows the clone's objects and settings.
    // Tools look for their settings in the parents of their working directory.
    if (project_path.empty() || (!path_relative_to_folder(repository_.root(), cache).empty() && !is_code(file)))
      return std::nullopt;
    return ForeignFile{file, project_path, "your checkout"};
  }

  // Whether the file belongs to an npm-installed release of this same package. A benchmark may deliberately compare
  // against such a release.
  bool is_installed_self(const std::string& file) {
    if (!npm_name_) {
      const auto package = json_or_discarded(repository_.file_of(checkout_, "package.json").value_or(""));
      const bool is_named = package.is_object() && package.contains("name") && package["name"].is_string();
      npm_name_ = is_named ? package["name"].get<std::string>() : "";
    }
    const std::string folder = "/node_modules/" + *npm_name_ + "/";
    const std::size_t at = npm_name_->empty() ? std::string::npos : file.find(folder);
    if (at == std::string::npos) return false;
    const std::string project_prefix = repository_.inside().empty() ? "" : repository_.inside() + "/";
    return repository_.has_content(checkout_, project_prefix + file.substr(at + folder.size()), file) == false;
  }

  // Finds the project's own copy of an installed file: in one of the usual layouts, in a member of a workspace, or in a
  // folder into which the project's build installed the file.
  std::string project_path_of(const std::string& package) {
    if (paths_by_file_name_.empty()) {
      for (const auto& [path, entry] : manifest_) {
        if (entry.type == ManifestEntry::Type::file && path_in_packages("/" + path).empty())
          paths_by_file_name_.emplace(fs::path(path).filename(), path);
      }
    }
    const std::string project_prefix = repository_.inside().empty() ? "" : repository_.inside() + "/";
    for (const std::string& start : {project_prefix, std::string()}) {
      for (const char* folder : {"", "src/", "lib/", "python/"}) {
        std::string project_path = fmt::format("{}{}{}", start, folder, package);
        if (manifest_.contains(project_path)) return project_path;
      }
    }
    const auto [first, end] = paths_by_file_name_.equal_range(fs::path(package).filename());
    for (auto at = first; at != end; ++at) {
      const std::string& path = at->second;
      const bool is_built_package = !manifest_.at(path).is_tracked && path.ends_with("/" + package) &&
                                    !manifest_.contains(path.substr(0, path.size() - package.size()) + "__init__.py");
      if (is_built_package || path.ends_with("/src/" + package)) return path;
    }
    return "";
  }

  bool matches_this_version(const ForeignFile& found) {
    const std::string own_file = version_root_ + "/" + found.project_path;
    if (fs::is_regular_file(own_file)) return whole_file(own_file) == whole_file(found.file);
    return repository_.has_content(checkout_, found.project_path, found.file).value_or(!is_code(found.file));
  }

  // Returns the sys.path entry from which Python imports the file.
  std::string import_root_of(const std::string& project_path) const {
    fs::path folder = (fs::path(version_root_) / project_path).parent_path();
    while (fs::exists(folder / "__init__.py")) folder = folder.parent_path();
    return folder;
  }

  [[noreturn]] void refuse(const SuiteSpec& suite, const ForeignFile& found) const {
    std::string advice = "open it by a path relative to bench.toml, so that each version reads its own";
    if (is_python_module(found.project_path)) {
      advice = "Python prefers that copy even to PYTHONPATH, so uninstall the package from this environment";
    } else if (!manifest_.contains(found.project_path) && is_code(found.file)) {
      advice = "let [build] commands in bench.toml make it, and use it by a path relative to bench.toml";
    }
    throw Error(Exit::usage, fmt::format("suite {}: version {} would run with code or data of another version: it read "
                                         "{} from {}; {}",
                                         suite.name, checkout_.label, found.project_path, found.origin, advice));
  }

  Version& version_;
  Repository& repository_;
  const Checkout& checkout_;
  const Manifest& manifest_;
  const std::string builds_folder_, version_root_;  // the parent of all cached builds, and this version's build
  std::vector<std::unique_ptr<Arm>> arms_;
  std::map<std::string, std::set<std::string>> python_folders_;        // Listings need these redirections, by suite.
  std::multimap<std::string, std::string> paths_by_file_name_;         // the version's paths, by file name
  std::map<std::string, std::optional<ForeignFile>> foreign_by_path_;  // by path; nothing if the file is harmless
  std::optional<std::string> npm_name_;                                // the name in its package.json, or ""
};

// Without ptrace, each version gets its own build folder. That doesn't isolate Python code, which can also import
// packages from elsewhere.
void refuse_untraced_python(std::span<const BuiltCommit> commits) {
  const Version &first = *commits.front().version, &last = *commits.back().version;
  const auto suite = std::ranges::find_if(last.suites, suite_runs_python);
  if (suite == last.suites.end()) return;
  for (const std::string& path : differing_paths(first.footprints->manifest(), last.footprints->manifest())) {
    if (!ends_with_any(path, {".py", ".so"})) continue;
    throw Error(Exit::no_verdict,
                fmt::format("suite {}: this system doesn't allow ptrace, so swarmperf can't check that each version "
                            "imports its own {}; allow it (docker run --cap-add SYS_PTRACE), or run without emulation",
                            suite->name, path));
  }
}

std::set<std::string> differing_tracked_files(const Version& base, const Version& head) {
  const Manifest &before = base.footprints->manifest(), &now = head.footprints->manifest();
  std::set<std::string> files = differing_paths(before, now);
  std::erase_if(files,
                [&](const std::string& path) { return !(now.contains(path) ? now : before).at(path).is_tracked; });
  return files;
}

void check_python_packages(std::span<const Footprints::TraceRequest> traced, PythonPackageCheck packages) {
  for (const Footprints::TraceRequest& request : traced) {
    std::set<const Footprint*> seen;
    for (const Benchmark& benchmark : request.benchmarks) {
      const Footprint& footprint = request.footprints->of(*request.arm, benchmark);
      if (seen.insert(&footprint).second)
        packages.check(request.arm->suite, footprint, request.footprints->folders().root);
    }
  }
}

// A later version reuses the first one's stored traces where possible.
void trace_versions(std::span<const Footprints::TraceRequest> requests, const Footprints* first, std::size_t cores,
                    Listener& listener) {
  for (const Footprints::TraceRequest& request : requests) {
    for (const Footprints::TraceRequest& other : requests) {
      if (request.footprints != first && other.footprints == first)
        request.footprints->adopt(*request.arm, *other.footprints, *other.arm);
    }
  }
  Footprints::trace_all(requests, TrialLength::brief, cores, listener,
                        [&](const auto& names) { announce_step(listener, survey_line(names)); });
}

}  // namespace

std::string ensure_isolation(std::span<const BuiltCommit> commits, Repository& repository, const Selection& selection,
                             const MeasurementOptions& measuring, Launcher& launcher, Listener& listener,
                             bool /*skips_unchanged*/, bool checks_again) {
  const Version &base = *commits.front().version, &head = *commits.back().version;
  const std::set<std::string> differing = differing_tracked_files(base, head);
  if (!can_trace_files()) {
    refuse_untraced_python(commits);
    return "";
  }
  std::deque<IsolationCheck> versions;
  for (const BuiltCommit& commit : commits) {
    versions.emplace_back(commit, repository);
    commit.version->footprints->origin = std::make_shared<CommitOrigin>(CommitOrigin{repository, *commit.checkout});
  }
  const bool is_survey = checks_again && !needs_all_trials_first(repository);
  const PythonPackageCheck packages(base, head, repository, differing);
  const std::size_t cores = std::min(launcher.untimed_places().size(), measuring.cores.value_or(SIZE_MAX));
  // A package that's redirected may import another one that has to be redirected, too.
  constexpr int max_rounds = 3;
  for (int round = 1, redirected = 1; redirected > 0; ++round) {
    StepLog::begin("survey");
    std::vector<std::vector<Footprints::TraceRequest>> listed(versions.size());
    parallel_for_each<std::vector<Footprints::TraceRequest>>(
        versions.size(), std::clamp<std::size_t>(cores, 1, versions.size()), [] { return true; },
        [&](std::size_t i, std::size_t) { return versions[i].list(selection, measuring.lanes, launcher, is_survey); },
        [&](std::size_t i, std::vector<Footprints::TraceRequest> suites) { listed[i] = std::move(suites); });
    std::vector<Footprints::TraceRequest> requests;
    for (std::size_t i = 0; i < versions.size(); ++i) {
      std::ranges::copy_if(listed[i], std::back_inserter(requests), [&](const Footprints::TraceRequest& request) {
        const Arm& arm = *request.arm;
        if (!is_survey || is_whole_program(arm.suite.kind)) return true;
        return arm.listing.trace && !versions[i].check_listing(request, packages, round < max_rounds);
      });
    }
    trace_versions(requests, base.footprints.get(), cores, listener);
    redirected = 0;
    for (IsolationCheck& version : versions) redirected += version.check(requests, round < max_rounds) ? 1 : 0;
    if (redirected == 0) check_python_packages(requests, packages);
  }
  StepLog::begin("builds");
  return versions.back().installed_self;
}

void trace_briefly(const VersionPair& sides, std::span<const Task> tasks, std::size_t cores, Listener& listener) {
  std::vector<Footprints::TraceRequest> requests;
  const auto add = [&](Footprints& version, const Arm* arm, const Benchmark& benchmark) {
    if (version.known(*arm, benchmark) != nullptr) return;
    auto request = std::ranges::find(requests, arm, &Footprints::TraceRequest::arm);
    if (request == requests.end()) request = requests.insert(request, {&version, arm, {}});
    request->benchmarks.push_back(benchmark);
  };
  for (const Task& task : tasks) {
    add(*sides.base.footprints, task.base_arm, task.base);
    add(*sides.head.footprints, task.head_arm, task.head);
  }
  Footprints::trace_all(requests, TrialLength::brief, cores, listener, [&](const std::set<std::string>& names) {
    announce_step(listener, survey_line(names));
    // A benchmark might not open a file if an earlier run has left its result in the tree.
    for (const Version* side : {&sides.base, &sides.head}) side->footprints->restore();
  });
}

void check_isolation_again(const VersionPair& sides, std::span<const Task> tasks, bool may_pass) {
  Repository& repository = sides.head.footprints->origin->repository;
  const std::set<std::string> differing = differing_tracked_files(sides.base, sides.head);
  PythonPackageCheck packages(sides.base, sides.head, repository, differing);
  for (const bool is_base : {true, false}) {
    Version version = is_base ? sides.base : sides.head;
    IsolationCheck isolation({&version, &version.footprints->origin->checkout}, repository);
    std::set<const Footprint*> seen;
    for (const Task& task : tasks) {
      const Footprint *own = sides.base.footprints->known(*task.base_arm, task.base),
                      *other = sides.head.footprints->known(*task.head_arm, task.head);
      if (!is_base) std::swap(own, other);
      const Footprint* const trial = own == nullptr && may_pass ? other : own;
      if (trial == nullptr || !seen.insert(trial).second) continue;
      const SuiteSpec& suite = (is_base ? task.base_arm : task.head_arm)->suite;
      if (!isolation.check_trial(suite, task.head.name, *trial, !needs_all_trials_first(repository)).empty()) {
        remember_all_trials_first(repository);
        throw NeedsIsolation(task.head.name + " imports another copy of the project, so each version now gets its own");
      }
      if (own != nullptr) packages.check(suite, *own, version.footprints->folders().root);
    }
  }
}

std::string ensure_isolation(Version& version, Repository& repository, const Checkout& checkout, Launcher& launcher) {
  if (!version.footprints) return "";
  const BuiltCommit commit{&version, &checkout};
  Listener silent;
  return ensure_isolation({&commit, 1}, repository, {}, {}, launcher, silent);
}

}  // namespace harness
