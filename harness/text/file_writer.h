// Writes files for commands. An existing file is replaced only when the new one is complete, and links are followed.
// All functions throw Error if they fail: with Exit::store if the disk is full, else with Exit::usage.
#pragma once

#include <cstdio>
#include <filesystem>
#include <string>

namespace harness {

void write_file(const std::filesystem::path& path, const std::string& text);
void append_to_file(const std::filesystem::path& path, const std::string& text);

// Returns whether text written to this path can't be replaced later. That's true of a pipe, a device such as /dev/null,
// and standard output, even if it's redirected to a file.
bool is_stream(const std::filesystem::path& path);

// Writes a file piece by piece. The file is complete when done() returns.
class FileWriter {
 public:
  explicit FileWriter(std::filesystem::path path);
  FileWriter(const FileWriter&) = delete;
  FileWriter& operator=(const FileWriter&) = delete;
  ~FileWriter();  // drops the new file unless done() was called

  void add(const std::string& text);
  void done();

 private:
  std::filesystem::path path_, unfinished_;  // equal for a pipe or a device
  std::FILE* file_ = nullptr;
};

}  // namespace harness
