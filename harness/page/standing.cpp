#include "harness/page/standing.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <map>

#include "harness/output/better.h"
#include "harness/output/command_line.h"
#include "harness/output/effect.h"
#include "harness/output/quantity.h"
#include "harness/output/rate.h"
#include "harness/output/visible.h"
#include "harness/page/cells.h"
#include "harness/page/lines.h"
#include "harness/runs/on_machines.h"
#include "harness/session/regression_turns.h"
#include "harness/trend/edited.h"

namespace page {
namespace {

using namespace harness;
using trend::Block;
using trend::Standing;

constexpr std::size_t most_benchmarks = 2000, most_blocks = 40;
constexpr std::size_t most_searched = 3;  // blocks whose changed functions git looks for

std::string size_text(const Standing& s, double size) {
  const double base = s.history->reference.empty() ? s.before.value_or(0) : 0;
  return change_text(size, s.history->stored.series, base);
}

// "is 47 % slower", as a comparison would say it.
std::string effect_of(const Standing& s) {
  Verdict v;
  v.series = s.history->stored.series;
  if (!direction_of(v.series)) return "changed by " + size_text(s, s.size);
  v.verdict = s.size > 0 ? VerdictKind::slower : VerdictKind::faster;
  v.change = s.size;
  if (s.history->reference.empty()) v.base_median = s.before;
  return effect_text(v);
}

// Nobody needs to search for a commit that only one can be.
json steps_of(const Block& block, const trend::BlockName& name, const Standing& s) {
  json steps = json::array();
  const Series& series = s.history->stored.series;
  const std::string before = short_commit(block.commit_before), after = short_commit(block.commit_after);
  if (!block.is_drift && !before.empty() && !after.empty() && before != after) {
    const std::string sides = command_line({"--base", before, "--head", after});
    if (series.lane.starts_with("native") && series.mode == Mode::time)
      steps.push_back(pair("Find the function", command_line("swarmperf profile", {series.benchmark}, sides)));
    if (name.commit.id.empty())
      steps.push_back(pair("Find the commit", command_line("swarmperf bisect", {series.benchmark, before, after}, "")));
    steps.push_back(pair("Measure both side by side",
                         "swarmperf ab " + sides + " " + command_line({"--filter", "is:" + series.benchmark})));
  }
  if (s.regression != 0)
    steps.push_back(pair("It is intended", fmt::format("swarmperf regressions accept {} --note 'WHY'", s.regression)));
  return steps;
}

class Histories {
 public:
  Histories(const Subject& subject, const Runs& runs) : subject_(subject) {
    std::map<std::string, std::vector<const SeriesHistory*>> found;
    for (const SeriesHistory& h : subject.looked.histories) found[name_everywhere(h.stored.series)].push_back(&h);
    for (auto& [name, histories] : found) {
      json one = named(histories[0]->stored.series, subject);
      one.update(chart_of(histories, subject, runs));
      one.update({{"change", ""}, {"tone", ""}, {"since", ""}, {"steps", json::array()}, {"events", json::array()}});
      benchmarks_.emplace(name, std::move(one));
    }
  }

  // What still stands of this benchmark; the largest change is told first.
  void tell(const Standing& s, const Block& block, const std::string& tone, const json& steps) {
    json& one = benchmarks_.at(name_everywhere(s.history->stored.series));
    if (one["change"] != "") return;
    one["change"] = size_text(s, s.size);
    one["tone"] = tone;
    one["since"] = trend::day_text(block.since_ns);
    one["steps"] = steps;
    if (s.regression == 0) return;
    for (const RegressionEvent& e : subject_.store->history().events(s.regression))
      one["events"].push_back(event_text(e));
  }

  // What changed comes first, then all in the order of their names; `places` tells where each one went.
  json list(std::map<std::string, std::size_t>& places) {
    std::vector<std::pair<const std::string*, json*>> order;
    for (auto& [name, one] : benchmarks_) order.emplace_back(&name, &one);
    std::stable_sort(order.begin(), order.end(), [](const auto& a, const auto& b) {
      const auto rank = [](const json& one) { return one["tone"] == worse ? 0 : one["change"] != "" ? 1 : 2; };
      if (rank(*a.second) != rank(*b.second)) return rank(*a.second) < rank(*b.second);
      return strverscmp(a.first->c_str(), b.first->c_str()) < 0;  // as people count
    });
    json out = json::array();
    for (const auto& [name, one] : order) {
      if (out.size() == most_benchmarks) break;
      places[*name] = out.size();
      out.push_back(std::move(*one));
    }
    return out;
  }

 private:
  const Subject& subject_;
  std::map<std::string, json> benchmarks_;
};

std::string end_text(const Standing& s, const std::optional<double>& level) {
  return level ? level_text(*level, s.history->reference, shown_unit(s.history->stored.series)) : "";
}

trend::BlockName name_of(const Block& block, const Subject& subject) {
  trend::BlockName name = trend::name_of(block, subject.commits);
  for (const Standing& s : block.entries) {
    const std::string cause = s.regression == 0 || block.is_drift ? "" : cause_of(*subject.store, s.regression);
    if (cause.empty()) continue;  // else bisect found it
    const auto known = subject.commits.names.find(cause);
    name.commit = known == subject.commits.names.end() ? CommitName{cause, "", ""} : known->second;
    name.title = name.commit.subject.empty() ? "Commit " + short_commit(cause) : name.commit.subject;
    break;
  }
  return name;
}

// "changed function: spelling" of the commit that did it, or "".
std::string edited_of(const Block& block, const trend::BlockName& name, const Subject& subject) {
  if (block.is_drift || name.commit.id.empty()) return "";
  return trend::edited_text(trend::edited_functions(subject.wanted.project, block.commit_before, block.commit_after,
                                                    block.entries[0].history->stored.series.benchmark));
}

// Without what this comparison found itself: the page begins with that, and the history may not have its commits.
std::vector<Block> slower_before(const Subject& subject) {
  std::vector<Block> blocks = trend::slower(subject.looked);
  if (!subject.is_comparison()) return blocks;
  for (Block& block : blocks)
    std::erase_if(block.entries, [&](const Standing& s) { return s.session == subject.measured.session.id; });
  std::erase_if(blocks, [](const Block& block) { return block.entries.empty(); });
  return blocks;
}

}  // namespace

void add_history(const Subject& subject, json& page) {
  if (!subject.has_history()) return;
  const Runs runs(subject);
  Histories histories(subject, runs);
  const std::vector<Block> slower = slower_before(subject), faster = trend::faster(subject.looked),
                           changed = trend::changed(subject.looked);
  struct Told {
    const char* key;
    const Block* block;
    trend::BlockName name;
    std::vector<json> steps;
  };
  std::vector<Told> told;
  for (const auto& [key, blocks, tone] :
       {std::tuple{"slower", &slower, worse}, {"faster", &faster, better}, {"changed", &changed, ""}}) {
    for (const Block& block : std::span(*blocks).first(std::min(most_blocks, blocks->size()))) {
      Told& one = told.emplace_back(Told{key, &block, name_of(block, subject), {}});
      for (const Standing& s : block.entries) {
        one.steps.push_back(steps_of(block, one.name, s));
        histories.tell(s, block, tone, one.steps.back());
      }
    }
  }
  std::map<std::string, std::size_t> places;
  page["runs"] = runs.columns(subject);
  page["benchmarks"] = histories.list(places);
  for (const Told& t : told) {
    const Block& block = *t.block;
    json entries = json::array();
    std::string owner;
    for (std::size_t i = 0; i < block.entries.size(); ++i) {
      const Standing& s = block.entries[i];
      const auto place = places.find(name_everywhere(s.history->stored.series));
      if (place == places.end()) continue;
      if (owner.empty()) owner = s.owner;
      const std::string now = size_text(s, s.size), was = size_text(s, s.was);
      entries.push_back({{"benchmark", place->second},
                         {"text", effect_of(s)},
                         {"change", now},
                         {"was", was == now ? "" : was},
                         {"before", end_text(s, s.before)},
                         {"after", end_text(s, s.after)},
                         {"steps", t.steps[i]}});
    }
    if (entries.empty()) continue;  // none of them is among the benchmarks that have a chart
    const bool has_range = !block.is_drift && !block.commit_after.empty() && block.commit_before != block.commit_after;
    page[t.key].push_back(
        {{"title", visible(t.name.title)},
         {"author", visible(t.name.commit.author)},
         {"day", trend::day_text(block.since_ns)},
         {"age", trend::age_text(subject.now_ns - block.since_ns)},
         {"owner", visible(owner)},
         {"edited", std::size_t(&t - told.data()) < most_searched ? visible(edited_of(block, t.name, subject)) : ""},
         {"commit", short_commit(t.name.commit.id)},
         {"url", commit_address(subject, t.name.commit.id)},
         {"range", has_range ? json::array({short_commit(block.commit_before), short_commit(block.commit_after)})
                             : json::array()},
         {"entries", std::move(entries)}});
  }
}

}  // namespace page
