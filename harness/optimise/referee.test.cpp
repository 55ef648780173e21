// Tests whole optimisation loops in real repositories. Only the comparisons are simulated.
#include "harness/optimise/referee.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "harness/git/testing.h"
#include "harness/support/error.h"

namespace referee {
namespace {

using namespace harness;
using testing::HasSubstr;
using testing::Not;

class OptimisationLoop : public testing::Test {
 protected:
  // Simulates a comparison. Keywords in "main.cpp" determine the time and any failures.
  ComparisonResult compare(const Request& request, const StoppingRule* rule) {
    const std::string before = text_of(request.base.text), after = text_of(request.head.text);
    if (after.find("broken") != std::string::npos)
      throw Error(Exit::build, "building " + request.head.text + " failed at: make\nmain.cpp:1: error: no");
    if (before.find("incomplete") != std::string::npos)
      throw Error(Exit::build, "building " + request.base.text + " failed at: make", Setting::old_version);
    if (after.find("stop") != std::string::npos) throw Error(Exit::interrupted, "interrupted");
    if (after.find("alone") != std::string::npos && rule == nullptr)
      throw Error(Exit::usage, "none of 1 benchmarks matches", Setting::filter);
    if (after.find("meanwhile") != std::string::npos)
      project_.git("-c user.name=t -c user.email=t@x commit --quiet --allow-empty -m meanwhile");
    ++comparisons_;
    if (rule == nullptr) other_benchmarks_filter_ = request.measuring.filter;
    Verdict v;
    v.series.benchmark = rule == nullptr ? "write" : "parse";
    v.pairs = 12;
    v.change = std::log(seconds_in(after) / seconds_in(before)) + drift_;
    if (rule == nullptr) v.change = after.find("dearer") != std::string::npos ? 0.026 : 0;
    v.lo = *v.change - 0.001, v.hi = *v.change + 0.001;
    v.verdict = *v.hi < 0 ? VerdictKind::faster : VerdictKind::same;
    if (rule == nullptr) v.verdict = after.find("worse") != std::string::npos ? VerdictKind::slower : VerdictKind::same;
    if (rule == nullptr && after.find("gone") != std::string::npos) v.verdict = VerdictKind::missing;
    if (before.find(v.series.benchmark + " crashes") != std::string::npos) {
      v.verdict = VerdictKind::failed;
      v.change = v.lo = v.hi = std::nullopt;
      v.base_failure = "it was ended by signal 11";
      if (after.find(v.series.benchmark + " crashes") != std::string::npos) v.unmeasured = Unmeasured::failed_in_both;
    }
    ComparisonResult compared;
    compared.verdicts = {v};
    if (after.find(v.series.benchmark + " skips") != std::string::npos)
      compared.findings = {
          {"W132", v.series.benchmark, "it no longer enters check", {}, R"({"suspicious_speedup":9})"}};
    return compared;
  }
  std::string text_of(const std::string& commit) { return project_.git("show " + commit + ":main.cpp"); }
  static double seconds_in(const std::string& text) {
    const std::size_t at = text.find("takes ");
    return at == std::string::npos ? 100 : std::stod(text.substr(at + 6));
  }

  auto with_referee(const std::string& project, const auto& action) {
    LoopRepository versions(project, store_);
    const auto journal = open_journal(store_);
    Referee referee([this](const Request& request, const StoppingRule* rule) { return compare(request, rule); },
                    versions, *journal, listener_);
    return action(referee);
  }
  TryResult try_idea(const std::string& text, IdeaOptions options = {}, const std::string& folder = "tree") {
    project_.write(folder + "/main.cpp", text);
    options.project = (project_.folder / folder).string();
    return with_referee(options.project, [&](Referee& referee) { return referee.answer(options); });
  }
  // Returns the error message with which the try is refused.
  std::string refusal(const std::string& text, const IdeaOptions& options) {
    try {
      try_idea(text, options);
    } catch (const Error& error) {
      return error.what();
    }
    return "not refused";
  }
  std::vector<Idea> ideas() { return open_journal(store_)->ideas(); }
  std::string file(const std::string& path) { return shell("cat " + path, project_.root()).output; }

  const Project project_;
  const std::string store_ = (project_.folder / "x.db").string();
  struct RecordingListener : Listener {
    void say(const std::string& line) override { lines += line + "\n"; }
    std::string lines;
  } listener_;
  double drift_ = 0;  // added to every measured change
  int comparisons_ = 0;
  Filter other_benchmarks_filter_;  // the filter of the latest check of the other benchmarks
};

TEST_F(OptimisationLoop, KeepsIdeasThatBeatTheBestVersion) {
  const TryResult first = try_idea("takes 90", {.words = "use a table"});
  EXPECT_EQ(first.idea.answer, Answer::kept);
  EXPECT_NEAR(*first.idea.change, -0.1, 1e-9);
  EXPECT_EQ(try_idea("takes 95").idea.answer, Answer::dropped) << "it's slower than the version that was kept";
  const TryResult third = try_idea("takes 81");
  EXPECT_EQ(third.idea.answer, Answer::kept);
  EXPECT_EQ(third.idea.best, first.idea.commit);
  EXPECT_NEAR(*third.idea.total, -0.19, 1e-9) << "measured against the start";
  EXPECT_EQ(third.tried, 3u);
  EXPECT_EQ(third.kept, 2u);
  EXPECT_EQ(ideas()[0].words, "use a table");
}

TEST_F(OptimisationLoop, KeepsASuspiciousGainOnlyWithTrustGain) {
  const TryResult held = try_idea("takes 10, parse skips");
  EXPECT_EQ(held.idea.answer, Answer::undecided);
  EXPECT_THAT(held.idea.reason, HasSubstr("parse: it no longer enters check"));
  EXPECT_EQ(try_idea("takes 10, parse skips", {.trust_gain = true}).idea.answer, Answer::kept);
}

TEST_F(OptimisationLoop, KeepsWhatMayBeAMemoOnlyWithTrustGain) {
  const TryResult held = try_idea("takes 1");
  EXPECT_EQ(held.idea.answer, Answer::undecided);
  EXPECT_THAT(held.idea.reason,
              HasSubstr("parse: it's 100 times as fast, so the work may no longer be done in each call"));
  EXPECT_EQ(try_idea("takes 1", {.trust_gain = true}).idea.answer, Answer::kept);
}

TEST_F(OptimisationLoop, RecordsTheLatestTotal) {
  try_idea("takes 90");
  try_idea("takes 80");
  EXPECT_NEAR(ideas().back().total.value(), -0.2, 1e-9);
  drift_ = 0.05;
  with_referee(project_.root(), [](Referee& referee) { return referee.total({}); });
  EXPECT_NEAR(ideas().back().total.value(), 0.8 * std::exp(0.05) - 1, 1e-9);
  EXPECT_NEAR(ideas().front().total.value(), -0.1, 1e-9) << "that was another version";
}

TEST_F(OptimisationLoop, SavesAllFilesAndChangesNothingWithoutApply) {
  project_.write("tree/new.cpp", "more");
  const std::string before = project_.git("rev-parse HEAD"), status = project_.git("status --porcelain");
  const TryResult result = try_idea("takes 200");
  EXPECT_EQ(project_.git("show " + result.idea.commit + ":new.cpp"), "more");
  EXPECT_EQ(project_.git("rev-parse HEAD"), before);
  EXPECT_EQ(file("main.cpp"), "takes 200");
  EXPECT_THAT(project_.git("for-each-ref refs/swarmperf"), HasSubstr(result.idea.commit));
  EXPECT_EQ(project_.git("status --porcelain -- new.cpp"), status);
}

TEST_F(OptimisationLoop, CommitsKeptIdeasAndRevertsDroppedOnes) {
  const TryResult kept = try_idea("takes 90", {.words = "use a table", .apply = true});
  EXPECT_EQ(project_.git("rev-parse HEAD"), kept.idea.commit);
  EXPECT_EQ(project_.git("log -1 --format=%s"), "use a table");
  EXPECT_EQ(project_.git("status --porcelain"), "");
  project_.write("tree/new.cpp", "more");
  EXPECT_EQ(try_idea("takes 95", {.apply = true}).idea.answer, Answer::dropped);
  EXPECT_EQ(file("main.cpp"), "takes 90");
  EXPECT_FALSE(fs::exists(project_.folder / "tree/new.cpp"));
  EXPECT_EQ(project_.git("status --porcelain"), "");
}

TEST_F(OptimisationLoop, RefusesToApplyDuringAMerge) {
  const std::string commit = "-c user.name=t -c user.email=t@x commit --quiet ";
  project_.git("checkout --quiet -b side");
  project_.write("tree/side.txt", "side");
  project_.git("add --all");
  project_.git(commit + "-m side");
  project_.git("checkout --quiet -");
  project_.git("-c user.name=t -c user.email=t@x merge --quiet --no-ff --no-commit side");
  EXPECT_THAT(refusal("takes 200", {.apply = true}), HasSubstr("git commit --no-edit"));
  EXPECT_EQ(file("main.cpp") + file("side.txt"), "takes 200side");
  project_.git(commit + "--no-edit");
  EXPECT_EQ(try_idea("takes 200", {.apply = true}).idea.answer, Answer::dropped);
  EXPECT_EQ(file("main.cpp") + file("side.txt"), "int main() {}side");
}

// Simulates Ctrl-C: git writes one file after another, and stops at the one whose filter fails.
TEST_F(OptimisationLoop, FinishesAnInterruptedRestore) {
  for (const char* setting : {"clean cat", "smudge cat", "required true"})
    project_.git(std::string("config filter.odd.") + setting);
  project_.write("tree/.gitattributes", "first.txt filter=odd\n");
  project_.write("tree/first.txt", "best");
  project_.git("add --all");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -m filtered");
  project_.write("tree/first.txt", "idea");
  project_.write("tree/new.txt", "idea");
  project_.git("config filter.odd.smudge false");
  EXPECT_THAT(refusal("takes 200", {.apply = true}), HasSubstr("to restore them: swarmperf try --apply"));
  EXPECT_FALSE(fs::exists(project_.folder / "tree/new.txt"));
  EXPECT_EQ(file("main.cpp"), "takes 200");
  project_.git("config filter.odd.smudge cat");
  EXPECT_THAT(refusal("takes 200", {}), HasSubstr("to restore them: swarmperf try --apply"));
  const TryResult completed = try_idea("takes 200, and was edited", {.apply = true});
  EXPECT_EQ(completed.idea.answer, Answer::none);
  EXPECT_EQ(project_.git("status --porcelain"), "");
  EXPECT_EQ(file("main.cpp") + file("first.txt"), "int main() {}best");
  ASSERT_EQ(completed.remarks.size(), 1u);
  const std::string kept = completed.remarks[0].substr(completed.remarks[0].rfind(' ') + 1);
  EXPECT_EQ(project_.git("show " + kept + ":main.cpp"), "takes 200, and was edited");
  EXPECT_EQ(try_idea("takes 90", {.apply = true}).idea.answer, Answer::kept);
}

TEST_F(OptimisationLoop, RespectsASparseCheckout) {
  project_.write("tree/in/a.txt", "a");
  project_.write("tree/out/b.txt", "b");
  project_.git("add --all");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -m folders");
  project_.git("sparse-checkout init --cone");
  project_.git("sparse-checkout set in");
  ASSERT_FALSE(fs::exists(project_.folder / "tree/out/b.txt"));
  project_.write("tree/out/new.txt", "new");
  for (const auto& [text, answer] : {std::pair{"takes 90", Answer::kept}, {"takes 95", Answer::dropped}}) {
    const TryResult result = try_idea(text, {.apply = true});
    EXPECT_EQ(result.idea.answer, answer);
    EXPECT_EQ(project_.git("ls-tree -r --name-only " + result.idea.commit + " out"), "out/b.txt\nout/new.txt");
    EXPECT_EQ(project_.git("status --porcelain"), "") << text;
    EXPECT_FALSE(fs::exists(project_.folder / "tree/out/b.txt")) << text;
  }
}

TEST_F(OptimisationLoop, KeepsABenchTomlAddedAfterTheStart) {
  project_.write("tree/bench.toml", "schema = 1\n");
  EXPECT_EQ(try_idea("takes 200").idea.answer, Answer::dropped);
  project_.git("add bench.toml");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -m 'Measure with swarmperf'");
  EXPECT_THAT(refusal("takes 200", {.apply = true}), HasSubstr("swarmperf try --apply --new"));
  EXPECT_EQ(try_idea("takes 200", {.apply = true, .start_new_loop = true}).idea.answer, Answer::dropped);
  EXPECT_EQ(file("main.cpp") + file("bench.toml"), "int main() {}schema = 1");
}

TEST_F(OptimisationLoop, WarnsWhenItRevertsLaterCommits) {
  try_idea("takes 90", {.apply = true});
  project_.write("tree/readme.txt", "mine");
  project_.git("add readme.txt");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -m readme");
  const TryResult result = try_idea("takes 95", {.apply = true});
  EXPECT_FALSE(fs::exists(project_.folder / "tree/readme.txt"));
  ASSERT_EQ(result.remarks.size(), 1u);
  EXPECT_THAT(result.remarks[0], HasSubstr("git restore :/ && swarmperf try --new"));
  project_.git("restore :/");
  EXPECT_TRUE(try_idea("takes 95", {.apply = true, .start_new_loop = true}).remarks.empty());
  EXPECT_EQ(file("main.cpp") + file("readme.txt"), "takes 90mine");
}

TEST_F(OptimisationLoop, StartsFromTheNewBaseAfterARebase) {
  project_.git("checkout --quiet -b others");
  project_.write("tree/theirs.txt", "theirs");
  project_.git("add --all");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -m theirs");
  project_.git("checkout --quiet -");
  const std::string best = try_idea("takes 90", {.apply = true}).idea.commit;
  project_.git("-c user.name=t -c user.email=t@x rebase --quiet others");
  const std::string base = project_.git("rev-parse HEAD");
  const TryResult result = try_idea("takes 95", {.apply = true});
  EXPECT_EQ(result.idea.answer, Answer::dropped);
  EXPECT_EQ(result.idea.best, base);
  EXPECT_EQ(file("main.cpp") + file("theirs.txt"), "takes 90theirs");
  ASSERT_EQ(result.remarks.size(), 1u);
  EXPECT_THAT(result.remarks[0], HasSubstr("no longer has the best version so far, " + short_commit(best)));
  const TryResult next = try_idea("takes 80", {.apply = true});
  EXPECT_EQ(next.idea.answer, Answer::kept);
  EXPECT_EQ(next.idea.start, base);
  EXPECT_TRUE(next.remarks.empty());
}

TEST_F(OptimisationLoop, ContinuesAfterACommitWasAmended) {
  const auto commit = [&](const std::string& options) {
    project_.git("-c user.name=t -c user.email=t@x commit --quiet --all " + options);
  };
  const std::string start = try_idea("takes 200").idea.start;
  project_.write("tree/main.cpp", "takes 90");
  commit("-m idea");
  const std::string best = try_idea("takes 90").idea.commit;
  project_.write("tree/main.cpp", "takes 80");
  commit("--amend -m 'another idea'");
  const TryResult amended = try_idea("takes 80", {.apply = true});
  EXPECT_EQ(amended.idea.answer, Answer::kept);
  EXPECT_EQ(amended.idea.best, best);
  commit("--amend --allow-empty -m 'a better name'");
  commit("--allow-empty -m 'another commit'");
  const TryResult named = try_idea("takes 70");
  EXPECT_EQ(named.idea.best, amended.idea.commit);
  EXPECT_EQ(named.idea.start, start);
  EXPECT_TRUE(named.remarks.empty());
}

TEST_F(OptimisationLoop, WarnsWhenItRevertsBenchToml) {
  project_.write("tree/bench.toml", "schema = 1\n");
  try_idea("takes 90", {.apply = true});
  project_.write("tree/bench.toml", "schema = 1\n[try]\nchecks = [\"true\"]\n");
  const TryResult result = try_idea("takes 95", {.apply = true});
  EXPECT_EQ(file("bench.toml"), "schema = 1");
  ASSERT_EQ(result.remarks.size(), 1u);
  EXPECT_THAT(result.remarks[0], HasSubstr("git restore -s " + short_commit(result.idea.commit)));
}

TEST_F(OptimisationLoop, LeavesFilesThatOnlyADroppedIdeaIgnored) {
  project_.write("tree/.gitignore", "*.o\n");
  project_.write("tree/x.o", "built");
  EXPECT_TRUE(try_idea("takes 200", {.apply = true}).remarks.empty());
  const TryResult next = try_idea("takes 200", {.apply = true});
  ASSERT_EQ(next.remarks.size(), 1u);
  EXPECT_THAT(next.remarks[0], HasSubstr("no idea includes x.o, which git used to ignore"));
  project_.write("tree/.gitignore", "*.o\n");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -a -m objects");
  EXPECT_TRUE(try_idea("takes 200", {.apply = true, .start_new_loop = true}).remarks.empty());
  EXPECT_EQ(file("x.o"), "built");
}

TEST_F(OptimisationLoop, ReportsFilesThatACheckWrote) {
  const IdeaOptions options{.rules = {.checks = {"touch test.log other.log"}}, .apply = true};
  const TryResult result = try_idea("takes 90", options);
  EXPECT_EQ(result.idea.answer, Answer::kept);
  ASSERT_EQ(result.remarks.size(), 1u);
  EXPECT_THAT(result.remarks[0], HasSubstr("other.log and 1 more are neither committed nor ignored"));
}

// Users untrack notes that must survive a restore. Git then ignores the notes, so no idea's commit has a copy.
TEST_F(OptimisationLoop, LeavesFilesThatAreNoLongerTracked) {
  for (const char* name : {"notes.txt", "same.txt", "removed.txt"}) project_.write(fs::path("tree") / name, "best");
  project_.git("add --all");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -m notes");
  project_.git("rm --quiet --cached notes.txt same.txt");
  project_.git("rm --quiet removed.txt");
  project_.write("tree/.gitignore", "notes.txt\nsame.txt\n");
  project_.write("tree/notes.txt", "newer");
  EXPECT_EQ(try_idea("takes 200", {.apply = true}).idea.answer, Answer::dropped);
  EXPECT_EQ(file("notes.txt"), "newer");
  EXPECT_EQ(file("main.cpp") + file("removed.txt"), "int main() {}best");
  EXPECT_EQ(project_.git("diff --name-only HEAD"), "notes.txt");
}

TEST_F(OptimisationLoop, RestoresSubmodules) {
  project_.git("clone --quiet . ../library");
  const std::string add =
      "git -c protocol.file.allow=always submodule --quiet add " + quoted((project_.folder / "library").string()) + " ";
  const std::string git_as_user = "git -c user.name=t -c user.email=t@x ", lib = project_.root() + "/my lib";
  const auto run_in = [](const std::string& folder, const std::string& command) {
    const ShellResult shell_result = shell(command, folder);
    EXPECT_EQ(shell_result.exit, 0) << folder << ": " << command << ": " << shell_result.errors;
    return shell_result.output;
  };
  run_in(project_.root(), add + "'my lib'");
  run_in(lib, add + "inner && " + git_as_user + "commit --quiet -m 'with another one'");
  run_in(project_.root(), git_as_user + "commit --quiet -a -m 'with library'");
  project_.write("tree/my lib/inner/main.cpp", "idea");
  run_in(lib + "/inner", git_as_user + "commit --quiet -a -m idea");
  run_in(lib, git_as_user + "commit --quiet -a -m idea");
  const std::string idea = run_in(lib, "git rev-parse HEAD");
  project_.write("tree/my lib/main.cpp", "edited");
  const TryResult result = try_idea("takes 200", {.apply = true});
  EXPECT_EQ(result.idea.answer, Answer::dropped);
  ASSERT_EQ(result.remarks.size(), 1u);
  EXPECT_THAT(result.remarks[0], HasSubstr("my lib isn't measured until you commit it there"));
  EXPECT_EQ(file("'my lib/main.cpp'"), "edited");
  EXPECT_EQ(file("'my lib/inner/main.cpp'"), "int main() {}");
  EXPECT_EQ(run_in(lib, "git status --porcelain"), " M main.cpp");
  EXPECT_THAT(run_in(lib, "git for-each-ref refs/swarmperf"), HasSubstr(idea));
  run_in(project_.root(), "rm -r 'my lib'");
  try_idea("takes 200", {.apply = true});
  EXPECT_EQ(file("'my lib/inner/main.cpp'"), "int main() {}") << "git makes only an empty folder";
}

TEST_F(OptimisationLoop, WarnsAboutUncommittedChangesInSubmodules) {
  project_.git("clone --quiet . ../library");
  project_.git("-c protocol.file.allow=always submodule --quiet add " + quoted((project_.folder / "library").string()) +
               " lib");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -m 'with library'");
  project_.write("tree/lib/main.cpp", "edited");
  const TryResult result = try_idea("int main() {}\n");
  EXPECT_EQ(result.idea.answer, Answer::none);
  EXPECT_THAT(result.idea.reason, HasSubstr("you changed only submodules"));
  ASSERT_EQ(result.remarks.size(), 1u);
  EXPECT_THAT(result.remarks[0], HasSubstr("lib isn't measured until you commit it there"));
}

TEST_F(OptimisationLoop, PreservesAConcurrentCommit) {
  EXPECT_THROW(try_idea("takes 90, meanwhile", {.apply = true}), Error);
  EXPECT_EQ(project_.git("log -1 --format=%s"), "meanwhile");
  EXPECT_EQ(ideas().at(0).answer, Answer::kept);
}

TEST_F(OptimisationLoop, ContinuesANewLoopThatBeganAtAKeptVersion) {
  const std::string kept = try_idea("takes 90", {.apply = true}).idea.commit;
  EXPECT_EQ(try_idea("takes 95", {.start_new_loop = true}).idea.start, kept);
  EXPECT_EQ(try_idea("takes 80").idea.start, kept);
}

TEST_F(OptimisationLoop, MeasuresNothingIfNothingChanged) {
  EXPECT_EQ(try_idea("int main() {}\n").idea.answer, Answer::none);
  EXPECT_EQ(comparisons_, 0);
  EXPECT_TRUE(ideas().empty());
}

TEST_F(OptimisationLoop, MarksAnIdeaBrokenIfTheBuildOrACheckFails) {
  const TryResult unbuilt = try_idea("broken");
  EXPECT_EQ(unbuilt.idea.answer, Answer::broken);
  EXPECT_EQ(unbuilt.broken_by, Exit::build);
  EXPECT_THAT(unbuilt.idea.reason, HasSubstr("building your files failed at: make"));
  const TryResult failed = try_idea("takes 90", {.rules = {.checks = {"true", "echo no such word >&2; exit 3"}}});
  EXPECT_EQ(failed.idea.answer, Answer::broken);
  EXPECT_EQ(failed.broken_by, Exit::benchmark);
  EXPECT_THAT(failed.idea.reason, HasSubstr("exit code 3: no such word"));
  EXPECT_EQ(comparisons_, 0) << "quick checks come first";
}

TEST_F(OptimisationLoop, RunsChecksAtLowPriority) {
  EXPECT_EQ(try_idea("takes 90", {.rules = {.checks = {"test $(nice) -ge 10"}}}).idea.answer, Answer::kept);
}

TEST_F(OptimisationLoop, BlamesNoIdeaIfTheBestVersionDoesNotBuild) {
  project_.write("tree/main.cpp", "incomplete");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -a -m incomplete");
  project_.write("tree/new.cpp", "what it lacks");
  const std::string refused = refusal("takes 90", {.apply = true});
  EXPECT_THAT(refused, HasSubstr("building the best version failed at: make"));
  EXPECT_THAT(refused, HasSubstr("swarmperf try --new"));
  EXPECT_EQ(file("main.cpp") + file("new.cpp"), "takes 90what it lacks");
  EXPECT_EQ(ideas().at(0).answer, Answer::stopped);
}

TEST_F(OptimisationLoop, BlamesNoIdeaIfTheBestVersionCrashes) {
  IdeaOptions options{.start_new_loop = true};
  options.measuring.filter = Filter({"parse"});
  for (const std::string benchmark : {"parse", "write"}) {
    project_.write("tree/main.cpp", benchmark + " crashes");
    project_.git("-c user.name=t -c user.email=t@x commit --quiet -a -m " + benchmark);
    const TryResult result = try_idea("takes 90", options);
    EXPECT_EQ(result.idea.answer, Answer::undecided) << benchmark;
    EXPECT_THAT(result.idea.reason, HasSubstr(benchmark + " failed in the best version so far"));
  }
}

TEST_F(OptimisationLoop, IgnoresBenchmarksThatCrashInBothVersions) {
  IdeaOptions options{.start_new_loop = true};
  options.measuring.filter = Filter({"parse"});
  project_.write("tree/main.cpp", "write crashes");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -a -m crashes");
  EXPECT_EQ(try_idea("takes 90, and write crashes", options).idea.answer, Answer::kept);

  std::vector<Verdict> verdicts(2);
  verdicts[0].verdict = VerdictKind::same;
  verdicts[0].pairs = 12;
  verdicts[0].change = verdicts[0].lo = verdicts[0].hi = 0;
  verdicts[1].verdict = VerdictKind::skipped;
  verdicts[1].unmeasured = Unmeasured::failed_in_both;
  verdicts[1].base_failure = "it was ended by signal 11";
  EXPECT_EQ(decide(verdicts, 0.005).answer, Answer::dropped);
}

TEST_F(OptimisationLoop, DropsAnIdeaThatSlowsDownAnotherBenchmark) {
  IdeaOptions options;
  options.measuring.filter = Filter({"parse"});
  const TryResult result = try_idea("takes 90, but worse", options);
  EXPECT_EQ(result.idea.answer, Answer::dropped);
  EXPECT_EQ(result.idea.reason, "it makes write slower");
  const TryResult without = try_idea("takes 90, and write is gone", options);
  EXPECT_EQ(without.idea.answer, Answer::broken);
  EXPECT_EQ(without.idea.reason, "write was removed");
  EXPECT_EQ(try_idea("takes 90, alone", options).idea.answer, Answer::kept) << "there is no other benchmark";
}

TEST_F(OptimisationLoop, ListsOtherBenchmarksThatChanged) {
  IdeaOptions options;
  options.measuring.filter = Filter({"parse"});
  const TryResult kept = try_idea("takes 90, but write is dearer", options);
  EXPECT_EQ(kept.idea.answer, Answer::kept) << "it's within its tolerance";
  ASSERT_EQ(kept.other_changes.size(), 1u);
  EXPECT_EQ(kept.other_changes[0].series.benchmark, "write");
  EXPECT_TRUE(try_idea("takes 80", options).other_changes.empty());
  const TryResult dropped = try_idea("takes 70, but worse", options);
  EXPECT_EQ(dropped.verdict.series.benchmark, "write");
  ASSERT_EQ(dropped.other_changes.size(), 1u);
  EXPECT_EQ(dropped.other_changes[0].series.benchmark, "parse");
}

TEST_F(OptimisationLoop, LogsThePurposeOfEachMeasurement) {
  IdeaOptions options;
  options.measuring.filter = Filter({"parse"});
  try_idea("takes 90", options);
  EXPECT_THAT(listener_.lines, HasSubstr("others  checking"));
  EXPECT_THAT(listener_.lines, Not(HasSubstr("total")));
  try_idea("takes 80", options);
  EXPECT_THAT(listener_.lines, HasSubstr("total  measuring what was gained since the start"));
}

TEST_F(OptimisationLoop, ChecksTheOtherGoalsForSlowdowns) {
  IdeaOptions options;
  options.measuring.filter = Filter({"parse", "words"});
  try_idea("takes 90", options);
  EXPECT_TRUE(other_benchmarks_filter_.matches("words"));
  EXPECT_TRUE(other_benchmarks_filter_.matches("write"));
  EXPECT_FALSE(other_benchmarks_filter_.matches("parse")) << "it's the one that became faster";
}

TEST_F(OptimisationLoop, NeverMeasuresExcludedBenchmarks) {
  IdeaOptions options;
  options.measuring.filter = Filter({"parse", "!takes an hour"});
  try_idea("takes 90", options);
  EXPECT_TRUE(other_benchmarks_filter_.matches("write"));
  EXPECT_FALSE(other_benchmarks_filter_.matches("parse what takes an hour"));
}

TEST_F(OptimisationLoop, RecordsAnInterruptionInTheJournal) {
  try {
    try_idea("stop");
    FAIL();
  } catch (const Error& error) {
    EXPECT_EQ(error.exit, Exit::interrupted);
    EXPECT_THAT(error.what(), HasSubstr("your files are kept as"));
  }
  EXPECT_EQ(ideas().at(0).answer, Answer::stopped);
  EXPECT_EQ(try_idea("takes 90").idea.answer, Answer::kept);
}

TEST_F(OptimisationLoop, SharesTheBestVersionAmongWorkTrees) {
  project_.git("worktree add --quiet -b other ../other");
  const TryResult here = try_idea("takes 90", {.words = "use a table"});
  const TryResult there = try_idea("takes 80", {}, "other");
  EXPECT_EQ(there.idea.answer, Answer::undecided) << "it was compared with the start, not with the best version";
  EXPECT_EQ(there.newer_best, here.idea.commit);
  EXPECT_EQ(there.newer_best_words, "use a table");
  ASSERT_EQ(shell(there.merge, (project_.folder / "other").string()).exit, 0);
  const TryResult merged = try_idea("takes 72", {}, "other");
  EXPECT_EQ(merged.idea.answer, Answer::kept);
  EXPECT_EQ(merged.idea.best, here.idea.commit);
}

TEST_F(OptimisationLoop, SuggestsAMergeCommandThatWorksInAnyState) {
  project_.git("config user.name t");
  project_.git("config user.email t@x");
  project_.write("tree/table.h", "table");
  const TryResult best = try_idea("takes 90\nint main() {}\n");
  for (const bool has_commit : {false, true}) {
    for (const bool apply : {false, true}) {
      const std::string folder = fmt::format("commit-{}-apply-{}", has_commit, apply);
      const std::string path = (project_.folder / folder).string();
      project_.git(fmt::format("worktree add --quiet -b {0} ../{0}", folder));
      project_.write(folder + "/own.txt", "own");
      if (has_commit) shell("git add own.txt && git commit --quiet -m own", path);
      project_.write(folder + "/table.h", "another table");
      const TryResult result = try_idea("takes 200", {.apply = apply}, folder);
      EXPECT_EQ(result.newer_best, best.idea.commit);
      EXPECT_EQ(result.pick, "");
      const ShellResult merged = shell(result.merge, path);
      EXPECT_EQ(merged.exit, 0) << result.merge << ": " << merged.errors;
      EXPECT_EQ(shell("cat main.cpp table.h && git status --porcelain", path).output, "takes 90\nint main() {}\ntable");
      EXPECT_EQ(fs::exists(path + "/own.txt"), has_commit) << folder;
    }
  }
}

TEST_F(OptimisationLoop, SuggestsACherryPickForAFasterIdea) {
  const auto run_in = [&](const std::string& folder, const std::string& command) {
    const ShellResult shell_result = shell(command, (project_.folder / folder).string());
    EXPECT_EQ(shell_result.exit, 0) << folder << ": " << command << ": " << shell_result.errors;
    return shell_result.output;
  };
  for (const char* folder : {"loose", "committed"})
    project_.git(fmt::format("worktree add --quiet -b {0} ../{0}", folder));
  const std::string kept = try_idea("int main() {}\ntakes 95\n", {}, "loose").idea.commit;
  for (const char* folder : {"tree", "committed"}) run_in(folder, "git merge --quiet " + kept);
  try_idea("takes 90\nint main() {}\ntakes 95\n");
  for (const std::string folder : {"loose", "committed"}) {
    const TryResult result = try_idea("int main() {}\ntakes 80\n", {.apply = folder == "committed"}, folder);
    EXPECT_EQ(result.idea.answer, Answer::undecided);
    run_in(folder, result.merge);
    run_in(folder, result.pick);
    EXPECT_EQ(run_in(folder, "cat main.cpp"), "takes 90\nint main() {}\ntakes 80");
  }
}

TEST_F(OptimisationLoop, RestartsIfTheBranchLostItsStart) {
  try_idea("takes 90", {.apply = true});
  project_.git("-c user.name=t -c user.email=t@x commit --quiet --amend --allow-empty -m other");
  project_.git("checkout --quiet --orphan fresh");
  project_.git("-c user.name=t -c user.email=t@x commit --quiet -m fresh");
  const TryResult result = try_idea("takes 80");
  EXPECT_EQ(result.idea.answer, Answer::kept);
  EXPECT_EQ(result.idea.start, project_.git("rev-parse HEAD"));
  ASSERT_EQ(result.remarks.size(), 1u);
  EXPECT_THAT(result.remarks[0], HasSubstr("no longer has commit"));
}

TEST_F(OptimisationLoop, ContinuesIfAKeptVersionIsGone) {
  const std::string commit = try_idea("takes 90").idea.commit;
  project_.git("update-ref -d refs/worktree/swarmperf/best");
  project_.git("update-ref -d refs/swarmperf/ideas/" + commit);
  project_.git("reflog expire --expire=now --all");
  project_.git("gc --quiet --prune=now");
  const TryResult result = try_idea("takes 95");
  EXPECT_EQ(result.idea.answer, Answer::kept) << "compared with the start";
  ASSERT_EQ(result.remarks.size(), 1u);
  EXPECT_THAT(result.remarks[0], HasSubstr("gone from git"));
}

}  // namespace
}  // namespace referee
