#include "harness/optimise/protected_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/git/checked_git.h"
#include "harness/versions/benchmark_files.h"

namespace referee {
namespace {

namespace fs = std::filesystem;
using harness::BenchmarkFiles;
using harness::ComparedFiles;
using harness::has_path_word;
using harness::quoted;
using harness::SimpleCommand;
using Names = std::set<std::string>;

constexpr const char* review_activity = "looking at what the idea changes";

class EditReview {
 public:
  EditReview(const LoopRepository& versions, const std::string& project, const harness::LoopRules& rules,
             const std::string& best, const std::string& idea)
      : versions_(versions),
        project_(project),
        rules_(rules),
        best_(best),
        idea_(idea),
        project_folder_(fs::relative(project, versions.root())),
        benchmarks_(compared_files(), project_folder_, rules.suites) {
    for (const std::string& check : rules_.checks) read_check_command(check);
  }

  ReviewedEdits result() {
    ReviewedEdits reviewed;
    const Names editable = changed(rules_.editable_paths), protected_paths_changed = changed(rules_.protected_paths);
    for (const std::string& path : changed({":/"})) {
      const std::string relative_path = relative_to_project(path);
      if (relative_path == "bench.toml" && !benchmarks_.is_in_old_version(path))
        continue;  // init has just created the file
      if (relative_path == "bench.toml" || relative_path == "baselines/acknowledged.toml") {
        if (!harness::have_same_values(text_in(best_, path), text_in(idea_, path)))
          reviewed.refused.push_back({Protection::rules, relative_path});
      } else if (editable.contains(path)) {
        continue;
      } else if (benchmarks_.includes(path)) {
        reviewed.refused.push_back({Protection::benchmark, relative_path});
      } else if (is_part_of_check(path)) {
        reviewed.refused.push_back({Protection::check, relative_path});
      } else if (protected_paths_changed.contains(path)) {
        reviewed.refused.push_back({Protection::listed, relative_path});
      } else if (benchmarks_.is_suite_script(path)) {
        reviewed.suite_scripts.push_back(relative_path);
      }
    }
    std::sort(reviewed.refused.begin(), reviewed.refused.end());
    for (const std::string& pattern : rules_.protected_paths) {
      if (git_paths(fmt::format("ls-files -z --with-tree={} -- {}", best_, quoted(pattern))).empty())
        reviewed.unmatched.push_back(pattern);
    }
    return reviewed;
  }

 private:
  // All paths in this class are relative to the root of the repository.
  std::string relative_to_project(const std::string& path) const {
    return fs::path(path).lexically_relative(project_folder_);
  }

  std::vector<std::string> git_paths(const std::string& arguments) const {
    return harness::split_at_nul(harness::checked_git(arguments, project_, review_activity));
  }

  Names changed(const std::vector<std::string>& patterns) const {
    if (patterns.empty()) return {};
    std::string arguments =
        fmt::format("diff-tree -r -z --name-only --no-renames --ignore-submodules=none {} {} --", best_, idea_);
    for (const std::string& pattern : patterns) arguments += " " + quoted(pattern);
    const std::vector<std::string> paths = git_paths(arguments);
    return {paths.begin(), paths.end()};
  }

  std::string text_in(const std::string& commit, const std::string& path) const {
    return versions_.file_of(commit, path).value_or("");
  }

  ComparedFiles compared_files() const {
    const std::vector<std::string> files = git_paths("ls-tree -r -z --name-only --full-tree " + best_);
    return {.root = versions_.root(),
            .old_commit = best_,
            .old_files = {files.begin(), files.end()},
            .old_text = [this](const std::string& path) { return text_in(best_, path); },
            .new_text = [this](const std::string& path) { return text_in(idea_, path); }};
  }

  // Most arguments of a check aren't protected, because they may be the code that it checks.
  void read_check_command(const std::string& line) {
    for (const SimpleCommand& command : harness::simple_commands(line, project_folder_)) {
      const std::string script = command.path_of(command.program);
      if (benchmarks_.is_in_old_version(script) && !benchmarks_.is_suite_script(script)) check_files_.insert(script);
      for (const std::string& argument : command.arguments) {
        if (has_path_word(argument, {"expected", "golden"})) check_files_.insert(command.path_of(argument));
      }
      benchmarks_.add_edited_task(command, check_files_);
    }
  }

  // An idea may add tests, but not a file that decides which tests run.
  bool is_part_of_check(const std::string& path) const {
    if (check_files_.contains(path)) return true;
    if (rules_.checks.empty() || benchmarks_.is_suite_script(path)) return false;
    const fs::path file = relative_to_project(path);
    const std::string name = file.filename();
    if (name == "conftest.py" || name == "pytest.ini" || name.starts_with("vitest.")) return true;
    return benchmarks_.is_in_old_version(path) && harness::is_named_like_test(file) &&
           !harness::is_documentation_or_log(file);
  }

  const LoopRepository& versions_;
  const std::string project_;
  const harness::LoopRules& rules_;
  const std::string best_, idea_;
  const fs::path project_folder_;  // the project's folder
  BenchmarkFiles benchmarks_;
  Names check_files_;  // named by the commands in bench.toml
};

}  // namespace

ReviewedEdits review_edits(const LoopRepository& versions, const std::string& project, const harness::LoopRules& rules,
                           const std::string& best, const std::string& idea) {
  return EditReview(versions, project, rules, best, idea).result();
}

}  // namespace referee
