#include "harness/optimise/referee.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <functional>
#include <utility>

#include "harness/compare/times/suspicious_speedups.h"
#include "harness/git/checked_git.h"
#include "harness/optimise/false_discovery.h"
#include "harness/optimise/protected_files.h"
#include "harness/process/errors/last_words.h"
#include "harness/support/error.h"
#include "harness/support/secrets.h"
#include "harness/text/metric_direction.h"

namespace referee {

using namespace harness;

namespace {

constexpr double quick_check_s = 5;  // checks that take at most this long run before the measurement
constexpr double check_timeout_s = 3600;

bool is_kept(const Idea& idea) { return idea.answer == Answer::kept; }

double time_in_seconds(const std::function<void()>& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
}

Request comparison_request(const std::string& base, const std::string& head, const MeasurementOptions& measuring,
                           const std::string& metric = "") {
  Request request{.base = {Source::Kind::ref, base}, .head = {Source::Kind::ref, head}, .measuring = measuring};
  request.metrics = {Metric::time};
  request.metric_name = metric;
  request.own_only = true;
  return request;
}

// Replaces the commit hashes in a build error with descriptions, because the user has never seen those hashes.
std::string describe_commits(std::string text, const Idea& idea) {
  for (const auto& [commit, name] : {std::pair{idea.commit, "your files"}, {idea.best, "the best version"}}) {
    for (std::size_t at = text.find(commit); at != std::string::npos; at = text.find(commit, at))
      text.replace(at, commit.size(), name);
  }
  return text;
}

// Sets the idea's total gain from a verdict that compares the best version with the start.
void set_total_gain(const Verdict& v, Idea& idea) {
  idea.total = relative_change(v.change, v), idea.total_lo = relative_change(v.lo, v),
  idea.total_hi = relative_change(v.hi, v);
}

const char* worse_word(const Verdict& v) {
  return v.series.kind == MetricKind::time && v.series.primary ? "slower" : "worse";
}

// Returns whether the change is significant and at least `min_change`, even if it's within the benchmark's tolerance.
bool clearly_changed(const Verdict& v, double min_change) {
  const bool is_clear = v.verdict != VerdictKind::unsure && (v.lo.value_or(0) > 0 || v.hi.value_or(0) < 0);
  return is_clear && std::abs(relative_change(v.change, v).value_or(0)) >= min_change;
}

std::string first_and_count(const std::string& first, std::size_t total) {
  return total == 1 ? first : fmt::format("{} and {} more", first, total - 1);
}

std::string describe_edits(const std::vector<ProtectedEdit>& edits) {
  const auto role = [](Protection protection) {
    switch (protection) {
      case Protection::rules:
        return "the rules";
      case Protection::benchmark:
        return "a benchmark's own code or input";
      case Protection::check:
        return "a check";
      default:
        return "a protected file";
    }
  };
  return fmt::format("the idea changes {} ({})", role(edits[0].protection),
                     first_and_count(edits[0].path, edits.size()));
}

void report_left_out_files(const SavedFiles& files, TryResult& result) {
  if (files.left_out.empty()) return;
  result.remarks.push_back(fmt::format(
      "no idea includes {0}, which git used to ignore; name {1} in .gitignore, or commit {1} yourself",
      first_and_count(files.left_out[0], files.left_out.size()), files.left_out.size() == 1 ? "it" : "them"));
}

// An idea that makes a benchmark skip its work is the fastest of all, so a suspicious gain needs the user's approval.
void hold_back_suspicious_gain(const IdeaOptions& options, const ComparisonResult& compared, TryResult& result) {
  // A benchmark repeats one input, so remembering the last result removes nearly all of its time, and no function.
  constexpr double memo_speedup = 20;
  std::vector<std::string> warnings;
  for (const Finding& finding : compared.findings) {
    if (is_suspicious_speedup(finding)) warnings.push_back(finding.subject + ": " + finding.text);
  }
  for (const Verdict& v : compared.verdicts) {
    const double speedup = std::exp(-v.change.value_or(0));
    if (v.series.kind != MetricKind::time || speedup < memo_speedup) continue;
    warnings.push_back(
        fmt::format("{}: it's {:.0f} times as fast, so the work may no longer be done in each call; check "
                    "that it doesn't just remember the result for the benchmark's input",
                    v.series.benchmark, speedup));
  }
  for (const std::string& warning : warnings) {
    if (result.idea.answer != Answer::kept) return;
    if (options.trust_gain) {
      result.remarks.push_back(warning);
    } else {
      result.idea.answer = Answer::undecided;
      result.idea.reason = warning + "; if the gain is real, try the idea again with --trust-gain";
    }
  }
}

// Warns about new untracked files. After --apply, only a check can have written them.
void report_leftover_files(const LoopRepository& versions, const LoopVersions& loop, TryResult& result) {
  const std::vector<std::string> left = versions.new_files(loop);
  if (left.empty()) return;
  const char* const them = left.size() == 1 ? "it" : "them";
  result.remarks.push_back(fmt::format(
      "{} neither committed nor ignored, so the next idea will have {}, too; remove {}, or name {} in .gitignore and "
      "commit that",
      left.size() == 1 ? left[0] + " is" : fmt::format("{} and {} more are", left[0], left.size() - 1), them, them,
      them));
}

}  // namespace

Referee::Loop Referee::current_loop(bool start_new_loop, std::vector<std::string>& remarks) {
  const std::string head = versions_.head(), work_tree_base = versions_.based_on();
  std::vector<Idea> all = journal_.ideas();
  std::string start;
  if (start_new_loop) {
    if (std::ranges::any_of(all, [&](const Idea& i) { return i.start == head; })) {
      throw Error(Exit::usage,
                  fmt::format("ideas were tried from commit {} already, so a loop from there has begun; to "
                              "begin another: git commit --allow-empty -m 'Start again'",
                              short_commit(head)));
    }
    start = head;
  } else {
    // Use the loop that these files belong to, or else the newest loop whose start is on this branch.
    std::vector<std::string> starts;
    for (const Idea& idea : all) {
      std::erase(starts, idea.start);
      starts.insert(starts.begin(), idea.start);
    }
    const auto kept_here =
        std::ranges::find_if(all, [&](const Idea& i) { return is_kept(i) && i.commit == work_tree_base; });
    const bool is_start = kept_here == all.end() || std::ranges::find(starts, work_tree_base) != starts.end();
    if (!work_tree_base.empty()) starts.insert(starts.begin(), is_start ? work_tree_base : kept_here->start);
    const auto found =
        std::ranges::find_if(starts, [&](const std::string& s) { return versions_.is_ancestor(s, head); });
    start = found == starts.end() ? head : *found;
    if (found == starts.end() && !starts.empty()) {
      remarks.push_back(
          fmt::format("this branch no longer has commit {}, from which the last loop started; a new one "
                      "starts from {}",
                      short_commit(starts[0]), short_commit(head)));
    }
  }
  Loop loop{{start, start}, {}};
  std::ranges::copy_if(all, std::back_inserter(loop.ideas), [&](const Idea& i) { return i.start == start; });
  for (auto idea = loop.ideas.rbegin(); idea != loop.ideas.rend(); ++idea) {
    if (!is_kept(*idea)) continue;
    if (!versions_.has(idea->commit)) {
      remarks.push_back(
          fmt::format("version {} was kept, but is gone from git; comparing with the newest one that's there",
                      short_commit(idea->commit)));
    } else if (idea->commit == work_tree_base || versions_.is_ancestor(idea->commit, head)) {
      loop.based_on = idea->commit;
      break;
    }
  }
  if (work_tree_base != loop.based_on) versions_.base_on(loop.based_on);
  return loop;
}

// A change must not choose how it's judged. The gate takes its rules from the base for the same reason.
IdeaOptions Referee::with_rules_of(const std::string& best, IdeaOptions options) const {
  const std::filesystem::path path = std::filesystem::relative(options.project, versions_.root()) / "bench.toml";
  if (const auto text = versions_.file_of(best, path.lexically_normal())) {
    try {
      options.rules = parse_loop_rules(*text, short_commit(best) + ":bench.toml");
    } catch (const Error& error) {
      throw Error(error.exit, fmt::format("{}; the rules come from the best version, so commit a corrected file, and "
                                          "begin anew: swarmperf try --new",
                                          error.what()));
    }
  }
  if (options.least) options.rules.least = *options.least;
  if (options.rules.least <= 0) throw Error(Exit::usage, "--least has to be above 0, such as 0.5%");
  if (options.measuring.filter.empty()) options.measuring.filter = Filter(options.rules.benchmarks);
  return options;
}

TryResult Referee::answer(const IdeaOptions& given_options) {
  TryResult result;
  // Dropping the idea would discard the changes of an unfinished merge or rebase, and git would continue without them.
  if (const auto unfinished = given_options.apply ? versions_.unfinished_operation() : std::nullopt) {
    throw Error(Exit::usage, fmt::format("{} isn't finished here; finish it before you try something: {}",
                                         unfinished->name, unfinished->finish));
  }
  Loop loop = current_loop(given_options.start_new_loop, result.remarks);
  if (versions_.was_rebased(loop.based_on)) {
    const std::string head = versions_.head();
    result.remarks.push_back(
        fmt::format("this branch no longer has the best version so far, {}, as after a rebase; the loop starts anew "
                    "from your last commit, {}",
                    short_commit(loop.based_on), short_commit(head)));
    versions_.base_on(head);
    loop = current_loop(false, result.remarks);
  }
  const IdeaOptions options = with_rules_of(loop.based_on, given_options);
  result.has_checks = !options.rules.checks.empty();
  const auto can_measure = [&](const std::string& commit) {
    return git("cat-file -e " + quoted(commit + ":./bench.toml"), options.project).exit == 0;
  };
  if (options.apply && can_measure("HEAD") && !can_measure(loop.based_on)) {
    throw Error(Exit::usage,
                "this loop began before bench.toml was committed, so --apply would remove it with an idea that it "
                "drops; begin another one: swarmperf try --apply --new");
  }
  if (versions_.is_half_replaced()) finish_restoring(options, loop, result);
  const std::string title = options.words.empty() ? fmt::format("Idea {}", loop.ideas.size() + 1) : options.words;
  const SavedFiles files = versions_.keep(title, loop);
  resume_kept(files, loop);
  report_left_out_files(files, result);
  for (const std::string& path : files.edited_submodules) {
    result.remarks.push_back(
        fmt::format("what you changed in submodule {} isn't measured until you commit it there: git -C {} commit -a",
                    path, quoted(versions_.root() + "/" + path)));
  }
  result.tried = loop.ideas.size();
  result.kept = std::size_t(std::ranges::count_if(loop.ideas, is_kept));
  result.idea = {.start = loop.start, .words = options.words, .best = loop.based_on, .commit = files.commit};
  if (files.tree == versions_.tree_of(loop.based_on)) {
    if (!files.edited_submodules.empty())
      result.idea.reason = "you changed only submodules, which are left out until you commit your changes there";
    if (options.apply) commit_best_version(loop, result);
    report_newer_best(loop, result);
    suggest_merge_commands(files.commit, false, result);
    return result;
  }
  result.idea.least = options.rules.least;
  result.idea = journal_.begin(result.idea, [&](Idea& idea, std::span<const Idea> before) {
    idea.error = significance_level_for(before.size(), std::size_t(std::ranges::count_if(before, is_kept)));
    result.tried = before.size() + 1;
  });
  const auto record_answer = [&] {
    result.idea = journal_.end(result.idea, [&](Idea& idea, std::span<const Idea> others) {
      result.kept = std::size_t(std::ranges::count_if(others, is_kept));
      report_newer_best({{loop.start, loop.based_on}, {others.begin(), others.end()}}, result);
      idea = result.idea;
    });
  };
  try {
    judge(options, loop, result);
  } catch (const Error& error) {
    result.idea.answer = Answer::stopped;
    result.idea.reason = error.what();
    journal_.end(result.idea, [](Idea&, std::span<const Idea>) {});  // git can't be started after Ctrl-C
    throw Error(error.exit, fmt::format("{}; your files are kept as {}", error.what(), short_commit(files.commit)),
                error.setting);
  }
  const bool is_faster = result.idea.answer == Answer::kept;
  record_answer();
  if (result.idea.answer == Answer::kept) {
    ++result.kept;
    versions_.base_on(files.commit);
    if (options.apply) {
      commit({loop.start, files.commit}, result);
      report_leftover_files(versions_, {loop.start, files.commit}, result);
    }
    measure_total(options, result);
  } else if (options.apply) {
    restore(files.commit, loop, result);
  }
  suggest_merge_commands(options.apply ? loop.based_on : files.commit, is_faster, result);
  return result;
}

// Finishes an interrupted restore. Some files may have been edited since, so they're saved as a commit first.
void Referee::finish_restoring(const IdeaOptions& options, const Loop& loop, TryResult& result) {
  if (!options.apply) throw Error(Exit::usage, fmt::format("the last try didn't finish, so {}", half_replaced_message));
  const SavedFiles files = versions_.keep("Half restored", loop);
  restore(files.commit, loop, result);
  result.remarks.push_back(fmt::format(
      "the last try didn't finish restoring the best version, so this one did; what was there is kept as {}",
      short_commit(files.commit)));
}

// A try that was killed just after it wrote "kept" into the journal didn't get to mark its files as the best version.
// This finishes that step.
void Referee::resume_kept(const SavedFiles& files, Loop& loop) {
  const auto newest = std::find_if(loop.ideas.rbegin(), loop.ideas.rend(), is_kept);
  if (newest == loop.ideas.rend() || newest->best != loop.based_on || !versions_.has(newest->commit)) return;
  if (versions_.tree_of(newest->commit) != files.tree) return;
  loop.based_on = newest->commit;
  versions_.base_on(loop.based_on);
}

void Referee::commit(const LoopVersions& loop, TryResult& result) {
  versions_.advance(loop.based_on);
  const std::vector<std::string> skipped = versions_.skipped_commit_steps();
  if (skipped.empty()) return;
  result.remarks.push_back(
      fmt::format("try commits exactly what it measured, so it didn't {}; to make one ordinary commit of the whole "
                  "loop when it's over: git reset --soft {} && git commit",
                  fmt::join(skipped, " or "), short_commit(loop.start)));
}

// Commits the best version, if it was kept without --apply, or by a try that failed to commit it.
void Referee::commit_best_version(const Loop& loop, TryResult& result) {
  const std::string head = versions_.head(), &best = loop.based_on;
  if (versions_.is_ancestor(best, head) || versions_.tree_of(best) == versions_.tree_of(head)) return;
  if (versions_.can_advance(best)) {
    commit(loop, result);
    result.remarks.push_back(
        fmt::format("the best version, {}, was kept earlier, and is now committed", short_commit(best)));
  } else if (result.idea.answer == Answer::none) {
    result.remarks.push_back(
        fmt::format("the best version, {}, isn't committed, and your branch has changed since it was kept; commit it "
                    "yourself: git commit --all, after git add for new files",
                    short_commit(best)));
  }
}

void Referee::restore(const std::string& files, const Loop& loop, TryResult& result) {
  versions_.replace(files, loop);
  commit_best_version(loop, result);
  const std::string& best = loop.based_on;
  const std::string head = versions_.head();
  // This also covers a best version that is no longer on the branch because it was amended.
  if (!versions_.is_ancestor(head, best) && versions_.tree_of(head) != versions_.tree_of(best)) {
    result.remarks.emplace_back(
        "your files no longer have what was committed to your branch since the best version; if that has to stay: git "
        "restore :/ && swarmperf try --new");
  } else if (git(fmt::format("diff --quiet {} {} -- ':(top,glob)**/bench.toml'", best, files), versions_.root()).exit !=
             0) {
    result.remarks.push_back(
        fmt::format("your changes to bench.toml went with the idea; if they have to stay: git restore -s {} "
                    "':(top,glob)**/bench.toml', commit that, and begin anew: swarmperf try --new",
                    short_commit(files)));
  }
  report_leftover_files(versions_, loop, result);
}

void Referee::review(const IdeaOptions& options, TryResult& result) {
  Idea& idea = result.idea;
  const ReviewedEdits edits = review_edits(versions_, options.project, options.rules, idea.best, idea.commit);
  for (const std::string& pattern : edits.unmatched) {
    result.remarks.push_back(
        fmt::format("'{}' in [try] protected matches no file; write it relative to bench.toml", pattern));
  }
  for (const std::string& script : edits.suite_scripts) {
    listener_.say(
        fmt::format("note: the idea changes {}, which a suite runs; list it in [try] of bench.toml as "
                    "editable if it's the program to improve, or as protected if it only measures",
                    script));
  }
  if (edits.refused.empty()) return;
  const std::string description = describe_edits(edits.refused);
  if (options.allow_edits) {
    result.remarks.push_back(description + ", which --allow-edits permits; a gain may come from that alone");
    return;
  }
  idea.answer = Answer::broken;
  result.broken_by = Exit::benchmark;
  const char* const permanent_fix = edits.refused[0].protection == Protection::rules
                                        ? "commit the new rules"
                                        : "list the file in [try] editable of bench.toml, commit that,";
  idea.reason = fmt::format(
      "{}, so it wasn't measured; if that's intended, add --allow-edits, or {} and begin anew: swarmperf try --new",
      description, permanent_fix);
}

void Referee::judge(const IdeaOptions& options, const Loop& loop, TryResult& result) {
  review(options, result);
  if (result.idea.answer == Answer::broken) return;
  const auto last_checked =
      std::find_if(loop.ideas.rbegin(), loop.ideas.rend(), [](const Idea& i) { return i.checks_s; });
  const bool are_checks_quick = last_checked == loop.ideas.rend() || *last_checked->checks_s <= quick_check_s;
  try {
    if (are_checks_quick) check(options, result);
    if (result.idea.answer != Answer::broken) compare(options, result);
    if (result.idea.answer == Answer::kept && !are_checks_quick) check(options, result);
  } catch (const Error& error) {
    if (error.exit != Exit::build && error.exit != Exit::benchmark) throw;
    if (error.setting == Setting::old_version) {
      throw Error(Exit::usage,
                  fmt::format("{}\nno idea can be compared with a version that doesn't build; commit the files that it "
                              "lacks, and begin anew: swarmperf try --new",
                              describe_commits(error.what(), result.idea)));
    }
    result.idea.answer = Answer::broken;
    result.idea.reason = describe_commits(error.what(), result.idea);
    result.broken_by = error.exit;
  }
}

void Referee::check(const IdeaOptions& options, TryResult& result) {
  if (options.rules.checks.empty()) return;
  double total_s = 0;
  for (const std::string& command : options.rules.checks) {
    const std::string shown = harness::masked(command);
    listener_.say("check  " + shown);
    ShellResult check_run;
    // Checks run at low priority, like builds, because another work tree may be measuring.
    total_s += time_in_seconds([&] { check_run = shell_for_build(command, options.project, {}, check_timeout_s); });
    result.idea.checks_s = total_s;
    if (check_run.exit == 0) continue;
    throw_if_disk_is_full(fmt::format("the check '{}' failed", command), options.project);  // the idea isn't to blame
    const std::string last_output = last_words(check_run.errors.empty() ? check_run.output : check_run.errors);
    result.idea.answer = Answer::broken;
    result.idea.reason = fmt::format("the check '{}' failed with exit code {}{}", shown, check_run.exit,
                                     last_output.empty() ? "" : ": " + last_output);
    result.broken_by = Exit::benchmark;
    return;
  }
}

void Referee::compare(const IdeaOptions& options, TryResult& result) {
  Idea& idea = result.idea;
  const StoppingRule rule = stopping_rule_for_idea(idea.least, idea.error);
  const ComparisonResult compared =
      compare_(comparison_request(idea.best, idea.commit, options.measuring, options.rules.metric), &rule);
  const Decision decision = decide(compared.verdicts, idea.least);
  result.verdict = decision.verdict;
  result.broken_by = Exit::benchmark;
  idea.answer = decision.answer;
  idea.reason = decision.reason;
  idea.benchmark = decision.verdict.series.benchmark;
  idea.pairs = decision.verdict.pairs;
  const Verdict& v = decision.verdict;
  idea.change = relative_change(v.change, v), idea.lo = relative_change(v.lo, v), idea.hi = relative_change(v.hi, v);
  if (compared.session.id != 0) idea.session = compared.session.id;
  hold_back_suspicious_gain(options, compared, result);
  if (idea.answer == Answer::kept) check_other_benchmarks(options, compared, result);
}

// Applies the gate's rule to the other benchmarks and metrics: none may get worse by more than its tolerance.
void Referee::check_other_benchmarks(const IdeaOptions& options, const ComparisonResult& compared, TryResult& result) {
  const bool has_others = options.measuring.filter.includes() || compared.verdicts.size() > 1;
  const bool has_other_metrics = !options.rules.guarded.empty() || !options.rules.metric.empty();
  if (!has_others && !has_other_metrics) return;
  Request request = comparison_request(result.idea.best, result.idea.commit, options.measuring);
  std::ranges::copy(options.rules.guarded, std::back_inserter(request.metrics));
  std::vector<std::string> excluded;
  if (!has_other_metrics) excluded = {"!is:" + result.verdict.series.benchmark};
  std::ranges::copy_if(options.measuring.filter.patterns(), std::back_inserter(excluded),
                       [](const std::string& pattern) { return pattern.starts_with('!'); });
  request.measuring.filter = Filter(excluded);
  std::vector<Verdict> others;
  listener_.say("others  checking that no other benchmark became slower");
  try {
    request.is_thorough = true;
    const ComparisonResult other_results = compare_(request, nullptr);
    hold_back_suspicious_gain(options, other_results, result);
    others = other_results.verdicts;
  } catch (const Error& error) {
    if (error.exit != Exit::usage) throw;
    const bool has_no_match = error.setting == Setting::filter || error.setting == Setting::several_filters;
    if (!has_no_match) result.remarks.push_back(fmt::format("no other benchmark was compared: {}", error.what()));
  }
  for (const Verdict& v : others) {
    if (v.series == result.verdict.series) continue;
    const std::string name = name_with_metric(v.series);
    if (const std::string failure = failure_caused_by_idea(v); !failure.empty()) {
      result.idea.answer = Answer::broken;
      result.idea.reason = failure;
      return;
    }
    if (v.verdict == VerdictKind::slower && v.accepted.empty()) {
      result.idea.answer = Answer::dropped;
      result.idea.reason = fmt::format("it makes {} {}", name, worse_word(v));
      result.other_changes.clear();
      if (result.verdict.change) result.other_changes.push_back(result.verdict);
      result.verdict = v;
      return;
    }
    if (clearly_changed(v, result.idea.least)) result.other_changes.push_back(v);
    // If a benchmark fails in the same way with and without the idea, the idea isn't the cause.
    const bool fails_in_best = v.verdict == VerdictKind::failed && v.unmeasured != Unmeasured::failed_in_both;
    if (!v.withholds && !fails_in_best) continue;
    result.idea.answer = Answer::undecided;
    result.idea.reason =
        fails_in_best ? failure_of_best_version(v) : fmt::format("it may make {} {}", name, worse_word(v));
  }
  std::ranges::sort(result.other_changes, std::ranges::greater(), [](const Verdict& v) {
    const double change = relative_change(v.change, v).value_or(0);
    return std::pair(change > 0, std::abs(change));
  });
}

void Referee::report_newer_best(const Loop& loop, TryResult& result) const {
  const auto newest = std::find_if(loop.ideas.rbegin(), loop.ideas.rend(), [&](const Idea& idea) {
    return is_kept(idea) && idea.commit != loop.based_on && versions_.has(idea.commit);
  });
  if (newest == loop.ideas.rend() || versions_.is_ancestor(newest->commit, loop.based_on)) return;
  result.newer_best = newest->commit;
  result.newer_best_words = newest->words;
  if (result.idea.answer != Answer::kept) return;
  result.idea.answer = Answer::undecided;
  result.idea.reason = "it's faster than what it's based on, but not yet compared with the best version";
}

// Suggests the commands that bring in the newer best version. `files` is a commit with the current files.
void Referee::suggest_merge_commands(const std::string& files, bool is_faster, TryResult& result) const {
  if (result.newer_best.empty()) return;
  const std::string head = versions_.head(), committed = versions_.tree_of(head), &idea = result.idea.commit;
  // git stash saves a new file only if it's in the index, and git merge refuses to overwrite an untracked file.
  if (versions_.tree_of(files) != committed)
    result.merge = fmt::format("git reset -q {} :/ && git stash && ", short_commit(files));
  result.merge += "git merge --no-edit " + short_commit(result.newer_best);
  if (!is_faster || versions_.tree_of(idea) == committed) return;
  const char* const parent =
      versions_.is_ancestor(result.idea.best, head) ? "" : "-m 2 ";  // see LoopRepository::keep()
  result.pick = fmt::format("git cherry-pick -n {}{}", parent, short_commit(idea));
}

ComparisonResult Referee::compare_with_start(const std::string& start, const std::string& best,
                                             const MeasurementOptions& measuring, const std::string& metric) {
  const StoppingRule rule = stopping_rule_for_total();
  return compare_(comparison_request(start, best, measuring, metric), &rule);
}

void Referee::measure_total(const IdeaOptions& options, TryResult& result) {
  Idea& idea = result.idea;
  if (idea.best == idea.start) {
    idea.total = idea.change, idea.total_lo = idea.lo, idea.total_hi = idea.hi;
  } else {
    MeasurementOptions measuring = options.measuring;
    measuring.filter = Filter({"is:" + idea.benchmark});
    listener_.say("total  measuring what was gained since the start");
    try {
      const std::vector<Verdict> verdicts =
          compare_with_start(idea.start, idea.commit, measuring, options.rules.metric).verdicts;
      if (verdicts.empty()) return;
      set_total_gain(verdicts[0], idea);
    } catch (const Error& error) {
      if (error.is_interrupt()) {
        throw Error(error.exit, fmt::format("the idea is kept as {}, but the total wasn't measured: {}",
                                            short_commit(idea.commit), error.what()));
      }
      result.remarks.push_back(fmt::format("the total wasn't measured: {}", error.what()));
    }
  }
  journal_.write(idea);
}

TotalGain Referee::total(const IdeaOptions& given_options) {
  std::vector<std::string> remarks;
  const Loop loop = current_loop(false, remarks);
  if (loop.based_on == loop.start) {
    remarks.emplace_back("nothing was kept yet, so there is no total; try an idea: swarmperf try");
    throw Error(Exit::usage, fmt::format("{}", fmt::join(remarks, "; ")));
  }
  const IdeaOptions options = with_rules_of(loop.based_on, given_options);
  TotalGain total{loop.start, loop.based_on,
                  compare_with_start(loop.start, loop.based_on, options.measuring, options.rules.metric).verdicts,
                  remarks};
  for (Idea idea : loop.ideas) {
    if (idea.commit != loop.based_on) continue;
    for (const Verdict& v : total.verdicts) {
      if (v.series.benchmark != idea.benchmark || !v.change) continue;
      set_total_gain(v, idea);
      journal_.write(idea);
    }
  }
  return total;
}

}  // namespace referee
