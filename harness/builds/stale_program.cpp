#include "harness/builds/stale_program.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <set>
#include <sstream>
#include <vector>

#include "harness/git/git.h"
#include "harness/layouts/linked_code.h"
#include "harness/layouts/ninja_folder.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

bool contains_text(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

// The input files of one compilation, as text in which each path ends with a space, and the time of that compilation.
struct CompilationUnit {
  std::string files;
  std::int64_t compiled_ns;
};

std::string as_space_separated_paths(std::string text) {
  std::replace_if(
      text.begin(), text.end(), [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
  // After `init` has relocated a build, its paths are padded with slashes.
  text.erase(std::unique(text.begin(), text.end(), [](char a, char b) { return a == '/' && b == '/'; }), text.end());
  return text + ' ';
}

// Returns the units of the objects that Ninja links into the program.
std::vector<CompilationUnit> units_from_ninja_log(const std::string& folder, const fs::path& program) {
  const std::string target = quoted(program.lexically_relative(folder).string()), ninja = "ninja -C " + quoted(folder);
  const ShellResult commands = shell(ninja + " -t commands " + target, "", {}, 60, Command::Keep::whole);
  const ShellResult deps = shell(ninja + " -t deps", "", {}, 60, Command::Keep::whole);
  if (commands.exit != 0 || deps.exit != 0) return {};
  std::vector<CompilationUnit> units;
  bool is_linked = false;
  std::istringstream lines(deps.output);  // "main.o: #deps 3, deps mtime 1797960037928204516 (VALID)", then the files
  constexpr std::string_view deps_marker = ": #deps ", mtime_marker = "deps mtime ";
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(' ')) {
      if (is_linked) units.back().files += as_space_separated_paths(line);
    } else if (const std::size_t at = line.find(deps_marker); at != std::string::npos) {
      is_linked = contains_text(commands.output, " -o " + line.substr(0, at) + " ");
      const std::size_t mtime_at = line.find(mtime_marker);
      const std::int64_t compiled_ns =
          mtime_at == std::string::npos ? 0 : std::atoll(line.c_str() + mtime_at + mtime_marker.size());
      if (is_linked) units.push_back({" ", compiled_ns});
    }
  }
  return units;
}

// CMake and Meson generate build.ninja from these files, and list them there.
bool is_build_system_file(const fs::path& file) {
  const std::string name = file.filename();
  return name == "CMakeLists.txt" || name == "meson.build" || name == "meson_options.txt" ||
         file.extension() == ".cmake";
}

CompilationUnit ninja_file_as_unit(const std::string& folder) {
  const fs::path rules = fs::path(folder) / "build.ninja";
  return {as_space_separated_paths(whole_file(rules.string()).value_or("")), changed_ns(rules)};
}

// Returns the top folder of the build, or else the program's own folder.
fs::path build_root(const fs::path& program) {
  for (fs::path folder = program.parent_path(); folder != folder.root_path(); folder = folder.parent_path()) {
    for (const char* marker_file : {"CMakeCache.txt", "config.status", "CACHEDIR.TAG"}) {  // The last one is cargo's.
      if (fs::exists(folder / marker_file)) return folder;
    }
  }
  return program.parent_path();
}

// Reads the dependency files that compilers write for make and cargo: "main.o: main.cpp parse.h". The same folders hold
// the dependency files of other programs, so a C or C++ unit only counts if `program` contains the name of its source.
std::vector<CompilationUnit> units_from_depfiles(const fs::path& program, const std::string& bytes) {
  std::vector<CompilationUnit> units;
  std::error_code error;
  for (const fs::directory_entry& entry :
       fs::recursive_directory_iterator(build_root(program), fs::directory_options::skip_permission_denied, error)) {
    const fs::path& path = entry.path();
    const bool is_depfile = path.extension() == ".d" || path.extension() == ".Po" || path.extension() == ".Plo";
    if (!is_depfile || !entry.is_regular_file(error)) continue;
    std::string text = as_space_separated_paths(whole_file(path.string()).value_or(""));
    std::istringstream words(text.substr(std::min(text.find(": "), text.size() - 1) + 1));
    std::string source;
    while (words >> source && source == "\\") continue;
    using namespace std::string_literals;
    const bool belongs_to_program =
        source.ends_with(".rs") || contains_text(bytes, "\0"s + fs::path(source).filename().string() + "\0"s);
    if (belongs_to_program) units.push_back({std::move(text), changed_ns(path)});
  }
  return units;
}

class StalenessCheck {
 public:
  StalenessCheck(fs::path program, std::string root) : program_(std::move(program)), root_(std::move(root)) {}

  std::string first_changed_source() {
    const std::int64_t built_ns = changed_ns(program_);
    const ShellResult listed =
        git("ls-files -z --cached --others --exclude-standard", root_, {}, 60, Command::Keep::whole);
    for (const std::string& path : split_at_nul(listed.output)) {
      const std::int64_t modified_ns = changed_ns(fs::path(root_) / path);
      if (modified_ns > built_ns && is_built_from(path, modified_ns) && !was_only_rewritten(path, built_ns))
        return path;
    }
    return "";
  }

 private:
  // A Go program contains the names of its files, and a jar contains the names of its classes. Every build rewrites the
  // program or jar.
  bool is_built_from(const std::string& path, std::int64_t modified_ns) {
    const std::string full_path = root_ + "/" + path, extension = fs::path(path).extension();
    if (extension == ".go") {
      const bool may_be_new = !path.ends_with("_test.go");  // New or function-less files aren't listed.
      return contains_text(bytes(), full_path) ||
             (may_be_new && mentions_go_file_in(fs::path(full_path).parent_path().string() + "/"));
    }
    if (extension == ".java") return contains_text(bytes(), "/" + fs::path(path).stem().string() + ".class");
    return was_compiled_before(path, modified_ns);
  }

  bool mentions_go_file_in(const std::string& folder) {
    const std::string& text = bytes();
    for (std::size_t at = text.find(folder); at != std::string::npos; at = text.find(folder, at + 1)) {
      const std::size_t end = text.find_first_of(std::string_view("/\0", 2), at + folder.size());
      if (end != std::string::npos && text.substr(0, end).ends_with(".go")) return true;
    }
    return false;
  }

  bool was_compiled_before(const std::string& path, std::int64_t modified_ns) {
    const std::string folder = ninja_folder(program_);
    if (is_build_system_file(path)) {
      if (folder.empty()) return false;
      const CompilationUnit rules = ninja_file_as_unit(folder);
      return rules.compiled_ns < modified_ns && lists_file(rules, fs::path(root_) / path);
    }
    if (!units_) {
      units_ = folder.empty() ? units_from_depfiles(program_, bytes()) : units_from_ninja_log(folder, program_);
    }
    if (units_->empty()) return may_be_compiled_from(path, modified_ns);
    const fs::path full_path = fs::path(root_) / path;
    std::int64_t newest = 0;
    bool is_outdated = false;
    for (const CompilationUnit& unit : *units_) {
      if (!lists_file(unit, full_path)) continue;
      newest = std::max(newest, unit.compiled_ns);
      is_outdated = is_outdated || unit.compiled_ns < modified_ns;
    }
    // cargo also keeps the dependency files of other profiles, so only the newest one counts.
    return path.ends_with(".rs") ? newest > 0 && newest < modified_ns : is_outdated;
  }

  // This decides for a build that left no list of its inputs. A symbol table names sources, but not headers.
  bool may_be_compiled_from(const fs::path& source, std::int64_t modified_ns) {
    static const std::set<std::string> sources = {".c", ".cc", ".cpp", ".cxx"}, scripts = {".js", ".mjs", ".cjs"},
                                       unlisted = {".h", ".hh", ".hpp", ".rs", ".zig"};
    const std::string extension = source.extension();
    if (scripts.contains(program_.extension())) {
      if (extension != ".ts" && extension != ".mts" && extension != ".tsx") return false;
      // An incremental compiler only writes the files that changed.
      std::error_code error;
      return !contains_text(program_.string(), "/node_modules/") &&
             git("check-ignore " + quoted(program_.string()), root_).exit == 0 &&
             std::ranges::none_of(
                 fs::recursive_directory_iterator(program_.parent_path(), error),
                 [&](const fs::directory_entry& file) { return changed_ns(file.path()) > modified_ns; });
    }
    if (!bytes().starts_with("\177ELF")) return false;
    return unlisted.contains(extension) ||
           (sources.contains(extension) &&
            (!contains_text(bytes(), ".symtab") || contains_text(bytes(), source.filename().string() + '\0')));
  }

  // Whether the unit lists the file, by its absolute path or relative to a folder where the compiler may have run.
  bool lists_file(const CompilationUnit& unit, const fs::path& file) const {
    if (contains_text(unit.files, " " + file.string() + " ")) return true;
    for (fs::path folder = program_.parent_path(); folder != folder.root_path(); folder = folder.parent_path()) {
      if (contains_text(unit.files, " " + file.lexically_relative(folder).string() + " ")) return true;
      if (folder == root_) break;
    }
    return false;
  }

  // Whether the file has the same content as in the commit that was checked out when the program was built, and was
  // only rewritten by a later checkout.
  bool was_only_rewritten(const std::string& path, std::int64_t built_ns) {
    if (!commits_since_build_) read_reflog(built_ns);
    if (commit_at_build_.empty() || differs_from_commit(commit_at_build_, path)) return false;
    return std::any_of(commits_since_build_->begin(), commits_since_build_->end(),
                       [&](const std::string& commit) { return differs_from_commit(commit, path); });
  }

  // Reads the reflog to find the commit that was checked out at the time of the build, and all commits checked out
  // since.
  void read_reflog(std::int64_t built_ns) {
    commits_since_build_.emplace();
    std::istringstream lines(
        git("log --walk-reflogs --date=unix --format='%H %gd' HEAD", root_).output);  // newest first
    std::string commit, name;
    while (commit_at_build_.empty() && lines >> commit >> name) {
      const std::int64_t checkout_time_s = std::atoll(name.c_str() + std::min(name.find('{') + 1, name.size()));
      if (checkout_time_s > built_ns / 1'000'000'000) {
        if (std::find(commits_since_build_->begin(), commits_since_build_->end(), commit) ==
            commits_since_build_->end())
          commits_since_build_->push_back(commit);
      } else {
        commit_at_build_ = commit;
      }
    }
  }

  bool differs_from_commit(const std::string& commit, const std::string& path) const {
    return git(fmt::format("diff --quiet {} -- {}", commit, quoted(":(top,literal)" + path)), root_).exit != 0;
  }

  // Returns the contents of the program, and of the project's libraries that it loads.
  const std::string& bytes() {
    if (!program_bytes_) {
      program_bytes_ = whole_file(program_.string()).value_or("");
      for (const fs::path& library : loaded_by(program_)) {
        if (library.string().starts_with(root_ + "/")) *program_bytes_ += whole_file(library.string()).value_or("");
      }
    }
    return *program_bytes_;
  }

  const fs::path program_;
  const std::string root_;
  std::optional<std::string> program_bytes_;
  std::optional<std::vector<CompilationUnit>> units_;
  std::optional<std::vector<std::string>> commits_since_build_;
  std::string commit_at_build_;
};

}  // namespace

std::int64_t changed_ns(const std::string& path) {
  struct stat info = {};
  if (stat(path.c_str(), &info) != 0) return 0;
  return std::int64_t(info.st_mtim.tv_sec) * 1'000'000'000 + info.st_mtim.tv_nsec;
}

std::string changed_since_built(const std::string& program) {
  std::error_code error;
  const fs::path full_path = fs::canonical(program, error);
  if (error || !fs::is_regular_file(full_path)) return "";
  const std::string root = git("rev-parse --show-toplevel", full_path.parent_path().string()).output;
  return root.empty() ? "" : StalenessCheck(full_path, root).first_changed_source();
}

}  // namespace harness
