#include "harness/compare/runner.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/compare/confirmation.h"
#include "harness/compare/long_runs.h"
#include "harness/compare/progress_forecast.h"
#include "harness/compare/sequential_test.h"
#include "harness/compare/time_budget.h"
#include "harness/compare/unmeasured_reasons.h"
#include "harness/gate/settle.h"
#include "harness/gate/work_per_operation.h"
#include "harness/runs/work_normalisation.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {
namespace {

// Measures the pairs that the sequential test requests and the time budget grants, and reports the progress.
class Runner {
 public:
  Runner(std::span<BenchmarkState> states, Launcher& launcher, Random& random, const SessionRule& rule,
         const SessionEvents& events)
      : states_(states), launcher_(launcher), random_(random), rule_(rule), events_(events) {
    for (BenchmarkState& state : states_) short_pairs_.push_back(&state.measured);
  }

  void run() {
    if (launcher_.measures()) take_looks();
    for (BenchmarkState& state : states_) judge_pairs(state, rule_, true);
    if (launcher_.measures()) {
      confirm();
    } else {
      settle_recorded_suspects(states_, rule_);
    }
  }

 private:
  void take_looks() {
    while (true) {
      rescale_planned_costs(short_pairs_);
      const std::vector<PairRequest> requests = next_requests();
      const std::optional<TimeGrant> grant = budget_.grant(requests, !suspects_among(states_).empty());
      if (!grant) return;
      take(grant->requests, grant->until, events_.looked);
    }
  }

  std::vector<PairRequest> next_requests() {
    std::vector<PairRequest> requests;
    for (BenchmarkState& state : states_) {
      judge_pairs(state, rule_, false);
      const auto next_pairs = [&] { return pairs_until_next_look(state, state.judged, rule_); };
      if (const std::size_t pairs = next_pairs() == 0 ? check_long_runs(state) : 0; pairs > 0) {
        requests.push_back({&state, &state.long_pairs, pairs});
      } else if (next_pairs() > 0) {
        grow_batches(state);
        requests.push_back({&state, &state.measured, next_pairs()});
      }
    }
    return requests;
  }

  void confirm() {
    const std::vector<BenchmarkState*> suspects = suspects_among(states_);
    if (suspects.empty()) return;
    const Deadline end = budget_.likely_end(0);
    const std::vector<std::size_t> most = plan_confirmation(suspects, rule_, seconds_until(launcher_, end));
    const std::size_t clear = gate::clear_pairs(rule_.versions * suspects.size());
    if (events_.will_recheck) events_.will_recheck(suspects);
    forecast_.expect_confirmation(suspects, most, end);
    std::vector<PairRequest> first, more;
    for (std::size_t i = 0; i < suspects.size(); ++i)
      first.push_back({suspects[i], &suspects[i]->fresh, std::min(most[i], clear)});
    if (take(first, end, events_.rechecked)) {
      for (std::size_t i = 0; i < suspects.size(); ++i) {
        PairedTask& fresh = suspects[i]->fresh;
        if (most[i] > fresh.pairs.size() && fresh.failure.empty() && !is_clearly_confirmed(*suspects[i]))
          more.push_back({suspects[i], &fresh, most[i] - fresh.pairs.size()});
      }
      take(more, end, events_.rechecked);
    }
    settle_suspects(suspects, rule_);
  }

  // Returns false if the deadline came first.
  bool take(std::span<const PairRequest> requests, Deadline deadline, const PairEvent& event) {
    std::vector<PairedTask*> tasks;
    std::set<const PairedTask*> long_pairs;
    for (const PairRequest& request : requests) {
      request.task->wanted = request.task->pairs.size() + request.pairs;
      tasks.push_back(request.task);
      if (request.task == &request.state->long_pairs) long_pairs.insert(request.task);
    }
    const OnPair report = [&](PairedTask& current, std::span<const Launch> pair) {
      rescale_planned_costs(short_pairs_);
      const auto [done, left_s] = forecast_.after_pair_of(current);
      if (!long_pairs.contains(&current)) return event(current, pair, done, left_s);
      event(current, stored_long_pair(pair), done, left_s);
    };
    const bool is_in_time = take_pairs(tasks, launcher_, random_, deadline, event ? report : OnPair());
    for (PairedTask* task : tasks) task->wanted = task->pairs.size();
    return is_in_time;
  }

  const std::span<BenchmarkState> states_;
  std::vector<PairedTask*> short_pairs_;
  Launcher& launcher_;
  Random& random_;
  const SessionRule& rule_;
  const SessionEvents& events_;
  TimeBudget budget_{launcher_, rule_};
  ProgressForecast forecast_{states_, launcher_, rule_, budget_};
};

// Checks whether an operation handles more or less than in the old version. One pair suffices, because all agree.
gate::ChangedWork changed_work_of(const PairedTask& task) {
  gate::Work base, head;
  if (task.pairs.empty()) return {};
  gate::add_work(task.pairs[0][0], base);
  gate::add_work(task.pairs[0][1], head);
  return gate::changed_work(base, head);
}

}  // namespace

void run_session(std::span<BenchmarkState> states, Launcher& launcher, Random& random, const SessionRule& rule,
                 const SessionEvents& events) {
  Runner(states, launcher, random, rule, events).run();
}

gate::Evidence evidence_of(const BenchmarkState& state) {
  const PairedTask& task = state.measured;
  if (!task.failure.empty() || task.pairs.empty()) return unmeasured(task.task, why_no_pairs(task));
  std::string remark = method_note(state);
  if (!state.remark.empty()) remark += (remark.empty() ? "" : "; ") + state.remark;
  for (const Finding& finding : findings_of(changed_work_of(task)))
    remark += (remark.empty() ? "" : "; ") + finding.text;
  return {.contrast = contrast_of(task),
          .judged = state.judged,
          .tolerance = state.tolerance.share,
          .pairing = task.task.pairing,
          .recheck = state.recheck,
          .remark = std::move(remark),
          .layout_spread = state.layout_spread,
          .does_same_work = state.does_same_work,
          .lacks_long_run = state.needs_long_run};
}

std::size_t first_look_of(const Task& task) { return task.seen ? 1 : gate::looks.front().pairs; }

gate::Contrast contrast_of(const PairedTask& task) {
  gate::Contrast values = primary_values(task);
  const double growth = gate::growth(values.series, changed_work_of(task));
  for (double& head : values.head) head /= growth;
  for (auto& [base, head] : values.compared) head /= growth;
  return values;
}

}  // namespace harness
