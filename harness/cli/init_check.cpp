#include "harness/cli/init_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <regex>
#include <set>
#include <sstream>

#include "harness/builds/committed_programs.h"
#include "harness/config/config.h"
#include "harness/config/module_sizes.h"
#include "harness/git/git.h"
#include "harness/process/protocol/strict_listing.h"
#include "harness/support/script_files.h"
#include "harness/versions/commit_version.h"
#include "harness/versions/debug_builds.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/own_build_folder.h"

namespace cli {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// Both versions get the same data, so code that a build made must never count as data: its changes would go unseen.
bool is_code(const fs::path& file) {
  static const std::set<std::string> endings = {".class", ".jar", ".node", ".py", ".pyc", ".sh", ".so", ".wasm"};
  return endings.contains(file.extension()) || is_javascript_file(file.string()) || is_typescript_file(file.string()) ||
         (fs::is_regular_file(file) && is_machine_code(file));
}

bool may_be_data(const fs::path& path) {
  // Hidden files are the settings and caches of tools, and may be secrets.
  static const std::regex of_tools(
      R"((^|/)(\.[^/]+|node_modules|__pycache__|swarmperf\.db[^/]*|[^/]*\.egg-info)(/|$))");
  if (std::regex_search(path.string(), of_tools)) return false;
  std::error_code no_folder;
  const fs::recursive_directory_iterator inside(path, fs::directory_options::skip_permission_denied, no_folder);
  return !is_code(path) && std::none_of(fs::begin(inside), fs::end(inside), is_code);
}

// Returns the ignored files and folders below the current folder that `clean_folder` lacks.
std::vector<std::string> missing_data(const fs::path& clean_folder) {
  std::istringstream entries(
      git("ls-files -z --others --ignored --exclude-standard --directory", "", {}, 60, Command::Keep::whole).output);
  std::vector<std::string> paths;
  for (std::string path; std::getline(entries, path, '\0');) {
    if (path.ends_with('/')) path.pop_back();
    if (!paths.empty() && path.starts_with(paths.back() + "/")) continue;
    if (!fs::exists(clean_folder / path) && may_be_data(path)) paths.push_back(path);
  }
  return paths;
}

// `path` is relative to the root of the repository. Tools list the top folder and folders with modules for their own
// reasons.
bool has_looked_for(const Footprint& footprint, const fs::path& path, const fs::path& project) {
  const auto is_inside = [&](const std::string& probed) { return (probed + "/").starts_with(path.string() + "/"); };
  const auto is_code_beside = [&](const fs::path& read) {
    return read.parent_path() == path.parent_path() && is_code(read);
  };
  const bool is_in_listed_folder = path.parent_path() != project && footprint.listed.contains(path.parent_path()) &&
                                   std::ranges::none_of(footprint.read, is_code_beside);
  return is_in_listed_folder || std::ranges::any_of(footprint.probed, is_inside);
}

class CleanCheckout {
 public:
  CleanCheckout(Repository& repository, Listener& listener)
      : config_(*read_config(".")),
        project_(repository.inside()),
        version_(
            built_version(repository, repository.resolve(""), config_, Layout::shuffled, [](const std::string&) {})),
        folder_(fs::path(version_.footprints->folders().root) / project_),
        listener_(listener) {}

  CleanCheckoutResult check() {
    std::vector<std::string> missing = missing_data(folder_);
    for (const std::string& path : config_.build.data) std::erase(missing, path);
    CleanCheckoutResult result;
    for (const SuiteSpec& suite : version_.suites) {
      if (is_size_suite(suite)) continue;
      Arm arm = {suite, {}, {}};
      std::string problem = list(suite, arm.listing);
      if (!problem.empty() && suite.kind == SuiteKind::server)
        return {.problem = problem};  // Nothing has tried it yet.
      // The trial of a suite that can't even be listed still shows what it looked for.
      if (!problem.empty()) {
        const SuiteSpec& users = *std::ranges::find(config_.suites, suite.name, &SuiteSpec::name);
        if (!list(users, arm.listing).empty()) continue;  // The checkout isn't to blame.
        if (result.problem.empty()) result.problem = problem;
      }
      result.needs_separate_folders |= uses_build_folder(arm);
      if (const auto warning = find_debug_build(version_, arm)) result.warnings.push_back(*warning);
      // Listing doesn't start a program that's measured as a whole.
      if (missing.empty() && !is_whole_program(suite.kind)) continue;
      add_wanted_data(arm, missing, result.data);
      const auto has_failed = [](const Footprint* trial) { return trial->has_failed; };
      if (is_whole_program(suite.kind) && std::ranges::any_of(version_.footprints->all_of(arm), has_failed))
        result.problem = "suite " + suite.name + " fails there";
    }
    return result;
  }

 private:
  static std::string list(const SuiteSpec& suite, Listing& listing) {
    try {
      listing = list_suite_strictly(suite);
      return listing.benchmarks.empty() ? "suite " + suite.name + " has no benchmark" : "";
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
      return error.what();
    }
  }

  // One benchmark stands for its suite, because they all load the same libraries.
  bool uses_build_folder(const Arm& arm) {
    const std::vector<Benchmark>& all = arm.listing.benchmarks;
    if (config_.build.commands.empty() || all.empty()) return false;
    if (!version_.footprints->folders().own_build.empty()) return true;  // A gate has found that out.
    const Benchmark& quickest = *std::ranges::min_element(all, {}, &Benchmark::about_s);
    return needs_own_build_folder(*version_.footprints, version_.footprints->of(arm, quickest));
  }

  void add_wanted_data(const Arm& arm, const std::vector<std::string>& missing, std::vector<std::string>& data) {
    const Footprints::TraceRequest request = {version_.footprints.get(), &arm, arm.listing.benchmarks};
    Footprints::trace_all({&request, 1}, TrialLength::brief, 1, listener_, [&](const std::set<std::string>&) {
      listener_.say("running the benchmarks of " + arm.suite.name + " once, to see which files they need");
    });
    for (const Footprint* footprint : version_.footprints->all_of(arm)) {
      for (const std::string& path : missing) {
        // If the file is there now, it's an output of the benchmark.
        if (has_looked_for(*footprint, project_ / path, project_) && !fs::exists(folder_ / path) &&
            std::ranges::count(data, path) == 0)
          data.push_back(path);
      }
    }
  }

  const Config config_;
  const fs::path project_;
  const Version version_;
  const fs::path folder_;
  Listener& listener_;
};

}  // namespace

CleanCheckoutResult check_in_clean_checkout(const std::function<void(const CleanCheckoutResult&)>& write_config,
                                            Listener& listener) {
  constexpr int max_rounds = 3;  // A benchmark may stop at the first file that it misses.
  CleanCheckoutResult result;
  try {
    Repository repository = repository_here("swarmperf.db");
    listener.say("checking the result in a clean checkout");
    for (int round = 0; round < max_rounds; ++round) {
      const CleanCheckoutResult found = CleanCheckout(repository, listener).check();
      result.problem = found.problem;
      result.warnings = found.warnings;
      result.needs_separate_folders = found.needs_separate_folders;
      result.data.insert(result.data.end(), found.data.begin(), found.data.end());
      if (!found.data.empty() || found.needs_separate_folders) write_config(result);
      if (found.data.empty()) break;
    }
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    if (error.exit == Exit::build) return {error.what(), result.data};
    listener.say(fmt::format("note: the result wasn't checked in a clean checkout: {}", error.what()));
  }
  return result;
}

}  // namespace cli
