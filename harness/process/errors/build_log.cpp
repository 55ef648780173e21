#include "harness/process/errors/build_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/process/errors/build_errors.h"
#include "harness/support/secrets.h"

namespace harness {
namespace {

constexpr std::size_t log_beginning_bytes = 4 << 20;  // Nearly every log fits, and then it's kept whole.
constexpr std::size_t log_end_bytes = 256 << 10;
constexpr std::size_t longest_log_line = 64 << 10;
constexpr std::size_t room_for_secret = 4096;

std::string_view last_bytes(std::string_view text, std::size_t count) {
  return text.substr(text.size() - std::min(text.size(), count));
}

}  // namespace

BuildLog::BuildLog(const std::string& path) : file_(path, std::ios::app | std::ios::binary) {}

void BuildLog::add(std::string_view output) {
  const std::lock_guard lock(mutex_);
  if (const std::size_t line_end = output.find_last_of("\r\n"); line_end != output.npos) {
    keep(masked(unfinished_line_.append(output.substr(0, line_end + 1))));
    unfinished_line_.clear();
    output.remove_prefix(line_end + 1);
  }
  unfinished_line_ += output;
  if (unfinished_line_.size() <= longest_log_line) return;
  const std::string line = masked(unfinished_line_);
  unfinished_line_ = last_bytes(line, room_for_secret);
  keep(std::string_view(line).substr(0, line.size() - unfinished_line_.size()));
}

void BuildLog::keep(std::string_view output) {
  if (beginning_.size() < log_beginning_bytes) {
    beginning_ += output;
    file_ << output << std::flush;
    return;
  }
  end_ += output;
  if (end_.size() <= 2 * log_end_bytes) return;
  const std::size_t line_end = end_.rfind('\n', log_end_bytes);
  const bool ends_nearby = line_end != end_.npos && line_end > log_end_bytes / 2;
  const std::string skipped = end_.substr(0, ends_nearby ? line_end + 1 : log_end_bytes);
  if (first_skipped_error_.empty() && may_have_error(skipped)) first_skipped_error_ = first_error(skipped);
  skipped_bytes_ += skipped.size();
  end_.erase(0, skipped.size());
}

std::string BuildLog::last_line() const {
  constexpr std::size_t longest_shown = 200;
  const std::lock_guard lock(mutex_);
  std::string text =
      std::string(last_bytes(end_.empty() ? beginning_ : end_, room_for_secret)) + masked(unfinished_line_);
  std::ranges::replace(text, '\r', '\n');  // A progress bar redraws its line.
  return last_lines(text, 1).substr(0, longest_shown);
}

std::string BuildLog::finish() {
  const std::lock_guard lock(mutex_);
  keep(masked(unfinished_line_));
  if (skipped_bytes_ > 0) {
    end_.insert(0, fmt::format("\n[swarmperf left out {:.1f} MB here{}]\n{}\n", double(skipped_bytes_) / 1e6,
                               first_skipped_error_.empty() ? "" : ", except for this", first_skipped_error_));
  }
  file_ << end_ << std::flush;
  return std::move(beginning_ += end_);
}

}  // namespace harness
