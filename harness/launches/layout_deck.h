// Which code layout each launch has. Each launch of a benchmark gets one that it did not have yet, as long as there are
// any, so that a few pairs show as much of what layout does as they can. A layout is linked when it is first needed.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/launches/launcher.h"

namespace harness {

// Links the layouts of the first pairs. That takes seconds, which would make these pairs seem slow.
void link_first_layouts(std::span<const Task> tasks);

// Links the arm's first layouts, and returns why they can't stand in for the program as it was built: they don't link,
// lack a library, or list other benchmarks. Returns "" if they can, or if the arm has none.
std::string layouts_problem(const Arm& arm);

class LayoutDeck {
 public:
  // The task with the layouts of its next launch. Those that it holds already are linked, and stay. It gets none if
  // those of an arm have a problem.
  Task dealt(const Task& task, Random& random);

 private:
  using Order = std::vector<std::size_t>;  // of the layouts that are linked: each new lot is shuffled
  bool has_problem(const Arm* arm);
  std::size_t next(const Arm& arm, const Benchmark& benchmark, Random& random);
  // Has so many layouts linked, or all that there are.
  const Order& linked(const Arm& arm, std::size_t count, Random& random);

  // Of each arm, for both may start the same executable; and of its executable, for an address is used again.
  std::map<std::pair<const Arm*, std::string>, Order> orders_;
  std::map<std::pair<const Arm*, std::string>, bool> problems_;
  std::map<std::pair<const Arm*, std::string>, std::size_t> had_;  // launches of each benchmark
};

}  // namespace harness
