// Records the inputs of each link, so that layouts.h can relink a program with its functions in another order. Ninja
// reports its link commands, but make, cargo and the go tool don't, and some delete the linker's inputs. These tools
// are therefore made to call the linker through scripts that save those inputs. For make and cargo, those are the
// scripts of compiler_wrappers.h.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace harness {

// Whether layouts.h can find the link commands of a build, so that its programs can be relinked.
bool exposes_link_commands(const std::vector<std::string>& commands);

class LinkRecorder {
 public:
  // Whether a build with these commands needs a recorder.
  static bool serves(const std::vector<std::string>& commands);

  // Prepares for a build with these commands in the checkout `source`. The link inputs are stored next to the checkout,
  // because cargo doesn't relink programs that are up to date.
  LinkRecorder(const std::filesystem::path& source, const std::vector<std::string>& commands);

  // Changes a command's environment so that its links are recorded. Commands that start CMake or Meson are left alone.
  void add_to(std::map<std::string, std::string>& variables, const std::string& command = "") const;

  // Saves the inputs for relinking `program` next to `kept`, the program's eventual path. Returns false if none were
  // recorded.
  bool keep(const std::string& program, const std::string& kept) const;

  // Removes the inputs from earlier builds that this build didn't use. Those of `programs` that were linked from them
  // are removed, too, or a later build would find them up to date and have no inputs.
  void forget_unused(const std::vector<std::filesystem::path>& programs = {}) const;

 private:
  std::filesystem::path folder_;
  std::filesystem::file_time_type begun_;
  bool has_go_ = false, has_compilers_ = false;
};

}  // namespace harness
