// Reports the steps of a command, such as the profile of a slowdown. Most steps are over in a moment, so they only
// describe what's running, and don't get a line in the log.
#pragma once

#include <string>

#include "harness/model/listener.h"

namespace harness {

class StepListener : public Listener {
 public:
  virtual void begin_step(const std::string& description) = 0;
};

// Other listeners, such as those of programs that use the engine, ignore steps.
inline void announce_step(Listener& listener, const std::string& description) {
  if (auto* const steps = dynamic_cast<StepListener*>(&listener)) steps->begin_step(description);
}

}  // namespace harness
