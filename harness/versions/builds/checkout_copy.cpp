#include "harness/versions/builds/checkout_copy.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <set>

#include "harness/versions/builds/artefacts.h"
#include "harness/versions/builds/committed_programs.h"
#include "harness/versions/layouts/libraries.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Only compilers write these files, and nothing is compiled in a copy. They make up most of a build folder's size.
bool is_compiler_output(const fs::path& path, const ManifestEntry& entry) {
  static const std::set<std::string> extensions = {".a", ".dwo", ".gch", ".o", ".pch", ".rlib", ".rmeta"};
  return !entry.is_tracked && extensions.contains(path.extension());
}

// On Btrfs, XFS and ZFS, the two files share their blocks until one of them is modified.
bool make_reflink(const fs::path& from, const fs::path& to) {
  const int in = open(from.c_str(), O_RDONLY | O_CLOEXEC);
  const int out = open(to.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  const bool has_succeeded = in >= 0 && out >= 0 && ioctl(out, FICLONE, in) == 0;
  close(in);
  close(out);
  return has_succeeded;
}

void copy_link(const fs::path& source, const std::string& path, const fs::path& copy) {
  const fs::path stored_target = fs::read_symlink(source / path), folder = (source / path).parent_path();
  const fs::path target = (folder / stored_target).lexically_normal();
  if (!lies_in(source, target)) return fs::create_symlink(target, copy / path);
  fs::create_symlink(stored_target.is_relative() ? stored_target : target.lexically_relative(folder), copy / path);
}

}  // namespace

void copy_checkout(const fs::path& source, const Manifest& manifest, const fs::path& copy, const std::string& final,
                   const EarlierCopy& earlier) {
  fs::create_directories(copy);
  bool has_reflinks = true;
  for (const auto& [path, entry] : manifest) {
    const fs::path from = source / path, to = copy / path;
    std::error_code fs_error;
    if (entry.type == ManifestEntry::Type::folder) {
      fs::create_directories(to);
      continue;
    }
    if (fs::exists(fs::symlink_status(to, fs_error))) continue;
    if (entry.type == ManifestEntry::Type::link) {
      copy_link(source, path, copy);
      continue;
    }
    const bool is_object = is_compiler_output(path, entry);
    if (const auto earlier_entry = earlier.manifest.find(path);
        is_object && earlier_entry != earlier.manifest.end() && earlier_entry->second.hash == entry.hash) {
      fs::create_hard_link(earlier.folder / path, to, fs_error);
      if (!fs_error) continue;
    }
    has_reflinks = has_reflinks && make_reflink(from, to);
    if (!has_reflinks) fs::copy_file(from, to, fs::copy_options::overwrite_existing);
    fs::permissions(to, fs::status(from).permissions() | fs::perms::owner_write);
    if (!is_object && !entry.is_tracked && is_machine_code(to)) redirect_libraries(to, source, final);
    // Python's bytecode cache, and tools that a suite starts, compare modification times.
    fs::last_write_time(to, fs::last_write_time(from));
  }
}

}  // namespace harness
