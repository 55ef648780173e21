#include "harness/profile/self_time.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace harness {

namespace {

// Converts the address of a hit to an offset in the file that's mapped there.
std::uint64_t offset_of(const Hit& hit, const Mapping& in) { return hit.address - in.start + in.offset; }

const Mapping* file_of(const Hit& hit, const Watched& watched) {
  const Mapping* const found = hit.in_kernel ? nullptr : mapping_of(hit, watched);
  return found != nullptr && found->file.starts_with('/') && !found->file.starts_with("//") ? found : nullptr;
}

std::string name_of(const std::string& symbol) { return symbol.empty() ? "" : function_name(symbol); }

// Reads the symbols of each file once.
template <class Known, class Read>
std::string name_in(Known& known, const Hit& hit, const Watched& watched, Read&& read) {
  const Mapping* const file = file_of(hit, watched);
  if (file == nullptr) return "";
  auto& symbols = known[file->file];
  if (!symbols) symbols = std::make_unique<const Symbols>(read(file->file));
  return name_of(symbols->at(offset_of(hit, *file)));
}

}  // namespace

const Mapping* mapping_of(const Hit& hit, const Watched& watched) {
  const auto& all = watched.mappings;
  const auto found = std::find_if(all.rbegin(), all.rend(), [&](const Mapping& m) {
    return hit.address >= m.start && hit.address < m.end && hit.process == m.process;
  });
  return found == all.rend() ? nullptr : &*found;
}

std::string FunctionNames::of(const Hit& hit, const Watched& watched) {
  if (!hit.function.empty()) return hit.function;
  if (hit.in_kernel) return "[kernel]";
  const Mapping* found = mapping_of(hit, watched);
  if (found == nullptr || found->file.starts_with("//anon")) {
    const auto map = watched.made.find(hit.process);
    const PerfMap::Function* const made = map == watched.made.end() ? nullptr : map->second.at(hit.address);
    return made == nullptr ? "[made while running]" : made->name;
  }
  if (!found->file.starts_with('/')) return found->file;
  const std::string name = in_file(hit, watched);
  return name.empty() ? "[" + std::filesystem::path(found->file).filename().string() + "]" : name;
}

std::string FunctionNames::in_file(const Hit& hit, const Watched& watched) {
  return name_in(files_, hit, watched, [](const std::string& file) { return Symbols(file); });
}

std::string FunctionNames::in_debug_package(const Hit& hit, const Watched& watched) {
  return name_in(packages_, hit, watched, Symbols::of_debug_package);
}

std::string FunctionNames::called_before(const Hit& returned, const Watched& watched) {
  const Mapping* const file = file_of(returned, watched);
  if (file == nullptr) return "";
  auto& calls = callers_[file->file];
  if (!calls) calls = std::make_unique<const CallTargets>(file->file);
  return name_of(calls->before(offset_of(returned, *file)));
}

const Sample& time_sample(const Launch& launch) {
  // samples_of() puts the declared clock first.
  return *std::find_if(launch.samples.begin(), launch.samples.end(),
                       [](const Sample& s) { return s.series.metric == "time"; });
}

bool is_timed(const Hit& hit, const std::vector<Launch::Batch>& batches) {
  return batches.empty() || std::any_of(batches.begin(), batches.end(), [&](const Launch::Batch& b) {
           return hit.at_s >= b.start_s && hit.at_s <= b.end_s;
         });
}

std::string why_no_hits(const Watched& watched, const Launch& launch) {
  constexpr double enough_ms = 20;  // also if a shell and the program's start took some of it
  if (!watched.hits.empty())
    return "while it was measured, it only waited for something, and a profile shows only what computes";
  if (watched.lost > 0)
    return "the machine was too busy to store the samples; run profile again when other programs have ended";
  const double used_ms = 1e-6 * double(launch.user_ns + launch.system_ns);
  if (used_ms < enough_ms)
    return "it ended before it had used a millisecond of processor time, after which the first sample is taken; give "
           "it more to do";
  return fmt::format(
      "it used {:.0f} ms of processor time, but the kernel took none; see whether 'perf record -e cpu-clock' does",
      used_ms);
}

}  // namespace harness
