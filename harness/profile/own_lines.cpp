#include "harness/profile/own_lines.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/profile/own_code.h"
#include "harness/text/short_names.h"

namespace harness {
namespace {

// A stack that's too rare for a box of its own gives its time to its caller.
void merge_rare_chains(std::map<std::string, double>& chains) {
  constexpr double min_share = 0.002;  // two samples per second
  for (auto end = chains.end(); end != chains.begin();) {
    const auto chain = std::prev(end);
    const std::size_t last_call = chain->first.rfind(';');
    if (chain->second >= min_share || last_call == std::string::npos) {
      end = chain;
      continue;
    }
    chains[chain->first.substr(0, last_call)] += chain->second;
    chains.erase(chain);
  }
}

// A closure may have no name but "{closure#0}" or "operator()", so it gets that of the function around it.
std::string name_of_own_function(std::span<const SourceFrame> frames) {
  const auto named = std::ranges::find_if(frames, [&](const SourceFrame& frame) {
    return frame.file == frames[0].file && !frame.function.starts_with('{') && frame.function != "operator()";
  });
  return short_function_name((named == frames.end() ? frames[0] : *named).function);
}

}  // namespace

std::string OwnLines::location_of(const SourceFrame& frame, bool is_base) const {
  if (frame.file == unknown_source_file) return "";
  const std::string& file = is_base && changes_ ? changes_->new_path(frame.file) : frame.file;
  if (frame.line == 0 || !changes_) return file;
  std::optional<int> line = is_base ? changes_->new_number(file, frame.line) : frame.line;
  if (!line) line = changes_->replacement_of(file, frame.line).value_or(ChangedLines::Line()).number;
  return *line > 0 ? fmt::format("{}:{}", file, *line) : fmt::format("{}:{} (removed)", file, frame.line);
}

CodeShares OwnLines::shares(const StackProfile& profile, bool is_base) {
  CodeShares found;
  double total = 0;
  for (const StackSample& sample : profile.samples) total += sample.weight;
  bool has_own_code = false;
  for (const StackSample& sample : profile.samples) {
    if (!(sample.weight > 0)) continue;
    found.functions[sample.running_function] += sample.weight / total;
    const std::vector<SourceFrame> frames = stack_from_benchmark(sample.frames);
    found.chains[fmt::format("{}", fmt::join(flame_boxes(frames), ";"))] += sample.weight / total;
    const auto own = std::ranges::find_if(frames, [](const SourceFrame& frame) { return !frame.file.empty(); });
    std::string location, function = frames.back().function;
    if (own != frames.end()) {
      has_own_code = true;
      location = location_of(*own, is_base);
      function = name_of_own_function({own, frames.end()});
      if (own->line > 0 && changes_) function = functions_.try_emplace(location, function).first->second;
    }
    std::ranges::replace(function, ';', ',');
    found.lines[fmt::format("{};{}", location, function)] += sample.weight / total;
  }
  merge_rare_chains(found.chains);
  if (!has_own_code) found.lines.clear();
  return found;
}

}  // namespace harness
