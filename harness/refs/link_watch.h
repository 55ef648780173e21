// Ninja tells how it linked a program, so that layouts.h can link it again with its functions in another order. Make,
// cargo and the go tool don't, and some remove what their linker read. While they build, they call it through scripts
// that keep that.
//
// The scripts for compilers also add the flags of layout_flags.h. Many Makefiles and configure scripts have a default
// such as -O2 that only holds if CFLAGS isn't set.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace harness {

struct Config;

// Replaces the section_flags in these variables by the fixed_alignment_flags, unless the build's code will get layouts.
// It won't if an interpreter loads it, or if its build system doesn't tell how it links.
void align_unless_relinked(std::map<std::string, std::string>& variables, const Config& config);

class LinkWatch {
 public:
  // Whether it has something to do for builds by these commands.
  static bool serves(const std::vector<std::string>& commands);

  // Of builds by these commands, run in the checkout `source`. What they link is kept beside it, for cargo links
  // nothing again that it finds up to date.
  LinkWatch(const std::filesystem::path& source, const std::vector<std::string>& commands);

  // Changes the variables of this command so that it calls the scripts, and finds CFLAGS and CXXFLAGS as the user has
  // them. Commands that start CMake or Meson are left alone.
  void add_to(std::map<std::string, std::string>& variables, const std::string& command = "") const;

  // Keeps what layouts.h needs to link `program` again, beside `kept`, where the program will be. Returns whether it
  // has it.
  bool keep(const std::string& program, const std::string& kept) const;

  // Removes what an earlier build left there and this one had no use for.
  void forget_unused() const;

 private:
  std::filesystem::path folder_;
  std::filesystem::file_time_type begun_;
  bool has_go_ = false, has_compilers_ = false;
};

}  // namespace harness
