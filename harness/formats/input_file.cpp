#include "harness/formats/input_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>
#include <zlib.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>

#include "harness/formats/format.h"
#include "harness/process/starting/interrupt.h"
#include "harness/support/input_limits.h"

namespace harness {

DecodedText read_input_file(const std::string& path) {
  constexpr std::size_t max_bytes = most_file_mib << 20;
  std::error_code is_stream;
  const std::uintmax_t size = std::filesystem::file_size(path, is_stream);
  if (!is_stream && size > max_bytes)
    throw BadFormat(fmt::format("the file has {} MiB, and the limit is {} MiB; split it", size >> 20, most_file_mib));
  // Standard input may be a socket, which can't be opened by its name.
  const bool is_standard_input = path == "-" || path == "/dev/stdin";
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> file(
      is_standard_input ? gzdopen(dup(STDIN_FILENO), "r") : gzopen(path.c_str(), "re"), gzclose);
  if (!file) throw BadFormat(std::strerror(errno));
  std::string text;
  if (!is_stream) text.reserve(size);
  char part[1 << 16];
  for (int count = 0; (count = gzread(file.get(), part, sizeof part)) > 0;) {
    throw_if_interrupted();
    if (text.size() + std::size_t(count) > max_bytes)
      throw BadFormat(fmt::format("it has more than {} MiB{}; split it", most_file_mib,
                                  gzdirect(file.get()) ? "" : " when it's unpacked"));
    text.append(part, std::size_t(count));
  }
  int error = Z_OK;
  gzerror(file.get(), &error);
  const std::string reason = std::strerror(errno);
  throw_if_interrupted();
  if (error == Z_ERRNO) throw BadFormat(reason);
  if (error != Z_OK)
    throw BadFormat(fmt::format("the gzip data is {}; copy or download the file again",
                                error == Z_BUF_ERROR ? "cut short" : "damaged"));
  return decode_text(std::move(text));
}

bool is_input_stream(const std::string& path) {
  std::error_code ignored;
  return path == "-" || std::filesystem::is_other(path, ignored);
}

}  // namespace harness
