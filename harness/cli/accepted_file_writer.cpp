#include "harness/cli/accepted_file_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <random>

#include "harness/git/git.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"
#include "harness/text/file_writer.h"
#include "harness/text/printable_text.h"

namespace cli {

std::string write_accepted_file(const std::string& project, harness::AcceptedFile wanted) {
  using namespace harness;
  namespace fs = std::filesystem;
  const auto is_replaced = [&](const AcceptedSlowdown& old) {
    return std::ranges::any_of(wanted.slowdowns, [&](const AcceptedSlowdown& entry) {
      return entry.overlaps(old) ||
             (glob_matches(entry.benchmark, old.benchmark) && glob_matches(entry.metric, old.metric) &&
              glob_matches(entry.platform, old.platform));
    });
  };
  // A gate ignores the files of its base. Another change may have merged one since the commit that both were compared
  // with.
  const std::string branch = git("symbolic-ref --quiet --short HEAD", project).output;
  const auto is_merged = [&](const std::string& path) {
    const std::vector<std::string> bases = {wanted.base,     "origin/HEAD", "origin/main",
                                            "origin/master", "main",        "master"};
    return std::ranges::any_of(bases, [&](const std::string& base) {
      return base != branch && git("cat-file -e " + harness::quoted(base + ":./" + path), project).exit == 0;
    });
  };
  std::error_code ignored;  // write_file() reports the failure.
  std::map<std::string, AcceptedFile> files;
  for (const fs::path& file : fs::directory_iterator(fs::path(project) / accepted_folder, ignored)) {
    if (file.extension() != ".toml") continue;
    const std::string path = accepted_folder / file.filename();
    try {
      AcceptedFile old = parse_accepted_file(whole_file(file).value_or(""), path);
      std::erase_if(old.slowdowns, is_replaced);
      if (is_same_commit(old.base, wanted.base) && old.commit == wanted.commit && !is_merged(path))
        files[path] = std::move(old);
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
