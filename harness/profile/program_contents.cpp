#include "harness/profile/program_contents.h"

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "harness/source/file_kinds.h"
#include "harness/source/functions.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

std::string name_of_path(const std::string& path) { return path.substr(path.rfind('/') + 1); }

bool is_header_file(const std::string& file) {
  const std::string ending = std::filesystem::path(file).extension();
  return is_compiled_source(file) && (ending.starts_with(".h") || ending.starts_with(".i") || ending.starts_with(".t"));
}

}  // namespace

std::set<std::string> source_names_in(const std::string& program) {
  constexpr std::size_t max_ending = 4;
  const std::string bytes = whole_file(program).value_or("");
  const auto is_in_name = [](unsigned char c) { return c > ' ' && c != '/' && c != 127; };
  std::set<std::string> names;
  for (std::size_t dot = bytes.find('.'); dot != std::string::npos; dot = bytes.find('.', dot + 1)) {
    std::size_t begin = dot, end = dot + 1;
    while (end <= dot + max_ending && std::isgraph(static_cast<unsigned char>(bytes[end])) != 0) ++end;
    if (end == dot + 1 || bytes[end] != 0) continue;
    while (begin > 0 && is_in_name(static_cast<unsigned char>(bytes[begin - 1]))) --begin;
    if (begin < dot) names.insert(bytes.substr(begin, end - begin));
  }
  return names;
}

ProgramContents::ProgramContents(const std::set<std::string>& sampled, const std::set<std::string>& named,
                                 const std::vector<std::string>& paths, SourceReader lines_of)
    : lines_of_(std::move(lines_of)) {
  for (const std::string& path : paths) paths_by_name_.emplace(name_of_path(path), path);
  std::ranges::copy_if(sampled, std::inserter(contained_, contained_.end()), is_compiled_source);
  has_samples_ = !contained_.empty();
  // Compressed or missing line tables would make most files look absent.
  names_its_sources_ = has_samples_ && std::ranges::all_of(contained_, [&](const std::string& file) {
                         return named.contains(name_of_path(file));
                       });
  for (const auto& [name, path] : paths_by_name_) {
    if (named.contains(name) && is_compiled_source(path)) contained_.insert(path);
  }
  contained_ = reachable_from(contained_);
}

bool ProgramContents::lacks(const std::string& file) {
  if (!has_samples_ || !is_compiled_source(file) || contained_.contains(file)) return false;
  if (is_header_file(file)) return true;
  // In Go and Rust, a file that only has constants leaves no trace in the program.
  return names_its_sources_ &&
         (declares_like_c(file) || !NamedFunctions(file, lines_of_(true, file)).functions().empty());
}

bool ProgramContents::sees(const std::string& user, const std::string& file) {
  if (!is_header_file(file)) return true;
  const auto [known, is_new] = reachable_.try_emplace(user);
  if (is_new) known->second = reachable_from({user});
  return known->second.contains(file);
}

// The include paths are unknown, so each file counts whose path ends like the included one.
const std::set<std::string>& ProgramContents::includes_of(const std::string& file) {
  const auto [known, is_new] = includes_.try_emplace(file);
  if (!is_new || !declares_like_c(file)) return known->second;
  for (const std::string& line : lines_of_(true, file)) {
    const std::size_t open = line.find_first_of("\"<"), close = line.find_first_of("\">", open + 1);
    if (open == std::string::npos || close == std::string::npos || line.find("include") > open) continue;
    std::string included = line.substr(open + 1, close - open - 1);
    while (included.starts_with("../") || included.starts_with("./")) included.erase(0, included.find('/') + 1);
    for (auto [entry, end] = paths_by_name_.equal_range(name_of_path(included)); entry != end; ++entry) {
      if (('/' + entry->second).ends_with('/' + included)) known->second.insert(entry->second);
    }
  }
  return known->second;
}

std::set<std::string> ProgramContents::reachable_from(const std::set<std::string>& files) {
  std::set<std::string> reached = files;
  for (std::vector<std::string> pending(files.begin(), files.end()); !pending.empty();) {
    const std::string file = std::move(pending.back());
    pending.pop_back();
    for (const std::string& included : includes_of(file)) {
      if (reached.insert(included).second) pending.push_back(included);
    }
  }
  return reached;
}

}  // namespace harness
