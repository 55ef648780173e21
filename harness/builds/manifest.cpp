#include "harness/builds/manifest.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <memory>
#include <system_error>

#include "harness/support/hash_text.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* format_mark = "v2";  // Older manifests have fewer columns.

std::string hash_of_content(const std::string& path) {
  const std::unique_ptr<XXH3_state_t, XXH_errorcode (*)(XXH3_state_t*)> state(XXH3_createState(), XXH3_freeState);
  XXH3_128bits_reset(state.get());
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  char buffer[1 << 16];
  for (ssize_t size = 0; (size = read(file, buffer, sizeof buffer)) > 0;)
    XXH3_128bits_update(state.get(), buffer, std::size_t(size));
  close(file);
  return hash_text(XXH3_128bits_digest(state.get()));
}

std::int64_t nanoseconds_of(const timespec& time) { return time.tv_sec * 1'000'000'000LL + time.tv_nsec; }

}  // namespace

std::optional<ManifestEntry> scan_file(const std::string& path, const ManifestEntry* earlier) {
  struct stat info = {};
  if (lstat(path.c_str(), &info) != 0) return std::nullopt;
  ManifestEntry entry{.mode = info.st_mode & 07777};
  if (S_ISDIR(info.st_mode)) {
    entry.type = ManifestEntry::Type::folder;
    entry.hash = "folder";
  } else if (S_ISLNK(info.st_mode)) {
    entry.type = ManifestEntry::Type::link;
    entry.hash = "l" + hash_text(fs::read_symlink(path).string());
  } else if (S_ISREG(info.st_mode)) {
    entry.bytes = std::uint64_t(info.st_size);
    entry.modified_ns = nanoseconds_of(info.st_mtim);
    // Archivers can set any modification time, but the status change time can't be set. It stays the same if the file's
    // folder is renamed, though.
    entry.changed_ns = nanoseconds_of(info.st_ctim);
    entry.inode = info.st_ino;
    const bool is_unchanged = earlier != nullptr && earlier->changed_ns == entry.changed_ns &&
                              earlier->modified_ns == entry.modified_ns && earlier->bytes == entry.bytes &&
                              earlier->inode == entry.inode;
    entry.hash = is_unchanged ? earlier->hash : ((info.st_mode & S_IXUSR) != 0 ? "x" : "f") + hash_of_content(path);
  } else {
    return std::nullopt;  // a socket or pipe left by a program that has exited
  }
  return entry;
}

Manifest scan_checkout(const fs::path& root, const std::set<std::string>& tracked, const Manifest& earlier) {
  Manifest manifest;
  const std::size_t root_length = (root / "").string().size();
  for (fs::recursive_directory_iterator at(root), end; at != end; ++at) {
    std::string path = at->path().native().substr(root_length);
    if (path == ".git") {
      at.disable_recursion_pending();
      continue;
    }
    const auto previous = earlier.find(path);
    auto entry = scan_file(at->path(), previous == earlier.end() ? nullptr : &previous->second);
    if (!entry) continue;
    entry->is_tracked = tracked.contains(path);
    manifest.emplace(std::move(path), std::move(*entry));
  }
  return manifest;
}

std::string manifest_file(const fs::path& folder) { return folder.string() + ".files"; }

void write_manifest(const Manifest& manifest, const fs::path& folder) {
  std::uint64_t bytes = 0;
  std::string text;
  for (const auto& [path, entry] : manifest) {
    bytes += entry.bytes;
    text += fmt::format("{} {:d} {} {} {} {} {} {} {}", char(entry.type), entry.is_tracked, entry.hash, entry.bytes,
                        entry.modified_ns, entry.changed_ns, entry.inode, entry.mode, path);
    text += '\0';
  }
  const std::string file = manifest_file(folder), partial = fmt::format("{}.part-{}", file, getpid());
  if (!(std::ofstream(partial, std::ios::binary) << bytes << ' ' << format_mark << '\n' << text << std::flush))
    throw fs::filesystem_error("can't write", partial, std::error_code(errno, std::generic_category()));
  fs::rename(partial, file);
}

std::optional<Manifest> read_manifest(const fs::path& folder) {
  std::ifstream stream(manifest_file(folder), std::ios::binary);
  std::string mark;
  if (std::uint64_t bytes = 0; !(stream >> bytes >> mark) || mark != format_mark) return std::nullopt;
  Manifest manifest;
  ManifestEntry entry;
  std::string path;
  for (char type = 0; stream >> type >> entry.is_tracked >> entry.hash >> entry.bytes >> entry.modified_ns >>
                      entry.changed_ns >> entry.inode >> entry.mode;) {
    std::getline(stream.ignore(), path, '\0');
    entry.type = ManifestEntry::Type(type);
    manifest.emplace_hint(manifest.end(), path, entry);
  }
  return manifest;
}

std::uint64_t manifest_bytes(const fs::path& folder) {
  std::uint64_t bytes = 0;
  std::ifstream(manifest_file(folder)) >> bytes;
  return bytes;
}

std::set<std::string> differing_paths(const Manifest& before, const Manifest& after) {
  std::set<std::string> paths;
  for (const auto& [path, entry] : before) {
    const auto other = after.find(path);
    if (other == after.end() || other->second.hash != entry.hash) paths.insert(path);
  }
  for (const auto& [path, entry] : after) {
    if (!before.contains(path)) paths.insert(path);
  }
  return paths;
}

}  // namespace harness
