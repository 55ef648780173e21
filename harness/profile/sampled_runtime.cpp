#include "harness/profile/sampled_runtime.h"

#include <algorithm>
#include <filesystem>
#include <map>

namespace harness {

std::optional<Runtime> runtime_of(const Watched& watched) {
  constexpr double min_runtime_fraction = 0.05;  // a fraction of the samples
  std::map<std::string, double> hits;            // by the runtime's name
  const auto name_of = [](const Mapping& mapping) -> std::string {
    std::string file = std::filesystem::path(mapping.file).filename();
    if (file == "libjvm.so") return "Java";
    if (file.starts_with("lib")) file.erase(0, 3);
    if (file == "node" || file.starts_with("node.so")) return "Node";
    if (!file.starts_with("python3")) return "";
    return "Python " + file.substr(6, file.find_first_not_of("0123456789.", 6) - 6);
  };
  std::map<int, std::string> runtimes;  // by process
  for (const Mapping& mapping : watched.mappings) {
    if (const std::string name = name_of(mapping); !name.empty()) runtimes[mapping.process] = name;
  }
  bool has_function_names = false;
  for (const Hit& hit : watched.hits) {
    const auto runtime = runtimes.find(hit.process);
    if (runtime == runtimes.end()) continue;
    hits[runtime->second] += 1;
    has_function_names |= watched.made.contains(hit.process);
  }
  const auto busiest = std::ranges::max_element(hits, {}, [](const auto& each) { return each.second; });
  if (busiest == hits.end() || busiest->second < min_runtime_fraction * double(watched.hits.size()))
    return std::nullopt;
  std::string name = busiest->first;
  while (name.ends_with('.')) name.pop_back();  // "libpython3.11.so.1.0"
  return Runtime{name, name != "Java", has_function_names};
}

}  // namespace harness
