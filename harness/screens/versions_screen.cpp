#include "harness/screens/versions_screen.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/screens/verdict_screen.h"
#include "harness/screens/versions_table.h"
#include "harness/text/json.h"
#include "harness/text/printable_text.h"
#include "harness/text/text.h"

namespace screens {

using namespace harness;

std::string versions_as_text(std::span<const ComparisonResult> compared, const std::vector<std::string>& names) {
  VersionsTable table(names);
  std::set<std::string> printed_lines;
  std::string findings, sessions;
  for (std::size_t i = 0; i < compared.size(); ++i) {
    for (const Verdict& v : compared[i].verdicts) table.add(i, v.series, v.base_median, shown_as(v), v.change);
    for (const Finding& f : merge_similar_findings(compared[i].findings)) {
      const std::string line = finding_line(f);
      if (printed_lines.insert(line).second) findings += visible(names[i]) + ": " + line;
    }
    sessions += fmt::format("{}#{}", i == 0 ? "" : ", ", compared[i].session.id);
  }
  return fmt::format("base   {}\n\n{}\n{}{} versions, each compared with the first; sessions {}\n",
                     visible(compared[0].base.label), table.text(), findings, compared.size(), sessions);
}

std::string versions_as_json(std::span<const ComparisonResult> compared, const std::vector<std::string>& names) {
  nlohmann::json out = json_head(compared[0].session.machine);
  out["base"] = {{"label", compared[0].base.label}, {"commit", compared[0].base.commit}};
  out["versions"] = nlohmann::json::array();
  for (std::size_t i = 0; i < compared.size(); ++i) {
    nlohmann::json version = json_of(compared[i]);
    version["name"] = names[i];
    out["versions"].push_back(std::move(version));
  }
  out["exit"] = int(exit_of_versions(compared));
  return json_text(out);
}

Exit exit_of_versions(std::span<const ComparisonResult> compared) {
  for (const Exit exit : {Exit::benchmark, Exit::regression, Exit::incomparable, Exit::no_verdict}) {
    const auto has_this_exit = [exit](const ComparisonResult& version) { return exits_of(version).front() == exit; };
    if (std::any_of(compared.begin(), compared.end(), has_this_exit)) return exit;
  }
  return Exit::ok;
}

}  // namespace screens
