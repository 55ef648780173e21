#include "harness/formats/input_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "harness/formats/format.h"
#include "harness/formats/text_decoding.h"
#include "harness/process/starting/file_descriptor.h"
#include "harness/process/starting/interrupt.h"
#include "harness/support/input_limits.h"

namespace harness {

std::string read_input_file(const std::string& path) {
  constexpr std::size_t max_bytes = most_file_mib << 20;
  std::error_code is_stream;
  const std::uintmax_t size = std::filesystem::file_size(path, is_stream);
  if (!is_stream && size > max_bytes)
    throw BadFormat(fmt::format("the file has {} MiB, and the limit is {} MiB; split it", size >> 20, most_file_mib));
  // Standard input may be a socket, which can't be opened by its name.
  const bool is_standard_input = path == "-" || path == "/dev/stdin";
  const FileDescriptor file(is_standard_input ? dup(STDIN_FILENO) : open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) throw BadFormat(std::strerror(errno));
  std::string text;
  if (!is_stream) text.reserve(size);
  for (char part[1 << 16];;) {
    const ssize_t count = read(file.get(), part, sizeof part);
    if (count == 0) return plain_text(std::move(text));
    if (count < 0 && errno != EINTR) throw BadFormat(std::strerror(errno));
    throw_if_interrupted();
    if (count > 0 && text.size() + std::size_t(count) > max_bytes)
      throw BadFormat(fmt::format("it has more than the limit of {} MiB; split it", most_file_mib));
    if (count > 0) text.append(part, std::size_t(count));
  }
}

bool is_input_stream(const std::string& path) {
  std::error_code ignored;
  return path == "-" || std::filesystem::is_other(path, ignored);
}

}  // namespace harness
