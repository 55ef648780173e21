// A small project with one commit, for tests: a work tree beside which there is room for other things.
#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "harness/git/repository.h"
#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"

namespace harness {

namespace fs = std::filesystem;

struct Project {
  const TemporaryFolder temporary;
  const fs::path folder = fs::canonical(temporary.path);
  explicit Project(const char* gitignore = "") {
    write("tree/main.cpp", "int main() {}\n");
    write("tree/.gitignore", gitignore);
    git("init --quiet");
    git("config user.name t");
    git("config user.email t@example.org");
    git("add --all");
    git("commit --quiet -m first");
  }
  std::string root() const { return (folder / "tree").string(); }
  void write(const fs::path& path, const std::string& text) const {
    fs::create_directories((folder / path).parent_path());
    std::ofstream(folder / path) << text;
  }
  std::string git(const std::string& arguments) const {
    const ShellResult result = shell("git " + arguments, root());
    EXPECT_EQ(result.exit, 0) << arguments << ": " << result.errors;
    return result.output;
  }
  // The paths of a picture of the work tree, joined by spaces.
  std::string pictured(const std::string& store) const {
    Repository repository(root(), (folder / "cache").string(), store);
    const std::string tree = repository.resolve("").tree;
    const ShellResult paths = shell(
        "git ls-tree -r --name-only " + tree + " | paste -sd ' '", root(),
        {{"GIT_ALTERNATE_OBJECT_DIRECTORIES", fs::path(repository.lock_file()).parent_path() / "repository/objects"}});
    return paths.output;
  }
};

}  // namespace harness
