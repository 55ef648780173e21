#include "harness/impact/commit_stamps.h"

#include <algorithm>
#include <filesystem>
#include <regex>
#include <sstream>
#include <vector>

#include "harness/support/hash_text.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

constexpr std::string_view metadata_ending = ".dist-info";
constexpr std::uint64_t max_version_module_bytes = 4096;

bool quotes(const std::string& text, const std::string& version) {
  return text.find('"' + version + '"') != std::string::npos || text.find('\'' + version + '\'') != std::string::npos;
}

// Besides the dist-info folder, the file that setuptools writes for `pip install -e` has the version in its name.
std::size_t end_of_version(const std::string& path) {
  constexpr std::string_view editable_ending = ".pth";
  return path.ends_with(editable_ending) ? path.size() - editable_ending.size() : path.find(metadata_ending);
}

// Returns the part of a path before the package's version, or "" if it has none.
std::string prefix_of(const std::string& path) {
  const std::size_t end = end_of_version(path), dash = path.rfind('-', end);
  return end == std::string::npos || dash == std::string::npos ? "" : path.substr(0, dash + 1);
}

// Hashes the lines of a file that `is_stamp` rejects.
template <class Predicate>
std::string hash_of_other_lines(const std::string& text, Predicate is_stamp) {
  std::istringstream lines(text);
  std::string rest;
  for (std::string line; std::getline(lines, line);) {
    if (!is_stamp(line)) rest += line + '\n';
  }
  return hash_text(rest);
}

// Matches `__version__ = version = '1.1'`, and likewise a tuple or the commit's ID, but nothing that calls a function.
bool assigns_version(const std::string& line) {
  static const std::regex assignment(
      R"re((\w*(version|commit)\w*(: [\w |]+)? = )+(None|['"][\w.+!-]*['"]|\([\w.+!, '"-]*\)))re", std::regex::icase);
  return std::regex_match(line, assignment);
}

}  // namespace

CommitStamps::CommitStamps(const Manifest& manifest, const std::string& root) {
  const auto text_of = [&](const std::string& path) { return whole_file(root + "/" + path).value_or(""); };
  std::vector<std::string> folders, projects, version_modules;
  for (const auto& [path, entry] : manifest) {
    const std::string name = path.substr(path.rfind('/') + 1);
    if (entry.is_tracked) {
      if (name == "pyproject.toml" || name == "setup.py") projects.push_back(path);
    } else if (name == "direct_url.json" && text_of(path).find("\"dir_info\"") != std::string::npos) {
      folders.push_back(std::filesystem::path(path).parent_path());  // The package was installed from its sources.
    } else if (name.ends_with(".py") && name.find("version") != std::string::npos &&
               entry.bytes <= max_version_module_bytes) {
      version_modules.push_back(path);
    }
  }
  for (const std::string& folder : folders) {
    const std::string prefix = prefix_of(folder);
    if (prefix.empty() || !folder.ends_with(metadata_ending)) continue;
    const std::string version = folder.substr(prefix.size(), folder.size() - prefix.size() - metadata_ending.size());
    // A version that somebody wrote down is an edit like any other.
    if (std::ranges::any_of(projects, [&](const std::string& file) { return quotes(text_of(file), version); }))
      continue;
    prefixes_.insert(prefix);
    const std::string editable = std::string(prefix).insert(prefix.rfind('/') + 1, "__editable__.");
    if (const auto found = manifest.find(editable + version + ".pth"); found != manifest.end()) {
      prefixes_.insert(editable);
      paths_[without_version(found->first)] = found->first;
      hashes_[found->first] = found->second.hash;
    }
    for (auto at = manifest.lower_bound(folder); at != manifest.end() && at->first.starts_with(folder); ++at) {
      const std::string& path = at->first;
      paths_[without_version(path)] = path;
      if (path.ends_with("/RECORD")) {
        // Only the paths count, because the files themselves are compared.
        static const std::regex version_and_hashes(R"(-[^/\n-]*\.(dist-info/|pth)|,[^\n]*)");
        hashes_[path] = hash_text(std::regex_replace(text_of(path), version_and_hashes, " "));
      } else if (path.ends_with("/METADATA")) {
        // The description may have the version, too, for example in its links.
        std::string text = text_of(path);
        for (std::size_t found = text.find("\n\n");
             !version.empty() && (found = text.find(version, found)) != std::string::npos;)
          text.erase(found, version.size());
        hashes_[path] = hash_of_other_lines(text, [&](const auto& line) { return line == "Version: " + version; });
      } else {
        hashes_[path] = at->second.hash;
      }
    }
    for (const std::string& path : version_modules) {
      if (const std::string text = text_of(path); quotes(text, version))
        hashes_[path] = hash_of_other_lines(text, assigns_version);
    }
  }
}

std::string CommitStamps::without_version(const std::string& path) const {
  const std::string prefix = prefix_of(path);
  return prefixes_.contains(prefix) ? prefix + "*" + path.substr(end_of_version(path)) : path;
}

std::set<std::string> CommitStamps::own_paths(const std::set<std::string>& paths) const {
  std::set<std::string> own;
  if (paths_.empty()) return own;
  for (const std::string& path : paths) {
    if (const auto found = paths_.find(without_version(path)); found != paths_.end()) own.insert(found->second);
  }
  return own;
}

std::optional<std::string> CommitStamps::hash_of(const std::string& path) const {
  const auto found = hashes_.find(path);
  return found == hashes_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace harness
