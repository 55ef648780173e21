// Temporary files and folders.
#pragma once

#include <string>

namespace harness {

// Creates an empty file. The caller has to remove it. This and TemporaryFolder throw Error(usage) if TMPDIR is
// unusable.
std::string temporary_file();

struct TemporaryFolder {
  TemporaryFolder();
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  ~TemporaryFolder();
  const std::string path;
};

// Removes the temporary folders that killed processes of this user have left.
void remove_abandoned_folders();

// Throws Error(store) if the disk of `folder` is full. Call it after another program has failed, because few programs
// report a full disk themselves. The message begins with `failed`, and suggests setting `variable` to another folder.
void refuse_full_disk(const std::string& failed, const std::string& folder, const std::string& variable);
// The same for the folder of temporary files.
void refuse_full_disk(const std::string& failed);

}  // namespace harness
