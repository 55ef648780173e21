#include "harness/bisect/bisect_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <set>

#include "harness/bisect/bisect_stored.h"
#include "harness/bisect/limited_bisection.h"
#include "harness/bisect/search_record.h"
#include "harness/builds/builder.h"
#include "harness/compare/comparison.h"
#include "harness/config/config.h"
#include "harness/gate/bisection.h"
#include "harness/impact/benchmark_dependencies.h"
#include "harness/model/memory_metrics.h"
#include "harness/process/machine/machine.h"
#include "harness/runs/open_session.h"
#include "harness/stats/contrast.h"
#include "harness/text/plural.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"
#include "harness/versions/benchmark_lookup.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/commit_version.h"
#include "harness/versions/preflight.h"
#include "harness/versions/unlisted_suites.h"

namespace harness {
namespace {

// With half of the change as the tolerance, each commit is assigned to the nearer of the two levels.
double half_of_change(const Verdict& v) {
  return stats::tolerance_of_scale(std::abs(*v.change) / 2, v.series.kind, v.base_median.value_or(0));
}

// Drops repeated lines, because many messages apply to every build of the project.
class DeduplicatingListener final : public Listener {
 public:
  explicit DeduplicatingListener(Listener& listener) : listener_(listener) {}
  void say(const std::string& line) override {
    if (seen_lines_.insert(line).second) listener_.say(line);
  }
  void remark(const std::string& line) override {
    if (seen_lines_.insert(line).second) listener_.remark(line);
  }
  void show(double share, double left_s, const std::string& now) override { listener_.show(share, left_s, now); }

 private:
  Listener& listener_;
  std::set<std::string> seen_lines_;
};

class BisectSearch {
 public:
  BisectSearch(const BisectRequest& request, Tools& tools, const BisectionLimits& limits)
      : request_(request),
        limits_(limits),
        listener_without_repeats_(tools.listener),
        tools_{tools.store, tools.launcher, listener_without_repeats_} {}

  Bisected run() {
    result_.machine = this_machine();
    result_.good = request_.good;
    result_.bad = request_.bad;
    Repository repository = repository_here(tools_.store.path());
    result_.good_commit = repository.resolve(request_.good).commit;
    result_.line = line_between(repository.root(), result_.good_commit, repository.resolve(request_.bad).commit);
    gate::Bisection search(result_.line.size());
    warn_if_filter_matches_nothing(request_.measuring, request_.benchmark, tools_);
    const std::size_t expected_steps = search.looks_left();
    tools_.listener.say(fmt::format(
        "bisect  {} to {}: {}{}", request_.good, request_.bad, number_of(result_.line.size(), "commit"),
        expected_steps == 0
            ? ""
            : fmt::format("; compares both ends, then about {} between them", number_of(expected_steps, "commit"))));
    if (limits_.known_ends) {
      result_.ends.position = result_.line.size() - 1;
      result_.ends.verdict = limits_.known_ends;
    } else {
      result_.ends = compare(request_.good, result_.line.size() - 1, request_.tolerance);
    }
    require_comparable_ends(result_.ends);
    result_.last = result_.line.size() - 1;
    try {
      if (result_.ends.why.empty() && is_slower_or_faster(*result_.ends.verdict)) narrow(search);
    } catch (const Error& error) {
      if (error.exit != Exit::store) record_search(false);
      throw;
    }
    record_search(true);
    return result_;
  }

 private:
  void record_search(bool is_finished) {
    if (!search_session_) return;
    tools_.store.add(*search_session_, search_finding(result_, is_finished));
    tools_.store.end(*search_session_, SessionState::done);  // The new time makes a team's server take it again.
  }

  // A resumed search is a command of its own, so it gets a session even if it measures nothing.
  void open_session_for_stored_ends(const BisectStep& ends, const VersionPair& sides) {
    OpenSession session(tools_.store, {SessionKind::ab, std::nullopt, sides.base.build, sides.head.build});
    tools_.store.add(session.id(), *ends.verdict);
    // Without a finished self-check, no later search takes this copy for a measurement.
    tools_.store.conclude(session.id(), {.result = {}, .self_check = SelfCheck::unfinished});
    session.done();
    search_session_ = session.id();
  }

  static bool is_slower_or_faster(const Verdict& v) {
    return v.verdict == VerdictKind::slower || v.verdict == VerdictKind::faster;
  }

  // Returns whether the commit's result is closer to the bad end than to the good end. For times, the verdict decides:
  // its tolerance is half of the change.
  bool has_the_change(const Verdict& v) const {
    const Verdict& ends = *result_.ends.verdict;
    if (has_timed_out(ends)) return has_timed_out(v);
    if (v.series.metric != ends.series.metric) return false;  // allocations are judged in calls or in bytes
    if (leak_kind_of(v.series) != nullptr) return v.verdict == ends.verdict;
    return is_time() || !v.change || !ends.change ? v.verdict == ends.verdict : *v.change / *ends.change > 0.5;
  }
  bool is_time() const { return request_.metric == Metric::time; }

  // Bisecting is pointless if the two ends can't be compared.
  void require_comparable_ends(const BisectStep& ends) const {
    if (ends.verdict->change || has_timed_out(*ends.verdict) || (!is_time() && ends.why.empty())) return;
    const VerdictKind kind = ends.verdict->verdict;
    const bool did_not_run = kind == VerdictKind::failed || kind == VerdictKind::skipped;
    throw Error(
        did_not_run                   ? Exit::benchmark
        : kind == VerdictKind::unsure ? Exit::no_verdict
                                      : Exit::incomparable,
        fmt::format("{}: {} compared with {} is {}", request_.benchmark, request_.bad, request_.good,
                    ends.why.empty()
                        ? text_of(kind) + "; one end is zero, so half of the change cannot be used as a threshold"
                        : ends.why),
        kind == VerdictKind::added ? Setting::only_in_head : Setting::none);
  }

  void narrow(gate::Bisection& search) {
    constexpr double tolerance_for_timeouts = 1;  // Only a timeout matters then, so a rough measurement is enough.
    const std::optional<double> half_change =
        has_timed_out(*result_.ends.verdict) ? std::optional(tolerance_for_timeouts)
        : is_time() || (request_.metric == Metric::declared && result_.ends.verdict->change)
            ? std::optional(half_of_change(*result_.ends.verdict))
            : std::nullopt;
    while (const auto next = search.next()) {
      BisectStep step = compare(request_.good, *next, half_change);
      if (step.why.empty()) {
        step.answer = has_the_change(*step.verdict) ? gate::Answer::after : gate::Answer::before;
      }
      search.tell(*next, step.answer);
      report_step(step, search);
      result_.steps.push_back(std::move(step));
    }
    std::sort(result_.steps.begin(), result_.steps.end(),
              [](const BisectStep& a, const BisectStep& b) { return a.position < b.position; });
    result_.first = search.first();
    result_.last = search.last();
    if (result_.first == 0 && result_.steps.empty()) {
      result_.exit = Exit::ok;  // bad is the child of good, so comparing the ends was enough
      return;
    }
    result_.against_parent = compare(short_commit(result_.line[result_.first].parent), result_.last, half_change);
    const BisectStep& parent_step = *result_.against_parent;
    const bool is_confirmed = parent_step.why.empty() && has_the_change(*parent_step.verdict);
    if (is_confirmed && result_.first == result_.last) result_.exit = Exit::ok;
  }

  void limit_to_time_left(Request& step_request) const {
    if (!limits_.total_limit_s) return;
    const double left_s = *limits_.total_limit_s - seconds_since(tools_.launcher, start_);
    if (left_s <= 0) throw Error(Exit::no_verdict, "the time for the bisection has run out");
    step_request.measuring.time_limit_s = left_s;
  }

  // Compares the commit at `position` with `base`. If the comparison is inconclusive, the step's `why` gives the
  // reason.
  BisectStep compare(const std::string& base, std::size_t position, std::optional<double> tolerance) {
    Request step_request;
    step_request.kind = SessionKind::ab;
    step_request.own_only = true;
    step_request.metrics = {request_.metric};  // ignores the other metrics in bench.toml
    step_request.metric_name = request_.metric_name;
    step_request.measuring = request_.measuring;
    step_request.measuring.filter = Filter({filter_for(request_.benchmark)});
    step_request.tolerance = tolerance;
    step_request.pairing = limits_.pairing;
    step_request.tags = limits_.tags;
    step_request.all = limits_.all;
    step_request.head_files = request_.head_files;
    const auto is_here = [](const std::string& path) {
      return std::filesystem::exists(std::filesystem::path(find_project(".")) / path);
    };
    if (!request_.head_files.empty())
      step_request.head_files_from = std::ranges::all_of(request_.head_files, is_here) ? "" : request_.bad;
    step_request.base.text = base;
    step_request.head.text =
        position + 1 == result_.line.size() ? request_.bad : short_commit(result_.line[position].id);
    limit_to_time_left(step_request);
    BisectStep step;
    step.position = position;
    bool is_built = false;
    try {
      VersionPair sides = prepare_versions(step_request, tools_);
      is_built = true;
      const auto [base_arms, head_arms] =
          arms_for(request_.benchmark, tools_, sides.base.suites, sides.head.suites, request_.measuring.lanes);
      refuse_unknown(request_.benchmark, base_arms, head_arms);
      refuse_several(request_.benchmark, lanes_of(head_arms));
      if (request_.resume && reuse_stored_answer(step, step_request, sides, head_arms)) {
        if (!result_.ends.verdict) open_session_for_stored_ends(step, sides);
        return step;
      }
      const std::string base_code = code_identity_of(sides.base, base_arms),
                        head_code = code_identity_of(sides.head, head_arms);
      const auto cached =
          std::find_if(cached_verdicts_.begin(), cached_verdicts_.end(), [&](const CachedVerdict& entry) {
            return !entry.base_code.empty() && entry.base_code == base_code && entry.head_code == head_code;
          });
      if (is_time() && !step_request.all && cached != cached_verdicts_.end()) {
        step.session = cached->session;
        step.verdict = cached->verdict;
        return step;
      }
      step_request.resume = request_.resume && is_unfinished(tools_.store, sides);
      limit_to_time_left(step_request);
      measure(step, step_request, sides);
      if (step.why.empty()) cached_verdicts_.push_back({base_code, head_code, step.session, *step.verdict});
    } catch (const Error& error) {
      // A problem with a commit between the ends only skips that commit. Any other error ends the search.
      if (!is_commit_specific(error) || position + 1 == result_.line.size() || base != request_.good) throw;
      const bool cannot_be_counted = is_built && !is_time() && error.exit == Exit::usage;
      step.why = cannot_be_counted ? "it cannot be counted there" : commit_failure_reason(error);
    }
    return step;
  }

  // Returns the identity of the code that the benchmark runs in a build, or "" if it's unknown.
  std::string code_identity_of(const Version& version, const std::vector<std::unique_ptr<Arm>>& arms) const {
    for (const auto& arm : arms) {
      for (const Benchmark& b : arm->listing.benchmarks) {
        if (b.name == request_.benchmark && b.impl == own_impl) return BuildCode(version).identity(*arm, b);
      }
    }
    return "";
  }

  // Returns the lanes in which our own implementation of the benchmark runs. A benchmark that two suites define in the
  // same lane is rejected later, as in other commands.
  std::vector<std::string> lanes_of(const std::vector<std::unique_ptr<Arm>>& arms) const {
    std::set<std::string> lanes;
    for (const auto& arm : arms) {
      for (const Benchmark& b : arm->listing.benchmarks) {
        if (b.name == request_.benchmark && b.impl == own_impl) lanes.insert(arm->listing.lane);
      }
    }
    return {lanes.begin(), lanes.end()};
  }

  bool reuse_stored_answer(BisectStep& step, const Request& step_request, const VersionPair& sides,
                           const std::vector<std::unique_ptr<Arm>>& arms) {
    auto answer = stored_answer(tools_.store, step_request, sides, request_.benchmark, lanes_of(arms));
    if (!answer) return false;
    tools_.listener.say(fmt::format("resume  {} against {} was already measured in session #{}", step_request.head.text,
                                    step_request.base.text, answer->session));
    step.session = answer->session;
    step.verdict = std::move(answer->verdict);
    step.verdict->source = source_of(*step.verdict, arms, sides.renames);
    return true;
  }

  bool only_head_timed_out(std::int64_t session, const VersionPair& sides) const {
    const double limit_s = std::ranges::min(sides.head.suites, {}, &SuiteSpec::limit_s).limit_s;
    bool base_ran = false, head_timed_out = false;
    for (const Launch& launch : tools_.store.launches(session)) {
      if (launch.side == Side::head) {
        head_timed_out |= !launch.failure.empty() && 1e-9 * double(launch.elapsed_ns) >= 0.99 * limit_s;
      } else if (launch.failure.empty()) {
        base_ran |= std::ranges::count(launch.benchmarks, request_.benchmark) > 0;
      }
    }
    return base_ran && head_timed_out;
  }

  void measure(BisectStep& step, const Request& step_request, const VersionPair& sides) {
    const ComparisonResult comparison = harness::compare(step_request, sides, tools_, {.parent = search_session_});
    step.session = comparison.session.id;
    if (!result_.ends.verdict) search_session_ = step.session;
    if (comparison.verdicts.empty()) {
      throw Error(
          Exit::usage,
          fmt::format(
              "{} declares no metric '{}'; name one of its own, or time, instructions, allocations, memory or peak",
              request_.benchmark, request_.metric_name));
    }
    step.verdict = comparison.verdicts[0];
    if (is_time() && step.verdict->verdict == VerdictKind::failed && only_head_timed_out(step.session, sides)) {
      step.verdict->verdict = VerdictKind::slower;
      step.verdict->unmeasured = Unmeasured::failed;
    }
    if (!is_slower_or_faster(*step.verdict) && step.verdict->verdict != VerdictKind::same) {
      step.why = step.verdict->verdict + (step.verdict->note.empty() ? "" : ": " + step.verdict->note.text());
    } else if (comparison.session.conclusion.self_check == SelfCheck::failed) {
      step.why = "the self-check of the session failed";
    }
  }

  void report_step(const BisectStep& step, const gate::Bisection& search) {
    const LineCommit& commit = result_.line[step.position];
    tools_.listener.say(fmt::format(
        "step    {} \"{}\": {}; {} left", short_commit(commit.id), commit.subject,
        step.why.empty() ? step_word(*step.verdict, *result_.ends.verdict) + " " +
                               (step.verdict->change ? change_text(*step.verdict->change, *step.verdict) : "")
                         : step.why,
        number_of(search.last() - search.first() + 1, "commit")));
  }

  const BisectRequest& request_;
  const BisectionLimits& limits_;
  DeduplicatingListener listener_without_repeats_;
  Tools tools_;
  const Deadline start_ = tools_.launcher.now();
  Bisected result_;
  std::optional<std::int64_t> search_session_;  // see search_record.h
  // A verdict on two builds also holds for any other pair of builds that run the same code.
  struct CachedVerdict {
    std::string base_code, head_code;
    std::int64_t session;
    Verdict verdict;
  };
  std::vector<CachedVerdict> cached_verdicts_;
};

}  // namespace

Bisected bisect(const BisectRequest& request, Tools& tools) { return bisect(request, tools, {}); }

Bisected bisect(const BisectRequest& request, Tools& tools, const BisectionLimits& limits) {
  return BisectSearch(request, tools, limits).run();
}

}  // namespace harness
