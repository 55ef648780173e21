// Calibrates the benchmarks of a comparison, and measures and stores their pairs.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/compare/calibration.h"
#include "harness/compare/time_limit.h"
#include "harness/runs/open_session.h"
#include "harness/versions/version_pair.h"

namespace harness {

// The inputs that all steps of a comparison share.
struct ComparisonContext {
  const Request& request;
  const VersionPair& sides;
  const Policy& policy;  // base's policy, with the request's overrides
  Tools& tools;
  Random& random;
  const NewSession& wanted;  // the parameters that `session` was opened with
  const OpenSession& session;
};

// Measures the times of both versions, along with self-checks.
class TimeComparison {
 public:
  // The comparison has at most this many benchmarks.
  TimeComparison(const ComparisonContext& context, std::size_t benchmarks)
      : context_(context), benchmarks_(benchmarks) {}

  // Whether some benchmarks may be measured before the others are calibrated. A user's time limit can only be divided
  // once all costs are known.
  bool wants_suspects() const { return !context_.policy.budget_s && !context_.request.resume && !has_said_failure_; }
  // Gives these benchmarks their first pair, and confirms and announces a large slowdown. Returns whether the
  // comparison should go on.
  bool measure_suspects(std::vector<Task> tasks);
  bool has_stopped() const { return results_.interruption || results_.has_failed_fast; }
  // Runs `work`. If a signal ends it after something was measured, finish() still returns those results.
  void keep_results_at_signal(const std::function<void()>& work);
  // Measures all of `tasks`, which include the suspects. The judgements are in the result's `states`.
  PairedResults finish(std::vector<Task> tasks, const TimeLimit& limit);

 private:
  using SessionRun = std::function<void(const SessionRule&, const SessionEvents&)>;

  void calibrate(std::vector<Task>& tasks, double limit_s, double left_s, bool may_postpone);
  void calibrate_in_portions(std::vector<Task>& tasks, bool measures_last);
  void measure(const SessionRun& run, const TimeForPairs& time, const std::function<double()>& estimate_s,
               const std::function<void(double left_s)>& after_pair);

  const ComparisonContext& context_;
  const std::size_t benchmarks_;
  PairedResults results_;
  std::set<std::pair<const Arm*, std::string>> calibrated_;
  std::optional<OpenSession> confirmation_session_;
  std::optional<bool> has_self_checks_;
  bool has_said_failure_ = false, has_all_benchmarks_ = false;
  std::size_t pairs_so_far_ = 0;
};

// Launches whole programs only for their peak memory. The first look has enough pairs for that.
PairedResults measure_peak_memory(std::vector<Task> tasks, const ComparisonContext& context, const TimeLimit& limit);

}  // namespace harness
