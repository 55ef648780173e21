#include "harness/launches/layout_deck.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "harness/error.h"
#include "harness/refs/layouts.h"
#include "harness/suite/started_program.h"

namespace harness {
namespace {

std::string executable_of(const Arm& arm) {
  return (std::filesystem::path(arm.suite.folder) / program_path(arm.suite.command)).lexically_normal();
}

void link_first_lot(const Arm& arm) {
  link_layouts(executable_of(arm), int(std::min(layouts_in_lot, arm.suite.layouts.size())));
}

std::set<std::pair<std::string, std::size_t>> listed_names(const Listing& listing) {
  std::set<std::pair<std::string, std::size_t>> names;
  for (const Benchmark& b : listing.benchmarks) names.emplace(b.suite_name, b.times);
  return names;
}

// All copies are linked from the same files, so the first one speaks for the others.
std::string problem_of_first_copy(const Arm& arm) {
  link_first_lot(arm);
  SuiteSpec copy = arm.suite;
  copy.command[program_word(copy.command)] = copy.layouts[0];
  const std::string program = std::filesystem::path(copy.folder) / program_path(copy.command);
  const std::string checked = layouts_checked_file(executable_of(arm));
  if (!std::filesystem::exists(program) || std::filesystem::exists(checked)) return "";
  // The command may set LD_LIBRARY_PATH, so that the original lacks the library, too.
  if (const std::string library = missing_library(program);
      !library.empty() && missing_library(executable_of(arm)).empty())
    return "a copy that was linked again doesn't find " + library;
  if (listed_names(list_suite(copy, arm.lane_arguments)) != listed_names(arm.listing))
    return "a copy that was linked again lists other benchmarks";
  std::ofstream(checked).close();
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
      if (arm != nullptr && !arm->suite.layouts.empty()) link_first_lot(*arm);
    }
  }
}

const LayoutDeck::Order& LayoutDeck::linked(const Arm& arm, std::size_t count, Random& random) {
  const std::string executable = executable_of(arm);
  Order& order = orders_[{&arm, executable}];
  while (order.size() < std::min(count, arm.suite.layouts.size())) {
    const std::size_t before = order.size(), after = std::min(before + layouts_in_lot, arm.suite.layouts.size());
    link_layouts(executable, int(after));
    for (std::size_t i = before; i < after; ++i) order.push_back(i);
    std::shuffle(order.begin() + std::ptrdiff_t(before), order.end(), random);
  }
  return order;
}

std::size_t LayoutDeck::next(const Arm& arm, const Benchmark& benchmark, Random& random) {
  const std::size_t launch = had_[{&arm, benchmark.name}]++ % arm.suite.layouts.size();
  return linked(arm, launch + 1, random)[launch];
}

bool LayoutDeck::has_problem(const Arm* arm) {
  if (arm == nullptr || arm->suite.layouts.empty()) return false;
  const auto [known, is_new] = problems_.try_emplace({arm, executable_of(*arm)}, false);
  if (is_new) known->second = !layouts_problem(*arm).empty();
  return known->second;
}

Task LayoutDeck::dealt(const Task& task, Random& random) {
  Task next_one = task;
  if (has_problem(task.base_arm) || has_problem(task.head_arm)) {
    next_one.held_layouts.reset();
    return next_one;
  }
  std::array<std::size_t, 2> layouts = task.held_layouts.value_or(std::array<std::size_t, 2>{});
  bool has_any = false;
  for (const auto& [arm, benchmark, layout] :
       {std::tuple(task.base_arm, &task.base, &layouts[0]), std::tuple(task.head_arm, &task.head, &layouts[1])}) {
    if (arm == nullptr || arm->suite.layouts.empty()) continue;
    has_any = true;
    if (task.held_layouts) {
      linked(*arm, *layout + 1, random);
    } else {
      *layout = next(*arm, *benchmark, random);
    }
  }
  if (has_any) next_one.held_layouts = layouts;
  return next_one;
}

}  // namespace harness
