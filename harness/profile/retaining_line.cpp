#include "harness/profile/retaining_line.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "harness/profile/compared_sources.h"
#include "harness/profile/source_frames.h"

namespace harness {
namespace {

struct LineRetention {
  std::string place;
  double bytes = 0;  // for each operation
};
// A line is known by its file and its text, because its number may differ between the versions.
using RetentionByLine = std::map<std::string, LineRetention>;

RetentionByLine retention_by_line(const Retention& retention, const Version& version) {
  ProjectSources sources = project_sources_of(version);
  std::map<std::string, SourceFrames> debug_files;
  RetentionByLine lines;
  for (RetainingStack stack : retention.stacks) {
    for (const CodePlace& caller : stack.callers) {
      for (const SourceFrame& frame : debug_files.try_emplace(caller.file, caller.file).first->second.at(caller.offset))
        stack.lines.emplace_back(frame.file, frame.line);
    }
    std::string key, place;
    for (const auto& [file, number] : stack.lines) {
      const std::string& path = sources.path_of(file);
      if (path.empty() || number < 1) continue;
      const std::vector<std::string>& texts = sources.lines_of(path);
      place = fmt::format("{}:{}", path, number);
      key = number <= std::ssize(texts) ? path + '\n' + texts[std::size_t(number - 1)] : place;
      break;
    }
    lines[key].place = place;
    lines[key].bytes += stack.bytes / retention.operations;
  }
  return lines;
}

}  // namespace

RetainingLine find_retaining_line(const Retention& base, const Retention& head, const VersionPair& sides) {
  constexpr double min_share = 0.3;
  RetentionByLine lines = retention_by_line(head, sides.head);
  for (const auto& [key, line] : retention_by_line(base, sides.base)) lines[key].bytes -= line.bytes;
  LineRetention largest;
  double total = 0;
  for (const auto& [key, line] : lines) {
    total += std::max(0.0, line.bytes);
    if (line.bytes > largest.bytes) largest = line;
  }
  return {largest.bytes >= min_share * total ? largest.place : "", head.requested_fraction};
}

}  // namespace harness
