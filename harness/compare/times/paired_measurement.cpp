#include "harness/compare/times/paired_measurement.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <limits>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/compare/memory/memory_comparison.h"
#include "harness/compare/metrics/metric_declarations.h"
#include "harness/compare/times/control_session.h"
#include "harness/compare/times/core_sharing_notes.h"
#include "harness/compare/times/duration_estimate.h"
#include "harness/compare/times/long_runs.h"
#include "harness/compare/times/observations.h"
#include "harness/compare/times/overruled_slowdowns.h"
#include "harness/compare/times/remembered.h"
#include "harness/compare/times/resume.h"
#include "harness/compare/times/sampling.h"
#include "harness/compare/times/server_checks.h"
#include "harness/compare/times/warm_up_check.h"
#include "harness/compare/unmeasured_reasons.h"
#include "harness/gate/notes.h"
#include "harness/gate/policy.h"
#include "harness/model/notices.h"
#include "harness/pairing/deferred.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/overlap.h"
#include "harness/pairing/server_turns.h"
#include "harness/process/machine/background_load.h"
#include "harness/process/protocol/emscripten.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/step_log.h"
#include "harness/profile/cause_search.h"
#include "harness/stats/summary.h"
#include "harness/text/headline.h"
#include "harness/text/plural.h"
#include "harness/text/step_listener.h"
#include "harness/text/text.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {
namespace {

constexpr double noisy_factor = 4;  // Noisy benchmarks need about 20 pairs instead of 4, but no more long ones.

// A benchmark that runs on several platforms counts once, as in the headline.
std::size_t count_measured_benchmarks(std::span<const TimeState> states) {
  std::set<std::string> names;
  for (const TimeState& state : states) names.insert(state.measured.task.base.name);
  return names.size();
}

// Mentions the time limit only if the comparison may reach it.
std::string limit_text(double estimate_s, const TimeForPairs& time, std::optional<double> budget_s) {
  if (estimate_s > time.longest_s)
    return fmt::format(", but the budget is {}", budget_s && *budget_s < 1
                                                     ? fmt::format("{:g} s", *budget_s)
                                                     : duration_text(budget_s.value_or(time.longest_s)));
  if (noisy_factor * estimate_s <= time.planned_s || budget_s) return "";
  if (estimate_s > time.planned_s || time.planned_s == time.longest_s)
    return ", at most " + duration_text(time.longest_s);
  return fmt::format(", at most {}, or {} on a busy machine", duration_text(time.planned_s),
                     duration_text(time.longest_s));
}

// Returns a line such as "Measuring 2 benchmarks, about 20 s". If preparing data takes most of the time, the line
// mentions that.
std::string plan_text(PairedResults& results, double estimate_s, const TimeForPairs& time,
                      std::optional<double> budget_s) {
  double total_s = 0, preparing_s = 0;
  for (const PairedState* state : results.all()) {
    const PairedTask& measured = state->measured;
    const double pairs = double(first_look_of(measured.task));
    total_s += pairs * measured.pair_s;
    const Arm& arm = *measured.task.base_arm;
    preparing_s +=
        pairs * 2 * own_preparation_s(measured.task.prepared_s, arm.suite, arm.listing) / double(measured.cores);
  }
  return fmt::format("Measuring {}{} about {}{}{}", number_of(count_measured_benchmarks(results.states), "benchmark"),
                     estimate_s > time.longest_s ? " needs" : ",", duration_text(std::max(1.0, estimate_s)),
                     preparing_s > 0.5 * total_s ? ", most of it to prepare data (W125)" : "",
                     limit_text(estimate_s, time, budget_s));
}

std::vector<std::vector<double>> batches_of(const PairedTask& task, std::size_t side) {
  std::vector<std::vector<double>> batches;
  batches.reserve(task.pairs.size());
  for (const auto& pair : task.pairs) batches.push_back(primary_sample(pair[side]).values);
  return batches;
}

// Returns the ratio of the two versions' batch durations, at least 1. Iterations aren't compared, because a slower
// version needs fewer of them for the same time.
double batch_duration_ratio(const PairedTask& task) {
  std::vector<double> ratios;
  for (const auto& [base, head] : task.pairs) {
    if (batch_s(base) > 0 && batch_s(head) > 0) ratios.push_back(batch_s(head) / batch_s(base));
  }
  if (ratios.empty()) return 1;
  const double median_ratio = stats::median(ratios);
  return std::max(median_ratio, 1 / median_ratio);
}

std::vector<Finding> findings_of(const TimeState& state) {
  const PairedTask& task = state.measured;
  std::vector<Finding> findings;
  const std::string& name = task.name();
  const std::size_t long_pairs = task.task.is_plain ? std::min<std::size_t>(state.long_runs.paired.disturbed, 1) : 0;
  if (task.disturbed > 0) {
    const bool could_take_turns = task.task.pairing == Pairing::twin && can_pair(task.task, Pairing::lockstep);
    const auto& notice = could_take_turns ? notices::disturbed_together : notices::disturbed;
    findings.push_back(notice(name, task.disturbed + long_pairs, task.pairs.size(), task.disturbance,
                              task.repeated + state.long_runs.paired.repeated));
  }
  if (const std::optional<Finding> warm_up_warning = never_steady(task)) findings.push_back(*warm_up_warning);
  const bool is_program = task.task.base_arm != nullptr && is_whole_program(task.task.base_arm->suite.kind);
  // Plain runs are long enough for warm caches, and a version that waits has shorter batches on purpose.
  const bool should_be_equal = task.task.iterations == 0 && !is_program && !task.task.is_plain && !task.task.cpu_shares;
  if (const double ratio = batch_duration_ratio(task); should_be_equal && ratio > 2)
    findings.push_back(notices::unequal_iterations(name, ratio));
  return findings;
}

// Notes for each benchmark whether a small change is real, where its noise comes from, and whether other programs
// slowed it. Returns findings about disturbed pairs. With `is_one_build`, every difference is noise.
std::vector<Finding> add_noise_notes(std::span<TimeState> states, bool is_one_build) {
  std::vector<Finding> findings;
  std::vector<TimeState*> judged;
  std::vector<gate::Judged> judgements;
  for (TimeState& state : states) {
    if (state.measured.pairs.empty() || !state.measured.failure.empty()) continue;
    std::ranges::copy(findings_of(state), std::back_inserter(findings));
    judged.push_back(&state);
    judgements.push_back(state.judged);
  }
  const std::vector<bool> is_real_change = gate::small_changes(judgements);
  for (std::size_t i = 0; i < judged.size(); ++i) {
    const PairedTask& task = judged[i]->measured;
    judged[i]->remark = is_real_change[i] && !is_one_build
                            ? gate::small_change_note()
                            : gate::noise_note(judgements[i], batches_of(task, 0), batches_of(task, 1));
    if (const std::string note = gate::load_note(judgements[i], contrast_of(task)); !note.empty())
      judged[i]->steps.push_back(note);
  }
  return findings;
}

TimeForPairs time_budget_for_pairs(PairedStates states, const TimeLimit& limit, double plain_pairs_s) {
  double first_look_s = 0, confirmations_s = 0;
  for (const PairedState* state : states) {
    first_look_s += state->measured.pair_s * double(first_look_of(state->measured.task));
    if (state->long_runs.is_needed) first_look_s += state->long_runs.paired.pair_s;
    // Plain pairs are about to replace the short ones.
    if (state->long_runs.paired.task.order)
      first_look_s += state->long_runs.paired.pair_s * double(gate::looks.front().pairs);
    if (!state->is_self_check()) confirmations_s += state->measured.pair_s * double(gate::confirmation_pairs(0));
  }
  return limit.for_pairs(first_look_s, confirmations_s, plain_pairs_s);
}

// Predicts how many pairs each benchmark needs, from its noise in earlier comparisons on this kind of machine. A
// benchmark whose values never vary needs only one pair.
void predict_pairs_from_history(PairedStates states, const RememberedSpreads& remembered, const SamplingRule& rule) {
  const double tolerance = rule.policy.tolerance;
  for (PairedState* state : states) {
    const std::optional<double> spread = remembered.of(state->measured.task);
    if (!spread || state->measured.task.seen) continue;
    const bool will_agree = ends_if_pairs_agree(*state, rule) && gate::fit_tolerance(*spread) < tolerance;
    state->plan.usual_pairs =
        will_agree ? double(gate::thresholds.agreeing_pairs) : gate::expected_pairs(*spread, tolerance);
  }
}

// Returns a text such as "BM_Parse takes 2.9 times as long" if the benchmark fails a gate; else "".
std::string failure_reason(const PairedState& slower, std::span<const SelfCheckState> self_checks,
                           const Policy& policy) {
  const Verdict verdict = gate::decide(evidence_of(slower), policy, today());
  // A server's result is only final after check_server().
  const bool fails = shown_as(verdict) == Shown::slower && gate::fails_on(policy, verdict.series, Shown::slower) &&
                     !is_server(slower.measured.task);
  return fails && judge_controls(self_checks).empty() ? reason(Result::slower, std::span(&verdict, 1)) : "";
}

// Judges the session's self-checks, and adds a blocking finding for each one that failed or didn't finish.
SelfCheck self_check_of(std::span<const SelfCheckState> states, Diagnostics& diagnostics) {
  const std::vector<Finding> failed = judge_controls(states), unfinished = unfinished_controls(states);
  diagnostics.add_blocking(failed);
  diagnostics.add_blocking(unfinished);
  if (!failed.empty()) return SelfCheck::failed;
  return unfinished.empty() ? SelfCheck::passed : SelfCheck::unfinished;
}

// One noisy figure would make such a script run dozens of times, although the gate is red in any case.
bool is_figure_of_long_script(const Task& task) {
  constexpr double long_script_s = 1;
  const Arm& arm = *task.base_arm;
  return arm.suite.kind == SuiteKind::metric && !arm.suite.numbers.is_exact && arm.listing.start_s >= long_script_s;
}

// A pair alone looks for a slowdown that not even a plain run shows. That can wait until the gate is no longer red.
void skip_costly_pairs_alone(std::span<TimeState> states) {
  for (TimeState& state : states) state.long_runs.is_isolated &= start_s(state.measured.task) < slow_start_s;
}

std::pair<const Arm*, std::string> benchmark_key(const Task& task) { return {task.head_arm, task.head.suite_name}; }

}  // namespace

SamplingRule session_rule(const ComparisonContext& context) {
  const Request& request = context.request;
  // Times and declared metrics each get half of the error rate.
  return {.policy = context.policy,
          .versions = request.versions * (has_metric(context.policy.metrics, Metric::declared) ? 2 : 1),
          .is_gate = request.kind == SessionKind::gate,
          .is_thorough = request.is_thorough};
}

// Stores the pairs of a session. Confirmations get a session of their own, with new processes, layouts and start
// orders.
void TimeComparison::begin_session(PairedStates states) {
  Tools& tools = context_.tools;
  time_ = time_budget_for_pairs(states, limit_, plain_pairs_s_);
  rule_ = session_rule(context_);
  rule_.time_limit_s = time_.usual_s;
  rule_.planned_s = time_.planned_s;
  rule_.longest_s = time_.longest_s;
  rule_.precision = context_.request.precision.value_or(0);
  const auto on_pair = [this, &tools](std::int64_t session, const PairedTask& task, std::span<const Launch> pair,
                                      double done, double left_s) {
    buffer_.add(session, pair);
    done *= 1 - plain_pairs_s_ / (plain_pairs_s_ + left_s + seconds_since(tools.launcher, start_) + 1e-9);
    left_s += plain_pairs_s_;
    update_plan(left_s);
    tools.launcher.will_take(left_s);
    tools.listener.show(done, left_s,
                        is_control(task.task.base.name)    ? "measuring"
                        : session == context_.session.id() ? "measuring " + task.name()
                                                           : "measuring " + task.name() + " again");
  };
  const auto will_recheck = [this, &tools](PairedStates suspects) {
    std::set<std::string> names;
    for (const PairedState* suspect : suspects) names.insert(suspect->measured.task.base.name);
    announce_step(tools.listener,
                  fmt::format("measuring {} again",
                              names.size() == 1 ? suspects[0]->name() : number_of(names.size(), "benchmark")));
    if (confirmation_session_) return;
    NewSession confirm = context_.wanted;
    confirm.kind = SessionKind::confirm;
    confirm.parent = context_.session.id();
    confirm.seed = context_.random() >> 1;
    confirmation_session_.emplace(tools.store, confirm);
  };
  const auto replaced = [this](std::span<const Launch> pair) {
    buffer_.replace(context_.session.id(), pair);
    if (confirmation_session_) buffer_.replace(confirmation_session_->id(), pair);
  };
  session_ = start_sampling(
      states, tools.launcher, context_.random, rule_,
      {.looked = [this, on_pair](const auto&... pair) { on_pair(context_.session.id(), pair...); },
       .rechecked = [this, on_pair](const auto&... pair) { on_pair(confirmation_session_->id(), pair...); },
       .will_recheck = will_recheck,
       .replaced = replaced});
}

// Measures until the first benchmark fails the gate, or else to the end.
const PairedState* TimeComparison::continue_session() {
  const Request& request = context_.request;
  const PairedState* slower = nullptr;
  const auto measure = [&] {
    while ((slower = session_->next_slowdown()) != nullptr) {
      const std::string why = failure_reason(*slower, results_.self_checks, context_.policy);
      // With a broken base, earlier commits may be the cause.
      if (why.empty() || !request.broken_base.empty() || std::exchange(has_said_failure_, true)) continue;
      // The result of a single benchmark follows in a moment.
      if (count_measured_benchmarks(results_.states) > 1) {
        context_.tools.listener.say(
            fmt::format("slower  {}{}", why, request.kind == SessionKind::gate ? ", so the gate will fail" : ""));
      }
      const bool wants_only_answer = request.kind == SessionKind::gate && !request.is_thorough;
      results_.has_failed_fast =
          request.fail_fast || (wants_only_answer && std::ranges::all_of(scope_.selected, is_figure_of_long_script));
      if (wants_only_answer) skip_costly_pairs_alone(results_.states);
      return;
    }
  };
  Deferred final_flush;
  final_flush.set([&] { buffer_.store(); });
  try {
    if (!results_.interruption) finishing(final_flush, measure);
  } catch (const Error& error) {
    if (!error.is_interrupt()) throw;
    results_.interruption = error;
  }
  if (results_.interruption || results_.has_failed_fast) {
    session_->stop(results_.interruption.has_value());
    slower = nullptr;
  }
  if (slower == nullptr) session_.reset();
  return slower;
}

// Announces the plan as soon as its duration is known, and corrects it if that has passed.
void TimeComparison::update_plan(double left_s) {
  constexpr double min_correction_s = 10;
  Tools& tools = context_.tools;
  const double spent_s = seconds_since(tools.launcher, start_);
  if (!announced_s_ && (!session_ || can_estimate_duration(results_.states))) {
    const double total_s =
        spent_s + plain_pairs_s_ + estimated_duration_s(results_.all(), background_load_.share().value_or(0), rule_);
    announced_s_ = noisy_factor * total_s;
    const TimeForPairs whole{time_.usual_s + plain_pairs_s_, time_.planned_s + plain_pairs_s_,
                             time_.longest_s + plain_pairs_s_};
    tools.listener.say(plan_text(results_, total_s, whole, context_.policy.budget_s));
  } else if (announced_s_ && spent_s > *announced_s_ && left_s >= min_correction_s) {
    tools.listener.say(fmt::format("This takes longer than expected: about {} more", duration_text(left_s)));
    announced_s_ = spent_s + left_s;
  }
}

void TimeComparison::calibrate(std::vector<Task> tasks) {
  Tools& tools = context_.tools;
  results_ = calibrate_benchmarks(std::move(tasks), limit_.for_calibration_s(), tools, context_.random);
  add_self_checks();
  plan_runs(results_.all(), context_.policy.budget_s ? limit_.left_s() : std::numeric_limits<double>::infinity());
  plain_pairs_s_ = plan_plain_pairs(results_, scope_, tools.launcher.places().size());
}

void TimeComparison::add_self_checks() {
  Tools& tools = context_.tools;
  std::vector<Task> controls = control_tasks(context_.policy.tolerance, tools.launcher, results_.control_arms);
  if (controls.empty()) results_.diagnostics.add_blocking(std::vector{notices::no_self_check("")});
  results_.self_checks = calibrate_self_checks(std::move(controls), tools, context_.random);
  has_self_checks_ = true;
}

const PairedState* TimeComparison::sweep_until_failure() {
  Tools& tools = context_.tools;
  const std::vector<PairedState*> states = results_.all();
  if (context_.request.resume) {
    restore_pairs(tools.store, context_.session.id(), states);
    std::size_t restored_pairs = 0;
    for (const PairedState* state : states) restored_pairs += state->measured.pairs.size();
    if (restored_pairs > 0) tools.listener.say(fmt::format("resume  {} pairs were already measured", restored_pairs));
  }
  const RememberedSpreads spreads(tools.store, context_.session.record().machine.machine_class);
  start_ = tools.launcher.now();
  begin_session(states);
  predict_pairs_from_history(states, spreads, rule_);
  update_plan(0);
  return continue_session();
}

void TimeComparison::profile_early(const PairedState& slower) {
  constexpr double min_wait_s = 20, pairs_for_profile = 2, clear_share = 0.9;
  if (!context_.request.find_causes || !context_.request.pair.empty() || context_.policy.budget_s) return;
  const Verdict verdict = gate::decide(evidence_of(slower), context_.policy, today());
  const double left_s = estimated_duration_s(results_.all(), 0, rule_);
  if (left_s < min_wait_s || !needs_cause(verdict)) return;
  StepLog::begin("causes");
  const double profile_s = pairs_for_profile * pair_cost_s(slower.measured, 1) * double(slower.measured.cores);
  for (const Cause& cause : find_causes({{&verdict, &slower.measured}}, context_.sides, context_.tools,
                                        std::max(cause_allowance_s(left_s), profile_s))) {
    if (!cause.function.empty()) context_.tools.listener.say("cause    " + cause_text(cause));
    if (cause.line || cause.share >= clear_share) results_.causes.push_back(cause);  // It needs no second profile.
  }
}

void TimeComparison::settle_doubts() {
  while (session_) continue_session();
  if (!results_.interruption && !results_.has_failed_fast) update_plan(0);  // Time may have run out in the first round.
  results_.others_share = background_load_.share().value_or(0);
}

void TimeComparison::measure_further(std::vector<PairedState*> states) {
  if (states.empty() || results_.interruption || results_.has_failed_fast) return;
  if (!has_self_checks_) {  // All benchmarks had been skipped.
    start_ = context_.tools.launcher.now();
    add_self_checks();
    const std::vector<PairedState*> self_checks = pointers_to(results_.self_checks);
    plan_runs(self_checks, limit_.left_s());
    states.insert(states.end(), self_checks.begin(), self_checks.end());
  }
  begin_session(states);
  settle_doubts();
}

void TimeComparison::add_first_loads() {
  std::vector<Task> tasks = first_loads_to_measure(results_.states);
  if (tasks.empty() || results_.has_failed_fast) return;
  PairedResults more =
      calibrate_benchmarks(std::move(tasks), limit_.for_calibration_s(), context_.tools, context_.random);
  std::ranges::move(more.uncalibrated, std::back_inserter(results_.uncalibrated));
  std::ranges::move(more.states, std::back_inserter(results_.states));
  std::span added = std::span(results_.states).last(more.states.size());
  measure_further(pointers_to(added));
}

void TimeComparison::check_by_plain_pairs() {
  plain_pairs_s_ = 0;
  run_plain_pairs(results_, scope_, context_, limit_,
                  [this](std::vector<PairedState*> states) { measure_further(std::move(states)); });
}

void TimeComparison::add_long_pairs(std::span<const Task> tasks) {
  if (results_.interruption || results_.has_failed_fast) return;
  std::vector<PairedState*> chosen;
  for (TimeState& state : results_.states) {
    if (!state.long_runs.is_skipped ||
        std::ranges::count(tasks, benchmark_key(state.measured.task), benchmark_key) == 0)
      continue;
    require_long_pair(state);
    state.pooled.reset();
    chosen.push_back(&state);
  }
  measure_further(std::move(chosen));
}

void TimeComparison::finish() {
  std::vector<TimeState>& states = results_.states;
  if (confirmation_session_ && !results_.interruption) confirmation_session_->done();
  confirmation_session_.reset();
  results_.diagnostics.add(core_sharing_notes(states));
  if (!results_.self_checks.empty()) results_.self_check = self_check_of(results_.self_checks, results_.diagnostics);
  results_.diagnostics.add(add_noise_notes(states, context_.sides.is_one_build));
  results_.diagnostics.add(find_overruled_slowdowns(pointers_to(states)));
}

PairedResults measure_without_times(std::vector<Task> tasks, const ComparisonContext& context, const TimeLimit& limit) {
  Tools& tools = context.tools;
  PairedResults results = calibrate_benchmarks(std::move(tasks), limit.for_calibration_s(), tools, context.random);
  std::vector<PairedTask*> programs;
  for (TimeState& state : results.states) {
    const Task& task = state.measured.task;
    const bool has_metrics = has_metric(context.policy.metrics, Metric::declared) && has_declared_metrics(task);
    if (!has_metrics && !is_program(task)) state.measured.wanted = 1;  // This pair shows whether the new version runs.
    programs.push_back(&state.measured);
    if (!has_metrics || is_program(task)) continue;
    plan_runs(std::array<PairedState*, 1>{&state}, limit.left_s());
    state.long_runs.paired.wanted = state.long_runs.is_needed;
    if (state.long_runs.is_needed) programs.push_back(&state.long_runs.paired);
  }
  const Deadline end = after(tools.launcher, limit.left_s());
  const Deadline start = tools.launcher.now();
  take_pairs(programs, tools.launcher, context.random, end, [&](PairedTask& task, std::span<const Launch> pair) {
    std::array stored = {pair[0], pair[1]};
    for (Launch& launch : stored) {
      if (task.task.is_long && launch.failure.empty()) set_aside(launch, Aside::apart, "a pair for another metric");
    }
    tools.store.add(context.session.id(), stored);
    const double spent_s = seconds_since(tools.launcher, start);
    const double left_s = std::min(estimated_duration_s(results.all(), 0), std::max(0.0, limit.left_s()));
    tools.listener.show(spent_s / (spent_s + left_s + 1e-9), left_s, task.name());
  });
  for (TimeState& state : results.states) {
    if (!state.long_runs.paired.failure.empty()) state.measured = std::exchange(state.long_runs.paired, {});
  }
  return results;
}

}  // namespace harness
