#include "harness/compare/comparison.h"

#include <fmt/format.h>

#include "harness/compare/earlier_slowdowns.h"
#include "harness/compare/measurement.h"
#include "harness/compare/pull_request_lines.h"
#include "harness/compare/regression_tracker.h"
#include "harness/compare/release_comparison.h"
#include "harness/compare/shards.h"
#include "harness/compare/times/stopping_rule.h"
#include "harness/git/benchmark_declaration.h"
#include "harness/process/starting/step_log.h"
#include "harness/versions/broken_base.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

using OpenSessions = std::vector<std::unique_ptr<OpenSession>>;  // one for each measured comparison; it may be null

std::vector<PlannedComparison> plan_with_release(PlannedComparison with_base, Tools& tools) {
  const std::optional<Release> release = release_of(with_base.request, with_base.sides, tools);
  std::vector<PlannedComparison> plan = plan_comparisons(std::move(with_base), tools);
  if (!release) return plan;
  const PlannedComparison since{release->request, release->sides, release->request.base.text, {}, release->problem};
  for (PlannedComparison& comparison : plan_comparisons(since, tools)) plan.push_back(std::move(comparison));
  return plan;
}

// Everything is built before anything is measured.
std::vector<PlannedComparison> build_and_plan(const Request& asked, Tools& tools, const ComparisonOptions& options) {
  Request request = asked;
  try {
    request.measuring.filter = options.build_filter.value_or(asked.measuring.filter);
    VersionPair sides = prepare_with_working_base(request, tools);
    request.measuring.filter = asked.measuring.filter;
    if (options.on_built) options.on_built(sides);
    if (options.rule != nullptr) return {{request, std::move(sides)}};
    return plan_with_release({request, std::move(sides)}, tools);
  } catch (const NeedsIsolation&) {
    throw;
  } catch (const Error& error) {
    const bool is_whole_gate = asked.kind == SessionKind::gate && options.shard.of == 1 && !error.is_interrupt();
    const Policy policy = is_whole_gate ? policy_of_base(asked, tools) : Policy();
    store_failed_gate(tools.store, {.kind = asked.kind, .parent = {}, .base = {}, .head = {}}, error, policy);
    if (!only_reports(policy, error)) throw;
    PlannedComparison failed{asked, {}, "", {}, error};
    failed.sides.policy = policy;
    failed.sides.base.build.label = asked.base.text;
    failed.sides.head.build.label = asked.head.text;
    if (request.broken_base.empty()) return {failed};
    failed.sides.base.build.commit = request.broken_base;
    return plan_with_release(failed, tools);
  }
}

std::vector<MeasuredComparison> measure_plan(std::span<const PlannedComparison> plan, Tools& tools,
                                             const ComparisonOptions& options, OpenSessions& sessions) {
  std::vector<MeasuredComparison> measured;
  for (const PlannedComparison& next : plan) {
    // Equal benchmark files can't rescue a failed comparison. But a shard doesn't know whether the whole has failed.
    const bool is_second = !measured.empty() && measured.back().release == next.release;
    if (is_second && (measured.back().problem || (options.shard.of == 1 && !passes(measured.back())))) continue;
    const bool is_release = next.release != plan.front().release;
    try {
      if (!measured.empty() && measured.back().signal) throw Error(*measured.back().signal);
      sessions.resize(measured.size() + 1);
      if (next.problem) throw Error(*next.problem);
      if (is_release && !is_second) tools.listener.say("release  " + next.release);
      measured.push_back(measure_comparison(next, measured, options, tools, sessions.back()));
      if (!measured.back().signal) accept_earlier_slowdowns(measured.back().result.verdicts, next.request, tools);
    } catch (const NeedsIsolation&) {
      throw;
    } catch (const Error& error) {
      if (error.is_interrupt() && !measured.empty()) {
        measured.back().signal = error;
        measured.back().is_unfinished = true;
        break;
      }
      const Policy policy = in_force(next.sides.policy, next.request);
      if (!is_release && (options.shard.of > 1 || !only_reports(policy, error))) throw;
      if (!is_release) tools.listener.remark(error.what());
      // If that's the release, the verdicts against base still count.
      measured.push_back({.release = next.release, .policy = policy, .problem = error});
      measured.back().result.session.kind = next.request.kind;
      measured.back().result.base = next.sides.base.build;
      measured.back().result.head = next.sides.head.build;
    }
  }
  return measured;
}

// Finds the source lines that declare changed benchmarks, so that CI can show each verdict next to the code.
void find_declarations(ComparisonResult& result, const Launcher& launcher) {
  constexpr int max_searches = 30;  // git reads all files for each search
  constexpr double max_search_s = 5;
  const Deadline end = after(launcher, max_search_s);
  int searches = 0;
  for (Verdict& v : result.verdicts) {
    const Shown status = shown_as(v);
    const bool may_fail = v.unmeasured == Unmeasured::failed_in_both;  // It does if nothing else was measured.
    const bool is_unremarkable = status == Shown::same || status == Shown::added || status == Shown::skipped;
    if (!v.source.empty() || (is_unremarkable && !may_fail)) continue;
    if (++searches > max_searches || launcher.now() > end) return;
    v.source = declaration_of(v.series.benchmark, "", result.head.dirty ? "" : result.head.commit);
  }
}

void store_result(const ComparisonResult& result, Store& store) {
  const Session& session = result.session;
  store.save(result);
  if (session.kind == SessionKind::gate && session.conclusion.self_check != SelfCheck::failed)
    update_regressions(store, session, result.verdicts);
}

void store_error(const Error& error, Store& store, const OpenSession* session, const Policy& policy = {}) {
  try {
    if (session != nullptr) store.conclude(session->id(), conclusion_of(error, policy));
  } catch (const Error&) {
    // The original error is more useful than one from the store.
  }
}

}  // namespace

ComparisonResult run_plan(std::span<const PlannedComparison> plan, Tools& tools, const ComparisonOptions& options) {
  const auto sum_up = [&](std::span<const MeasuredComparison> measured) {
    return options.shard.of > 1 ? shard_result(measured, options.shard) : conclude(measured);
  };
  OpenSessions sessions;  // After an error they all stay partial, so that the gate can be resumed.
  try {
    std::vector<MeasuredComparison> measured = measure_plan(plan, tools, options, sessions);
    StepLog::begin("conclusion");
    // After a signal, git can't be started.
    if (plan.front().request.kind == SessionKind::gate && !measured.back().signal) {
      for (MeasuredComparison& one : measured) {
        find_declarations(one.result, tools.launcher);
        refer_to_pull_request(one.result);
      }
    }
    ComparisonResult result = sum_up(measured);
    if (measured.back().is_unfinished) throw InterruptedComparison(*measured.back().signal, std::move(result));
    for (std::size_t i = 0; i < measured.size(); ++i) {
      if (measured[i].problem) {
        store_error(*measured[i].problem, tools.store, sessions[i].get(), measured[i].policy);
        sessions[i].reset();
      } else if (sessions[i]->id() == result.session.id) {
        store_result(result, tools.store);
      } else if (sessions[i]->record().uuid == result.release_session) {
        store_result(result.since_release.front(), tools.store);
      } else {
        store_result(sum_up({&measured[i], 1}), tools.store);
      }
    }
    // The first session ends last, so that a gate that is killed meanwhile can be resumed, and no shard looks complete.
    for (; !sessions.empty(); sessions.pop_back()) {
      if (sessions.back()) sessions.back()->done();
    }
    return result;
  } catch (const Error& error) {
    for (const auto& session : sessions) store_error(error, tools.store, session.get());
    throw;
  }
}

ComparisonResult build_and_compare(Request request, Tools& tools, ComparisonOptions options) {
  constexpr int max_restarts = 3;  // Each restart removes its cause, so more would only hide a bug.
  StepLog log;
  request.can_restart = true;
  for (int restarts = 0;; ++restarts) {
    try {
      StepLog::begin("builds");
      const Deadline start = tools.launcher.now();
      const std::vector<PlannedComparison> plan = build_and_plan(request, tools, options);
      options.prepared_s = seconds_since(tools.launcher, start);
      ComparisonResult result = run_plan(plan, tools, options);
      result.step_costs = log.steps();
      return result;
    } catch (const NeedsIsolation& why) {
      if (restarts == max_restarts) throw;
      tools.listener.remark(fmt::format("note: {}; the comparison begins again", why.what()));
      request.resume = false;  // The pairs so far may have run the wrong code.
    }
  }
}

ComparisonResult compare(const Request& request, const VersionPair& sides, Tools& tools,
                         const ComparisonOptions& options) {
  return run_plan(plan_comparisons({request, sides, options.release}, tools), tools, options);
}

ComparisonResult compare(const Request& request, const VersionPair& sides, Tools& tools, const StoppingRule& rule) {
  return run_plan(std::vector<PlannedComparison>{{request, sides}}, tools, {.rule = &rule});
}

}  // namespace harness
