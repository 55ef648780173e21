#include "harness/compare/shard_assignment.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <tuple>

#include "harness/support/error.h"

namespace harness {
namespace {

constexpr std::size_t max_shard_count = 1000;

}  // namespace

Shard parse_shard(const std::string& text) {
  const std::size_t slash = text.find('/');
  const auto number = [](const std::string& digits) {
    const bool is_number =
        !digits.empty() && digits.size() < 5 && digits.find_first_not_of("0123456789") == std::string::npos;
    return is_number ? std::size_t(std::stoul(digits)) : 0;
  };
  const Shard shard = {number(text.substr(0, slash)), slash == std::string::npos ? 0 : number(text.substr(slash + 1))};
  if (shard.number == 0 || shard.number > shard.of || shard.of > max_shard_count) {
    throw Error(Exit::usage,
                fmt::format("'{}': expected the number of a part and how many there are, such as 2/5", text));
  }
  return shard;
}

std::vector<Task> remove_other_shards(std::vector<Task>& tasks, const Shard& shard) {
  std::vector<std::size_t> order(tasks.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) {
    return std::tuple(tasks[i].base_arm->suite.name, tasks[i].base.name, tasks[i].base.impl,
                      tasks[i].base_arm->listing.lane);
  });
  std::vector<bool> is_ours(tasks.size());
  for (std::size_t i = shard.number - 1; i < order.size(); i += shard.of) is_ours[order[i]] = true;
  std::vector<Task> ours, others;
  for (std::size_t i = 0; i < tasks.size(); ++i) (is_ours[i] ? ours : others).push_back(tasks[i]);
  tasks = std::move(ours);
  return others;
}

}  // namespace harness
