// Turns the page of a search's two ends into that of the whole search: the commit, and the commits that were tried.
#include <fmt/format.h>

#include "harness/bisect/search_record.h"
#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/text/command_line.h"
#include "harness/text/metric_direction.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/rate.h"

namespace page {

void add_bisection(const ReportData& report, json& page) {
  using namespace harness;
  const std::optional<SearchRecord> search = search_record_in(report.store->findings(report.measured.session.id));
  if (!search || report.result.verdicts.empty()) return;
  const Verdict& ends = report.result.verdicts[0];
  const TriedCommit& suspect = search->last_suspect;
  const bool is_found = search->outcome == SearchRecord::Outcome::found;
  const std::string headline = search_headline(*search, ends);
  page["title"] = headline;
  page["headline"] = json::array({pair(headline, page["headline"][0][1].get<std::string>())});
  std::string method =
      fmt::format("The search tried {} of {}.", search->tried.size(), number_of(search->commits, "commit"));
  if (is_found) {
    method += fmt::format(" The headline compares this commit by {} with its parent. The chart shows the whole range.",
                          visible(suspect.author));
  }
  page["grounds"].insert(page["grounds"].begin(), method);

  Table table{
      .id = "tried",
      .title = "Commits that were tried",
      .columns = {{"Commit", "text"}, {"Compared with good", "text"}, {"Change", "number"}, {"Subject", "name"}}};
  for (const TriedCommit& tried : search->tried) {
    const bool is_culprit = is_found && tried.commit == suspect.commit;
    const char* const tone = tried.word == text_of(VerdictKind::slower) ? worse : "";
    table.rows.push_back(json::array({cell(short_commit(tried.commit), {}, "", commit_address(report, tried.commit)),
                                      cell(visible(tried.word), {}, tone),
                                      cell(tried.change ? change_text(*tried.change, ends) : "", tried.change, tone),
                                      cell(visible(tried.subject) + (is_culprit ? " (found)" : ""))}));
  }
  add_table(page, std::move(table), "swarmperf log --all");

  // The usual advice would be to search for the commit.
  if (!is_found) return;
  json steps = json::array({pair("Read the commit", "git show " + short_commit(suspect.commit))});
  if (metric_argument(ends.series) == text_of(Metric::time)) {
    const std::string versions =
        command_line({"--base", short_commit(search->before), "--head", short_commit(suspect.commit)});
    steps.push_back(
        pair("Find the functions that changed", command_line("swarmperf profile", {ends.series.benchmark}, versions)));
  }
  page["steps"] = steps;
  for (json& result : page["results"]) result["steps"] = steps;
}

}  // namespace page
