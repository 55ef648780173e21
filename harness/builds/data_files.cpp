#include "harness/builds/data_files.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/builds/checkout_copy.h"
#include "harness/builds/sealed_tree.h"
#include "harness/git/artefacts.h"
#include "harness/support/error.h"
#include "harness/support/hash_text.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

struct DataFinder {
  const fs::path root, cache;
  const std::set<std::string> tracked;
  const Manifest earlier;
  Manifest found = {};
  std::vector<fs::path> entered = {};  // the real paths of the folders that are being listed

  void add(const fs::path& file) {
    const std::string path = file.lexically_relative(root);
    std::error_code dangling;
    const fs::path real = fs::canonical(file, dangling);
    if (dangling || path == ".git" || tracked.contains(path) || lies_in(cache, real)) return;
    // A link to a folder above it would never end.
    if (std::ranges::find(entered, real) != entered.end()) return;
    const auto known = earlier.find(path);
    const auto entry = scan_file(real, known == earlier.end() ? nullptr : &known->second);
    if (!entry) return;
    if (path != ".") found[path] = *entry;
    if (entry->type != ManifestEntry::Type::folder) return;
    entered.push_back(real);
    for (const fs::directory_entry& inner : fs::directory_iterator(file)) add(inner.path());
    entered.pop_back();
  }
};

// An earlier build may have left a file, or a link that leads elsewhere, in the place of a folder.
void make_real_folders(const fs::path& root, const fs::path& path) {
  fs::path folder = root;
  for (const fs::path& part : path) {
    if (fs::is_directory(fs::symlink_status(folder /= part))) continue;
    fs::remove(folder);
    fs::create_directory(folder);
  }
}

}  // namespace

std::set<fs::path> data_named_by(const std::string& pattern, const Repository& repository) {
  const Place place = {repository.root(), fs::path(repository.root()) / repository.inside()};
  std::set<fs::path> named = named_by({pattern}, place), paths;
  named.insert((place.folder / pattern).lexically_normal());  // A name may contain wildcards.
  for (const fs::path& path : named) {
    if (fs::exists(path) && lies_in(place.root, path)) paths.insert(path.has_filename() ? path : path.parent_path());
  }
  return paths;
}

Manifest find_data(const std::vector<std::string>& patterns, Repository& repository, const Checkout& checkout) {
  if (patterns.empty()) return {};
  const fs::path cache = fs::path(repository.lock_file()).parent_path();
  std::set<std::string> tracked = repository.files_of(checkout);
  for (const Submodule& module : checkout.submodules) tracked.insert(module.path);
  const ShellResult listed = git("ls-files -z", repository.root(), {}, 3600, Command::Keep::whole);
  for (const std::string& file : split_at_nul(listed.output)) tracked.insert(file);
  DataFinder finder{repository.root(), cache.parent_path(), std::move(tracked),
                    read_manifest(cache / "data").value_or(Manifest())};
  for (const std::string& pattern : patterns) {
    const std::set<fs::path> paths = data_named_by(pattern, repository);
    if (paths.empty()) {
      throw Error(Exit::usage, fmt::format("[build] data in bench.toml names {}, which isn't in {}; create or download "
                                           "it before swarmperf runs, or remove it from that list",
                                           pattern, repository.root()));
    }
    for (const fs::path& path : paths) finder.add(path);
  }
  write_manifest(finder.found, cache / "data");
  return std::move(finder.found);
}

std::string data_identity(const Manifest& data) {
  std::string all;
  for (const auto& [path, entry] : data) all += path + '\0' + entry.hash;
  return all.empty() ? "" : hash_text(all);
}

void copy_data(const Manifest& data, const Repository& repository, const fs::path& root, const Manifest& earlier) {
  for (const auto& [path, entry] : data) {
    const bool is_folder = entry.type == ManifestEntry::Type::folder;
    make_real_folders(root, is_folder ? fs::path(path) : fs::path(path).parent_path());
    const auto known = earlier.find(path);
    const auto present = scan_file(root / path, known == earlier.end() ? nullptr : &known->second);
    if (present && present->hash == entry.hash) continue;
    remove_tree(root / path);
    copy_file_as_listed(fs::path(repository.root()) / path, root / path, entry);
  }
}

}  // namespace harness
