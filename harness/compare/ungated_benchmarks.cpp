#include "harness/compare/ungated_benchmarks.h"

#include <set>
#include <string>

#include "harness/model/notice.h"

namespace harness {
namespace {

constexpr Notice<std::size_t> one_is_ungated{"N055", "{} benchmark isn't gated (gate.tags)", {"benchmarks"}};
constexpr Notice<std::size_t> some_are_ungated{"N055", "{} benchmarks aren't gated (gate.tags)", {"benchmarks"}};

}  // namespace

std::optional<Finding> find_ungated_benchmarks(const ListedVersions& listed, const Request& request) {
  if (request.kind != SessionKind::gate || !request.tags.empty()) return std::nullopt;
  Selection without_tags = listed.selection;
  without_tags.tags.clear();
  std::set<std::string> ungated;
  for (const auto& arm : listed.head_arms) {
    for (const Benchmark& benchmark : arm->listing.benchmarks) {
      if (selected(*arm, benchmark, without_tags) && !selected(*arm, benchmark, listed.selection))
        ungated.insert(benchmark.name);
    }
  }
  // A benchmark that only the old version tags is compared, too.
  for (const Task& task : listed.matched.tasks) ungated.erase(task.head.name);
  if (ungated.empty()) return std::nullopt;
  return (ungated.size() == 1 ? one_is_ungated : some_are_ungated)("", ungated.size());
}

}  // namespace harness
