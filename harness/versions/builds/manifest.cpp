#include "harness/versions/builds/manifest.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <fstream>
#include <memory>
#include <system_error>

#include "harness/hash_text.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

std::string hash_of_content(const fs::path& file) {
  const std::unique_ptr<XXH3_state_t, XXH_errorcode (*)(XXH3_state_t*)> state(XXH3_createState(), XXH3_freeState);
  XXH3_128bits_reset(state.get());
  std::ifstream stream(file, std::ios::binary);
  for (char buffer[1 << 16]; stream.read(buffer, sizeof buffer), stream.gcount() > 0;)
    XXH3_128bits_update(state.get(), buffer, std::size_t(stream.gcount()));
  return hash_text(XXH3_128bits_digest(state.get()));
}

std::int64_t nanoseconds_of(const timespec& time) { return time.tv_sec * 1'000'000'000LL + time.tv_nsec; }

}  // namespace

Manifest scan_checkout(const fs::path& root, const std::set<std::string>& tracked, const Manifest& earlier) {
  Manifest manifest;
  const std::size_t root_length = (root / "").string().size();
  for (const fs::directory_entry& item : fs::recursive_directory_iterator(root)) {
    struct stat info = {};
    if (lstat(item.path().c_str(), &info) != 0) continue;
    const std::string path = item.path().string().substr(root_length);
    ManifestEntry entry{.is_tracked = tracked.contains(path)};
    if (S_ISDIR(info.st_mode)) {
      entry.type = ManifestEntry::Type::folder;
      entry.hash = "folder";
    } else if (S_ISLNK(info.st_mode)) {
      entry.type = ManifestEntry::Type::link;
      entry.hash = "l" + hash_text(fs::read_symlink(item.path()).string());
    } else if (S_ISREG(info.st_mode)) {
      entry.bytes = std::uint64_t(info.st_size);
      entry.modified_ns = nanoseconds_of(info.st_mtim);
      // Archivers can set any modification time, but the status change time can't be set.
      entry.changed_ns = nanoseconds_of(info.st_ctim);
      const auto previous = earlier.find(path);
      const bool is_unchanged = previous != earlier.end() && previous->second.changed_ns == entry.changed_ns &&
                                previous->second.modified_ns == entry.modified_ns &&
                                previous->second.bytes == entry.bytes;
      entry.hash = is_unchanged ? previous->second.hash
                                : ((info.st_mode & S_IXUSR) != 0 ? "x" : "f") + hash_of_content(item.path());
    } else {
      continue;  // a socket or pipe left by a program that has exited
    }
    manifest.emplace(path, std::move(entry));
  }
  return manifest;
}

std::string manifest_file(const fs::path& folder) { return folder.string() + ".files"; }

void write_manifest(const Manifest& manifest, const fs::path& folder) {
  std::uint64_t bytes = 0;
  std::string text;
  for (const auto& [path, entry] : manifest) {
    bytes += entry.bytes;
    text += fmt::format("{} {:d} {} {} {} {} {}", char(entry.type), entry.is_tracked, entry.hash, entry.bytes,
                        entry.modified_ns, entry.changed_ns, path);
    text += '\0';
  }
  const std::string file = manifest_file(folder), partial = file + ".part";
  if (!(std::ofstream(partial, std::ios::binary) << bytes << '\n' << text << std::flush))
    throw fs::filesystem_error("can't write", partial, std::error_code(errno, std::generic_category()));
  fs::rename(partial, file);
}

std::optional<Manifest> read_manifest(const fs::path& folder) {
  std::ifstream stream(manifest_file(folder), std::ios::binary);
  if (std::uint64_t bytes = 0; !(stream >> bytes)) return std::nullopt;
  Manifest manifest;
  ManifestEntry entry;
  std::string path;
  for (char type = 0;
       stream >> type >> entry.is_tracked >> entry.hash >> entry.bytes >> entry.modified_ns >> entry.changed_ns;) {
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
