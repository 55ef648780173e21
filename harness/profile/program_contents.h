// Decides which compiled source files belong to a benchmark's program, so that an edit of any other isn't a suspect.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/profile/extra_time.h"

namespace harness {

// Returns the names, without folders, of the source files that a program or a library mentions in its symbols or line
// tables.
std::set<std::string> source_names_in(const std::string& program);

class ProgramContents {
 public:
  // `sampled` are the files that a profile has seen, and `named` comes from source_names_in(). `paths` has all files of
  // the project.
  ProgramContents(const std::set<std::string>& sampled, const std::set<std::string>& named,
                  const std::vector<std::string>& paths, SourceReader lines_of);

  // Whether the program is known to be built without this file. If it doesn't name its sources, as in WebAssembly, that
  // is only known for headers: no sampled file includes them.
  bool lacks(const std::string& file);
  // Whether code in `user` can refer to what `file` declares. That's only doubted for a header.
  bool sees(const std::string& user, const std::string& file);

 private:
  const std::set<std::string>& includes_of(const std::string& file);
  std::set<std::string> reachable_from(const std::set<std::string>& files);

  const SourceReader lines_of_;
  std::multimap<std::string, std::string> paths_by_name_;
  std::map<std::string, std::set<std::string>> includes_, reachable_;
  std::set<std::string> contained_;
  bool has_samples_ = false, names_its_sources_ = false;
};

}  // namespace harness
