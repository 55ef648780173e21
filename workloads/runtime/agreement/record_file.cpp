#include "workloads/runtime/agreement/record_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <stdexcept>
#include <system_error>

namespace workloads::agreement {
namespace {

// Precedes each record in the file.
struct RecordHeader {
  std::uint64_t size, checksum;
};

[[noreturn]] void throw_errno(const std::string& path) {
  throw std::system_error(errno, std::generic_category(), path);
}

// Returns the absolute path, quoted for a shell, because the user may run the command in another folder.
std::string shell_quoted_path(const std::string& path) {
  std::string out = "'";
  for (const char c : std::filesystem::absolute(path).string()) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

// Loops, because pread() may stop early on a large read or a signal. Returns false if the file is too short.
bool read_all(int fd, const std::string& path, void* buffer, std::size_t size, std::uint64_t offset) {
  for (auto* cursor = static_cast<char*>(buffer); size > 0;) {
    const ssize_t bytes_read = pread(fd, cursor, size, off_t(offset));
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read < 0) throw_errno(path);
    if (bytes_read == 0) return false;
    cursor += bytes_read, offset += std::uint64_t(bytes_read), size -= std::size_t(bytes_read);
  }
  return true;
}

}  // namespace

RecordFile::RecordFile(const std::string& path, const std::function<void(std::string_view)>& restore)
    : RecordFile(path, [&restore](std::string_view record, std::uint64_t) { restore(record); }) {}

RecordFile::RecordFile(const std::string& path,
                       const std::function<void(std::string_view, std::uint64_t offset)>& restore)
    : path_(path), file_(open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600)) {
  if (file_.number < 0) throw_errno(path_);
  if (flock(file_.number, LOCK_EX | LOCK_NB) != 0) throw_errno(path_ + " is used by another process");
  const std::uint64_t end = std::uint64_t(lseek(file_.number, 0, SEEK_END));
  std::uint64_t offset = 0;
  for (std::string record; try_read(offset, end, record); offset += sizeof(RecordHeader) + record.size())
    restore(record, offset);
  if (offset == end) return;
  if (has_record_behind(offset, end)) {
    const std::string at = std::to_string(offset);
    throw std::runtime_error(path_ + " is damaged at byte " + at + ", maybe by a power failure, but records after it " +
                             "are intact. Restore the file from a copy, or remove everything from there on: " +
                             "truncate -s " + at + " " + shell_quoted_path(path_));
  }
  if (ftruncate(file_.number, off_t(offset)) != 0) throw_errno(path_);
}

// Returns false if there's no intact record at `offset`. `end` is the size of the file.
bool RecordFile::try_read(std::uint64_t offset, std::uint64_t end, std::string& record) const {
  RecordHeader header{};
  if (end < offset + sizeof header || !read_all(file_.number, path_, &header, sizeof header, offset)) return false;
  if (header.size > end - offset - sizeof header) return false;
  record.resize(header.size);
  return read_all(file_.number, path_, record.data(), record.size(), offset + sizeof header) &&
         XXH3_64bits(record.data(), record.size()) == header.checksum;
}

// Returns whether an intact record follows the damage, in which case the damage isn't just an interrupted last write.
// The length field may be damaged, too, so the next record may start at any byte.
bool RecordFile::has_record_behind(std::uint64_t offset, std::uint64_t end) const {
  constexpr std::uint64_t chunk_bytes = 1 << 20;
  std::string chunk, record;
  for (std::uint64_t begin = offset + 1; begin + sizeof(RecordHeader) <= end; begin += chunk_bytes) {
    chunk.resize(std::min(chunk_bytes + sizeof(RecordHeader) - 1, end - begin));
    if (!read_all(file_.number, path_, chunk.data(), chunk.size(), begin)) return false;
    for (std::size_t i = 0; i + sizeof(RecordHeader) <= chunk.size(); ++i) {
      RecordHeader header;
      std::memcpy(&header, &chunk[i], sizeof header);
      const bool plausible = header.checksum != 0 && header.size <= end - begin - i - sizeof header;  // gaps are zeros
      if (plausible && try_read(begin + i, end, record)) return true;
    }
  }
  return false;
}

std::string RecordFile::read(std::uint64_t offset) const {
  std::string record;
  errno = EIO;
  if (!try_read(offset, std::uint64_t(lseek(file_.number, 0, SEEK_END)), record)) throw_errno(path_ + " was changed");
  return record;
}

RecordFile::File::~File() {
  if (number >= 0) close(number);
}

std::uint64_t RecordFile::append(std::string_view record) {
  const RecordHeader header{record.size(), XXH3_64bits(record.data(), record.size())};
  std::string bytes(reinterpret_cast<const char*>(&header), sizeof header);
  bytes += record;
  const off_t old_size = lseek(file_.number, 0, SEEK_END);
  const ssize_t written = write(file_.number, bytes.data(), bytes.size());
  if (written == ssize_t(bytes.size())) return std::uint64_t(old_size);
  const int error = written < 0 ? errno : ENOSPC;
  (void)!ftruncate(file_.number, old_size);  // a partial record would hide all later ones
  throw std::system_error(error, std::generic_category(), path_);
}

}  // namespace workloads::agreement
