// Reads what Linux reports about the processor: its model, its kinds of cores, and which hardware threads share a core.
#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

namespace harness {

struct ProcessorModel {
  std::string name;      // for display
  std::string identity;  // part of the machine's class, so changing its wording would break all histories
};

class Processor {
 public:
  // `root` is the folder that contains proc and sys. It has to end with a slash.
  explicit Processor(std::string root = "/") : root_(std::move(root)) {}

  ProcessorModel model(int core) const;
  bool is_virtual() const;

  // Returns "performance" or "efficiency", or "" if all cores of the machine are alike.
  std::string kind_of(int core) const;
  // Filters `cores` down to the fastest kind among them.
  std::vector<int> fastest_of(std::vector<int> cores) const;

  // Keeps the first hardware thread of each physical core.
  std::vector<int> one_thread_each(const std::vector<int>& cores) const;
  // Returns the other hardware threads of these cores.
  std::vector<int> siblings_of(std::span<const int> cores) const;

 private:
  std::string line_of(const std::string& path) const;
  std::string cpuinfo_field(const std::string& key, int core = 0) const;
  std::vector<int> threads_of(int core) const;
  double relative_speed(int core) const;

  std::string root_;
};

// Returns `cores` without the `busy` ones. Their `siblings` are left out, too, unless nothing else remains.
std::vector<int> cores_away_from(std::span<const int> busy, std::span<const int> siblings, std::vector<int> cores);

}  // namespace harness
