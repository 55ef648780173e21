// Collects what a build prints, with its secrets masked. Of a long log, only the parts that explain a failure are kept:
// the beginning, the first error after it, and the end.
#pragma once

#include <fstream>
#include <mutex>
#include <string>
#include <string_view>

namespace harness {

class BuildLog {
 public:
  // Appends what it keeps to the file `path`, unless that's "".
  explicit BuildLog(const std::string& path);

  void add(std::string_view output);
  // Another thread may call this. The line may be unfinished, such as a question that waits for its answer.
  std::string last_line() const;
  // Completes the file, and returns all that was kept.
  std::string finish();

 private:
  void keep(std::string_view output);

  mutable std::mutex mutex_;
  std::ofstream file_;
  std::string beginning_, first_skipped_error_, end_;
  std::string unfinished_line_;  // It may end within a secret, so it can't be masked yet.
  std::size_t skipped_bytes_ = 0;
};

}  // namespace harness
