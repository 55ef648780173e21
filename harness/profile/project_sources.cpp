#include "harness/profile/project_sources.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <utility>

#include "harness/process/language.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

bool is_path_of_library(const std::string& path) {
  return std::ranges::any_of(all_languages(), [&](const Language& language) {
    return std::ranges::any_of(language.library_paths,
                               [&](std::string_view part) { return path.find(part) != std::string::npos; });
  });
}

// A relative path may begin with the name of a module, such as example.org/parser. If the path doesn't begin with a
// domain, it refers to a standard library file that merely has the same name as a project file.
bool may_name_tracked_file(const std::string& reported, const std::string& tracked) {
  if (tracked == reported || tracked.ends_with('/' + reported)) return true;
  return reported.ends_with('/' + tracked) && (reported[0] == '/' || reported.find('.') < reported.find('/'));
}

// -ffile-prefix-map makes both the build folder and the source's path relative to the project's top, so the debug
// information has a path such as build/release/src/parser.cpp.
bool is_below_build_folder(const std::string& reported, const std::string& tracked, const std::string& root,
                           const std::multimap<std::string, std::string>& all_tracked) {
  if (reported[0] == '/' || !reported.ends_with('/' + tracked)) return false;
  const std::string folder = reported.substr(0, reported.size() - tracked.size());
  std::error_code ignored;
  return std::filesystem::is_directory(root + '/' + folder.substr(0, folder.find('/')), ignored) &&
         std::ranges::none_of(all_tracked, [&](const auto& entry) { return entry.second.starts_with(folder); });
}

}  // namespace

ProjectSources::ProjectSources(std::string root, std::string builds, const std::vector<std::string>& tracked)
    : root_(std::move(root)), builds_(std::move(builds)) {
  for (const std::string& path : tracked) by_name_.emplace(std::filesystem::path(path).filename(), path);
}

const std::string& ProjectSources::path_of(const std::string& reported) {
  const auto [found, is_new] = paths_.try_emplace(reported);
  if (is_new && !reported.empty()) found->second = find_path(std::filesystem::path(reported).lexically_normal());
  return found->second;
}

std::string ProjectSources::find_path(const std::string& reported) const {
  const std::string name = std::filesystem::path(reported).filename();
  if (root_.empty()) return is_path_of_library(reported) ? "" : name;
  std::string relative_path;
  if (reported.starts_with(root_ + '/')) relative_path = reported.substr(root_.size() + 1);
  if (reported.starts_with(builds_ + '/')) relative_path = reported.substr(reported.find('/', builds_.size() + 1) + 1);
  const auto [first, last] = by_name_.equal_range(name);
  if (std::any_of(first, last, [&](const auto& entry) { return entry.second == relative_path; })) return relative_path;
  // A build may copy or install a file of the project. Such a copy is matched by its content, which is read below
  // `root_` because the build folder may hold another version by now.
  const std::string on_disk = relative_path.empty() ? reported : root_ + '/' + relative_path;
  const auto content = on_disk.starts_with('/') && first != last ? whole_file(on_disk) : std::nullopt;
  if (!content && (!relative_path.empty() || is_path_of_library(reported))) return "";
  std::vector<std::string> matches;
  for (auto entry = first; entry != last; ++entry) {
    const std::string& tracked = entry->second;
    if (content ? whole_file(root_ + '/' + tracked) == content
                : may_name_tracked_file(reported, tracked) || is_below_build_folder(reported, tracked, root_, by_name_))
      matches.push_back(tracked);
  }
  if (std::ranges::count(matches, reported) > 0) return reported;
  return matches.size() == 1 ? matches[0] : "";
}

std::vector<std::string> ProjectSources::paths() const {
  std::vector<std::string> all;
  all.reserve(by_name_.size());
  for (const auto& [name, path] : by_name_) all.push_back(path);
  return all;
}

const std::vector<std::string>& ProjectSources::lines_of(const std::string& path) {
  const auto [found, is_new] = lines_.try_emplace(path);
  if (is_new && !root_.empty()) {
    std::ifstream file(root_ + '/' + path);
    for (std::string line; std::getline(file, line);) found->second.push_back(line);
  }
  return found->second;
}

}  // namespace harness
