#include "harness/profile/named_modules.h"

#include <filesystem>
#include <set>
#include <stdexcept>

#include "harness/binary/wasm_object.h"
#include "harness/layouts/module_links.h"
#include "harness/process/protocol/emscripten.h"
#include "harness/support/whole_file.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

bool lacks_names(const std::filesystem::path& module) try {
  return read_wasm_sizes(whole_file(module).value_or("")).functions.empty();
} catch (const std::runtime_error&) {
  return false;  // The file only has the ending of a module.
}

// Only versions that swarmperf has built have the records of their links.
std::set<std::filesystem::path> modules_without_names(const Version& version, const Arm* arm,
                                                      const Benchmark& benchmark) {
  std::set<std::filesystem::path> modules;
  if (!version.footprints || arm == nullptr) return modules;
  const std::filesystem::path root = version.footprints->folders().root;
  const Footprint* const footprint = version.footprints->surveyed(*arm, benchmark);
  if (const std::string beside_script = emscripten_module_of(arm->suite); !beside_script.empty()) {
    modules.insert(beside_script);
  } else {
    for (const auto& [path, entry] : version.footprints->manifest()) {
      const bool may_be_loaded = footprint == nullptr || footprint->read.contains(path);
      if (path.ends_with(".wasm") && may_be_loaded) modules.insert(root / path);
    }
  }
  std::erase_if(modules, [](const auto& module) { return !has_recorded_link(module) || !lacks_names(module); });
  return modules;
}

}  // namespace

void NamedModules::link_for(const Task& task, const VersionPair& sides, double limit_s) {
  const std::array modules = {modules_without_names(sides.base, task.base_arm, task.base),
                              modules_without_names(sides.head, task.head_arm, task.head)};
  for (const bool is_head : {false, true}) {
    for (const std::filesystem::path& module : modules[is_head]) {
      if (!folders_[is_head]) folders_[is_head] = std::make_unique<TemporaryFolder>();
      link_with_names(module, folder(is_head), limit_s / double(modules[0].size() + modules[1].size()));
    }
  }
}

}  // namespace harness
