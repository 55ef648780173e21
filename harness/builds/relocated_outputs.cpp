#include "harness/builds/relocated_outputs.h"

#include <algorithm>
#include <cstring>
#include <fstream>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/binary/debug_sections.h"
#include "harness/builds/committed_programs.h"
#include "harness/layouts/compiler_wrappers.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// This is much faster than std::string::find when searching hundreds of megabytes.
std::size_t find_bytes(const std::string& bytes, std::string_view wanted, std::size_t begin = 0) {
  const void* const found = memmem(bytes.data() + begin, bytes.size() - begin, wanted.data(), wanted.size());
  return found == nullptr ? std::string::npos : std::size_t(static_cast<const char*>(found) - bytes.data());
}

// Returns the path from cargo's folder to the file, or an empty path if the file is outside that folder.
fs::path path_in_cargo_folder(const fs::path& file, const Manifest& manifest) {
  for (fs::path folder = file.parent_path(); !folder.empty(); folder = folder.parent_path()) {
    if (manifest.contains(folder / ".rustc_info.json")) return file.lexically_relative(folder);
  }
  return {};
}

bool has_path_component(const fs::path& path, const char* name) {
  return std::find(path.begin(), path.end(), name) != path.end();
}

bool is_only_for_build_tools(const fs::path& file, const Manifest& manifest) {
  static const std::set<std::string> extensions = {".a", ".dwo", ".gch", ".o", ".pch", ".rlib", ".rmeta"};
  // `run` needs the lists of sources, to notice that a program is out of date.
  if (has_path_component(file, "node_modules") || file.extension() == ".d") return false;
  if (extensions.contains(file.extension()) || file.filename() == ".ninja_log") return true;
  for (const char* folder : {".git", "CMakeFiles", "meson-info", "meson-logs", "meson-private"}) {
    if (has_path_component(file, folder)) return true;
  }
  // Programs are placed directly in target/release, and build scripts write to folders called "out".
  const fs::path cargo_path = path_in_cargo_folder(file, manifest);
  return std::distance(cargo_path.begin(), cargo_path.end()) > 2 && !has_path_component(cargo_path, "out");
}

// The destructor removes the copied files, unless complete() was called.
class RelocatedCopy {
 public:
  RelocatedCopy(fs::path from, fs::path to) : from_(std::move(from)), to_(std::move(to)) {}
  RelocatedCopy(const RelocatedCopy&) = delete;
  RelocatedCopy& operator=(const RelocatedCopy&) = delete;
  ~RelocatedCopy() {
    std::error_code ignored;
    for (const fs::path& path : added_) fs::remove(path, ignored);
  }

  bool add(const std::string& path, const ManifestEntry& entry) {
    const fs::path original = from_ / path, copy = to_ / path;
    const bool is_link = entry.type == ManifestEntry::Type::link;
    std::optional<std::string> bytes = is_link ? fs::read_symlink(original).string() : whole_file(original);
    if (bytes) bytes = with_moved_root(std::move(*bytes), from_, to_);
    if (!bytes) return false;
    fs::create_directories(copy.parent_path());
    fs::remove(copy);  // It may be a hard link.
    added_.push_back(copy);
    if (is_link) {
      fs::create_symlink(*bytes, copy);
      return true;
    }
    if (!(std::ofstream(copy, std::ios::binary) << *bytes << std::flush)) return false;
    fs::permissions(copy, fs::status(original).permissions());
    fs::last_write_time(copy, fs::last_write_time(original));
    return true;
  }

  // Returns the number of files.
  std::size_t complete() { return std::exchange(added_, {}).size(); }

 private:
  const fs::path from_, to_;
  std::vector<fs::path> added_;
};

bool is_built_file(const ManifestEntry& entry) {
  return !entry.is_tracked && entry.type != ManifestEntry::Type::folder;
}

}  // namespace

std::optional<std::string> with_moved_root(std::string bytes, const fs::path& from, const fs::path& to) {
  const std::string old_root = from, hash = from.filename();
  std::string new_root = to;
  const bool is_text = bytes.find('\0') == std::string::npos, is_elf = bytes.starts_with("\177ELF");
  const bool fits = is_text || new_root.size() <= old_root.size();
  if (is_text) bytes = without_wrappers(std::move(bytes), from);
  if (!is_text) new_root.resize(old_root.size(), '/');
  // A path that stays in the debug information can't make the program use the old folder.
  const auto debug_ranges = debug_sections(bytes);
  const auto is_in_debug_information = [&](std::size_t at) {
    return std::ranges::any_of(debug_ranges, [&](const auto& range) { return at >= range.first && at < range.second; });
  };
  for (std::size_t at = 0; (at = find_bytes(bytes, old_root, at)) != std::string::npos; at += new_root.size()) {
    // A linker may store a short string, such as "0", as the tail of a longer one.
    const bool may_be_tail_merged = is_elf && bytes[at + old_root.size()] == '\0';
    if (fits && !may_be_tail_merged) {
      bytes.replace(at, old_root.size(), new_root);
    } else if (!is_in_debug_information(at)) {
      return std::nullopt;
    }
  }
  // Compilers split some strings into pieces of 8 bytes or more. In that case, at least one of these substrings of the
  // folder's hash stays intact, and reveals the old path.
  constexpr std::size_t piece_size = 8;
  for (std::size_t begin = 0; begin < piece_size && begin + piece_size <= hash.size(); ++begin) {
    for (std::size_t at = 0; (at = find_bytes(bytes, hash.substr(begin, piece_size), at)) != std::string::npos; ++at) {
      if (!is_in_debug_information(at)) return std::nullopt;
    }
  }
  return bytes;
}

bool copy_products(const fs::path& from, const Manifest& manifest, const fs::path& to) {
  RelocatedCopy copy(from, to);
  for (const auto& [path, entry] : manifest) {
    if (!is_built_file(entry) || is_only_for_build_tools(path, manifest)) continue;
    const fs::file_status existing = fs::symlink_status(to / path);
    if (fs::exists(existing) && !is_machine_code(to / path) && !path.ends_with(".ninja_deps")) continue;
    if (!copy.add(path, entry)) return false;
  }
  copy.complete();
  return true;
}

bool copy_cargo_folders(const fs::path& from, const Manifest& manifest, const fs::path& to) {
  RelocatedCopy copy(from, to);
  for (const auto& [path, entry] : manifest) {
    const fs::path cargo_path = is_built_file(entry) ? path_in_cargo_folder(path, manifest) : fs::path();
    if (cargo_path.empty() || copy.add(path, entry)) continue;
    // Cargo rebuilds a missing program, but doesn't notice that a build script's output is missing.
    if (has_path_component(cargo_path, "out") || !is_machine_code(from / path)) return false;
  }
  return copy.complete() > 0;
}

}  // namespace harness
