#include "harness/versions/builds/stale_outputs.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

#include "harness/hash_text.h"
#include "harness/lower_case.h"
#include "harness/versions/git/file_kinds.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Returns the calls in the build system's files that read or compile something while the build is configured.
std::string configure_checks(const fs::path& root, const Manifest& now) {
  static const std::set<std::string> extensions = {".ac", ".build", ".cmake", ".m4"};
  std::string calls;
  for (const auto& [name, entry] : now) {
    const fs::path path = name;
    if (!entry.is_tracked || !(extensions.contains(path.extension()) || path.filename() == "CMakeLists.txt")) continue;
    const std::string text = lower_case(whole_file(root / path).value_or(""));
    for (const char* call : {"try_compile", "try_run", "check_", "file(read", "file(strings", "file(sha", "file(md5",
                             "execute_process", "compiles(", "has_header", "run_command", "fs.read"}) {
      for (std::size_t at = text.find(call); at != std::string::npos; at = text.find(call, at + 1))
        calls += text.substr(at, text.find(')', at) - at);
    }
  }
  return calls;
}

// Projects also keep their configure tests in a "cmake" folder, and refer to them through a variable.
bool may_affect_configuration(const fs::path& file, const std::string& checks) {
  return checks.find(lower_case(file.filename())) != std::string::npos ||
         std::any_of(file.begin(), file.end(), [](const fs::path& part) { return lower_case(part) == "cmake"; });
}

// The first gate compares commits with and without these files.
bool is_written_by_init(const fs::path& file) {
  return file.filename() == "bench.toml" || file.filename() == ".gitignore" || file == ".gitlab-ci.yml" ||
         (file.extension() == ".yml" && (*file.begin() == ".github" || *file.begin() == ".gitlab"));
}

bool is_managed_by_its_tool(const std::string& folder, const Manifest& now) {
  const fs::path path = folder;
  const std::string name = path.filename();
  // CMake's FetchContent downloads into these folders, and downloads again if the URL or the tag changes.
  const bool is_download = path.parent_path().filename() == "_deps" && !name.ends_with("-build");
  return name == "node_modules" || is_download || now.contains(folder + "/.rustc_info.json");
}

// Ninja logs the command and the headers of each object.
bool is_checked_by_ninja(const fs::path& file, const Manifest& now) {
  const bool is_object = file.extension() == ".o" || file.extension() == ".gch" || file.extension() == ".pch";
  if (!is_object) return file.filename() == ".ninja_log" || file.filename() == ".ninja_deps";
  for (fs::path folder = file.parent_path();; folder = folder.parent_path()) {
    if (now.contains(folder / ".ninja_deps")) return true;
    if (folder.empty()) return false;
  }
}

bool is_tracked_in(const Manifest& manifest, const std::string& path) {
  const auto found = manifest.find(path);
  return found != manifest.end() && found->second.is_tracked;
}

// Ninja's rules list these files, and any effect that they have is visible in the build commands.
bool is_known_to_ninja(const fs::path& file) {
  static const std::set<std::string> extensions = {".build", ".c",  ".cc",    ".cmake",  ".cpp",
                                                   ".cxx",   ".in", ".ninja", ".options"};
  return extensions.contains(file.extension()) || file.filename() == "CMakeLists.txt" ||
         file.filename() == "meson_options.txt";
}

// Whether a quote or an angle bracket follows the name, as it does if the text opens or includes that file.
bool has_quoted_file_name(const std::string& text, const std::string& name) {
  for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name, at + 1)) {
    if (std::string_view("\"\\>").find(text[at + name.size()]) != std::string_view::npos) return true;
  }
  return false;
}

}  // namespace

bool only_sources_differ(const fs::path& root, const Manifest& before, const Manifest& now) {
  const std::string checks = configure_checks(root, now);
  return std::ranges::all_of(differing_paths(before, now), [&](const std::string& path) {
    const bool was_tracked = is_tracked_in(before, path), is_tracked = is_tracked_in(now, path);
    if (!was_tracked && !is_tracked) return true;
    return (is_document(path) || is_written_by_init(path) || (was_tracked && is_tracked && is_compiled_source(path))) &&
           !may_affect_configuration(path, checks);
  });
}

void remove_configured_outputs(const fs::path& root, const Manifest& now) {
  std::set<std::string> managed_folders;
  const auto is_in_managed_folder = [&](fs::path path) {
    while (!path.empty() && !managed_folders.contains(path)) path = path.parent_path();
    return !path.empty();
  };
  for (const auto& [path, entry] : now) {
    if (entry.type == ManifestEntry::Type::folder && is_managed_by_its_tool(path, now)) managed_folders.insert(path);
  }
  // In reverse order, each folder comes after its files, and is only removed if it's empty by then.
  for (auto at = now.rbegin(); at != now.rend(); ++at) {
    const auto& [path, entry] = *at;
    std::error_code ignored;
    if (!entry.is_tracked && !is_in_managed_folder(path) && !is_checked_by_ninja(path, now))
      fs::remove(root / path, ignored);
  }
}

void outdate_hidden_dependents(const fs::path& root, const Manifest& before, const Manifest& now) {
  const std::set<std::string> differing = differing_paths(before, now);
  std::set<std::string> changed_names;
  for (const std::string& path : differing) {
    const bool was_tracked = is_tracked_in(before, path), is_tracked = is_tracked_in(now, path);
    const bool is_edited_source = was_tracked && is_tracked && is_compiled_source(path);
    if ((was_tracked || is_tracked) && !is_edited_source && !is_known_to_ninja(path))
      changed_names.insert(fs::path(path).filename());
  }
  if (changed_names.empty()) return;
  for (const auto& [name, entry] : now) {
    const fs::path path = name;
    const bool is_ninja_file = path.extension() == ".ninja";
    const bool is_source = is_compiled_source(path) || path.extension() == ".S" || path.extension() == ".s";
    if (entry.type != ManifestEntry::Type::file || !(is_ninja_file || (is_source && entry.is_tracked))) continue;
    const std::string text = whole_file(root / path).value_or("");
    const auto is_mentioned = [&](const std::string& changed) {
      return is_ninja_file ? text.find(changed) != std::string::npos : has_quoted_file_name(text, changed);
    };
    if (std::ranges::none_of(changed_names, is_mentioned)) continue;
    if (is_ninja_file) {
      fs::remove(root / path.parent_path() / ".ninja_log");
    } else {
      utimensat(AT_FDCWD, (root / path).c_str(), nullptr, 0);
    }
  }
}

void restore_times_of_generated(const fs::path& root, const Manifest& before) {
  constexpr std::int64_t ns_per_second = 1'000'000'000;
  for (const auto& [path, entry] : before) {
    if (entry.is_tracked || entry.type != ManifestEntry::Type::file || !is_c_source(path)) continue;
    const std::string file = root / path;
    const timespec times[2] = {{0, UTIME_OMIT}, {entry.modified_ns / ns_per_second, entry.modified_ns % ns_per_second}};
    struct stat info = {};
    if (stat(file.c_str(), &info) != 0) continue;
    if (info.st_mtim.tv_sec == times[1].tv_sec && info.st_mtim.tv_nsec == times[1].tv_nsec) continue;
    if (hash_text(whole_file(file).value_or("")) == entry.hash.substr(1)) utimensat(AT_FDCWD, file.c_str(), times, 0);
  }
}

}  // namespace harness
