// Detects Gradle projects with JMH benchmarks, whether they use the me.champeau.jmh plugin or an ordinary source set.
#include <algorithm>
#include <filesystem>
#include <regex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/java/init/jdk.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace setup::gradle_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

struct SourceSet {
  std::string project;  // the folder of its Gradle project
  std::string name;

  bool operator<(const SourceSet& other) const {
    return std::pair(project, name) < std::pair(other.project, other.name);
  }
};

// Returns the nearest folder from `folder` upwards that has one of these files, or "".
std::string nearest_folder_with(std::string folder, const std::vector<std::string>& names) {
  const auto exists_in_folder = [&](const std::string& name) { return fs::exists(fs::path(folder) / name); };
  for (; std::ranges::none_of(names, exists_in_folder); folder = folder_of(folder)) {
    if (folder == ".") return "";
  }
  return folder;
}

bool declares_benchmarks(const std::string& file) {
  static const std::set<std::string> endings = {".groovy", ".java", ".kt", ".scala"};
  if (!endings.contains(fs::path(file).extension())) return false;
  const std::string text = whole_file(file).value_or("");
  return text.find("@org.openjdk.jmh.annotations.Benchmark") != std::string::npos ||
         (text.find("org.openjdk.jmh") != std::string::npos && text.find("@Benchmark") != std::string::npos);
}

// A subproject needs no build file of its own, so the project is inferred from the usual layout PROJECT/src/SET/.
std::set<SourceSet> source_sets_with_benchmarks(const std::vector<std::string>& files) {
  static const std::regex layout(R"((?:(.*?)/)??src/(\w+)/(?:groovy|java|kotlin|scala)/.*)");
  static const std::vector<std::string> build_files = {"build.gradle", "build.gradle.kts", "settings.gradle",
                                                       "settings.gradle.kts"};
  std::set<SourceSet> sets;
  if (std::ranges::none_of(files, [](const std::string& file) { return file.find(".gradle") != std::string::npos; }))
    return sets;
  for (const std::string& file : files) {
    if (!declares_benchmarks(file)) continue;
    const std::string nearest = nearest_folder_with(folder_of(file), build_files);
    if (nearest.empty()) continue;
    std::smatch found;
    const SourceSet set = std::regex_match(file, found, layout)
                              ? SourceSet{found[1].matched ? found[1].str() : ".", found[2].str()}
                              : SourceSet{nearest, "jmh"};
    // If Maven can build the same benchmarks, they would be measured twice.
    if (whole_file(set.project + "/pom.xml").value_or("").find("jmh-core") == std::string::npos) sets.insert(set);
  }
  return sets;
}

// Returns the tasks to try. The plugin generates JMH's classes outside of the source set, so only the plugin's jar
// contains them.
std::vector<std::string> tasks_for(const SourceSet& set, const std::vector<std::string>& files) {
  const std::string classes = set.name == "main" ? "classes" : set.name + "Classes";
  const bool has_plugin = std::ranges::any_of(files, [](const std::string& file) {
    const bool is_build_file = file.ends_with(".gradle") || file.ends_with(".kts") || file.ends_with(".toml");
    return is_build_file && whole_file(file).value_or("").find("me.champeau") != std::string::npos;
  });
  if (has_plugin) return {"jmhJar", classes};
  return {classes, "jmhJar"};
}

// Returns the command that starts the project's wrapper from the project's folder, or "".
std::string wrapper_for(const std::string& project) {
  const std::string folder = nearest_folder_with(project, {"gradlew"});
  if (folder.empty()) return "";
  const fs::path wrapper = (fs::path(folder) / "gradlew").lexically_normal();
  const std::string path = folder == project ? "./gradlew" : wrapper.lexically_relative(project).string();
  // Git on Windows often commits the wrapper without execute permission.
  return (fs::status(wrapper).permissions() & fs::perms::owner_exec) == fs::perms::none ? "sh " + path : path;
}

Preparation gradle_preparation(bool uses_installed_gradle) {
  if (!uses_installed_gradle) return jdk_preparation("eclipse-temurin:");
  static const std::regex pattern(R"(Gradle (\d+(\.\d+)+))");
  const std::string printed = shell("gradle --version").output;
  std::smatch found;
  const std::string version = std::regex_search(printed, found, pattern) ? found[1].str() : "";
  Preparation needed = jdk_preparation("gradle:" + (version.empty() ? "" : version + "-") + "jdk");
  needed.actions.push_back(
      {"gradle/actions/setup-gradle@v5", "gradle-version: \"" + (version.empty() ? "current" : version) + "\""});
  return needed;
}

class GradleSearch {
 public:
  GradleSearch(Search& search, std::vector<std::string> files) : search_(search), files_(std::move(files)) {}

  Recipe find(const std::set<SourceSet>& sets) {
    recipe_.what = "a Gradle project with JMH";
    for (const SourceSet& set : sets) {
      const bool is_only_set = std::ranges::count(sets, set.project, &SourceSet::project) == 1;
      const std::string name = set.project == "." ? "jmh" : set.project;
      std::vector<FoundSuite> suite = {suite_for(set, is_only_set ? name : name + "/" + set.name)};
      reserve_names(suite, search_.taken);
      if (suite[0].problem.empty()) append_new(recipe_.commands, suite[0].build);
      recipe_.suites.push_back(suite[0]);
    }
    recipe_.preparation = gradle_preparation(uses_installed_gradle_);
    return recipe_;
  }

 private:
  // Returns the first attempt that works, or else the first failed attempt.
  FoundSuite suite_for(const SourceSet& set, const std::string& name) {
    std::vector<FoundSuite> failed;
    for (const std::string& task : tasks_for(set, files_)) {
      std::vector<FoundSuite> suite = {{name, "", "", SuiteKind::jmh}};
      const std::string error = build(suite[0], set.project, task);
      if (!error.empty()) suite[0].problem = "it does not build: " + error;
      try_listing(suite, search_.say);
      if (suite[0].problem.empty()) return suite[0];
      failed.push_back(suite[0]);
      // Gradle is slow, and another task doesn't help if the build itself is broken.
      if (!error.empty() && error.find("swarmperfJmh") == std::string::npos) break;
    }
    return failed[0];
  }

  // Prefers the wrapper, because it has the project's version of Gradle. Returns what went wrong, or "".
  std::string build(FoundSuite& suite, const std::string& project, const std::string& task) {
    const std::string wrapper = is_wrapper_broken_ ? "" : wrapper_for(project);
    set_built_by(suite, (wrapper.empty() ? "gradle" : wrapper) + " " + task, project);
    if (!is_installed("java")) return "Java is not installed: apt-get install default-jdk";
    if (wrapper.empty() && !is_installed("gradle"))
      return "the project has no gradlew, and Gradle is not installed: https://gradle.org/install";
    search_.say("building " + suite.name + ": " + suite.built_by);
    const ShellResult result = run_build_command("(" + suite.build.front() + ") && " + suite.build.back());
    uses_installed_gradle_ = uses_installed_gradle_ || wrapper.empty();
    if (result.exit == 0) return "";
    std::string error = error_in(result.output);
    search_.say(failed_attempt_line(error));
    if (wrapper.empty() || result.output.find("org.gradle.wrapper.") == std::string::npos || !is_installed("gradle"))
      return error;
    is_wrapper_broken_ = true;
    recipe_.remarks.push_back("gradlew can't get its version of Gradle, so bench.toml uses the installed one");
    return build(suite, project, task);
  }

  Search& search_;
  const std::vector<std::string> files_;
  Recipe recipe_;
  bool is_wrapper_broken_ = false, uses_installed_gradle_ = false;
};

Recipe find(Search& search) {
  if (!search.may_build) return {};
  std::vector<std::string> files = project_files();
  const std::set<SourceSet> sets = source_sets_with_benchmarks(files);
  return sets.empty() ? Recipe() : GradleSearch(search, std::move(files)).find(sets);
}

Preparation needs(const UsedCommands& commands) {
  return commands.name({"gradle", "gradlew"}) ? gradle_preparation(commands.name({"gradle"})) : Preparation();
}

ECOSYSTEM({.rank = 51, .find = find, .needs = needs});

}  // namespace
}  // namespace setup::gradle_ecosystem
