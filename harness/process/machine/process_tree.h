// Reads from /proc the resource usage of a running process and all its descendants. It needs no privileges, unlike
// control groups and performance counters.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

namespace harness {

struct TreeUsage {
  // The CPU time of all threads and processes, including those that have exited.
  std::int64_t cpu_ns = 0;
  // The part of `cpu_ns` from processes that their parents have waited for. The kernel reports it in steps of 10 ms.
  std::int64_t reaped_ns = 0;
  bool is_busy = false;  // a thread is running or waiting for a core
  // A process ignores SIGCHLD, so the kernel drops the CPU time of its children when they exit.
  bool ignores_children = false;
};

// Whether the kernel lists the children of a process (CONFIG_PROC_CHILDREN). The other functions need that.
bool can_list_children();

TreeUsage usage_of_tree(int root);

struct RunningThread {
  int id = 0, core = 0;
};
// Returns nothing if all of the tree's threads sleep, or if several of them run or wait for a core.
std::optional<RunningThread> only_running_thread(int root);

// Returns the sum of the living processes' peak resident memory. Pages that they share count for each of them.
std::int64_t peak_memory_of_tree(int root);

// Returns the inodes of the tree's sockets, or nothing if a process hides them, as one with file capabilities does.
std::optional<std::set<std::uint64_t>> sockets_of_tree(int root);

}  // namespace harness
