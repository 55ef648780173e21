// A temporary folder for tests, benchmarks and studies. The destructor removes it.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <system_error>

namespace workloads {

class TemporaryFolder {
 public:
  TemporaryFolder() : path(create_folder()) {}
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  ~TemporaryFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }
  const std::string path;

 private:
  static std::string create_folder() {
    std::string name = (std::filesystem::temp_directory_path() / "test-XXXXXX").string();
    if (mkdtemp(name.data()) == nullptr) throw std::runtime_error("no folder can be made at " + name);
    return name;
  }
};

}  // namespace workloads
