#include "harness/layouts/added_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <regex>
#include <string_view>
#include <vector>

#include "harness/config/config.h"
#include "harness/layouts/link_recorder.h"
#include "harness/process/language.h"
#include "harness/process/scripts/script_suite.h"
#include "harness/process/starting/shell.h"
#include "harness/process/starting/started_program.h"

namespace harness {
namespace {

// Whether a suite reports its own metrics, which may include the size of a program. A list of times and rates doesn't.
bool may_measure_file_sizes(const Config& config) {
  const auto prints_numbers = [](const SuiteSpec& suite) {
    return suite.kind == SuiteKind::metric && !reports_only_speeds(suite);
  };
  return std::ranges::any_of(config.suites, prints_numbers) || std::ranges::any_of(config.only_built, prints_numbers);
}

// Whether the suite starts an interpreter or a script, neither of which has layouts.
bool starts_interpreter(const SuiteSpec& suite) {
  static const std::regex script(R"([^/]*|/.*|.*\.(sh|py|m?js))");
  return !language_of(suite.kind).is_linked || std::regex_match(program_path(suite.command), script);
}

bool will_be_relinked(const Config& config) {
  static const bool has_lld = shell("command -v ld.lld").exit == 0;
  // `init` builds before it knows the suites.
  const bool starts_programs = config.suites.empty() || !std::ranges::all_of(config.suites, starts_interpreter);
  return has_lld && starts_programs && exposes_link_commands(config.build.commands);
}

}  // namespace

std::string added_flags(const Config& config) {
  std::vector<std::string_view> flags;
  if (!may_measure_file_sizes(config)) flags.emplace_back(line_tables_flag);
  flags.emplace_back(section_flags);
  if (!will_be_relinked(config)) flags.emplace_back(fixed_alignment_flag);
  return fmt::format("{}", fmt::join(flags, " "));
}

}  // namespace harness
