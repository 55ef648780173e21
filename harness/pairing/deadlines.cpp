// Converts between seconds and deadlines, by a launcher's clock (launcher.h).
#include <algorithm>
#include <chrono>

#include "harness/pairing/launcher.h"

namespace harness {

Deadline after(const Launcher& launcher, double seconds) {
  // Infinite or very long limits would overflow the clock.
  constexpr double longest_s = 1e9;
  const std::chrono::duration<double> length(std::min(seconds, longest_s));
  return launcher.now() + std::chrono::duration_cast<Deadline::duration>(length);
}

double seconds_until(const Launcher& launcher, Deadline deadline) {
  return std::chrono::duration<double>(deadline - launcher.now()).count();
}

double seconds_since(const Launcher& launcher, Deadline start) {
  return std::chrono::duration<double>(launcher.now() - start).count();
}

}  // namespace harness
