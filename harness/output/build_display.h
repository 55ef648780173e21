// Connects running builds with the progress display of this process, however deep in the engine they're started.
#pragma once

#include <functional>
#include <string>

namespace harness {

// This function gets the last line of a running build several times a second, from another thread, while the build's
// caller waits. It's empty unless somebody shows progress.
inline std::function<void(const std::string&)>& build_display() {
  static std::function<void(const std::string&)> display;
  return display;
}

}  // namespace harness
