#include "harness/builds/checkout_copy.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <future>
#include <set>
#include <vector>

#include "harness/builds/committed_programs.h"
#include "harness/git/artefacts.h"
#include "harness/layouts/libraries.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Only compilers write these files, and nothing is compiled in a copy. They make up most of a build folder's size.
bool is_compiler_output(const fs::path& path, const ManifestEntry& entry) {
  static const std::set<std::string> extensions = {".a", ".dwo", ".gch", ".o", ".pch", ".rlib", ".rmeta"};
  return !entry.is_tracked && extensions.contains(path.extension());
}

constexpr std::int64_t ns_per_second = 1'000'000'000;

// On Btrfs, XFS and ZFS, the two files share their blocks until one of them is modified.
bool copy_content(int from, int to) {
  if (ioctl(to, FICLONE, from) == 0) return true;
  constexpr std::size_t most_bytes = 1 << 30;
  ssize_t copied = 0;
  do copied = sendfile(to, from, nullptr, most_bytes);
  while (copied > 0 || (copied < 0 && errno == EINTR));
  return copied == 0;
}

// A benchmark may have changed the earlier copy, so its content is checked.
bool link_earlier_object(const EarlierCopy& earlier, const std::string& path, const ManifestEntry& entry,
                         const fs::path& to) {
  const auto listed = earlier.manifest.find(path);
  if (listed == earlier.manifest.end() || listed->second.hash != entry.hash) return false;
  const fs::path file = earlier.folder / path;
  if (!is_machine_code(file) || scan_file(file).value_or(ManifestEntry()).hash != entry.hash) return false;
  return link(file.c_str(), to.c_str()) == 0;
}

void copy_link(const fs::path& source, const std::string& path, const fs::path& copy) {
  const fs::path stored_target = fs::read_symlink(source / path), folder = (source / path).parent_path();
  const fs::path target = (folder / stored_target).lexically_normal();
  if (!lies_in(source, target)) return fs::create_symlink(target, copy / path);
  fs::create_symlink(stored_target.is_relative() ? stored_target : target.lexically_relative(folder), copy / path);
}

}  // namespace

ManifestEntry copy_file_as_listed(const std::string& from, const std::string& to, ManifestEntry entry) {
  const int in = open(from.c_str(), O_RDONLY | O_CLOEXEC);
  const int out = in < 0 ? -1 : open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  entry.mode |= S_IWUSR;
  // Python's bytecode cache, and tools that a suite starts, compare modification times.
  const timespec times[2] = {{0, UTIME_OMIT}, {entry.modified_ns / ns_per_second, entry.modified_ns % ns_per_second}};
  struct stat info = {};
  const bool is_copied = out >= 0 && copy_content(in, out) && fchmod(out, entry.mode) == 0 &&
                         futimens(out, times) == 0 && fstat(out, &info) == 0;
  const std::error_code error(errno, std::generic_category());
  close(in);
  close(out);
  if (!is_copied) throw fs::filesystem_error("can't copy", from, to, error);
  entry.changed_ns = info.st_ctim.tv_sec * ns_per_second + info.st_ctim.tv_nsec;
  entry.inode = info.st_ino;
  return entry;
}

Manifest copy_checkout(const fs::path& source, const Manifest& manifest, const fs::path& copy, const std::string& final,
                       const EarlierCopy& earlier) {
  const bool has_files = !fs::create_directories(copy);
  std::vector<const Manifest::value_type*> files;
  for (const auto& file : manifest) {
    const auto& [path, entry] = file;
    std::error_code missing;
    if (entry.type == ManifestEntry::Type::folder) {
      fs::create_directories(copy / path);
    } else if (!has_files || !fs::exists(fs::symlink_status(copy / path, missing))) {
      files.push_back(&file);
    }
  }
  const auto copy_part = [&](std::size_t begin, std::size_t end) {
    Manifest verbatim;
    for (std::size_t i = begin; i < end; ++i) {
      const auto& [path, entry] = *files[i];
      const std::string from = source.native() + '/' + path, to = copy.native() + '/' + path;
      if (entry.type == ManifestEntry::Type::link) {
        copy_link(source, path, copy);
        continue;
      }
      const bool is_object = is_compiler_output(path, entry);
      if (is_object && link_earlier_object(earlier, path, entry, to)) continue;
      const ManifestEntry of_copy = copy_file_as_listed(from, to, entry);
      if (!is_object && !entry.is_tracked && is_machine_code(to)) {
        redirect_libraries(to, source, final);
        fs::last_write_time(to, fs::last_write_time(from));
      } else {
        verbatim.emplace_hint(verbatim.end(), path, of_copy);
      }
    }
    return verbatim;
  };
  // Creating files takes most of the time, and the kernel can do that in several folders at once.
  constexpr std::size_t most_threads = 4, files_per_thread = 500;
  const std::size_t threads = std::min(most_threads, 1 + files.size() / files_per_thread);
  std::vector<std::future<Manifest>> parts;
  for (std::size_t i = 0; i < threads; ++i)
    parts.push_back(
        std::async(std::launch::async, copy_part, files.size() * i / threads, files.size() * (i + 1) / threads));
  Manifest verbatim;
  for (std::future<Manifest>& part : parts) verbatim.merge(part.get());
  return verbatim;
}

void copy_git_folder(const fs::path& from, const fs::path& to) {
  fs::create_directories(to);
  if (fs::is_directory(from)) copy_checkout(from, scan_checkout(from, {}, {}), to, to, {});
}

}  // namespace harness
