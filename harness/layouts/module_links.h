// Records how Emscripten links each WebAssembly module, so that a profile can repeat the link with the names of the
// functions. The build itself can't ask for those names, because they change the module's code and size.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace harness {

class ModuleLinks {
 public:
  // Keeps its files next to the checkout `source`, because a later build doesn't link a module that is up to date.
  explicit ModuleLinks(std::filesystem::path source);

  // Changes the environment of a build command, so that its links are recorded.
  void add_to(std::map<std::string, std::string>& variables) const;

  // Saves the link of each module beside it in `copy`, a copy of the checkout that will be renamed to `final`. Forgets
  // all other links.
  void keep(const std::vector<std::string>& modules, const std::filesystem::path& copy, const std::string& final) const;

 private:
  std::filesystem::path source_, folder_;
};

bool has_recorded_link(const std::filesystem::path& module);

// Makes FOLDER/MODULE.wasm, which is `module` with its names. MODULE and SCRIPT stand for the SHA-256 of the original
// files. Minified imports may get other names, so that the copy only fits its own script. Those two are then
// FOLDER/SCRIPT/MODULE.wasm and FOLDER/SCRIPT/script. Does nothing if the link wasn't recorded, fails, or takes too
// long.
void link_with_names(const std::filesystem::path& module, const std::filesystem::path& folder, double limit_s);

}  // namespace harness
