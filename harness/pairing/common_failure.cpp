#include "harness/pairing/common_failure.h"

namespace harness {
namespace {

std::string without_name_and_folder(std::string failure, const Benchmark& benchmark, const Arm& arm) {
  const std::string name = benchmark.suite_name + ": ", folder = arm.suite.folder + "/";
  if (failure.starts_with(name) && failure.size() > name.size()) failure.erase(0, name.size());
  if (folder.size() == 1 || folder[0] != '/') return failure;
  for (std::size_t at = failure.find(folder); at != std::string::npos; at = failure.find(folder, at))
    failure.erase(at, folder.size());
  return failure;
}

}  // namespace

std::string common_failure(const Task& task, const Launch& base, const Launch& head) {
  if (base.failure.empty() || head.failure.empty() || base.skipped != head.skipped) return "";
  const std::string why = without_name_and_folder(base.failure, task.base, *task.base_arm);
  return why == without_name_and_folder(head.failure, task.head, *task.head_arm) ? why : "";
}

}  // namespace harness
