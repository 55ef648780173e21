// Finds changed files that a benchmark could read, but doesn't: data of other tests, modules that it never imports, and
// Python files of which it runs no changed function.
#pragma once

#include <array>
#include <set>
#include <string>
#include <vector>

#include "harness/sides/tools.h"

namespace harness {

// Whether a trial can show what the benchmark reads. A whole program may have a server read files for it. Suites with a
// declaration may run in a browser, or count their launches.
bool can_watch(const Task& task);

struct Reader {
  const Task* task;
  std::set<std::string> files;  // that differ between the builds, by path from their folders
};

struct Unread {
  std::set<std::string> files = {};       // of those that differ
  std::vector<std::string> changed = {};  // changed functions of Python that the benchmark runs
};

// Runs each benchmark once in both versions, whose builds are in these `folders`. No run begins after `end`. If a
// benchmark wasn't run or failed, it may read all files.
std::vector<Unread> unread_files(const std::vector<Reader>& readers, const std::array<std::string, 2>& folders,
                                 Tools& tools, Deadline end, std::size_t most_cores);

}  // namespace harness
