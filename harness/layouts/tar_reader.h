// Reads the tar files that lld writes (POSIX.1, pax, "ustar Interchange Format"), which have neither links nor folders.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

struct PackedFile {
  std::string path;
  std::string_view bytes;  // a view into the tar file
};

// Returns the files in the archive, omitting any that is truncated.
std::vector<PackedFile> files_in_tar(std::string_view tar);

}  // namespace harness
