#include "harness/compare/times/unawaited_work.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/process/adapter.h"
#include "harness/process/language.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// A hook reports the seconds of one call's late work if it can wait for that, and otherwise counts the callbacks.
struct UnawaitedWork {
  double seconds = 0, callbacks = 0;
  double timer_seconds = 0;                 // It's only the waiting for a timer that has lost a race.
  std::optional<double> call_seconds = {};  // the timed part of these few calls, if the hook reports it
};

class UnawaitedWorkTap final : public Tap {
 public:
  Command instead_of(const Command& command) override {
    Command watched = command;
    watched.added["SWARMPERF_UNAWAITED"] = folder_.path + "/work";
    return watched;
  }
  void started() override {}

  UnawaitedWork take() const {
    const auto report = nlohmann::json::parse(whole_file(folder_.path + "/work").value_or(""), nullptr, false);
    if (!report.is_object()) return {};
    return {report.value("seconds", 0.0), report.value("callbacks", 0.0), report.value("timer_seconds", 0.0),
            report.contains("call_seconds") ? std::optional(report.value("call_seconds", 0.0)) : std::nullopt};
  }

 private:
  const TemporaryFolder folder_;
};

UnawaitedWork unawaited_work_of(const Arm& arm, const Benchmark& benchmark, Launcher& launcher) {
  Task alone;
  alone.base = benchmark;
  alone.base_arm = &arm;
  UnawaitedWorkTap tap;
  Random random;
  launcher.watched(alone, -1, random, {&tap, nullptr});
  return tap.take();
}

// A timeout lasts far longer than a call. If the loser of a race ends when the old version's call did, it's the work.
bool matches_gain(double waiting_s, double gain_s) {
  constexpr double timer_resolution_s = 0.002;
  return waiting_s > gain_s / 2 && waiting_s < 1.5 * gain_s + timer_resolution_s;
}

}  // namespace

std::string find_unawaited_work(const Task& task, double gain_s, Launcher& launcher) {
  if (!launcher.measures() || !reports_unawaited_work(task.head_arm->suite.kind)) return "";
  const UnawaitedWork head = unawaited_work_of(*task.head_arm, task.head, launcher);
  const auto explains_gain = [&](const UnawaitedWork& base) {
    constexpr double min_noise_s = 1e-4;  // If both versions leave work, these few cold calls can't time it exactly.
    const double noise_s = base.seconds > 0 ? std::max(base.seconds, min_noise_s) : 0;
    const bool leaves_more_callbacks = head.callbacks > base.callbacks;
    // The same work can be quicker in its first calls than once it's optimised: ten times, in one loop under Node 26.
    const double cold_gain_s = std::min(gain_s, base.call_seconds.value_or(gain_s));
    const bool leaves_more_work = head.seconds - base.seconds > std::max(cold_gain_s / 2, noise_s);
    const bool has_new_timer = head.timer_seconds > 2 * base.timer_seconds;
    return leaves_more_callbacks || leaves_more_work || (has_new_timer && matches_gain(head.timer_seconds, gain_s));
  };
  const UnawaitedWork quickest_base{.call_seconds = gain_s / 100};
  if (!explains_gain(quickest_base) || !explains_gain(unawaited_work_of(*task.base_arm, task.base, launcher)))
    return "";
  return std::string("the new version leaves work for later, in ") +
         (language_of(task.head_arm->suite.kind).is_linked ? "goroutines" : "promises, tasks or callbacks") +
         " that nobody awaits; wait for them in the benchmark";
}

}  // namespace harness
