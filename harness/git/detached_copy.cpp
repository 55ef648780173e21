#include "harness/git/detached_copy.h"

#include <algorithm>
#include <vector>

#include "harness/git/artefacts.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* system_package_folders[] = {"/usr", "/nix/store", "/gnu/store"};

// Bazel's runfiles manifest has paths into the checkout, and its libraries consult the manifest before they look in
// the folder.
bool is_runfiles_manifest(const fs::path& path) {
  return path.extension() == ".runfiles_manifest" ||
         (path.filename() == "MANIFEST" && path.parent_path().extension() == ".runfiles");
}

class DetachedCopier {
 public:
  DetachedCopier(const fs::path& from, const fs::path& checkout)
      : checkout_(checkout), is_built_outside_checkout_(!lies_in(checkout, from)) {}

  void add(const fs::path& from, const fs::path& to) {
    const fs::file_status status = fs::symlink_status(from);
    if (is_runfiles_manifest(from)) return;
    if (fs::is_symlink(status)) return add_link(from, to);
    if (fs::is_directory(status)) return add_folder(from, to);
    if (!fs::is_regular_file(status)) return;  // a socket or pipe left by a program that has exited
    fs::copy_file(from, to);
    fs::permissions(to, fs::perms::owner_write, fs::perm_options::add);
  }

 private:
  struct Folder {
    fs::path from, to;
  };

  void add_folder(const fs::path& from, const fs::path& to) {
    // The copy may lie in the folder that is copied, or a link may lead there.
    std::error_code missing;
    if (!folder_stack_.empty() && fs::equivalent(from, folder_stack_.front().to, missing)) return;
    fs::create_directories(to);
    folder_stack_.push_back({from, to});
    for (const fs::directory_entry& entry : fs::directory_iterator(from))
      add(entry.path(), to / entry.path().filename());
    folder_stack_.pop_back();
  }

  void add_link(const fs::path& from, const fs::path& to) {
    std::error_code ignored;
    const fs::path target = fs::canonical(from, ignored);
    if (target.empty()) return;  // A dangling link could later resolve to another commit's file.
    const auto contains_target = [&](const Folder& folder) { return lies_in(folder.from, target); };
    const auto containing_folder = std::find_if(folder_stack_.begin(), folder_stack_.end(), contains_target);
    if (containing_folder != folder_stack_.end()) {
      const fs::path copied = containing_folder->to / target.lexically_relative(containing_folder->from);
      fs::create_symlink(copied.lexically_normal().lexically_relative(to.parent_path()), to);
    } else if (!may_change(target)) {
      fs::create_symlink(target, to);
    } else {
      add(target, to);
    }
  }

  bool may_change(const fs::path& target) const {
    const auto contains_target = [&](const char* folder) { return lies_in(folder, target); };
    return lies_in(checkout_, target) ||
           (is_built_outside_checkout_ &&
            std::none_of(std::begin(system_package_folders), std::end(system_package_folders), contains_target));
  }

  const fs::path checkout_;
  const bool is_built_outside_checkout_;
  std::vector<Folder> folder_stack_;  // the folders being copied, outermost first
};

}  // namespace

void copy_detached(const fs::path& from, const fs::path& to, const fs::path& checkout) {
  const fs::path canonical_source = fs::canonical(from);
  DetachedCopier(canonical_source, fs::canonical(checkout)).add(canonical_source, to);
}

}  // namespace harness
