#include "harness/screens/changed_files_text.h"

#include <fmt/format.h>

#include "harness/text/printable_text.h"

namespace screens {
namespace {

std::string coverage_text(const harness::ChangedFile& file) {
  using harness::FileCoverage;
  const bool is_singular = file.benchmarks.size() == 1;
  const std::string names = file.benchmarks.empty()
                                ? ""
                                : harness::visible_name(file.benchmarks[0]) +
                                      (is_singular ? "" : fmt::format(" and {} more", file.benchmarks.size() - 1));
  const char *const verb_ending = is_singular ? "s" : "", *const was_or_were = is_singular ? "was" : "were";
  switch (FileCoverage(file.coverage)) {
    case FileCoverage::measured:
      return fmt::format("{} use{} it, and {} measured", names, verb_ending, was_or_were);
    case FileCoverage::untraced:
      return fmt::format("{} may use it, and {} measured", names, was_or_were);
    case FileCoverage::built:
      return fmt::format("the build may read it; {} use{} something that was built differently, and {} measured", names,
                         verb_ending, was_or_were);
    case FileCoverage::same_functions:
      return fmt::format("{} load{} it, but run{} none of its changed code", names, verb_ending, verb_ending);
    case FileCoverage::unused:
      break;
  }
  return "no benchmark touches it, or runs built code that differs";
}

}  // namespace

std::string changed_files_text(const std::vector<harness::ChangedFile>& files) {
  if (files.empty()) return "No changed files to explain: the versions are equal, or aren't commits.\n\n";
  std::string text = "changed files\n";
  for (const harness::ChangedFile& file : files)
    text += fmt::format("  {}: {}\n", harness::visible(file.path), coverage_text(file));
  return text + "\n";
}

}  // namespace screens
