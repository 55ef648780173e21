#include "harness/languages/java/jmh_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <sstream>

#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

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

}  // namespace

void refuse_changed_jmh_settings(const SuiteSpec& suite, const std::string& file, const std::filesystem::path& base,
                                 const std::filesystem::path& head) {
  if (!(file.ends_with(".gradle") || file.ends_with(".gradle.kts"))) return;
  if (jmh_settings_in(base / file) == jmh_settings_in(head / file)) return;
  throw Error(Exit::no_verdict,
              fmt::format("this change alters the block jmh {{ }} in {}, but suite {} starts JMH without Gradle; move "
                          "those settings into the benchmarks, as @Fork(jvmArgsAppend = ...), @Param or @Threads",
                          file, suite.name));
}

}  // namespace harness
