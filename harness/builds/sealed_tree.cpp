#include "harness/builds/sealed_tree.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <optional>
#include <set>
#include <utility>

#include "harness/binary/code_record.h"
#include "harness/builds/checkout_copy.h"
#include "harness/layouts/layouts.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

fs::path sealed_files(const fs::path& root) { return root.string() + ".seal/tree"; }
fs::path sealed_git_folder(const fs::path& root) { return root.string() + ".seal/git"; }

// Layouts are linked next to a suite's program when they're first needed, and are worth keeping.
bool is_layout(const std::string& path, const Manifest& sealed) {
  if (!is_for_layouts(path)) return false;
  const std::size_t end = std::min(path.find(".layout-"), path.find(".link."));
  return sealed.contains(path.substr(0, end) + code_ending);
}

// The names are listed first, because a folder that changes while it is read may omit entries.
std::vector<std::string> names_in(const fs::path& folder) {
  std::vector<std::string> names;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) names.push_back(entry.path().filename());
  return names;
}

class TreeRestorer {
 public:
  TreeRestorer(const fs::path& root, Manifest sealed, bool keeps_bytecode)
      : root_(root.string() + "/"), sealed_(std::move(sealed)), keeps_bytecode_(keeps_bytecode) {}

  // Removes everything below `folder` that doesn't match the seal. `folder` is empty or ends with a slash.
  void remove_changes(const std::string& folder) {
    for (const std::string& name : names_in(root_ + folder)) {
      const std::string path = folder + name;
      if (is_layout(path, sealed_)) continue;
      if (keeps_bytecode_ && !sealed_.contains(path)) {
        if (fs::path(path).parent_path().filename() == "__pycache__" && name.ends_with(".pyc")) continue;
        if (name == "__pycache__" && fs::is_directory(fs::symlink_status(root_ + path))) {
          remove_changes(path + "/");
          continue;
        }
      }
      if (!accept(path)) {
        remove_tree(root_ + path);
      } else if (sealed_.at(path).type == ManifestEntry::Type::folder) {
        remove_changes(path + "/");
      }
    }
  }

  // Returns the missing paths that none of the trees has.
  std::vector<std::string> fill_gaps(const std::vector<fs::path>& trees) {
    std::vector<std::string> missing;
    for (const auto& [path, entry] : sealed_) {
      if (!intact_.contains(&entry) && !put_back(path, entry, trees)) missing.push_back(path);
    }
    return missing;
  }

  // Returns whether the path has its sealed content. If so, it gets its sealed permissions and time again.
  bool accept(const std::string& path) {
    const auto found = sealed_.find(path);
    if (found == sealed_.end()) return false;
    ManifestEntry& entry = found->second;
    const std::string file = root_ + path;
    std::optional<ManifestEntry> now = scan_file(file, &entry);
    if (!now || now->hash != entry.hash) return false;
    if (now->mode != entry.mode || now->modified_ns != entry.modified_ns) {
      if (chmod(file.c_str(), entry.mode) != 0) return false;
      if (entry.type == ManifestEntry::Type::file) set_modification_time(file, entry.modified_ns);
      now = scan_file(file, &entry);
    }
    // The next restoration needn't read the file again.
    if (now && (now->changed_ns != entry.changed_ns || now->inode != entry.inode)) {
      entry.changed_ns = now->changed_ns;
      entry.inode = now->inode;
      has_new_stamps_ = true;
    }
    intact_.insert(&entry);
    return true;
  }

  void save_new_stamps(const fs::path& root) const {
    if (has_new_stamps_) write_manifest(sealed_, sealed_files(root));
  }

 private:
  static void set_modification_time(const std::string& file, std::int64_t time_ns) {
    constexpr std::int64_t ns_per_second = 1'000'000'000;
    const timespec times[2] = {{0, UTIME_OMIT}, {time_ns / ns_per_second, time_ns % ns_per_second}};
    utimensat(AT_FDCWD, file.c_str(), times, 0);
  }

  bool put_back(const std::string& path, const ManifestEntry& entry, const std::vector<fs::path>& trees) {
    if (entry.type == ManifestEntry::Type::folder) return fs::create_directory(root_ + path) && accept(path);
    for (const fs::path& tree : trees) {
      const std::optional<ManifestEntry> original = scan_file(tree / path);
      if (!original || original->hash != entry.hash) continue;
      std::error_code replaced;  // Another command may be building in that tree.
      fs::copy(tree / path, root_ + path, fs::copy_options::copy_symlinks, replaced);
      if (accept(path)) return true;
      fs::remove(root_ + path);
    }
    return false;
  }

  const std::string root_;
  Manifest sealed_;
  const bool keeps_bytecode_;
  std::set<const ManifestEntry*> intact_;
  bool has_new_stamps_ = false;
};

}  // namespace

void seal_tree(const fs::path& root, const fs::path& final, const Manifest& known) {
  remove_tree(sealed_files(final).parent_path());
  copy_git_folder(root / ".git", sealed_git_folder(final));
  const Manifest all = scan_checkout(root, {}, known);
  Manifest sealed = all;
  std::erase_if(sealed, [&](const auto& file) { return is_layout(file.first, all); });
  write_manifest(sealed, sealed_files(final));
}

bool restore_tree(const fs::path& root, const Originals& originals, bool keeps_bytecode) {
  std::optional<Manifest> sealed = read_manifest(sealed_files(root));
  if (!sealed || !fs::is_directory(fs::symlink_status(root)) || !fs::exists(sealed_git_folder(root))) return false;
  fs::permissions(root, fs::perms::owner_all, fs::perm_options::add);
  TreeRestorer restorer(root, std::move(*sealed), keeps_bytecode);
  restorer.remove_changes("");  // This also removes .git, which no manifest lists.
  copy_git_folder(sealed_git_folder(root), root / ".git");
  const std::vector<std::string> missing = restorer.fill_gaps(originals.trees);
  if (!missing.empty()) originals.check_out(missing);
  for (const std::string& path : missing) {
    if (!restorer.accept(path)) return false;
  }
  restorer.save_new_stamps(root);
  return true;
}

void remove_tree(const fs::path& path) {
  if (fs::is_directory(fs::symlink_status(path))) {
    std::error_code not_ours;
    fs::permissions(path, fs::perms::owner_all, fs::perm_options::add, not_ours);
    for (const std::string& name : names_in(path)) remove_tree(path / name);
  }
  fs::remove(path);
}

}  // namespace harness
