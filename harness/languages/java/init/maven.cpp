// Detects Maven projects with JMH benchmarks, either in an executable jar or among the classes of a module.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <regex>

#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/java/init/jdk.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace setup::maven_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

constexpr const char* benchmark_list = "META-INF/BenchmarkList";  // written by JMH's annotation processor

// Returns the folders of the modules that use JMH.
std::vector<std::string> modules_in(const std::vector<std::string>& files) {
  std::vector<std::string> found;
  for (const std::string& file : files) {
    if (fs::path(file).filename() == "pom.xml" && whole_file(file).value_or("").find("jmh-core") != std::string::npos)
      found.push_back(folder_of(file));
  }
  return found;
}

// Returns whether a module has benchmarks. A parent module may only list JMH's version.
bool has_benchmarks(const std::string& module, const std::vector<std::string>& files) {
  return std::any_of(files.begin(), files.end(), [&](const std::string& file) {
    if ((module != "." && !file.starts_with(module + "/")) || !file.ends_with(".java")) return false;
    const std::string source = whole_file(file).value_or("");
    return source.find("@Benchmark") != std::string::npos ||
           source.find("@org.openjdk.jmh.annotations.Benchmark") != std::string::npos;
  });
}

// Returns the jar that contains both the benchmarks and JMH, if the module builds one.
std::optional<fs::path> jar_in(const fs::path& target) {
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(target, ignored)) {
    if (entry.path().extension() != ".jar") continue;
    const std::string files = shell("jar tf " + harness::quoted(entry.path()), "", {}, 60, Command::Keep::whole).output;
    if (files.find(benchmark_list) != std::string::npos &&
        files.find("org/openjdk/jmh/Main.class") != std::string::npos)
      return entry.path();
  }
  return std::nullopt;
}

// Turns "target/parser-1.2.3-benchmarks.jar" into "target/parser-*-benchmarks.jar", because the version will change.
std::string without_version(const std::string& jar) {
  static const std::regex version(R"(-\d+(\.\d+)+(-SNAPSHOT)?)");
  return std::regex_replace(jar, version, "-*");
}

std::string path_in(const std::string& folder, const std::string& relative_path) {
  return folder == "." ? relative_path : folder + "/" + relative_path;
}

// Returns ">parser<" for the project whose artifactId is "parser"; "" if it has none.
std::string delimited_artifact_id(std::string pom) {
  constexpr std::string_view tag = "<artifactId";
  if (const std::size_t parent = pom.find("<parent>"); parent != std::string::npos)
    pom.erase(parent, pom.find("</parent>") - parent);
  const std::size_t at = pom.find(tag), begin = at + tag.size();
  return at == std::string::npos ? "" : pom.substr(begin, pom.find('<', begin) - begin + 1);
}

// Returns the folders of the libraries in this repository that the module's pom.xml names.
std::vector<std::string> libraries_of(const std::string& module, const std::vector<std::string>& files) {
  const std::string pom = whole_file(path_in(module, "pom.xml")).value_or("");
  std::vector<std::string> found;
  for (const std::string& file : files) {
    const std::string folder = folder_of(file);
    if (fs::path(file).filename() != "pom.xml" || folder == module || !fs::exists(path_in(folder, "src/main")))
      continue;
    const std::string name = delimited_artifact_id(whole_file(file).value_or(""));
    if (!name.empty() && pom.find(name) != std::string::npos) found.push_back(folder);
  }
  return found;
}

std::string command_for(const std::string& class_path) {
  return fmt::format("java -cp {} org.openjdk.jmh.Main", harness::quoted(class_path));
}

struct Module {
  const std::string folder;
  const std::vector<std::string>& files;
  Recipe& recipe;

  std::string path(const std::string& relative_path) const { return path_in(folder, relative_path); }
  void add_jmh_suite(const std::string& command) const {
    recipe.suites.push_back({folder == "." ? "jmh" : folder, command, "", SuiteKind::jmh});
  }

  static bool has_modules() { return whole_file("pom.xml").value_or("").find("<module>") != std::string::npos; }

  std::string build_command() const {
    const std::string selection =
        folder == "." ? "" : (has_modules() ? "--also-make --projects " : "--file ") + harness::quoted(folder) + " ";
    // A skipTests setting in a pom.xml overrides the command line, but Surefire also has an older option for skipping
    // tests.
    const bool sets_skip_tests = std::ranges::any_of(files, [](const std::string& file) {
      return file.ends_with("pom.xml") && whole_file(file).value_or("").find("<skipTests>") != std::string::npos;
    });
    return "mvn --batch-mode --quiet " + selection + (sets_skip_tests ? "-Dmaven.test.skip.exec " : "") +
           "-Dmaven.javadoc.skip -DskipTests package";
  }

  // Returns what went wrong, or "".
  std::string build() const {
    const std::string jars = harness::quoted(path("target")) + "/*.jar";
    std::vector<std::string> commands = {"rm -f " + jars, build_command()};
    // A module that's built alone gets the project's library from a repository, so each commit would measure the same
    // release. The library's own classes therefore come first on the class path.
    std::string classes;
    for (const std::string& library : has_modules() ? std::vector<std::string>() : libraries_of(folder, files)) {
      commands.insert(commands.end() - 1, "mvn --batch-mode --quiet --file " + harness::quoted(library) + " compile");
      classes += path_in(library, "target/classes") + ":";
    }
    if (std::string error = run_and_get_error(commands); !error.empty()) return error;
    if (const auto jar = jar_in(path("target"))) {
      std::string name = without_version(jar->lexically_normal());
      if (name.find('*') != std::string::npos) {
        const std::string stable_name = path("target/swarmperf.jar");
        commands.push_back(fmt::format("cp {} {}", name, harness::quoted(stable_name)));
        if (std::string error = run_and_get_error({commands.back()}); !error.empty()) return error;
        name = stable_name;
      }
      add_jmh_suite(classes.empty() ? "java -jar " + harness::quoted(name) : command_for(classes + name));
    } else {
      // Copy the dependencies in the same Maven run as the build, because that run knows the current state of the other
      // modules. A separate run would use previously installed copies of them, or not find them at all.
      const std::string libraries = path("target/libraries");
      commands.front() += " " + harness::quoted(libraries) + "/*.jar";  // the next version may need other jars
      commands.back() += " dependency:copy-dependencies -DoutputDirectory=target/libraries";
      if (std::string error = run_and_get_error({commands.back()}); !error.empty()) return error;
      for (const std::string& part : {path("target/test-classes"), path("target/classes")}) {
        if (fs::exists(part)) classes += part + ":";
      }
      add_jmh_suite(command_for(classes + libraries + "/*"));
    }
    recipe.commands.insert(recipe.commands.end(), commands.begin(), commands.end());
    return "";
  }
};

constexpr const char* maven_image = "maven:3-eclipse-temurin-";

Recipe find(Search& search) {
  const std::vector<std::string> files = project_files();
  if (!search.may_build) return {};
  std::vector<std::string> modules = modules_in(files);
  std::erase_if(modules, [&](const std::string& module) { return !has_benchmarks(module, files); });
  // Drop parent modules, which only declare JMH for their children.
  std::erase_if(modules, [&](const std::string& module) {
    return std::any_of(modules.begin(), modules.end(), [&](const std::string& other) {
      return other != module && (module == "." || other.starts_with(module + "/"));
    });
  });
  if (modules.empty()) return {};
  Recipe recipe;
  recipe.what = "a Maven project with JMH";
  recipe.preparation = jdk_preparation(maven_image);
  if (!is_installed("mvn") || !is_installed("jar")) {
    recipe.obstacle = "Maven or a JDK is not installed: apt-get install maven default-jdk";
    return recipe;
  }
  for (const std::string& folder : modules) {
    search.say("building " + (folder == "." ? "this project" : folder) + " with Maven");
    if (const std::string error = Module{folder, files, recipe}.build(); !error.empty())
      recipe.suites.push_back({folder == "." ? "jmh" : folder, "java -jar target/benchmarks.jar",
                               "it does not build: " + error, SuiteKind::jmh});
  }
  try_listing(recipe.suites, search.say);
  reserve_names(recipe.suites, search.taken);
  return recipe;
}

Preparation needs(const UsedCommands& commands) {
  return commands.name({"mvn", "mvnw"}) ? jdk_preparation(maven_image) : Preparation();
}

ECOSYSTEM({.rank = 50, .find = find, .needs = needs});

}  // namespace
}  // namespace setup::maven_ecosystem
