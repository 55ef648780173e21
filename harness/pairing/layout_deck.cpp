#include "harness/pairing/layout_deck.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "harness/layouts/layouts.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/error.h"

namespace harness {
namespace {

std::string executable_of(const Arm& arm) {
  return (std::filesystem::path(arm.suite.folder) / program_path(arm.suite.command)).lexically_normal();
}

void link_first_batch(const Arm& arm) {
  link_layouts(executable_of(arm), int(std::min(layouts_in_lot, arm.suite.layouts.size())));
}

std::set<std::pair<std::string, std::size_t>> listed_names(const Listing& listing) {
  std::set<std::pair<std::string, std::size_t>> names;
  for (const Benchmark& b : listing.benchmarks) names.emplace(b.suite_name, b.times);
  return names;
}

// All copies are linked from the same files, so checking the first one is enough.
std::string problem_of_first_copy(const Arm& arm) {
  link_first_batch(arm);
  SuiteSpec copy = arm.suite;
  copy.command[program_index(copy.command)] = copy.layouts[0];
  const std::string program = std::filesystem::path(copy.folder) / program_path(copy.command);
  const std::string checked_marker = layouts_checked_file(executable_of(arm));
  if (!std::filesystem::exists(program) || std::filesystem::exists(checked_marker)) return "";
  // The command may set LD_LIBRARY_PATH, in which case the original also appears to lack the library.
  if (const std::string library = missing_library(program);
      !library.empty() && missing_library(executable_of(arm)).empty())
    return "a copy that was linked again doesn't find " + library;
  if (listed_names(list_suite(copy, arm.lane_arguments)) != listed_names(arm.listing))
    return "a copy that was linked again lists other benchmarks";
  std::ofstream(checked_marker).close();
  return "";
}

}  // namespace

std::string layouts_problem(const Arm& arm) {
  if (arm.suite.layouts.empty()) return "";
  try {
    return problem_of_first_copy(arm);
  } catch (const Error& error) {
    if (error.exit == Exit::benchmark) return "a copy that was linked again doesn't list its benchmarks";
    if (error.exit == Exit::build) return error.what();
    throw;
  }
}

void link_first_layouts(std::span<const Task> tasks) {
  for (const Task& task : tasks) {
    for (const Arm* arm : {task.base_arm, task.head_arm}) {
      if (arm != nullptr && !arm->suite.layouts.empty()) link_first_batch(*arm);
    }
  }
}

void LayoutDeck::link(const Arm& arm, std::size_t layout) {
  const std::string executable = executable_of(arm);
  std::size_t& linked = linked_[{&arm, executable}];
  if (layout < linked) return;
  const std::size_t count = std::min((layout / layouts_in_lot + 1) * layouts_in_lot, arm.suite.layouts.size());
  link_layouts(executable, int(count));
  linked = count;
}

// Returns the first of `parts` consecutive layouts, and counts them as used. Prefers the alignment that these
// benchmarks have used least often, and then the least used layout.
std::size_t LayoutDeck::least_used(std::span<const Task* const> tasks, std::size_t layouts, std::size_t parts) {
  std::vector<std::vector<std::size_t>*> all_uses;
  std::vector<std::size_t> layout_uses(layouts), alignment_uses(alignment_count);
  for (const Task* task : tasks) {
    std::vector<std::size_t>& uses = uses_[{task->base_arm, task->base.name, task->is_long, parts}];
    uses.resize(layouts);
    all_uses.push_back(&uses);
    for (std::size_t i = 0; i < layouts; ++i) {
      layout_uses[i] += uses[i];
      alignment_uses[i % alignment_count] += uses[i];
    }
  }
  // Long pairs begin at the last alignment, so that one long pair and seven short ones have equal shares of each.
  const auto cost = [&](std::size_t i) {
    const std::size_t alignment = i % alignment_count, order = tasks[0]->is_long ? alignment_count - alignment : 0;
    return std::tuple(alignment_uses[alignment], order, layout_uses[i]);
  };
  std::size_t best = 0;
  for (std::size_t i = parts; i + parts <= layouts; i += parts) {
    if (cost(i) < cost(best)) best = i;
  }
  for (std::vector<std::size_t>* uses : all_uses) ++(*uses)[best];
  return best;
}

bool LayoutDeck::has_problem(const Arm* arm) {
  if (arm == nullptr || arm->suite.layouts.empty()) return false;
  const auto [entry, is_new] = problems_.try_emplace({arm, executable_of(*arm)}, false);
  if (is_new) entry->second = !layouts_problem(*arm).empty();
  return entry->second;
}

std::vector<Task> LayoutDeck::deal(std::span<const Task* const> tasks, std::size_t parts) {
  const Task& first = *tasks[0];
  std::vector<Task> dealt_parts(parts, first);
  if (has_problem(first.base_arm) || has_problem(first.head_arm)) {
    for (Task& part : dealt_parts) part.held_layouts.reset();
    return dealt_parts;
  }
  const std::array<const Arm*, 2> arms = {first.base_arm, first.head_arm};
  const auto count_of = [](const Arm* arm) { return arm == nullptr ? 0 : arm->suite.layouts.size(); };
  const std::size_t layouts = std::max(count_of(arms[0]), count_of(arms[1]));
  if (layouts == 0) return dealt_parts;
  std::size_t next = first.held_layouts ? 0 : least_used(tasks, layouts, parts);
  for (Task& part : dealt_parts) {
    std::array<std::size_t, 2> chosen = first.held_layouts.value_or(std::array{next, next});
    for (std::size_t side = 0; side < arms.size(); ++side) {
      if (count_of(arms[side]) == 0) continue;
      chosen[side] %= count_of(arms[side]);
      link(*arms[side], chosen[side]);
    }
    part.held_layouts = chosen;
    ++next;
  }
  return dealt_parts;
}

Task LayoutDeck::dealt(const Task& task, Random&) { return dealt_together(std::array{&task}); }

Task LayoutDeck::dealt_together(std::span<const Task* const> tasks) { return std::move(deal(tasks, 1)[0]); }

std::vector<Task> LayoutDeck::dealt_in_parts(std::span<const Task* const> tasks) {
  return deal(tasks, std::size_t(tasks[0]->parts));
}

}  // namespace harness
