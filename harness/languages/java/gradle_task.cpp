#include "harness/languages/java/gradle_task.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "harness/process/language.h"
#include "harness/process/shell.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// Gradle also runs an init script for included builds, so the script skips any build that has a parent. The task is
// configured lazily, once the project's build file has declared its source sets. The link `java` leads to the JVM that
// Gradle would start: the project's toolchain, or else Gradle's own.
constexpr const char* gradle_init_script = R"(allprojects { p ->
  if (p.gradle.parent != null || p.projectDir != p.gradle.startParameter.currentDir) return
  p.tasks.register("swarmperfJmh", Sync) { t ->
    def set = p.extensions.findByName("sourceSets")?.find { it.classesTaskName == wanted }
    def files = set ? set.runtimeClasspath : p.files(p.tasks.named(wanted))
    t.dependsOn(files)
    t.duplicatesStrategy = DuplicatesStrategy.EXCLUDE
    t.into("build/swarmperf/" + wanted)
    t.from(files.filter { it.name.endsWith(".jar") }) { into("lib") }
    t.from(files.filter { !it.name.endsWith(".jar") }) { into("classes") }
    def toolchains = p.extensions.findByName("javaToolchains")
    def java = toolchains ? toolchains.launcherFor(p.java.toolchain).get().executablePath.asFile.path
                          : System.getProperty("java.home") + "/bin/java"
    def link = p.file("build/swarmperf/" + wanted + "/java")
    t.inputs.property("java", java)
    t.doLast {
      Files.deleteIfExists(link.toPath())
      Files.createSymbolicLink(link.toPath(), new File(java).toPath())
    }
  }
})";

bool is_gradle_task_name(const std::string& word) {
  return !word.empty() && std::ranges::all_of(word, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
}

}  // namespace

SuiteCommands gradle_task_commands(const std::vector<std::string>& words, const std::string& folder,
                                   const std::string& /*suite*/) {
  const std::vector<std::string> gradle_words(words.begin(), words.end() - (words.empty() ? 0 : 1));
  if (!(names_program(gradle_words, "gradle") || names_program(gradle_words, "gradlew")) ||
      !is_gradle_task_name(words.back())) {
    throw Error(Exit::usage,
                "built_by has to start Gradle and end with one task, such as \"./gradlew jmhJar\"; for a subproject, "
                "set folder, and write \"../gradlew jmhJar\"");
  }
  const std::string& task = words.back();
  const std::string enter = folder == "." ? "" : "cd " + harness::quoted(folder) + " && ";
  const std::string output = "build/swarmperf/" + task;
  const std::string script =
      fmt::format("import java.nio.file.Files\ndef wanted = \"{}\"\n{}", task, gradle_init_script);
  std::string gradle;
  for (const std::string& word : gradle_words) gradle += harness::quoted(word) + " ";
  // A daemon would go on compiling and collecting garbage while the benchmarks run.
  return {{fmt::format("{}mkdir -p build/swarmperf && echo {} > {}.gradle", enter, harness::quoted(script), output),
           fmt::format("{}{}--no-daemon --console=plain --init-script {}.gradle swarmperfJmh", enter, gradle, output)},
          fmt::format("{0}/java -cp '{0}/classes:{0}/lib/*' org.openjdk.jmh.Main", output),
          folder + "/" + output};
}

}  // namespace harness
