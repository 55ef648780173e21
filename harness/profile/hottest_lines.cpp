#include "harness/profile/hottest_lines.h"

#include <algorithm>

namespace harness {

void HottestLines::add(const Watched& watched, const Launch& launch, FunctionNames& names, ProjectSources& sources) {
  for (const Hit& hit : watched.hits) {
    const Mapping* const mapping = hit.in_kernel ? nullptr : mapping_of(hit, watched);
    if (mapping == nullptr || !mapping->file.starts_with('/') || !is_timed(hit, launch.batches)) continue;
    const std::vector<SourceFrame>& frames = files_.try_emplace(mapping->file, mapping->file)
                                                 .first->second.at(hit.address - mapping->start + mapping->offset);
    const auto outermost = std::find_if(frames.rbegin(), frames.rend(),
                                        [&](const SourceFrame& frame) { return !sources.path_of(frame.file).empty(); });
    if (outermost == frames.rend()) continue;
    // A line of an inlined helper from another file would say little about this function.
    const SourceFrame& frame = *std::ranges::find(frames, outermost->file, &SourceFrame::file);
    if (frame.line > 0)
      ++samples_[names.of(hit, watched)][sources.path_of(frame.file) + ":" + std::to_string(frame.line)];
  }
}

std::map<std::string, std::string> HottestLines::by_function() const {
  std::map<std::string, std::string> hottest;
  for (const auto& [function, lines] : samples_)
    hottest[function] = std::ranges::max_element(lines, {}, [](const auto& line) { return line.second; })->first;
  return hottest;
}

}  // namespace harness
