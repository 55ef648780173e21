// tries: lists the journal of an optimisation loop, with the gain of each idea that was kept.
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/try_text.h"
#include "harness/cli/verb.h"
#include "harness/process/machine/machine.h"
#include "harness/text/gain_text.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/text.h"

namespace cli::tries_verb {
namespace {

using namespace harness;

struct TriesOptions {
  Common common;
  bool all = false, lines = false;
};

std::string answer_counts_text(const std::vector<Idea>& ideas) {
  std::string text;
  for (const Answer answer : {Answer::kept, Answer::dropped, Answer::undecided, Answer::broken, Answer::stopped}) {
    const auto n = std::ranges::count_if(ideas, [&](const Idea& i) { return i.answer == answer; });
    if (n > 0) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", n, harness::text_of(answer));
  }
  return text;
}

// Describes the newest comparison of the best version with the start, or returns "".
std::string total_text(const std::vector<Idea>& ideas, Store& store) {
  const auto best =
      std::find_if(ideas.rbegin(), ideas.rend(), [](const Idea& idea) { return idea.answer == Answer::kept; });
  if (best == ideas.rend()) return "";
  const std::vector<Session> sessions = store.sessions();
  for (auto s = sessions.rbegin(); s != sessions.rend(); ++s) {
    if (!s->base || !s->head || s->base->commit != best->start || s->head->commit != best->commit) continue;
    for (const Verdict& v : store.verdicts(s->id)) {
      const std::optional<double> change = referee::relative_change(v.change, v);
      if (v.series.benchmark != best->benchmark || !change) continue;
      const RelativeChange estimate{*change, referee::relative_change(v.lo, v), referee::relative_change(v.hi, v)};
      return fmt::format("total    {} {}, measured on {:%Y-%m-%d at %H:%M} UTC\n", changed_name(v.series),
                         change_in_words(estimate, v, "at the start"),
                         fmt::gmtime(std::time_t(s->started_ns / 1'000'000'000)));
    }
  }
  return "";
}

Exit tries_verb(const TriesOptions& options) {
  const std::string path = journal_path(options.common);
  std::vector<Idea> ideas;
  if (std::filesystem::exists(path)) ideas = open_journal(path, Access::read)->ideas();
  if (!ideas.empty()) {
    const std::string start = ideas.back().start;
    std::erase_if(ideas, [&](const Idea& i) { return i.start != start; });
  }
  if (options.lines) {
    for (const Idea& idea : ideas)
      fmt::print("{}\n", cli::json_of(idea).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
    return Exit::ok;
  }
  if (options.common.json) {
    nlohmann::json out = json_head(this_machine());
    out["ideas"] = nlohmann::json::array();
    for (const Idea& idea : ideas) out["ideas"].push_back(cli::json_of(idea));
    fmt::print("{}", json_text(out));
    return Exit::ok;
  }
  if (ideas.empty()) {
    fmt::print("no idea was tried yet; change something, then: swarmperf try\n");
    return Exit::ok;
  }
  const auto store = open_sqlite(path, Access::read);
  std::vector<std::vector<std::string>> rows;
  for (std::size_t i = 0; i < ideas.size(); ++i) {
    const Idea& idea = ideas[i];
    const bool is_kept = idea.answer == Answer::kept;
    if (!is_kept && !options.all) continue;
    const Verdict v = deciding_verdict(idea, *store);
    const RelativeChange estimate{idea.change.value_or(0), idea.lo, idea.hi};
    rows.push_back({std::to_string(i + 1), options.all ? idea.answer.text() : "",
                    idea.change ? gain_text(estimate, v) : "", gain_interval(estimate, v),
                    idea.total ? gain_text({*idea.total}, v) : "", short_commit(idea.commit), short_words(idea.words)});
  }
  if (!rows.empty()) {
    fmt::print(
        "{}\n",
        table({{"idea", true}, {"answer"}, {"gain", true}, {"95 %"}, {"since start", true}, {"commit"}, {""}}, rows));
  }
  fmt::print("{}{} since {}: {}\n", total_text(ideas, *store), number_of(ideas.size(), "idea"),
             short_commit(ideas[0].start), answer_counts_text(ideas));
  return Exit::ok;
}

VERB("tries", "List what an optimisation loop kept, and what it gained", [](App app) {
  auto options = std::make_shared<TriesOptions>();
  app.add_flag("--all", options->all, "list every idea, not only those that were kept");
  app.add_flag("--lines", options->lines, "print one JSON object a line, one for each idea");
  options->common.add_store(app);
  app.add_flag("--json", options->common.json, "print one JSON object");
  return [options] { return tries_verb(*options); };
});

}  // namespace
}  // namespace cli::tries_verb
