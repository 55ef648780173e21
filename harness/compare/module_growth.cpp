#include "harness/compare/module_growth.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <stdexcept>

#include "harness/binary/symbols.h"
#include "harness/binary/wasm_object.h"
#include "harness/config/module_sizes.h"
#include "harness/support/whole_file.h"
#include "harness/text/quantity.h"

namespace harness {
namespace {

using PartSizes = std::map<std::string, std::uint64_t>;

// Returns "code +96.1 KiB, data +12.0 KiB".
std::string largest_growths(PartSizes before, const PartSizes& after) {
  constexpr std::size_t max_named_parts = 3;
  std::vector<std::pair<std::uint64_t, std::string>> growths;
  for (const auto& [name, bytes] : after) {
    if (bytes > before[name]) growths.emplace_back(bytes - before[name], name);
  }
  std::ranges::sort(growths, std::greater());
  std::vector<std::string> texts;
  for (const auto& [bytes, name] : growths | std::views::take(max_named_parts))
    texts.push_back(fmt::format("{} +{}", function_name(name), quantity(double(bytes), "B").text()));
  return fmt::format("{}", fmt::join(texts, ", "));
}

std::string growth_text(const SuiteSpec& base, const SuiteSpec& head) try {
  const auto sizes_of = [](const SuiteSpec& suite) {
    return read_wasm_sizes(whole_file(suite.folder + "/" + module_file_of(suite)).value_or(""));
  };
  const WasmSizes before = sizes_of(base), after = sizes_of(head);
  const std::string sections = largest_growths(before.sections, after.sections);
  // If only the new version has names, all of its functions would look new.
  const std::string functions = before.functions.empty() ? "" : largest_growths(before.functions, after.functions);
  return (sections.empty() ? "" : "sections: " + sections) + (functions.empty() ? "" : "; functions: " + functions);
} catch (const std::runtime_error&) {
  return "";  // The file only has the ending of a module.
}

}  // namespace

void explain_module_growth(std::span<Verdict> verdicts, const VersionPair& sides) {
  for (const SuiteSpec& head : sides.head.suites | std::views::filter(is_size_suite)) {
    const auto base = std::ranges::find(sides.base.suites, head.name, &SuiteSpec::name);
    for (Verdict& verdict : verdicts) {
      const bool has_grown = verdict.verdict == VerdictKind::slower && verdict.series.benchmark == head.name + "/size";
      if (has_grown && base != sides.base.suites.end()) verdict.note += {Reason::counts, growth_text(*base, head)};
    }
  }
}

}  // namespace harness
