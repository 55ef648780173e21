#include "harness/builds/stale_outputs.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <regex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/source/file_kinds.h"
#include "harness/support/hash_text.h"
#include "harness/support/lower_case.h"
#include "harness/support/script_files.h"
#include "harness/support/whole_file.h"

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

// A package manager writes one of these files when it's done, before it runs the project's own scripts. Any newer file
// was written by such a script, as patch-package's are, and the manager won't restore it.
bool is_as_installed(const std::string& node_modules, const Manifest& manifest) {
  const std::string prefix = node_modules + "/";
  std::int64_t installed_ns = 0, modified_ns = 0;
  for (const char* name : {".package-lock.json", ".yarn-integrity", ".yarn-state.yml", ".modules.yaml"}) {
    if (const auto found = manifest.find(prefix + name); found != manifest.end())
      installed_ns = std::max(installed_ns, found->second.modified_ns);
  }
  for (auto at = manifest.lower_bound(prefix); at != manifest.end() && at->first.starts_with(prefix); ++at) {
    // Tools keep their caches in hidden folders, and pnpm its packages.
    if (at->first[prefix.size()] != '.' || at->first.find("/node_modules/", prefix.size()) != std::string::npos)
      modified_ns = std::max(modified_ns, at->second.modified_ns);
  }
  return modified_ns <= installed_ns;
}

bool may_affect_npm_packages(const fs::path& file) {
  // Hidden scripts, such as .pnpmfile.cjs and Yarn's plugins, belong to the package manager.
  const bool is_hidden = file.string().starts_with('.') || file.string().find("/.") != std::string::npos;
  const bool is_source =
      is_javascript_file(file.string()) || is_typescript_file(file.string()) || is_compiled_source(file);
  return !is_document(file) && !is_written_by_init(file) && (is_hidden || !is_source);
}

// If pnpm finds its packages up to date, it skips the project's own install scripts, whose outputs are gone by then.
// Only npm is known to run them every time.
bool may_skip_install_scripts(const fs::path& root, const Manifest& now, const std::vector<std::string>& folders) {
  const auto is_from_npm = [&](const std::string& folder) { return now.contains(folder + "/.package-lock.json"); };
  if (std::ranges::any_of(folders, is_from_npm)) return false;
  static const std::regex script(R"re("([\w:]*[iI]nstall|(pre|post)?prepare|prepublish)"\s*:)re");
  return !folders.empty() && std::ranges::any_of(now, [&](const Manifest::value_type& file) {
    if (!file.second.is_tracked) return false;
    const fs::path name = fs::path(file.first).filename();
    if (name == "package.json") return std::regex_search(whole_file(root / file.first).value_or(""), script);
    return name == "binding.gyp" || name == "package.yaml" || name == "package.json5";
  });
}

// A package manager trusts the packages that it finds, so they only stay if it would install the same again.
void remove_stale_npm_packages(const fs::path& root, const Manifest& before, const Manifest& now,
                               const std::set<std::string>& differing) {
  const bool is_stale = std::ranges::any_of(differing, [&](const std::string& path) {
    return (is_tracked_in(before, path) || is_tracked_in(now, path)) && may_affect_npm_packages(path);
  });
  std::vector<std::string> folders;
  for (const auto& [path, entry] : now) {
    if (entry.type != ManifestEntry::Type::folder || fs::path(path).filename() != "node_modules" ||
        path.find("node_modules/") != std::string::npos)
      continue;
    folders.push_back(path);
  }
  const auto is_modified = [&](const std::string& folder) { return !is_as_installed(folder, now); };
  if (!is_stale && std::ranges::none_of(folders, is_modified) && !may_skip_install_scripts(root, now, folders)) return;
  for (auto at = now.rbegin(); at != now.rend(); ++at) {
    const auto& [path, entry] = *at;
    std::error_code not_empty;
    if (!entry.is_tracked && ("/" + path + "/").find("/node_modules/") != std::string::npos)
      fs::remove(root / path, not_empty);
  }
}

// uv reuses the wheel that it built from a folder until the package's description is touched, or one of the files in
// its `cache-keys`.
void outdate_python_packages(const fs::path& root, const Manifest& now) {
  for (const auto& [name, entry] : now) {
    const fs::path path = name;
    if (!entry.is_tracked || (path.filename() != "pyproject.toml" && path.filename() != "setup.py")) continue;
    const bool has_own_keys = whole_file(root / path).value_or("").find("cache-keys") != std::string::npos;
    const std::string prefix = has_own_keys ? name.substr(0, name.rfind('/') + 1) : name;
    for (auto at = now.lower_bound(prefix); at != now.end() && at->first.starts_with(prefix); ++at) {
      // Only the time of the last status change moves, which uv looks at and make doesn't.
      const fs::path file = root / at->first;
      if (at->second.is_tracked && at->second.type == ManifestEntry::Type::file)
        fs::permissions(file, fs::status(file).permissions());
    }
  }
}

bool is_part_of_python_environment(const Manifest::value_type& file) {
  return !file.second.is_tracked && (file.first.ends_with("/pyvenv.cfg") || file.first.ends_with("/conda-meta"));
}

}  // namespace

bool only_sources_differ(const fs::path& root, const Manifest& before, const Manifest& now) {
  // Installers don't compile a package again if its version is installed already.
  if (std::ranges::any_of(now, is_part_of_python_environment)) return false;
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
  remove_stale_npm_packages(root, before, now, differing);
  outdate_python_packages(root, now);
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
