#include "harness/process/machine/background_load.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "harness/process/clocks/core_ticks.h"
#include "harness/process/machine/machine.h"

namespace harness {
namespace {

double seconds(const timeval& time) { return double(time.tv_sec) + 1e-6 * double(time.tv_usec); }

double cpu_seconds_of(int who) {
  rusage usage = {};
  getrusage(who, &usage);
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

}  // namespace

BackgroundLoad::BackgroundLoad() : before_(read()) {}

std::optional<double> BackgroundLoad::share() const {
  const auto now = read();
  if (!before_ || !now || now->all <= before_->all) return std::nullopt;
  const double others = (now->busy - before_->busy) - (now->own - before_->own);
  return std::clamp(others / (now->all - before_->all), 0.0, 1.0);
}

std::optional<BackgroundLoad::Seconds> BackgroundLoad::read() {
  const auto ticks_per_s = double(sysconf(_SC_CLK_TCK));
  Seconds totals;
  for (const int core : allowed_cores()) {
    const CoreTicks ticks = core_ticks(core).value_or(CoreTicks());
    for (const double value : ticks) totals.all += value / ticks_per_s;
    for (const std::size_t i : {0, 1, 2, 5, 6}) totals.busy += ticks[i] / ticks_per_s;  // neither idle nor stolen
  }
  totals.own = cpu_seconds_of(RUSAGE_SELF) + cpu_seconds_of(RUSAGE_CHILDREN);
  return totals.all > 0 ? std::optional(totals) : std::nullopt;
}

CoreContention::CoreContention(std::vector<int> cores) : cores_(std::move(cores)), before_(read()) {}

std::optional<double> CoreContention::share(double own_s) const {
  constexpr double min_ticks = 3;
  const Seconds now = read();
  const double all_s = now.all - before_.all, others_s = now.taken - before_.taken - own_s;
  if (all_s <= 0) return std::nullopt;
  return others_s * double(sysconf(_SC_CLK_TCK)) < min_ticks ? 0 : std::min(1.0, others_s / all_s);
}

CoreContention::Seconds CoreContention::read() const {
  constexpr std::size_t idle = 3, iowait = 4;
  const auto ticks_per_s = double(sysconf(_SC_CLK_TCK));
  Seconds totals;
  for (const int core : cores_) {
    const CoreTicks ticks = core_ticks(core).value_or(CoreTicks());
    for (std::size_t i = 0; i < ticks.size(); ++i) {
      totals.all += ticks[i] / ticks_per_s;
      if (i != idle && i != iowait) totals.taken += ticks[i] / ticks_per_s;
    }
  }
  // If all cores are used for measuring, this program starts processes and stores their results on these cores, too.
  totals.taken -= cpu_seconds_of(RUSAGE_SELF);
  return totals;
}

}  // namespace harness
