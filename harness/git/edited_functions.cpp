#include "harness/git/edited_functions.h"

#include <algorithm>
#include <regex>
#include <unordered_map>
#include <utility>

#include "harness/git/diff.h"
#include "harness/source/functions.h"
#include "harness/source/words.h"

namespace harness {
namespace {

constexpr int max_caller_depth = 3;            // how many levels of callers are followed, to allow for inlining
constexpr std::size_t max_search_words = 200;  // With more callers, a name is too common to be useful.

// The new version of a file in a diff. A line counts as edited if it was added, or follows a deleted line.
struct EditedFile {
  std::string path, text;
  std::vector<bool> is_edited = {};  // by line, from 0; blank lines and comments don't count
};

EditedFile edited_file(const FileDiff& diff) {
  EditedFile file{diff.new_path, ""};
  bool follows_deletion = false;
  for (const DiffHunk& hunk : diff.hunks) {
    for (const std::string_view line : hunk.lines) {
      const bool is_edited = std::exchange(follows_deletion, line[0] == '-') || line[0] == '+';
      if (line[0] == '-') continue;
      const std::string_view code = line.substr(std::min(line.find_first_not_of(" \t\r", 1), line.size()));
      file.text.append(line.substr(1)).append("\n");
      file.is_edited.push_back(is_edited && !code.empty() && !code.starts_with("//"));
    }
  }
  return file;
}

// No benchmark is meant to run a test, so an edited test is neither a cause nor a gap in the coverage.
bool holds_only_tests(const EditedFile& file) {
  static const std::regex test_path(R"((^|[/_.-])(unit)?tests?[/_.-])", std::regex::icase);
  static const std::regex benchmark_path("bench|perf", std::regex::icase);
  return std::regex_search(file.path, test_path) && !std::regex_search(file.path, benchmark_path);
}

// Rust keeps its tests in a module at the end of the file that they test. Returns the line where that begins.
std::size_t first_line_of_tests(const std::string& text) {
  const std::size_t module = text.find("\n#[cfg(test)]\nmod tests {");
  return module == std::string::npos ? module : std::size_t(std::ranges::count(text.substr(0, module), '\n')) + 2;
}

bool is_standard_library_function(std::string_view function) {
  if (function.starts_with("(anonymous namespace)::")) return false;
  for (const std::string_view library_prefix :
       {"std::", "__gnu_cxx::", "__", "operator new", "operator delete", "benchmark::"}) {
    if (function.starts_with(library_prefix)) return true;
  }
  return false;
}

// Tells which functions lead to which, through the names in their bodies. A large diff asks that for thousands of
// pairs, so functions are numbered, and the search from each one runs only once.
class CallGraph {
 public:
  explicit CallGraph(const std::map<std::string, std::set<std::string>>& words) {
    for (const auto& entry : words) numbers_.emplace(entry.first, numbers_.size());
    for (const auto& entry : words) {
      std::vector<std::size_t>& callees = callees_.emplace_back();
      for (const std::string& word : entry.second) {
        if (const auto found = numbers_.find(word); found != numbers_.end()) callees.push_back(found->second);
      }
    }
    reachable_.resize(callees_.size());
  }

  bool leads_to(std::string_view from, std::string_view to) {
    const auto caller = numbers_.find(from), callee = numbers_.find(to);
    if (caller == numbers_.end() || callee == numbers_.end()) return false;
    std::vector<bool>& is_reachable = reachable_[caller->second];
    if (is_reachable.empty()) is_reachable = search_from(caller->second);
    return is_reachable[callee->second];
  }

 private:
  std::vector<bool> search_from(std::size_t start) const {
    std::vector<bool> is_reachable(callees_.size());
    for (std::vector<std::size_t> pending = {start}; !pending.empty();) {
      const std::size_t caller = pending.back();
      pending.pop_back();
      for (const std::size_t callee : callees_[caller]) {
        if (!is_reachable[callee]) pending.push_back(callee);
        is_reachable[callee] = true;
      }
    }
    return is_reachable;
  }

  std::unordered_map<std::string_view, std::size_t> numbers_;
  std::vector<std::vector<std::size_t>> callees_;
  std::vector<std::vector<bool>> reachable_;  // An entry is empty until it's needed.
};

}  // namespace

EditedFunctions::EditedFunctions(std::string_view diff, const SourcesWith& sources_with) {
  for (const FileDiff& file_diff : parse_diff(diff)) {
    const EditedFile file = edited_file(file_diff);
    if (holds_only_tests(file)) continue;
    const std::size_t tests_from = first_line_of_tests(file.text);
    for (SourceFunction& function : functions_in(file.text)) {
      if (function.first >= tests_from) break;
      bool is_edited = false;
      for (std::size_t line = function.first; line <= function.last && line <= file.is_edited.size(); ++line)
        is_edited = is_edited || file.is_edited[line - 1];
      if (is_edited && std::find(names_.begin(), names_.end(), function.name) == names_.end())
        names_.push_back(function.name);
      words_[function.name].merge(function.words);
    }
  }
  std::vector<std::string> callees = names_;
  std::set<std::string> searched;
  for (int depth = 0; depth < max_caller_depth && !callees.empty() && callees.size() <= max_search_words; ++depth) {
    searched.insert(callees.begin(), callees.end());
    std::vector<std::string> callers;
    for (SourceFunction& function : functions_in(sources_with(callees))) {
      const bool is_caller = std::any_of(callees.begin(), callees.end(),
                                         [&](const std::string& name) { return function.words.contains(name); });
      if (is_caller && !searched.contains(function.name)) callers.push_back(function.name);
      words_[function.name].merge(function.words);
    }
    std::sort(callers.begin(), callers.end());
    callers.erase(std::unique(callers.begin(), callers.end()), callers.end());
    callees = std::move(callers);
  }
}

std::vector<std::string> EditedFunctions::likeliest_first(const std::vector<std::string>& changed) const {
  if (changed.empty()) return {};
  CallGraph calls(words_);
  std::vector<std::string> causes, others, library;
  std::set<std::string> project_functions;
  for (const std::string& symbol : changed) {
    const std::string function = symbol.substr(0, symbol.find("[abi:"));  // The ABI tag isn't in the source.
    const std::string name = last_name(function);
    if (is_standard_library_function(function)) {
      library.push_back(function);
    } else if (std::find(names_.begin(), names_.end(), name) != names_.end()) {
      causes.push_back(function);
      project_functions.insert(name);
    } else {
      others.push_back(function);
      project_functions.insert(name);
    }
  }
  for (const std::string& name : names_) {
    const bool is_inlined = !project_functions.contains(name) &&
                            std::any_of(project_functions.begin(), project_functions.end(),
                                        [&](const std::string& caller) { return calls.leads_to(caller, name); });
    if (is_inlined) causes.push_back(name);
  }
  // Put callees before their callers, because a callee locates the change more precisely.
  std::vector<std::string> ordered;
  for (const std::string& function : causes) {
    const std::string name = last_name(function);
    const auto is_its_caller = [&](const std::string& earlier) {
      const std::string earlier_name = last_name(earlier);
      return !calls.leads_to(name, earlier_name) && calls.leads_to(earlier_name, name);
    };
    ordered.insert(std::find_if(ordered.begin(), ordered.end(), is_its_caller), function);
  }
  ordered.insert(ordered.end(), others.begin(), others.end());
  ordered.insert(ordered.end(), library.begin(), library.end());
  return ordered;
}

}  // namespace harness
