#include "harness/cli/accepted_file_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <random>
#include <sstream>

#include "harness/git/git.h"
#include "harness/support/error.h"
#include "harness/support/input_limits.h"
#include "harness/text/file_writer.h"
#include "harness/text/printable_text.h"

namespace cli {
namespace {

// A gate ignores the files of its base, and any branch but the change's own may be that base. Returns "" if none has
// the file.
std::string other_branch_with(const std::string& project, const std::string& path) {
  using namespace harness;
  const auto lines_of = [&](const std::string& arguments) {
    return std::istringstream(git(arguments, project).output);
  };
  std::string conditions;
  auto commits =
      lines_of("log --branches --remotes --diff-filter=A --format=%H -- " + harness::quoted(":(literal)" + path));
  for (std::string commit; commits >> commit;) conditions += " --contains " + commit;
  if (conditions.empty()) return "";
  const std::string own = git("symbolic-ref --quiet --short HEAD", project).output;
  auto refs = lines_of("for-each-ref '--format=%(refname)' refs/heads refs/remotes" + conditions);
  for (std::string ref; refs >> ref;) {
    std::string name = ref.substr(ref.find('/', ref.find('/') + 1) + 1);
    const bool is_pushed_copy =
        ref.starts_with("refs/remotes/") && name.substr(name.find('/') + 1) == own && own != "main" && own != "master";
    if (name != own && !is_pushed_copy) return name;
  }
  return "";
}

}  // namespace

std::string write_accepted_file(const std::string& project, harness::AcceptedFile wanted) {
  using namespace harness;
  namespace fs = std::filesystem;
  const auto is_replaced = [&](const AcceptedSlowdown& old) {
    return std::ranges::any_of(wanted.slowdowns, [&](const AcceptedSlowdown& entry) {
      return entry.overlaps(old) || (entry.has_benchmark(old.benchmark) && entry.has_metric(old.metric) &&
                                     glob_matches(entry.platform, old.platform));
    });
  };
  std::error_code ignored;  // write_file() reports the failure.
  std::map<std::string, AcceptedFile> files;
  for (const fs::path& file : fs::directory_iterator(fs::path(project) / accepted_folder, ignored)) {
    if (file.extension() != ".toml") continue;
    const std::string path = accepted_folder / file.filename();
    try {
      AcceptedFile old = parse_accepted_file(limited_file(file).value_or(""), path);
      if (!is_same_commit(old.base, wanted.base) || old.commit != wanted.commit) continue;
      if (git("cat-file -e " + harness::quoted(wanted.base + ":./" + path), project).exit == 0) continue;
      const bool has_earlier_limit = std::erase_if(old.slowdowns, is_replaced) > 0;
      if (const std::string branch = other_branch_with(project, path); branch.empty()) {
        files[path] = std::move(old);
      } else if (has_earlier_limit) {
        fmt::print(stderr,
                   "swarmperf: note: {} has {}, so it stays as it is; if it belongs to this change, delete it, or its "
                   "limit counts, too\n",
                   visible(branch), visible(path));
      }
    } catch (const Error& error) {
      fmt::print(stderr, "swarmperf: warning: {}; this file accepts nothing\n", visible(error.what()));
    }
  }
  if (files.empty()) {
    std::random_device random;
    wanted.id = fmt::format("{:08x}{:02x}", random(), random() % 256);
    files[accepted_file_path(wanted)] = {.id = wanted.id, .base = wanted.base, .commit = wanted.commit};
  }
  auto& [first_path, first] = *files.begin();
  first.slowdowns.insert(first.slowdowns.end(), wanted.slowdowns.begin(), wanted.slowdowns.end());
  parse_accepted_file(accepted_file_text(first), first_path);
  fs::create_directories(fs::path(project) / accepted_folder, ignored);
  for (const auto& [path, file] : files) {
    if (file.slowdowns.empty()) {
      fs::remove(fs::path(project) / path, ignored);
    } else {
      write_file(fs::path(project) / path, accepted_file_text(file));
    }
  }
  return first_path;
}

}  // namespace cli
