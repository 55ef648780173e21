// Lets a build report to this process's progress display, no matter where in the engine the build is started.
#pragma once

#include <functional>
#include <string>

namespace harness {

// The callback receives the last output line of a running build several times a second, on another thread, while the
// build's caller waits. The callback is empty unless progress is being shown.
inline std::function<void(const std::string&)>& build_display() {
  static std::function<void(const std::string&)> display;
  return display;
}

}  // namespace harness
