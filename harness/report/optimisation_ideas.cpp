// Lists the ideas that an optimisation loop kept, with the gain of each.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/store/journal.h"
#include "harness/text/gain_text.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"

namespace page {
namespace {

using namespace harness;

json gain_cell(const std::optional<double>& change, const Verdict& v) {
  return change ? cell(gain_text({*change}, v), -*change, *change < 0 ? better : worse) : json("");
}

}  // namespace

void add_ideas(const ReportData& report, json& page) {
  const std::string path = report.options.journal.empty() ? report.store->path() : report.options.journal;
  if (!std::filesystem::exists(path)) return;
  std::vector<Idea> ideas = open_journal(path, Access::read)->ideas();
  if (ideas.empty()) return;
  const std::string start = ideas.back().start;
  std::erase_if(ideas, [&](const Idea& i) { return i.start != start; });
  const Session& session = report.measured.session;
  const auto has_judged = [&](const Idea& idea) {
    return (session.head && session.head->commit == idea.commit) ||
           (idea.started_ns <= session.started_ns && session.started_ns <= idea.ended_ns.value_or(0));
  };
  if (report.is_comparison() && std::ranges::none_of(ideas, has_judged)) return;
  Table table{.id = "ideas",
              .title = "What the optimisation loop kept",
              .columns = {{"Idea", "text"},
                          {"Benchmark", "text"},
                          {"Gain", "number"},
                          {"Since the start", "number"},
                          {"Commit", "text"}}};
  const auto store = open_sqlite(path, Access::read);
  for (const Idea& idea : ideas) {
    if (idea.answer != Answer::kept) continue;
    const Verdict v = deciding_verdict(idea, *store);
    table.rows.push_back({visible(idea.words), visible(idea.benchmark), gain_cell(idea.change, v),
                          gain_cell(idea.total, v),
                          cell(short_commit(idea.commit), {}, "", commit_address(report, idea.commit))});
  }
  table.note = fmt::format("{} of {} since {} were kept.", table.rows.size(), number_of(ideas.size(), "idea"),
                           short_commit(start));
  add_table(page, std::move(table), "swarmperf tries --all");
}

}  // namespace page
