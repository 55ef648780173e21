// The functions of printable_text.h put a backslash into text that a CI job would obey. That protects a log, but would
// change the names in a page or another file.
#pragma once

#include <utility>

namespace harness {

// While an object exists, this thread's text is meant for a file, and gets no such backslashes.
class FileTextScope {
 public:
  FileTextScope() = default;
  FileTextScope(const FileTextScope&) = delete;
  FileTextScope& operator=(const FileTextScope&) = delete;
  ~FileTextScope() { is_active_ = was_active_; }

  static bool is_active() { return is_active_; }

 private:
  static inline thread_local bool is_active_ = false;
  const bool was_active_ = std::exchange(is_active_, true);
};

}  // namespace harness
