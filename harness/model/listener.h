// Receives the progress of a measurement. This base class ignores every call.
#pragma once

#include <string>

namespace harness {

class Listener {
 public:
  virtual ~Listener() = default;
  // Called with a line for the log, such as the start of a step.
  virtual void say(const std::string&) {}
  // Called with a warning that a result is uncertain, partial or incomparable. Show it even if the user has turned
  // progress messages off.
  virtual void remark(const std::string& line) { say(line); }
  // Called while a step runs. `share` is the fraction that's done, `left_s` the estimated number of seconds left
  // (infinity if unknown), and `now` describes the current work.
  virtual void show([[maybe_unused]] double share, [[maybe_unused]] double left_s,
                    [[maybe_unused]] const std::string& now) {}
};

}  // namespace harness
