// Notices whether a build looks at the history of its checkout, as `git describe` does. Only such a build has to be
// repeated for another commit with the same files, or after a new tag.
#pragma once

#include <sys/inotify.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <string>
#include <vector>

namespace harness {

class GitWatch {
 public:
  // Git and its libraries read HEAD whenever they open a repository. Scripts may read the tags directly.
  explicit GitWatch(const std::vector<std::string>& git_folders) {
    for (const std::filesystem::path folder : git_folders) {
      for (const char* name : {"HEAD", "packed-refs"})
        is_watching_ = is_watching_ && inotify_add_watch(events_, (folder / name).c_str(), IN_OPEN) >= 0;
    }
  }
  GitWatch(const GitWatch&) = delete;
  GitWatch& operator=(const GitWatch&) = delete;
  ~GitWatch() { close(events_); }

  // This is also true if the system doesn't allow watching files.
  bool may_have_read_history() const {
    inotify_event event;
    return !is_watching_ || read(events_, &event, sizeof event) >= 0 || errno != EAGAIN;
  }

 private:
  const int events_ = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
  bool is_watching_ = true;
};

// This file only exists if the build in `folder` has read the history. It holds Repository::git_state() of that build.
inline std::string git_state_file(const std::filesystem::path& folder) { return folder.string() + ".git-state"; }

}  // namespace harness
