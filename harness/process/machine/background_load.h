// Measures how much other programs use the cores that we measure on. Their work adds noise, which a wider tolerance
// doesn't remedy.
#pragma once

#include <optional>
#include <vector>

namespace harness {

class BackgroundLoad {
 public:
  BackgroundLoad();  // starts measuring
  // Returns the fraction of the allowed cores' time since construction that was used by neither this program nor its
  // reaped children. Returns nothing if the kernel has no counters.
  std::optional<double> share() const;

 private:
  struct Seconds {
    double busy = 0, own = 0, all = 0;
  };
  static std::optional<Seconds> read();
  std::optional<Seconds> before_;
};

// Measures the background load on the cores of a single process. Other processes of this program may be running on
// other cores at the same time.
class CoreContention {
 public:
  explicit CoreContention(std::vector<int> cores);  // starts measuring the cores that the process may use
  // Returns the fraction of these cores' time that other programs and the host took from a process that used `own_s`
  // itself. The harness doesn't count as another program. The kernel counts in ticks, so less than three ticks counts
  // as 0.
  std::optional<double> share(double own_s) const;

 private:
  struct Seconds {
    double taken = 0, all = 0;
  };
  Seconds read() const;
  std::vector<int> cores_;
  Seconds before_;
};

}  // namespace harness
