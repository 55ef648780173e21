#include "harness/launches/layout_deck.h"

#include <algorithm>
#include <filesystem>

#include "harness/refs/layouts.h"
#include "harness/suite/started_program.h"

namespace harness {
namespace {

std::string executable_of(const Arm& arm) {
  return (std::filesystem::path(arm.suite.folder) / program_path(arm.suite.command)).lexically_normal();
}

}  // namespace

void link_first_layouts(std::span<const Task> tasks) {
  for (const Task& task : tasks) {
    for (const Arm* arm : {task.base_arm, task.head_arm}) {
      if (arm != nullptr && !arm->suite.layouts.empty())
        link_layouts(executable_of(*arm), int(std::min(layouts_in_lot, arm->suite.layouts.size())));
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

Task LayoutDeck::dealt(const Task& task, Random& random) {
  Task next_one = task;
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
