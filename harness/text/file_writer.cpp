#include "harness/text/file_writer.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "harness/support/error.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

std::error_code last_write_error() { return {errno == 0 ? EIO : errno, std::generic_category()}; }

[[noreturn]] void throw_write_error(const fs::path& path, const std::error_code& why) {
  const bool is_full = why == std::errc::no_space_on_device || why.value() == EDQUOT;
  throw Error(is_full ? Exit::store : Exit::usage,
              fmt::format("cannot write {}: {}{}", path.string(), why.message(),
                          is_full ? "; free some space, or write to another disk" : ""));
}

bool is_standard_output(const fs::path& path) {
  std::error_code ignored;
  return fs::equivalent(path, "/dev/stdout", ignored);
}

// Follows links, even to a file that doesn't exist yet.
fs::path symlink_target(fs::path path) {
  constexpr int max_links = 40;  // Linux has the same limit
  std::error_code ignored;
  for (int i = 0; i < max_links && fs::is_symlink(path, ignored); ++i)
    path = path.parent_path() / fs::read_symlink(path, ignored);
  return path;
}

// Reuses stdout. A second handle would have its own file offset, and the two would overwrite each other.
std::FILE* open_output(const fs::path& path, const char* mode) {
  errno = 0;
  return is_standard_output(path) ? stdout : std::fopen(path.c_str(), mode);
}

bool close_output(std::FILE* file) { return (file == stdout ? std::fflush(file) : std::fclose(file)) == 0; }

// A file without a name disappears with the process, however that ends. Returns null if the file system has none.
std::FILE* open_unnamed(const fs::path& path) {
  if (access("/proc/self/fd", X_OK) != 0) return nullptr;  // Without it, the file couldn't get its name.
  const int file =
      open(path.has_parent_path() ? path.parent_path().c_str() : ".", O_TMPFILE | O_WRONLY | O_CLOEXEC, 0666);
  return file < 0 ? nullptr : fdopen(file, "wb");
}

// Returns false if the file has no name yet, and can't get this one.
bool give_name(std::FILE* file, const fs::path& path) {
  struct stat info = {};
  if (fstat(fileno(file), &info) != 0 || info.st_nlink > 0) return true;
  unlink(path.c_str());
  const std::string handle = fmt::format("/proc/self/fd/{}", fileno(file));
  if (linkat(AT_FDCWD, handle.c_str(), AT_FDCWD, path.c_str(), AT_SYMLINK_FOLLOW) == 0) return true;
  std::error_code error;  // Some sandboxes forbid links.
  fs::copy_file(handle, path, error);
  errno = error.value();
  return !error;
}

}  // namespace

bool is_stream(const fs::path& path) {
  std::error_code ignored;
  const fs::file_status status = fs::status(path, ignored);
  return fs::exists(status) && !fs::is_directory(status) && (!fs::is_regular_file(status) || is_standard_output(path));
}

FileWriter::FileWriter(fs::path path) : path_(std::move(path)) {
  if (!is_stream(path_)) path_ = symlink_target(path_);
  std::error_code ignored;
  const fs::file_status old_status = fs::status(path_, ignored);
  const bool is_replaced = !is_stream(path_) && !fs::is_directory(old_status);
  unfinished_ = is_replaced ? fs::path(path_.string() + ".swarmperf-new") : path_;
  if (is_replaced) file_ = open_unnamed(path_);
  if (file_ == nullptr) file_ = open_output(unfinished_, "wbe");
  if (file_ == nullptr && fs::is_regular_file(old_status)) {  // the file may be writable although its folder isn't
    unfinished_ = path_;
    file_ = open_output(unfinished_, "wbe");
  }
  if (file_ == nullptr) throw_write_error(path_, last_write_error());
  if (unfinished_ != path_ && fs::exists(old_status)) fchmod(fileno(file_), mode_t(old_status.permissions()));
}

FileWriter::~FileWriter() {
  std::error_code ignored;
  if (file_ != nullptr) close_output(file_);
  if (unfinished_ != path_) fs::remove(unfinished_, ignored);  // the file no longer exists after done()
}

void FileWriter::add(const std::string& text) {
  errno = 0;
  if (std::fwrite(text.data(), 1, text.size(), file_) != text.size()) throw_write_error(path_, last_write_error());
}

void FileWriter::done() {
  errno = 0;
  if (unfinished_ != path_ && (std::fflush(file_) != 0 || !give_name(file_, unfinished_)))
    throw_write_error(path_, last_write_error());
  if (!close_output(std::exchange(file_, nullptr))) throw_write_error(path_, last_write_error());
  if (unfinished_ == path_) return;
  std::error_code error;
  fs::rename(unfinished_, path_, error);
  // A bind-mounted file, as in a container, can't be replaced by renaming.
  if (error) fs::copy_file(unfinished_, path_, fs::copy_options::overwrite_existing, error);
  if (error) throw_write_error(path_, error);
}

void write_file(const fs::path& path, const std::string& text) {
  FileWriter file(path);
  file.add(text);
  file.done();
}

void append_to_file(const fs::path& path, const std::string& text) {
  std::FILE* const file = open_output(path, "abe");
  if (file == nullptr) throw_write_error(path, last_write_error());
  const bool is_written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
  if (!close_output(file) || !is_written) throw_write_error(path, last_write_error());
}

}  // namespace harness
