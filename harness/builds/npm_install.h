// Skips redundant runs of `npm ci`, which removes and reinstalls all of node_modules. Commits are built in one folder,
// so a commit with the same lock file can reuse the previous installation.
#pragma once

#include <string>
#include <vector>

namespace harness {

class NpmInstall {
 public:
  // `command` is one of the build's `commands`, and runs in `folder`.
  NpmInstall(const std::string& command, const std::string& folder, const std::vector<std::string>& commands);

  // Returns the command that still has to run: the original command, only the project's "prepare" script, or "" for
  // none.
  const std::string& left() const { return left_; }
  // Records the installation. Call it after the command has succeeded.
  void note() const;

 private:
  std::string left_, note_, identity_;  // note_ and identity_ are empty if the command installs nothing.
};

// Removes each node_modules folder with a copy of a local package, such as "file:../uuid.tgz" or "file:../core".
// npm, pnpm and yarn would keep that stale package, because its version number is the same.
void remove_packed(const std::string& folder);

}  // namespace harness
