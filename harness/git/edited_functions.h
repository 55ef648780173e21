// Finds the functions that a change edits, from the text of its diff. Comparing executables shows which functions
// differ, but one edit changes every function that it was inlined into, down to destructors of the standard library.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

class EditedFunctions {
 public:
  // Returns the text of the new version's source files that contain any of these words.
  using SourcesWith = std::function<std::string(const std::vector<std::string>& words)>;

  EditedFunctions() = default;
  // `diff` is a git diff with whole files as context.
  EditedFunctions(std::string_view diff, const SourcesWith& sources_with);

  const std::vector<std::string>& names() const { return names_; }

  // Sorts the changed functions that a benchmark reaches. Edited functions come first, including inlined ones that have
  // no machine code of their own, then the project's other functions, and finally those of the standard library.
  std::vector<std::string> likeliest_first(const std::vector<std::string>& changed) const;

 private:
  std::vector<std::string> names_;
  std::map<std::string, std::set<std::string>> words_;  // the identifiers in each function's body
};

}  // namespace harness
