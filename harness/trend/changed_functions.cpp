#include "harness/trend/changed_functions.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/git/edited_functions.h"
#include "harness/git/git.h"
#include "harness/git/native_sources.h"

namespace trend {
namespace {

constexpr std::size_t max_unrelated_functions = 3;

// Returns "BM_Parse" for "BM_Parse<int>/1000".
std::string function_of(const std::string& benchmark) { return benchmark.substr(0, benchmark.find_first_of("/<")); }

}  // namespace

std::vector<std::string> edited_functions(const std::string& project, const std::string& before,
                                          const std::string& after, const std::string& benchmark) {
  if (project.empty() || !harness::is_hash(before) || !harness::is_hash(after)) return {};
  const std::string diff = harness::source_changes(project, before, after, harness::not_fetching);
  if (diff.empty()) return {};
  const harness::EditedFunctions edited(diff, [&](const std::vector<std::string>& words) {
    return harness::sources_with(project, after, words, harness::not_fetching);
  });
  const std::vector<std::string>& names = edited.names();
  const std::string function = function_of(benchmark);
  std::vector<std::string> called = edited.likeliest_first({function});
  std::erase_if(called, [&](const std::string& name) {
    return name == function && std::find(names.begin(), names.end(), name) == names.end();
  });
  if (!called.empty()) return called;
  return names.size() <= max_unrelated_functions ? names : std::vector<std::string>();
}

std::string edited_text(const std::vector<std::string>& functions) {
  if (functions.empty()) return "";
  if (functions.size() == 1) return "changed function: " + functions[0];
  const std::size_t others = functions.size() - 2;
  return fmt::format("changed functions: {}{}{}{}", functions[0], others == 0 ? " and " : ", ", functions[1],
                     others == 0 ? "" : fmt::format(" and {} more", others));
}

}  // namespace trend
