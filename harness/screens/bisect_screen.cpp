#include "harness/screens/bisect_screen.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "harness/bisect/search_record.h"
#include "harness/gate/unsure.h"
#include "harness/git/stable_commit_name.h"
#include "harness/model/platforms.h"
#include "harness/text/command_line.h"
#include "harness/text/effect_text.h"
#include "harness/text/json.h"
#include "harness/text/metric_direction.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace screens {
namespace {

using namespace harness;
using nlohmann::json;

// Returns "v1.2  0d7bed9a3d", or only the commit if it was named by its hash.
std::string ref_text(const std::string& label, const std::string& commit) {
  const std::string digits = short_commit(commit);
  return commit.starts_with(label) ? digits : label + "  " + digits;
}

std::string change_with_interval_text(const Verdict& v) {
  if (has_timed_out(v)) return "(it reaches its time limit)";
  const auto range = change_range(v);
  return fmt::format("{} {}", v.change ? change_text(*v.change, v) : "-",
                     range && range->is_exact ? "(exact)" : interval_text(v));
}

std::vector<std::string> bisect_table_row(const LineCommit& commit, const std::optional<Verdict>& v,
                                          const std::string& why, const Verdict& ends) {
  const std::string word = v ? step_word(*v, ends) : "-";
  return {short_commit(commit.id),
          v && word == v->verdict.text() ? verdict_word(word) : word,
          v && v->change ? change_text(*v->change, *v) : "-",
          !v                  ? ""
          : has_timed_out(*v) ? "timed out"
                              : interval_text(*v),
          v ? pairs_text(*v) : "",
          commit.subject + (why.empty() ? "" : "  (" + why + ")")};
}

bool ends_differ(const BisectStep& ends) {
  return ends.why.empty() &&
         (ends.verdict->verdict == VerdictKind::slower || ends.verdict->verdict == VerdictKind::faster);
}

// Suggests the next command if no commit was found.
std::string next_command_text(const Bisected& result) {
  const Verdict& ends = *result.ends.verdict;
  const std::string& name = ends.series.benchmark;
  const bool is_other_metric = metric_argument(ends.series) != "time";
  const std::string good = stable_commit_name(result.good, result.good_commit),
                    bad = stable_commit_name(result.bad, result.line.back().id);
  const auto bisect = [&](const std::string& from, const std::string& to, std::vector<std::string> options = {}) {
    if (is_other_metric) options.insert(options.begin(), {"--metric", metric_argument(ends.series)});
    return command_line("swarmperf bisect", {name, from, to}, command_line(options));
  };
  const bool is_native = is_native_platform(ends.series.lane);
  if (!result.ends.why.empty()) {
    if (gate::more_time_helps(ends))
      return fmt::format("to measure longer: {}\n", bisect(good, bad, {"--budget", "10m"}));
    const bool is_noisy = ends.verdict == VerdictKind::unsure && is_native && !is_other_metric;
    return is_noisy
               ? fmt::format("to search almost without noise: {}\n", bisect(good, bad, {"--metric", "instructions"}))
               : fmt::format("to measure again: {}\n", bisect(good, bad));
  }
  if (!ends_differ(result.ends)) {
    std::string older = fmt::format("to search earlier commits: {}\n", bisect("OLDER_COMMIT", good));
    if (is_other_metric || runs_unchanged_code(ends)) return older;
    return fmt::format("to find a smaller change: {}\n",
                       bisect(good, bad, {"--tolerance", fmt::format("{:.2g}%", 100 * ends.tolerance / 2)})) +
           older;
  }
  if (result.first != result.last)
    return fmt::format("to read these commits: git log --patch {}..{}\n",
                       short_commit(result.line[result.first].parent), short_commit(result.line[result.last].id));
  if (!is_native || is_other_metric) return "";
  return fmt::format("to find the functions that changed: {}\n",
                     command_line("swarmperf profile", {name}, command_line({"--base", good, "--head", bad})));
}

std::string outcome_text(const Bisected& result) {
  const Verdict& ends = *result.ends.verdict;
  if (!ends_differ(result.ends)) {
    return fmt::format("{}  {} compared with {}: {}, {}, tolerance {:.3g} %\n",
                       result.ends.why.empty() ? "NOTHING TO FIND" : "NO VERDICT", visible(result.bad),
                       visible(result.good), result.ends.why.empty() ? ends.verdict.text() : visible(result.ends.why),
                       change_with_interval_text(ends), 100 * ends.tolerance);
  }
  const LineCommit& last = result.line[result.last];
  const Verdict& v = result.against_parent && result.against_parent->verdict ? *result.against_parent->verdict : ends;
  std::string out;
  if (result.exit == Exit::ok) {
    out = fmt::format("FOUND  {} \"{}\"\n       {}, {}\n       {} {} compared with its parent {}{}{}\n",
                      short_commit(last.id), visible(last.subject), visible(last.author), last.date, v.verdict,
                      change_with_interval_text(v), short_commit(last.parent),
                      has_timed_out(v) ? "" : ", " + pairs_text(v) + " pairs",
                      v.confirmed.value_or(false) ? ", confirmed" : "");
  } else if (result.first == result.last) {
    out = fmt::format(
        "NOT CONFIRMED  {} \"{}\" is the most likely commit, but compared with its parent it is {}{}; several commits "
        "may "
        "have caused the change together\n",
        short_commit(last.id), visible(last.subject), step_word(v, ends),
        v.change ? ", " + change_with_interval_text(v) : "");
  } else {
    out = fmt::format("NARROWED  the change is in one of {} commits, {}..{}; together they are {} {}\n",
                      result.last - result.first + 1, short_commit(result.line[result.first].parent),
                      short_commit(last.id), step_word(v, ends), change_with_interval_text(v));
  }
  if (result.first == result.last && !last.merged.empty()) {
    out += fmt::format("       this is a merge; to search inside it: {} $(git merge-base {} {}) {}\n",
                       command_line("swarmperf bisect", {ends.series.benchmark}, ""), short_commit(last.parent),
                       short_commit(last.merged), short_commit(last.merged));
  }
  return out;
}

json json_of(const LineCommit& c) {
  return {{"commit", c.id}, {"parent", c.parent}, {"author", c.author}, {"date", c.date}, {"subject", c.subject}};
}

json json_of(const BisectStep& step, const LineCommit& commit) {
  json out = json_of(commit);
  out["answer"] = step.answer == gate::Answer::before  ? "before"
                  : step.answer == gate::Answer::after ? "after"
                                                       : "untold";
  out["why"] = step.why;
  out["session"] = step.session == 0 ? json(nullptr) : json(step.session);
  out["verdict"] = step.verdict ? harness::json_of(*step.verdict) : json(nullptr);
  return out;
}

}  // namespace

std::string as_text(const Bisected& result) {
  std::vector<std::vector<std::string>> rows;
  for (const BisectStep& step : result.steps)
    rows.push_back(bisect_table_row(result.line[step.position], step.verdict, step.why, *result.ends.verdict));
  rows.push_back(bisect_table_row(result.line.back(), result.ends.verdict, result.ends.why, *result.ends.verdict));
  return fmt::format(
      "{}  {}\ngood  {}\nbad   {}, {} later\n\n{}\n{}", visible(result.ends.verdict->series.benchmark),
      visible(result.ends.verdict->series.lane), visible(ref_text(result.good, result.good_commit)),
      visible(ref_text(result.bad, result.line.back().id)), number_of(result.line.size(), "commit"),
      table({{"commit"}, {"compared with good"}, {"change", true}, {"interval", true}, {"pairs", true}, {"subject"}},
            rows),
      outcome_text(result) + (result.exit == Exit::ok ? "" : next_command_text(result)));
}

std::string as_json(const Bisected& result) {
  json out = json_head(result.machine);
  out["benchmark"] = result.ends.verdict->series.benchmark;
  out["lane"] = result.ends.verdict->series.lane;
  out["good"] = {{"label", result.good}, {"commit", result.good_commit}};
  out["bad"] = {{"label", result.bad}, {"commit", result.line.back().id}};
  out["ends"] = json_of(result.ends, result.line.back());
  out["results"] = json::array();
  for (const BisectStep& step : result.steps) out["results"].push_back(json_of(step, result.line[step.position]));
  out["range"] = json::array();
  if (ends_differ(result.ends)) {
    for (std::size_t i = result.first; i <= result.last; ++i) out["range"].push_back(json_of(result.line[i]));
  }
  out["against_parent"] =
      result.against_parent ? json_of(*result.against_parent, result.line[result.last]) : json(nullptr);
  out["found"] = result.exit == Exit::ok ? json_of(result.line[result.last]) : json(nullptr);
  out["exit"] = int(result.exit);
  return json_text(out);
}

}  // namespace screens
