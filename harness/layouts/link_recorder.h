// Records the inputs of each link, so that layouts.h can relink a program with its functions in another order. Ninja
// reports its link commands, but make, cargo and the go tool don't, and some delete the linker's inputs. These tools
// are therefore made to call the linker through wrapper scripts that save those inputs.
//
// The compiler wrappers also add the flags of layout_flags.h, because many Makefiles and configure scripts have a
// default such as -O2 that only applies if CFLAGS isn't set.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace harness {

struct Config;

// Replaces section_flags in these variables with fixed_alignment_flags, unless the build's code will get layouts. Code
// gets no layouts if an interpreter loads it, or if its link commands can't be recorded.
void align_unless_relinked(std::map<std::string, std::string>& variables, const Config& config);

class LinkRecorder {
 public:
  // Whether a build with these commands needs the wrappers.
  static bool serves(const std::vector<std::string>& commands);

  // Prepares for a build with these commands in the checkout `source`. The link inputs are stored next to the checkout,
  // because cargo doesn't relink programs that are up to date.
  LinkRecorder(const std::filesystem::path& source, const std::vector<std::string>& commands);

  // Changes a command's environment so that it calls the wrappers, and sees the user's own CFLAGS and CXXFLAGS.
  // Commands that start CMake or Meson are left alone.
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

#include "compat/names/link_recorder.h"
