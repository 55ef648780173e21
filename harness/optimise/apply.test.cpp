// Tests what `try --apply` does to the user's files and branch. The comparisons are simulated.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>

#include "harness/git/testing.h"
#include "harness/optimise/referee.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace referee {
namespace {

using namespace harness;
using testing::Contains;
using testing::HasSubstr;

class TryApply : public testing::Test {
 protected:
  TryResult apply(bool is_faster, IdeaOptions options = {.apply = true}) {
    LoopRepository versions(project_.root(), store_);
    const auto journal = open_journal(store_);
    Listener listener;
    const auto compare = [&](const Request&, const StoppingRule*) {
      ComparisonResult compared;
      Verdict& v = compared.verdicts.emplace_back();
      v.series.benchmark = "parse";
      v.pairs = 12;
      v.change = v.lo = v.hi = is_faster ? -0.1 : 0.1;
      v.verdict = is_faster ? VerdictKind::faster : VerdictKind::slower;
      return compared;
    };
    options.project = project_.root();
    return Referee(compare, versions, *journal, listener).answer(options);
  }
  std::string apply_error(bool is_faster) {
    try {
      apply(is_faster);
    } catch (const Error& error) {
      return fmt::format("exit {}: {}", int(error.exit), error.what());
    }
    return "no error";
  }
  void run(const std::string& line) {
    const ShellResult result = shell(line, project_.root());
    EXPECT_EQ(result.exit, 0) << line << ": " << result.errors;
  }
  std::string content(const std::string& path) { return whole_file(project_.root() + "/" + path).value_or("missing"); }

  const Project project_;
  const std::string store_ = (project_.folder / "x.db").string();
};

TEST_F(TryApply, LeavesIgnoredFilesAloneAfterAKeptIdeaRemovedTheirRules) {
  run("mkdir notes src && printf '.env\\nnotes/\\n' > .gitignore && echo '*.key' > src/.gitignore && git add -A && "
      "git commit -qm rules && echo secret | tee .env notes/todo src/a.key");
  for (const bool is_faster : {false, true, false, true}) {
    run("echo > .gitignore && rm -f src/.gitignore && echo more >> main.cpp && git add -A");
    const TryResult result = apply(is_faster);
    EXPECT_THAT(result.remarks, Contains(HasSubstr("no idea includes .env and 2 more")));
    EXPECT_EQ(content(".env") + content("notes/todo") + content("src/a.key"), "secret\nsecret\nsecret\n");
  }
  run("echo more >> main.cpp");
  apply(false, {.apply = true, .start_new_loop = true});
  EXPECT_EQ(content(".env"), "secret\n");
  EXPECT_EQ(project_.git("log --all --format=%h -- .env notes src/a.key"), "");
}

TEST_F(TryApply, RemembersUncommittedIgnoreRules) {
  run("mkdir -p .git/info venv && echo private > .git/info/exclude && echo '*' > venv/.gitignore && "
      "echo secret | tee private venv/python && echo more >> main.cpp");
  apply(false);
  run("rm .git/info/exclude venv/.gitignore && echo more >> main.cpp");
  apply(false);
  EXPECT_EQ(content("private") + content("venv/python"), "secret\nsecret\n");
}

TEST_F(TryApply, CommitsAFileThatWasAddedByForceAndNeverRemovesIt) {
  run("echo '*.bin' > .gitignore && git commit -qam rules && echo table > a.bin && git add -f a.bin");
  EXPECT_EQ(apply(false).idea.answer, Answer::dropped);
  EXPECT_EQ(content("a.bin"), "table\n");
  run("git add -f a.bin");
  apply(true);
  EXPECT_EQ(project_.git("show HEAD:a.bin"), "table");
}

TEST_F(TryApply, StopsIfAnIgnoredFileIsInTheWayOfTheBestVersion) {
  run("echo '*.key' > .gitignore && git commit -qam rules && rm main.cpp && mkdir main.cpp && "
      "echo secret | tee main.cpp/a.key main.cpp/part");
  EXPECT_THAT(apply_error(false), HasSubstr("main.cpp/a.key is in its way"));
  run("mv main.cpp/a.key .");
  apply(false);
  EXPECT_EQ(content("main.cpp") + content("a.key"), "int main() {}\nsecret\n");
}

TEST_F(TryApply, IsRefusedDuringAnUnfinishedGitOperation) {
  run("git checkout -qb side && echo side > main.cpp && git commit -qam side && echo side > side.txt && git add -A && "
      "git commit -qm second && git checkout -q - && echo main > main.cpp && git commit -qam main");
  const std::vector<std::vector<std::string>> operations = {
      {"git rebase side", "git rebase --continue", "git rebase --abort"},
      {"git rebase --apply side", "git rebase --continue", "git rebase --abort"},
      {"git cherry-pick side~", "git cherry-pick --continue", "git cherry-pick --abort"},
      {"git cherry-pick side~ side; git commit -qam resolved", "git cherry-pick --continue", "git cherry-pick --quit"},
      {"git revert --no-edit side~", "git revert --continue", "git revert --abort"},
      {"git format-patch -1 --stdout side~ | git am", "git am --continue", "git am --abort"},
      {"git bisect start", "git bisect reset", "git bisect reset"}};
  for (const std::vector<std::string>& operation : operations) {
    run(operation[0] + "; echo resolved > main.cpp && git add main.cpp");
    EXPECT_THAT(apply_error(false), testing::AllOf(HasSubstr("exit 2: "), HasSubstr(operation[1])));
    EXPECT_EQ(content("main.cpp"), "resolved\n") << operation[0];
    run(operation[2] + " && git reset -q --hard");
  }
}

TEST_F(TryApply, CommitsAKeptIdeaThatTheLastTryCouldNotCommit) {
  for (const std::string meanwhile :
       {"true", "echo slower >> main.cpp", "git update-ref refs/worktree/swarmperf/best HEAD"}) {
    run("echo faster >> main.cpp && touch .git/index.lock");
    const std::string kept = content("main.cpp");
    EXPECT_THAT(apply_error(true), HasSubstr("to commit it: swarmperf try --apply"));
    run("rm .git/index.lock && " + meanwhile);
    EXPECT_THAT(apply(false).remarks, Contains(HasSubstr("is now committed"))) << meanwhile;
    EXPECT_EQ(project_.git("show HEAD:main.cpp") + "\n", kept);
    EXPECT_EQ(project_.git("status --porcelain"), "");
  }
}

TEST_F(TryApply, ReportsSkippedHooksAndSigning) {
  run("mkdir ../hooks && echo 'exit 1' > ../hooks/pre-commit && chmod +x ../hooks/pre-commit && "
      "git config core.hooksPath ../hooks && git config commit.gpgsign true && echo faster >> main.cpp");
  EXPECT_THAT(apply(true).remarks, Contains(HasSubstr("didn't run your pre-commit hook or sign the commit")));
}

// The content of each file, or the target of each link, by its path.
using Snapshot = std::map<std::string, std::string>;

// Makes random edits to a random repository. Each seed is a short loop whose ideas are kept or dropped at random.
class RandomIdeas : public TryApply, public testing::WithParamInterface<unsigned> {
 protected:
  bool chance(unsigned one_in) { return random_() % one_in == 0; }
  std::string pick(const std::vector<std::string>& choices) { return choices[random_() % choices.size()]; }
  fs::path at(const std::string& path) const { return project_.folder / "tree" / path; }

  Snapshot snapshot() const {
    Snapshot files;
    for (fs::recursive_directory_iterator entry(project_.root()), end; entry != end; ++entry) {
      const std::string path = entry->path().lexically_relative(project_.root());
      if (path == ".git") {
        entry.disable_recursion_pending();
      } else if (entry->is_symlink()) {
        files[path] = "link to " + fs::read_symlink(*entry).string();
      } else if (entry->is_regular_file()) {
        const bool is_executable = (entry->status().permissions() & fs::perms::owner_exec) != fs::perms::none;
        files[path] = (is_executable ? "executable " : "") + whole_file(entry->path()).value();
      }
    }
    return files;
  }

  // Makes room for a file, replacing folders with files or vice versa. Ignored files are never touched.
  bool make_room(const std::string& path) {
    const auto collides = [&](const auto& file) {
      return (file.first + "/").starts_with(path + "/") || path.starts_with(file.first + "/");
    };
    if (std::ranges::any_of(ignored_, collides)) return false;
    fs::path folder = project_.root();
    for (const fs::path& part : fs::path(path).parent_path()) {
      folder /= part;
      if (!fs::is_directory(fs::symlink_status(folder))) fs::remove(folder);
      fs::create_directory(folder);
    }
    fs::remove_all(at(path));
    return true;
  }

  void write(const std::string& path, const std::string& text) {
    if (make_room(path)) std::ofstream(at(path)) << text;
  }

  void edit_something() {
    const std::string path = pick({"a", "a/b", "a/b/c", "d", "d/b", "src/e", "src/e/f", "sp ace", ":odd*", "ü"});
    if (!make_room(path) || chance(5)) return;
    if (chance(4)) return fs::create_symlink(pick({"d", "a", "src", "notes", ".env", "nowhere"}), at(path));
    write(path, std::to_string(random_()));
    if (chance(5)) fs::permissions(at(path), fs::perms::owner_exec, fs::perm_options::add);
  }

  void edit_rules(const std::string& file) {
    std::string rules;
    for (const char* rule : {".env", "notes/", "*.key", "!*.key", "!.env", "*.tmp"})
      rules += chance(3) ? rule + std::string("\n") : "";
    if (make_room(file) && !chance(4)) write(file, rules);
  }

  // Asks git itself which files it ignores. The test calls this before and after an idea edits the rules.
  void record_ignored_files() {
    const Snapshot files = snapshot();
    for (const std::string& path : split_at_nul(project_.git("ls-files -z --others --ignored --exclude-standard")))
      ignored_.emplace(path, files.at(path));
  }

  Snapshot without_ignored(Snapshot files) const {
    std::erase_if(files, [&](const auto& file) { return ignored_.contains(file.first); });
    return files;
  }

  std::mt19937 random_{GetParam()};
  Snapshot ignored_;
};

TEST_P(RandomIdeas, LeaveIgnoredFilesAloneAndAreCommittedOrUndoneExactly) {
  write(".gitignore", ".env\nnotes/\n");
  write("src/.gitignore", "*.key\n");
  write(".git/info/exclude", "private\n");
  for (int i = 0; i < 8; ++i) edit_something();
  run("git add -A && git commit -qm start");
  for (const char* path : {".env", "src/.env", "notes/todo", "notes/old/done", "src/a.key", "private"})
    write(path, path);
  record_ignored_files();
  Snapshot best = without_ignored(snapshot());
  for (int round = 0; round < 4; ++round) {
    SCOPED_TRACE(fmt::format("round {}", round));
    write("main.cpp", std::to_string(round));
    for (int i = 0; i < 4; ++i) edit_something();
    if (chance(2)) write(fmt::format("{}.tmp", round), "ignored by some versions");
    record_ignored_files();
    if (chance(2)) edit_rules(".gitignore");
    if (chance(2)) edit_rules("src/.gitignore");
    if (round > 0 && chance(3)) write(".git/info/exclude", "");  // only an earlier try can have seen its rules
    record_ignored_files();
    if (chance(2)) run("git add -A");
    if (chance(2)) edit_something();
    const Snapshot idea = without_ignored(snapshot());
    const bool is_faster = chance(2);
    const std::string head = project_.git("rev-parse HEAD");

    const TryResult result = apply(is_faster);

    ASSERT_EQ(result.idea.answer, is_faster ? Answer::kept : Answer::dropped);
    if (is_faster) best = idea;
    Snapshot expected = best;
    expected.insert(ignored_.begin(), ignored_.end());
    ASSERT_EQ(snapshot(), expected);
    std::set<std::string> paths;
    for (const auto& file : idea) paths.insert(file.first);
    ASSERT_THAT(split_at_nul(project_.git("ls-tree -r -z --name-only " + result.idea.commit)),
                testing::UnorderedElementsAreArray(paths));
    ASSERT_EQ(project_.git("rev-parse HEAD"), is_faster ? result.idea.commit : head);
    ASSERT_EQ(project_.git("status --porcelain --untracked-files=no"), "");
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomIdeas, testing::Range(1u, 9u));

}  // namespace
}  // namespace referee
