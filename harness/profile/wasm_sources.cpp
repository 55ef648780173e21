#include "harness/profile/wasm_sources.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/source/file_kinds.h"
#include "harness/source/functions.h"
#include "harness/source/words.h"

namespace harness {

std::string file_defining(const std::string& function, const std::vector<std::string>& files, ProjectSources& sources,
                          const ChangedLines& changes) {
  const std::string name = name_in_source(function);
  const std::vector<ChangedLines::Edit> edits = changes.edits();
  const std::string scope = function.substr(0, function.find("::"));
  const std::string outermost = scope == function ? "" : "namespace " + scope.substr(scope.rfind(' ') + 1);
  std::map<std::tuple<bool, bool, std::ptrdiff_t>, std::vector<std::string>> files_by_fit;
  for (const std::string& file : files) {
    if (name.empty() || !is_compiled_source(file)) continue;
    const std::vector<std::string>& lines = sources.lines_of(file);
    const auto mentions = [&](const std::string& word) {
      return std::ranges::any_of(lines, [&](const std::string& line) { return line.find(word) != std::string::npos; });
    };
    if (!mentions(name)) continue;
    const NamedFunctions outline(file, lines);
    if (std::ranges::count(outline.functions(), name, &SourceFunction::name) == 0) continue;
    const bool is_edited = std::ranges::any_of(edits, [&](const ChangedLines::Edit& edit) {
      const SourceFunction* const edited = edit.file == file ? outline.function_at(edit.number) : nullptr;
      return edited != nullptr && edited->name == name;
    });
    files_by_fit[{mentions(outermost), is_edited, std::ranges::count_if(words_in(function), mentions)}].push_back(file);
  }
  return !files_by_fit.empty() && files_by_fit.rbegin()->second.size() == 1 ? files_by_fit.rbegin()->second[0] : "";
}

}  // namespace harness
