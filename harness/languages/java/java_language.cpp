// Describes Java, the other JVM languages, and JMH.
#include <algorithm>

#include "harness/languages/java/gradle_task.h"
#include "harness/languages/java/java_hash.h"
#include "harness/languages/java/java_profile.h"
#include "harness/languages/java/jmh_settings.h"
#include "harness/process/language.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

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
