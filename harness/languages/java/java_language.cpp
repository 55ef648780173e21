// Describes Java, the other JVM languages, and JMH.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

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

// Gradle's JMH plugin turns the block `jmh { }` into options of JMH. swarmperf starts JMH itself, without them, so it
// can't measure a change to them.

// Returns nothing unless the script sets an option that changes what a benchmark runs.
std::string jmh_settings_in(const std::filesystem::path& script) {
  static const std::regex start(R"(\bjmh\s*\{|\bjmh\.|Jmh(Parameters|Task)|JMHTask|["']jmh["'].*\{)"),
      harmless(R"(\s*(//.*|(warmup|iterations|fork|timeOn|timeUnit|result|humanOutput|verbosity|jmhVersion)[^;]*)?)"),
      affects_run(R"(jvm|benchmarkParameters|environment|threads|threadGroups|javaLauncher)");
  std::istringstream lines(whole_file(script).value_or(""));
  std::string settings;
  std::ptrdiff_t depth = 0;
  for (std::string line; std::getline(lines, line);) {
    if (depth <= 0 && !std::regex_search(line, start)) continue;
    depth = std::max<std::ptrdiff_t>(depth, 0) + std::ranges::count(line, '{') - std::ranges::count(line, '}');
    if (!std::regex_match(line, harmless)) settings += line + "\n";
  }
  return std::regex_search(settings, affects_run) ? settings : "";
}

// Throws Error(no_verdict) if `file` is a Gradle script whose settings for JMH differ between
// the two folders. Settings that only say how long to measure don't count.
void refuse_changed_jmh_settings(const SuiteSpec& suite, const std::string& file, const std::filesystem::path& base,
                                 const std::filesystem::path& head) {
  if (!(file.ends_with(".gradle") || file.ends_with(".gradle.kts"))) return;
  if (jmh_settings_in(base / file) == jmh_settings_in(head / file)) return;
  throw Error(Exit::no_verdict,
              fmt::format("this change alters the block jmh {{ }} in {}, but suite {} starts JMH without Gradle; move "
                          "those settings into the benchmarks, as @Fork(jvmArgsAppend = ...), @Param or @Threads",
                          file, suite.name));
}

// Collects what JMH needs from a Gradle build. An init script adds a task that copies the class path into the checkout,
// so the project's build files stay as they are, and older commits work, too.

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
          .hashed_endings = {".jar", ".class", ".MF"},
          .hash = [](const std::string& file, const std::string& bytes) { return java_hash(file, bytes); },
          .make_stack_sampler = make_java_stack_sampler,
          .library_paths = {"java/lang/", "java/util/", "java/io/", "java/nio/", "jdk/internal/", "org/openjdk/jmh/"},
          .built_by = gradle_task_commands,
          .check_changed_file = refuse_changed_jmh_settings};
}

}  // namespace harness
