// Describes Java, the other JVM languages, and JMH.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <string>
#include <vector>

#include "harness/languages/java/adapters/gradle_settings.h"
#include "harness/languages/java/java_hash.h"
#include "harness/languages/java/java_profile.h"
#include "harness/process/language.h"
#include "harness/process/starting/built_by.h"
#include "harness/process/starting/shell.h"
#include "harness/process/suite.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// Collects what JMH needs from a Gradle build. An init script adds a task that copies the class path into the checkout,
// so the project's build files stay as they are, and older commits work, too.

// Gradle also runs an init script for included builds, so the script skips any build that has a parent. The task is
// configured lazily, once the project's build file has declared its source sets. The link `java` leads to the JVM that
// Gradle would start: that of the task `jmh`, the project's toolchain, or else Gradle's own.
//
// The task `jmh` belongs to the plugin me.champeau.jmh, which can list its own options from version 0.6 on, or it's a
// JavaExec that the project wrote. Gradle gives each JavaExec the locale of the machine, which isn't a setting.
constexpr const char* gradle_init_script = R"(def settingsOf = { p, task ->
  def options = [], jvm = [], variables = [:]
  if (task instanceof JavaExec) {
    def main = task.hasProperty("mainClass") ? task.mainClass.orNull : task.main
    if (main == "org.openjdk.jmh.Main") options = task.args + task.argumentProviders.collectMany { it.asArguments().toList() }
    jvm = task.allJvmArgs.findAll { !(it ==~ /-D(file.encoding|user.(country|language|variant))(=.*)?/) }
    variables = task.environment.findAll { it.value.toString() != System.getenv(it.key) }
  } else if (task?.hasProperty("benchmarkParameters")) {
    task.class.classLoader.loadClass("me.champeau.jmh.ParameterConverter").collectParameters(task, options)
    if (task.hasProperty("environment")) variables = task.environment.get()
  } else if (task && p.plugins.hasPlugin("me.champeau.gradle.jmh")) {
    def block = p.extensions.getByName("jmh")
    def names = [e: "exclude", bm: "benchmarkMode", bs: "batchSize", jvm: "jvm", jvmArgs: "jvmArgs", t: "threads",
                 jvmArgsAppend: "jvmArgsAppend", jvmArgsPrepend: "jvmArgsPrepend", opi: "operationsPerInvocation"]
    options.addAll(block.include ?: [])
    names.each { key, name ->
      if (block[name]) options += ["-" + key, [block[name]].flatten().join(key.startsWith("jvm") ? " " : ",")]
    }
    block.benchmarkParameters?.each { key, values -> options += ["-p", key + "=" + values.join(",")] }
  }
  JsonOutput.toJson([jmh: options*.toString(), jvm: jvm*.toString(), environment: variables.collect { it.key + "=" + it.value }])
}
allprojects { p ->
  if (p.gradle.parent != null || p.projectDir != p.gradle.startParameter.currentDir) return
  p.tasks.register("swarmperfJmh", Sync) { t ->
    def set = p.extensions.findByName("sourceSets")?.find { it.classesTaskName == wanted }
    def files = set ? set.runtimeClasspath : p.files(p.tasks.named(wanted))
    t.dependsOn(files)
    t.duplicatesStrategy = DuplicatesStrategy.EXCLUDE
    t.into("build/swarmperf/" + wanted)
    t.from(files.filter { it.name.endsWith(".jar") }) { into("lib") }
    t.from(files.filter { !it.name.endsWith(".jar") }) { into("classes") }
    def isOtherSet = set && set.name != "jmh" && p.sourceSets.findByName("jmh")
    def jmh = isOtherSet ? null : p.tasks.findByName("jmh")
    def launcher = jmh?.hasProperty("javaLauncher") ? jmh.javaLauncher.orNull : null
    launcher = launcher ?: p.extensions.findByName("javaToolchains")?.launcherFor(p.java.toolchain)?.get()
    def java = launcher ? launcher.executablePath.asFile.path : System.getProperty("java.home") + "/bin/java"
    def settings = settingsOf(p, jmh)
    def link = p.file("build/swarmperf/" + wanted + "/java")
    t.inputs.property("java", java)
    t.inputs.property("settings", settings)
    t.doLast {
      new File(link.parentFile, settingsFile).setText(settings, "UTF-8")
      Files.deleteIfExists(link.toPath())
      Files.createSymbolicLink(link.toPath(), new File(java).toPath())
    }
  }
})";

bool is_gradle_task_name(const std::string& word) {
  return !word.empty() && std::ranges::all_of(word, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
}

// `words` is a command that starts Gradle and ends with a task of the project in `folder`. The task must either build a
// self-contained jar, such as jmhJar, or compile a source set, such as testClasses. Throws Error(usage) for any other
// command. The result's `start` is relative to `folder`.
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
  const std::string script = fmt::format(
      "import groovy.json.JsonOutput\nimport java.nio.file.Files\ndef wanted = \"{}\", settingsFile = \"{}\"\n{}", task,
      jmh_suite::gradle_settings_file, gradle_init_script);
  std::string gradle;
  for (const std::string& word : gradle_words) gradle += harness::quoted(word) + " ";
  // A daemon would go on compiling and collecting garbage while the benchmarks run.
  return {{fmt::format("{}mkdir -p build/swarmperf && echo {} > {}.gradle", enter, harness::quoted(script), output),
           fmt::format("{}{}--no-daemon --console=plain --init-script {}.gradle swarmperfJmh", enter, gradle, output)},
          fmt::format("{0}/java -cp '{0}/classes:{0}/lib/*' org.openjdk.jmh.Main", output),
          folder + "/" + output};
}

// The command names JMH's main class, or a jar that contains the benchmark list from JMH's annotation processor.
bool starts_jmh(const std::vector<std::string>& words) {
  return std::ranges::any_of(words, [](const std::string& word) {
    return word == "org.openjdk.jmh.Main" ||
           (word.ends_with(".jar") &&
            whole_file(word).value_or("").find("META-INF/BenchmarkList") != std::string::npos);
  });
}

}  // namespace

Language describe_java() {
  return {.name = "Java",
          .tools = {{.kind = SuiteKind::jmh, .title = "JMH", .is_started_by = starts_jmh, .built_ending = ".jar"}},
          .source_endings = {".java", ".kt", ".scala"},
          .marker = R"(org\.openjdk\.jmh|^[[:space:]]*@Benchmark)",
          .declaration = {.words = {"@Benchmark"}, .name = R"(@Benchmark\b[^(;]*?(\w+)\s*\()"},
          .is_linked = false,
          .settings_beside_program = jmh_suite::gradle_settings_file,
          .hashed_endings = {".jar", ".class", ".MF"},
          .hash = [](const std::string& file, const std::string& bytes) { return java_hash(file, bytes); },
          .make_stack_sampler = make_java_stack_sampler,
          .library_paths = {"java/lang/", "java/util/", "java/io/", "java/nio/", "jdk/internal/", "org/openjdk/jmh/"},
          .built_by = gradle_task_commands};
}

}  // namespace harness
