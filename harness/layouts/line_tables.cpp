#include "harness/layouts/line_tables.h"

#include <algorithm>
#include <regex>
#include <string_view>

#include "harness/config/config.h"
#include "harness/layouts/layout_flags.h"
#include "harness/process/scripts/script_suite.h"

namespace harness {

bool may_measure_file_sizes(const Config& config) {
  const auto prints_numbers = [](const SuiteSpec& suite) {
    return suite.kind == SuiteKind::metric && !reports_only_speeds(suite);
  };
  return std::ranges::any_of(config.suites, prints_numbers) || std::ranges::any_of(config.only_built, prints_numbers);
}

bool builds_webassembly(const std::string& command) {
  static const std::regex words(R"(\bem(cc|\+\+|cmake|configure|make)|wasm)");
  return std::regex_search(command, words);
}

void remove_line_tables(std::map<std::string, std::string>& variables) {
  // If section_flags is absent, all the flags came from the user.
  for (auto& [name, flags] : variables) {
    const bool are_ours = flags.starts_with(line_tables_flag) && flags.find(section_flags) != std::string::npos;
    if ((name == "CFLAGS" || name == "CXXFLAGS") && are_ours) flags.erase(0, std::string_view(line_tables_flag).size());
  }
}

}  // namespace harness
