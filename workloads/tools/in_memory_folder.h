// A temporary folder that keeps the speed of the disk out of a benchmark.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <string>

namespace workloads::agents {

// Falls back to the disk if the machine has no /dev/shm.
struct InMemoryFolder {
  InMemoryFolder() {
    for (const std::filesystem::path& parent :
         {std::filesystem::path("/dev/shm"), std::filesystem::temp_directory_path()}) {
      std::string name = parent / "tools-XXXXXX";
      if (path.empty() && mkdtemp(name.data()) != nullptr) path = name;
    }
  }
  ~InMemoryFolder() { std::filesystem::remove_all(path); }
  InMemoryFolder(const InMemoryFolder&) = delete;
  std::filesystem::path path;
};

}  // namespace workloads::agents
