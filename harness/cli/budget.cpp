// targets: every absolute target beside what the store's newest runs measured; the score that follows, if the project
// has one, and its history.
#include "harness/targets/budget.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/verb.h"
#include "harness/config/filter.h"
#include "harness/process/machine/machine.h"
#include "harness/screens/advice.h"
#include "harness/store/readable_file.h"
#include "harness/store/store.h"
#include "harness/targets/places.h"
#include "harness/targets/scorecard.h"
#include "harness/targets/target_tally.h"
#include "harness/text/json.h"
#include "harness/text/text.h"

namespace cli::budget_verb {
namespace {

using namespace harness;
using namespace budget;
using namespace screens;

struct Options {
  Common common;
  std::string file, machine;
  int tier = 3;
  bool history = false, dry = false, check = false;
};

struct Looked {
  std::vector<Budget> budgets;
  Scorecard card;
};

Looked look(const Options& options, Store& store) {
  Targets targets = read_targets(options.file);
  const Filter filter(options.common.filter);
  std::erase_if(targets.budgets, [&](const Budget& b) { return !filter.matches(b.id) || b.tier > options.tier; });
  if (targets.budgets.empty()) throw Error(Exit::usage, "no target matches; check --filter and --tier");
  Scorecard card = scorecard(targets, store, options.machine.empty() ? newest_machine(store) : options.machine);
  if (!card.session && !options.machine.empty())
    throw Error(Exit::incomparable, fmt::format("no stored run on machine '{}'; there are: {}", options.machine,
                                                fmt::join(machines_of(store), ", ")));
  return {std::move(targets.budgets), std::move(card)};
}

std::string interval_of(const BudgetResult& r) {
  return r.lo && r.hi ? fmt::format("[{}, {}]", value_text(*r.lo, r.unit), value_text(*r.hi, r.unit)) : "";
}

// The reason why a target can't be reached comes first, even before the benchmark.
std::string measured_by(const BudgetResult& r) {
  if (!r.value) return r.note;
  const std::string cases = r.status == TargetStatus::met ? "" : cases_text(r);
  const std::string note = r.note + (cases.empty() ? "" : "; " + cases);
  if (!r.limited_by.empty()) return note + "; " + r.benchmark;
  return r.benchmark + (note.empty() ? "" : " (" + note + ")");
}

std::string score_text(const ScorePart& s) {
  return s.value ? fmt::format("{:.1f}", *s.value) : fmt::format("{:.0f} .. {:.0f}", s.lo, s.hi);
}

void print_scores(const Scorecard& card) {
  std::vector<std::vector<std::string>> rows;
  for (const ScorePart& s : card.scores)
    rows.push_back({s.part, fmt::format("{:.2f}", s.weight), score_text(s), grade_text(s, card),
                    fmt::format("{:.0f} %", 100 * s.measured)});
  fmt::print("\n{}", table({{"score"}, {"weight", true}, {"of 100", true}, {"grade"}, {"measured", true}}, rows));
  if (!card.scores.back().value) fmt::print("\nA score with missing measurements is shown as a range.\n");
}

void print_text(const Looked& c) {
  std::vector<std::vector<std::string>> rows;
  std::map<std::string, int> counts;
  std::vector<BudgetResult> sorted = c.card.budgets;
  std::ranges::stable_sort(sorted, {}, [](const BudgetResult& r) {
    return std::tuple(r.status != TargetStatus::missed, r.status != TargetStatus::unsure, !r.value, r.tier);
  });
  // A narrow terminal has no room for the section, and gets the interval below the row.
  const bool is_wide = screen_width() >= 160;
  for (const BudgetResult& r : sorted) {
    const std::string interval = interval_of(r);
    const std::string word = r.status == TargetStatus::unmeasured     ? "not measured yet"
                             : r.status == TargetStatus::unmeasurable ? "not measurable here"
                                                                      : r.status.text();
    if (r.repeats.empty()) ++counts[word];
    rows.push_back({is_wide ? r.section : "", std::to_string(r.tier), r.title, r.target,
                    r.value ? value_text(*r.value, r.unit) : "", is_wide ? interval : "",
                    coloured(is_wide || r.value ? word : "no value", r.status == TargetStatus::missed ? Direction::worse
                                                                     : r.status == TargetStatus::met ? Direction::better
                                                                                                     : Direction::none),
                    measured_by(r) + (is_wide || interval.empty() ? "" : "; 95 % interval " + interval)});
  }
  fmt::print("machine   {}\nrun       {}\n\n",
             c.card.machine_class.empty() ? "none: no run is stored yet" : c.card.machine_class,
             c.card.session ? fmt::format("#{} {}", *c.card.session, c.card.build) : "");
  fmt::print("{}", table({{"section", false, true},
                          {"tier", false, true},
                          {"name"},
                          {"target", true},
                          {"measured", true},
                          {"95 % interval"},
                          {"status"},
                          {"by"}},
                         rows));
  std::string summary;
  for (const auto& [word, n] : counts) summary += fmt::format("{}{} {}", summary.empty() ? "" : ", ", n, word);
  fmt::print("\n{} of {} targets\n", summary, std::ranges::count(c.card.budgets, "", &BudgetResult::repeats));
  if (const std::vector<MissGroup> groups = miss_groups(c.budgets, c.card); groups.size() > 1) {
    for (const MissGroup& group : groups) fmt::print("  {}: {}\n", group.name, group.targets.size());
  }
  if (!c.card.scores.empty()) print_scores(c.card);
  for (const std::string& line : advice(c.budgets, c.card.budgets)) fmt::print("\n- {}", line);
  bool gaps = false;
  for (std::size_t i = 0; i < c.budgets.size(); ++i) gaps = gaps || budget::is_gap(c.budgets[i], c.card.budgets[i]);
  if (gaps) fmt::print("\n- To measure what is not measured yet or unsure: swarmperf run --gaps");
  fmt::print("\n");
}

nlohmann::json optional(const std::optional<double>& v) { return v ? nlohmann::json(*v) : nlohmann::json(nullptr); }

nlohmann::json json_of(const ScorePart& s) {
  return {{"part", s.part},         {"weight", s.weight}, {"value", optional(s.value)}, {"lo", s.lo}, {"hi", s.hi},
          {"measured", s.measured}, {"grade", s.grade}};
}

void print_json(const Looked& c) {
  nlohmann::json out = json_head(this_machine());
  out["machine_class"] = c.card.machine_class;
  out["session"] = c.card.session ? nlohmann::json(*c.card.session) : nlohmann::json(nullptr);
  out["policy"] = c.card.policy;
  out["results"] = nlohmann::json::array();
  for (std::size_t i = 0; i < c.budgets.size(); ++i) {
    const BudgetResult& r = c.card.budgets[i];
    nlohmann::json measured_in = nlohmann::json::array();
    for (const Origin& o : r.origins) measured_in.push_back({{"session", o.session}, {"commit", o.commit}});
    out["results"].push_back({{"budget", r.budget},
                              {"section", r.section},
                              {"tier", r.tier},
                              {"title", r.title},
                              {"target", r.target},
                              {"strategy", c.budgets[i].strategy},
                              {"status", r.status},
                              {"value", optional(r.value)},
                              {"lo", optional(r.lo)},
                              {"hi", optional(r.hi)},
                              {"unit", r.unit},
                              {"benchmark", r.benchmark},
                              {"note", r.note},
                              {"limited_by", r.limited_by},
                              {"measured_in", measured_in},
                              {"recommendation", advice(c.budgets[i], r)}});
  }
  out["metrics"] = nlohmann::json::object();
  for (const MetricValue& m : c.card.metrics)
    out["metrics"][m.group][m.metric] = {
        {"unit", m.unit}, {"value", optional(m.value)}, {"score", optional(m.score)}, {"note", m.note}};
  out["scores"] = nlohmann::json::array();
  for (const ScorePart& s : c.card.scores) out["scores"].push_back(json_of(s));
  fmt::print("{}", json_text(out));
}

Exit print_history(const Options& options, Store& store) {
  const std::vector<Scorecard> cards = store.history().scorecards();
  if (options.common.json) {
    nlohmann::json out = json_head(this_machine());
    out["results"] = nlohmann::json::array();
    for (const Scorecard& card : cards) {
      nlohmann::json scores = nlohmann::json::array();
      for (const ScorePart& s : card.scores) scores.push_back(json_of(s));
      out["results"].push_back({{"scorecard", card.id},
                                {"at_ns", card.at_ns},
                                {"commit", card.commit},
                                {"machine_class", card.machine_class},
                                {"policy", card.policy},
                                {"scores", scores}});
    }
    fmt::print("{}", json_text(out));
    return Exit::ok;
  }
  std::vector<std::vector<std::string>> rows;
  for (const Scorecard& card : cards) {
    std::vector<std::string> row = {std::to_string(card.id), card.commit.substr(0, 10), card.policy.substr(0, 6)};
    for (const char* part : {"overall", "execution", "resource", "quality", "coordination", "stability"}) {
      const auto found =
          std::find_if(card.scores.begin(), card.scores.end(), [&](const ScorePart& s) { return s.part == part; });
      row.push_back(found == card.scores.end() ? "" : score_text(*found));
    }
    rows.push_back(std::move(row));
  }
  if (rows.empty()) {
    fmt::print("no score is stored yet; a score needs targets with a group\n");
    return Exit::ok;
  }
  fmt::print("{}", table({{"scorecard", true},
                          {"commit"},
                          {"file", false, true},
                          {"overall", true},
                          {"execution", true},
                          {"resource", true},
                          {"quality", true},
                          {"coordination", true},
                          {"stability", true}},
                         rows));
  return Exit::ok;
}

// With --check: a tier-1 budget that is missed fails; none that is missed and none measured is no verdict. What needs
// no benchmark, as that nothing got slower, measures none.
Exit verdict(const Looked& c) {
  bool measured = false;
  for (std::size_t i = 0; i < c.budgets.size(); ++i) {
    const BudgetResult& r = c.card.budgets[i];
    if (r.tier != 1) continue;
    if (r.status == TargetStatus::missed) return Exit::regression;
    measured = measured || (r.status == TargetStatus::met && !c.budgets[i].benchmark.empty());
  }
  return measured ? Exit::ok : Exit::no_verdict;
}

VERB("targets target", "Compare results with your targets", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("--file", options->file,
                 "file with the targets (default: baselines/targets.toml next to bench.toml); a target: "
                 "[[target]] id = \"parse\" title = \"parse 1 MB\" target = \"< 5 ms\" benchmark = \"BM_Parse\", "
                 "one key a line");
  app.add_option("--machine", options->machine,
                 "machine whose results to use (default: the machine of the newest run)");
  app.add_option("--tier", options->tier, "only targets up to this tier: 1 must, 2 should, 3 information (default: 3)")
      .within(1, 3);
  app.add_flag("--history", options->history, "list earlier scores instead");
  app.add_flag("--check", options->check, "exit with 1 if a tier-1 target is missed, and with 3 if none was measured");
  app.add_flag("--dry-run", options->dry, "do not store the result");
  app.add_option("--filter,-f", options->common.filter,
                 "only targets whose id matches: part of it, a glob or re:REGEX; !PATTERN excludes; repeatable")
      .repeatable();
  options->common.add_store(app);
  options->common.add_output(app);
  return [options] {
    // A part of the budgets is no scorecard: only a whole one is kept.
    const bool whole = options->common.filter.empty() && options->tier == 3 && !options->dry && !options->history;
    const std::string path = store_path(options->common);
    const Access access = whole ? best_access(path) : Access::read;
    const auto store = open_sqlite(path, access);
    if (options->history) return print_history(*options, *store);
    const Looked card = look(*options, *store);
    if (access == Access::write) store->history().add(card.card);
    if (whole && access == Access::read) fmt::print(stderr, "this result was not stored: the database is read-only\n");
    options->common.json ? print_json(card) : print_text(card);
    return options->check ? verdict(card) : Exit::ok;
  };
});

}  // namespace
}  // namespace cli::budget_verb
