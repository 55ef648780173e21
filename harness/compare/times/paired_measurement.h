// Calibrates the benchmarks of a comparison, and measures and stores their pairs.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/compare/time_limit.h"
#include "harness/compare/times/calibration.h"
#include "harness/compare/times/launch_buffer.h"
#include "harness/compare/times/plain_pairs.h"
#include "harness/process/machine/background_load.h"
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

// Returns the rule for the comparison's times and metrics, without a time limit.
SamplingRule session_rule(const ComparisonContext& context);

// Measures the times of both versions, along with self-checks. Each step adds to `results`, also if a signal ends it.
class TimeComparison {
 public:
  TimeComparison(const ComparisonContext& context, const TimeLimit& limit, PairedResults& results, PlainPairScope scope)
      : context_(context), limit_(limit), results_(results), scope_(scope) {}

  void calibrate(std::vector<Task> tasks);
  // Takes pairs until a benchmark fails the gate, and returns it. Returns null if none does.
  const PairedState* sweep_until_failure();
  // The causes are searched after all benchmarks. If that's a long wait, the first one is worth an extra profile.
  void profile_early(const PairedState& slower);
  // Takes pairs until each benchmark is decided, or isn't worth more time.
  void settle_doubts();
  // Gives the first load a row of its own wherever a server seems to keep its answers.
  void add_first_loads();
  // Takes the plain pairs, and measures further wherever they disagree with the short ones.
  void check_by_plain_pairs();
  // Measures these benchmarks further if they've had no long pair.
  void add_long_pairs(std::span<const Task> tasks);
  // Judges the self-checks, and adds notes about noise.
  void finish();

 private:
  void add_self_checks();
  void measure_further(std::vector<PairedState*> states);
  void begin_session(PairedStates states);
  const PairedState* continue_session();
  void update_plan(double left_s);

  const ComparisonContext& context_;
  const TimeLimit& limit_;
  PairedResults& results_;
  const PlainPairScope scope_;
  double plain_pairs_s_ = 0;  // the time that's set aside for them, until they begin
  const BackgroundLoad background_load_;
  std::optional<OpenSession> confirmation_session_;
  LaunchBuffer buffer_{context_.tools.store};
  TimeForPairs time_ = {};
  SamplingRule rule_;
  std::unique_ptr<PairSampler> session_;  // null once it has ended
  Deadline start_;
  std::optional<double> announced_s_;
  bool has_self_checks_ = false, has_said_failure_ = false;
};

// Launches benchmarks only for their memory or their declared metrics. The first look has enough pairs for that.
PairedResults measure_without_times(std::vector<Task> tasks, const ComparisonContext& context, const TimeLimit& limit);

}  // namespace harness
