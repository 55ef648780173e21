#include "harness/profile/native_stack_sampler.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "harness/process/protocol/runtime_traits.h"
#include "harness/profile/call_stacks.h"

namespace harness {
namespace {

// Returns the hits that occurred during the measurement, oldest first. If the suite doesn't report when it measured,
// this takes the last hits that add up to the measured time, which excludes the program's start-up and the benchmark's
// setup.
std::vector<const Hit*> timed_hits(const Watched& watched, const Launch& launch, double timed_s, bool is_all_timed) {
  std::vector<const Hit*> hits;
  for (const Hit& hit : watched.hits) {
    if (is_timed(hit, launch.batches)) hits.push_back(&hit);
  }
  std::ranges::sort(hits, {}, [](const Hit* hit) { return hit->at_s; });
  const auto max_hits = std::size_t(timed_s / sample_period_s) + 1;
  if (!is_all_timed && launch.batches.empty() && hits.size() > max_hits)
    hits.erase(hits.begin(), hits.end() - std::ptrdiff_t(max_hits));
  return hits;
}

bool is_mapped_file(const Mapping* mapping) {
  return mapping != nullptr && mapping->file.starts_with('/') && !mapping->file.starts_with("//");
}

bool is_system_library(const Mapping& mapping) {
  return mapping.file.starts_with("/usr/lib") || mapping.file.starts_with("/lib");
}

template <class Key>
Key most_frequent_key(const std::map<Key, std::size_t>& counts) {
  const auto largest = std::ranges::max_element(counts, {}, [](const auto& entry) { return entry.second; });
  return largest == counts.end() ? Key() : largest->first;
}

// Code without debug information has its symbol and no file. With `uses_symbols`, no debug information is read, and
// functions that don't seem to be a library's have an unknown file.
StackSample sample_of_stack(const StackCopy& copy, const Watched& watched, FunctionNames& names,
                            SourceFramesByFile& files, bool uses_symbols) {
  const Hit& hit = watched.hits[copy.hit];
  StackSample sample{.weight = copy.periods, .running_function = names.of(hit, watched)};
  std::vector<SourceFrame>& frames = sample.frames;
  const auto is_in_file = [&](const Hit& place) { return is_mapped_file(mapping_of(place, watched)); };
  if (hit.in_kernel || !is_in_file(hit)) frames.push_back({sample.running_function});
  for (const std::uint64_t& address : copy.calls) {
    const Hit call = {.address = address, .process = hit.process};
    if (!is_in_file(call)) continue;
    const Mapping& mapping = *mapping_of(call, watched);
    if (!uses_symbols) {
      SourceFrames& file = files.try_emplace(mapping.file, mapping.file).first->second;
      const std::vector<SourceFrame>& inlined = file.at(address - mapping.start + mapping.offset);
      if (frames.empty() && !inlined.empty()) sample.running_frames = inlined.size();
      frames.insert(frames.end(), inlined.begin(), inlined.end());
      if (!inlined.empty()) continue;
    }
    // The innermost function of a stripped library has the name by which it was called.
    const std::string name = frames.empty() ? sample.running_function : names.of(call, watched);
    const bool is_unnamed = name.starts_with('[');
    const bool is_own = uses_symbols && !is_unnamed && !is_system_library(mapping) && !has_library_name(name);
    if (!is_unnamed || frames.empty() || name.starts_with("[libbenchmark"))
      frames.push_back({name, is_own ? unknown_source_file : ""});
  }
  return sample;
}

}  // namespace

double blocked_s(std::vector<ThreadSwitch> switches, double from_s, double until_s) {
  std::ranges::stable_sort(switches, {}, &ThreadSwitch::at_s);
  std::set<int> runnable;
  double blocked = 0;
  for (std::size_t i = 0; i + 1 < switches.size(); ++i) {
    if (switches[i].is_runnable) {
      runnable.insert(switches[i].thread);
    } else {
      runnable.erase(switches[i].thread);
    }
    const double overlap_s = std::min(switches[i + 1].at_s, until_s) - std::max(switches[i].at_s, from_s);
    if (runnable.empty() && overlap_s > 0) blocked += overlap_s;
  }
  return blocked;
}

// `go test` deletes its program afterwards, but its symbols and lines are still needed then.
Command NativeStackSampler::instead_of(const Command& command) {
  Command keeping = command;
  keep_program(kind_, keeping, folder_.path);
  return sampler_.instead_of(keeping);
}

StackProfile NativeStackSampler::take(const Launch& launch, double timed_s) {
  Watched watched = sampler_.take();
  const bool is_all_timed = is_whole_program(kind_);
  const std::vector<const Hit*> hits = timed_hits(watched, launch, timed_s, is_all_timed);
  if (hits.empty()) return {.why_empty = why_no_hits(watched, launch)};
  const std::set<const Hit*> timed(hits.begin(), hits.end());
  std::erase_if(watched.stacks, [&](const StackCopy& copy) { return !timed.contains(&watched.hits[copy.hit]); });
  FunctionNames names;
  unwind_stacks(watched, names);

  StackProfile profile{.lost = watched.lost, .runtime = runtime_of(watched)};
  std::map<std::string, std::size_t> by_file;
  std::map<int, std::size_t> by_process;
  for (const StackCopy& copy : watched.stacks) {
    const int process = watched.hits[copy.hit].process;
    ++by_process[process];
    profile.samples.push_back(sample_of_stack(copy, watched, names, files_, uses_symbols_));
    std::set<std::string> on_stack;
    for (const std::uint64_t address : copy.calls) {
      const Mapping* const mapping = mapping_of({.address = address, .process = process}, watched);
      // The C library is on every stack, because it calls main.
      if (is_mapped_file(mapping) && !is_system_library(*mapping) && on_stack.insert(mapping->file).second)
        ++by_file[mapping->file];
    }
  }
  profile.program = most_frequent_key(by_file);

  const double cpu_s = double(hits.size()) * sample_period_s;
  const double from_s = is_all_timed ? 0 : hits.front()->at_s;
  const double until_s = is_all_timed ? std::numeric_limits<double>::infinity() : hits.back()->at_s;
  if (launch.failure.empty() && time_sample(launch).series.clock == wall_clock)
    profile.seen_share = cpu_s / (cpu_s + blocked_s(std::move(watched.switches), from_s, until_s));
  const auto main_process_hits = std::ranges::count(watched.hits, most_frequent_key(by_process), &Hit::process);
  profile.has_untimed_work =
      launch.batches.empty() && double(main_process_hits) > most_sampled_per_timed * double(hits.size());
  return profile;
}

}  // namespace harness
