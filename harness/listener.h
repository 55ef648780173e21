// Receives the progress of a measurement. This base class ignores it.
#pragma once

#include <string>

namespace harness {

class Listener {
 public:
  virtual ~Listener() = default;
  // Called with a line for the log, such as the start of a step.
  virtual void say(const std::string&) {}
  // Called with a warning that a result is unsure, partial or incomparable. Show it even if the user has turned
  // progress messages off.
  virtual void remark(const std::string& line) { say(line); }
  // Called while a step runs. The fraction `share` of it is done, and it will take about `left_s` more seconds, or
  // infinity if that's unknown. `now` names the current work.
  virtual void show([[maybe_unused]] double share, [[maybe_unused]] double left_s,
                    [[maybe_unused]] const std::string& now) {}
};

}  // namespace harness
