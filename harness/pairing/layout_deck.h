// Chooses the code layout of each launch. A benchmark gets each layout once before any repeats, and each alignment
// equally often. Both versions get the layout with the same number, so that their common code is placed the same way.
// A layout is linked when it's first needed.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/pairing/launcher.h"

namespace harness {

// Links the layouts of the first pairs. That takes seconds, which would otherwise make those pairs seem slow.
void link_first_layouts(std::span<const Task> tasks);

// Links the arm's first layouts, and returns why they can't replace the program as it was built: they don't link, lack
// a library, or list other benchmarks. Returns "" if they can, or if the arm has none.
std::string layouts_problem(const Arm& arm);

class LayoutDeck {
 public:
  // Returns the task with the layouts for its next launch. If the task already holds layouts, they're linked and kept.
  // The task gets no layouts if an arm's layouts have a problem.
  Task dealt(const Task& task, Random& random);
  // Returns the first task with the layouts for one launch of the whole group.
  Task dealt_together(std::span<const Task* const> tasks);
  // Like dealt_together(), but once for each part of a pair (alignment_parts.h), in the order of their alignments.
  std::vector<Task> dealt_in_parts(std::span<const Task* const> tasks);

 private:
  std::vector<Task> deal(std::span<const Task* const> tasks, std::size_t parts);
  std::size_t least_used(std::span<const Task* const> tasks, std::size_t layouts, std::size_t parts);
  bool has_problem(const Arm* arm);
  void link(const Arm& arm, std::size_t layout);

  // The key includes the arm, because both arms may start the same executable. It includes the executable, because a
  // new arm may reuse an old one's address.
  std::map<std::pair<const Arm*, std::string>, std::size_t> linked_;
  std::map<std::pair<const Arm*, std::string>, bool> problems_;
  // Counts how often a benchmark has used each layout. Plain runs, and pairs of several parts, are counted separately.
  std::map<std::tuple<const Arm*, std::string, bool, std::size_t>, std::vector<std::size_t>> uses_;
};

}  // namespace harness
