#include "harness/referee/referee.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/error.h"
#include "harness/referee/error_share.h"
#include "harness/referee/protected_files.h"
#include "harness/refs/checked_git.h"
#include "harness/suite/last_words.h"

namespace referee {

using namespace harness;

namespace {

constexpr double quick_s = 5;  // checks that take no longer come first
constexpr double longest_check_s = 3600;

bool is_kept(const Idea& idea) { return idea.answer == Answer::kept; }

double seconds_of(const std::function<void()>& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
}

Request request_of(const std::string& base, const std::string& head, const Measuring& measuring) {
  Request request{.base = {Source::Kind::ref, base}, .head = {Source::Kind::ref, head}, .measuring = measuring};
  request.metrics = {Metric::time};
  request.own_only = true;
  return request;
}

// A build names the commit that it's of, which nobody here has heard of.
std::string with_names(std::string text, const Idea& idea) {
  for (const auto& [commit, name] : {std::pair{idea.commit, "your files"}, {idea.best, "the best version"}}) {
    for (std::size_t at = text.find(commit); at != std::string::npos; at = text.find(commit, at))
      text.replace(at, commit.size(), name);
  }
  return text;
}

// What a verdict on the best version and the start says of the total.
void take_total(const Verdict& v, Idea& idea) {
  idea.total = share_of(v.change, v), idea.total_lo = share_of(v.lo, v), idea.total_hi = share_of(v.hi, v);
}

const char* worse_word(const Verdict& v) { return v.series.kind == MetricKind::time ? "slower" : "worse"; }

// By as much as is worth keeping, even if that's within its tolerance.
bool clearly_changed(const Verdict& v, double least) {
  const bool is_clear = v.verdict != VerdictKind::unsure && (v.lo.value_or(0) > 0 || v.hi.value_or(0) < 0);
  return is_clear && std::abs(share_of(v.change, v).value_or(0)) >= least;
}

std::string first_and_count(const std::string& first, std::size_t all) {
  return all == 1 ? first : fmt::format("{} and {} more", first, all - 1);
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

void tell_left_out(const Files& files, Answered& answered) {
  if (files.left_out.empty()) return;
  answered.remarks.push_back(fmt::format(
      "no idea includes {0}, which git used to ignore; name {1} in .gitignore, or commit {1} yourself",
      first_and_count(files.left_out[0], files.left_out.size()), files.left_out.size() == 1 ? "it" : "them"));
}

// An idea that makes a benchmark skip its work is the fastest of all, so a person has to decide.
void hold_back_suspicious_gain(const Asked& asked, const Compared& compared, Answered& answered) {
  for (const Finding& finding : compared.findings) {
    const bool doubts_gain = nlohmann::json::parse(finding.facts, nullptr, false).contains("suspicious_speedup");
    if (answered.idea.answer != Answer::kept || !doubts_gain) continue;
    const std::string doubt = finding.subject + ": " + finding.text;
    if (asked.trust_gain) {
      answered.remarks.push_back(doubt);
    } else {
      answered.idea.answer = Answer::undecided;
      answered.idea.reason = doubt + "; if the gain is real, try the idea again with --trust-gain";
    }
  }
}

// After --apply, only a check can have written them.
void tell_files_left(const Versions& versions, const LoopVersions& loop, Answered& answered) {
  const std::vector<std::string> left = versions.new_files(loop);
  if (left.empty()) return;
  const char* const them = left.size() == 1 ? "it" : "them";
  answered.remarks.push_back(fmt::format(
      "{} neither committed nor ignored, so the next idea will have {}, too; remove {}, or name {} in .gitignore and "
      "commit that",
      left.size() == 1 ? left[0] + " is" : fmt::format("{} and {} more are", left[0], left.size() - 1), them, them,
      them));
}

}  // namespace

Referee::Loop Referee::loop_here(bool anew, std::vector<std::string>& remarks) {
  const std::string head = versions_.head(), here = versions_.based_on();
  std::vector<Idea> all = journal_.ideas();
  std::string start;
  if (anew) {
    if (std::ranges::any_of(all, [&](const Idea& i) { return i.start == head; })) {
      throw Error(Exit::usage,
                  fmt::format("ideas were tried from commit {} already, so a loop from there has begun; to "
                              "begin another: git commit --allow-empty -m 'Start again'",
                              short_commit(head)));
    }
    start = head;
  } else {
    // The loop that these files belong to, or else the newest one that this branch has the start of.
    std::vector<std::string> starts;
    for (const Idea& idea : all) {
      std::erase(starts, idea.start);
      starts.insert(starts.begin(), idea.start);
    }
    const auto own = std::ranges::find_if(all, [&](const Idea& i) { return is_kept(i) && i.commit == here; });
    const bool is_start = own == all.end() || std::ranges::find(starts, here) != starts.end();
    if (!here.empty()) starts.insert(starts.begin(), is_start ? here : own->start);
    const auto found = std::ranges::find_if(starts, [&](const std::string& s) { return versions_.is_in(s, head); });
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
    } else if (idea->commit == here || versions_.is_in(idea->commit, head)) {
      loop.based_on = idea->commit;
      break;
    }
  }
  if (here != loop.based_on) versions_.base_on(loop.based_on);
  return loop;
}

// The gate takes its rules from the base for the same reason: a change must not choose how it's judged.
Asked Referee::with_rules_of(const std::string& best, Asked asked) const {
  const std::filesystem::path path = std::filesystem::relative(asked.project, versions_.root()) / "bench.toml";
  if (const auto text = versions_.file_of(best, path.lexically_normal())) {
    try {
      asked.rules = parse_loop_rules(*text, short_commit(best) + ":bench.toml");
    } catch (const Error& error) {
      throw Error(error.exit, fmt::format("{}; the rules come from the best version, so commit a corrected file, and "
                                          "begin anew: swarmperf try --new",
                                          error.what()));
    }
  }
  if (asked.least) asked.rules.least = *asked.least;
  if (asked.rules.least <= 0) throw Error(Exit::usage, "--least has to be above 0, such as 0.5%");
  if (asked.measuring.filter.empty()) asked.measuring.filter = Filter(asked.rules.benchmarks);
  return asked;
}

Answered Referee::answer(const Asked& given) {
  Answered answered;
  // If the idea were dropped, git would go on without the changes that it was in the middle of.
  if (const auto unfinished = given.apply ? versions_.unfinished_operation() : std::nullopt) {
    throw Error(Exit::usage, fmt::format("{} isn't finished here; finish it before you try something: {}",
                                         unfinished->name, unfinished->finish));
  }
  Loop loop = loop_here(given.anew, answered.remarks);
  if (versions_.was_rebased(loop.based_on)) {
    const std::string head = versions_.head();
    answered.remarks.push_back(
        fmt::format("this branch no longer has the best version so far, {}, as after a rebase; the loop starts anew "
                    "from your last commit, {}",
                    short_commit(loop.based_on), short_commit(head)));
    versions_.base_on(head);
    loop = loop_here(false, answered.remarks);
  }
  const Asked asked = with_rules_of(loop.based_on, given);
  answered.has_checks = !asked.rules.checks.empty();
  const auto can_measure = [&](const std::string& commit) {
    return git("cat-file -e " + quoted(commit + ":./bench.toml"), asked.project).exit == 0;
  };
  if (asked.apply && can_measure("HEAD") && !can_measure(loop.based_on)) {
    throw Error(Exit::usage,
                "this loop began before bench.toml was committed, so --apply would remove it with an idea that it "
                "drops; begin another one: swarmperf try --apply --new");
  }
  if (versions_.is_half_replaced()) complete(asked, loop, answered);
  const std::string title = asked.words.empty() ? fmt::format("Idea {}", loop.ideas.size() + 1) : asked.words;
  const Files files = versions_.keep(title, loop);
  resume_kept(files, loop);
  tell_left_out(files, answered);
  for (const std::string& path : files.edited_submodules) {
    answered.remarks.push_back(
        fmt::format("what you changed in submodule {} isn't measured until you commit it there: git -C {} commit -a",
                    path, quoted(versions_.root() + "/" + path)));
  }
  answered.tried = loop.ideas.size();
  answered.kept = std::size_t(std::ranges::count_if(loop.ideas, is_kept));
  answered.idea = {.start = loop.start, .words = asked.words, .best = loop.based_on, .commit = files.commit};
  if (files.tree == versions_.tree_of(loop.based_on)) {
    if (!files.edited_submodules.empty())
      answered.idea.reason = "you changed only submodules, which are left out until you commit your changes there";
    if (asked.apply) commit_earlier(loop, answered);
    tell_moved(loop, answered);
    tell_commands(files.commit, false, answered);
    return answered;
  }
  answered.idea.least = asked.rules.least;
  answered.idea = journal_.begin(answered.idea, [&](Idea& idea, std::span<const Idea> before) {
    idea.error = error_for(before.size(), std::size_t(std::ranges::count_if(before, is_kept)));
    answered.tried = before.size() + 1;
  });
  const auto end = [&] {
    answered.idea = journal_.end(answered.idea, [&](Idea& idea, std::span<const Idea> others) {
      answered.kept = std::size_t(std::ranges::count_if(others, is_kept));
      tell_moved({{loop.start, loop.based_on}, {others.begin(), others.end()}}, answered);
      idea = answered.idea;
    });
  };
  try {
    judge(asked, loop, answered);
  } catch (const Error& error) {
    answered.idea.answer = Answer::stopped;
    answered.idea.reason = error.what();
    journal_.end(answered.idea, [](Idea&, std::span<const Idea>) {});  // after Ctrl-C, git isn't started any more
    throw Error(error.exit, fmt::format("{}; your files are kept as {}", error.what(), short_commit(files.commit)),
                error.setting);
  }
  const bool is_faster = answered.idea.answer == Answer::kept;
  end();
  if (answered.idea.answer == Answer::kept) {
    ++answered.kept;
    versions_.base_on(files.commit);
    if (asked.apply) {
      commit({loop.start, files.commit}, answered);
      tell_files_left(versions_, {loop.start, files.commit}, answered);
    }
    measure_total(asked, answered);
  } else if (asked.apply) {
    restore(files.commit, loop, answered);
  }
  tell_commands(asked.apply ? loop.based_on : files.commit, is_faster, answered);
  return answered;
}

// Some files may have been edited since, so they're kept as they are first.
void Referee::complete(const Asked& asked, const Loop& loop, Answered& answered) {
  if (!asked.apply) throw Error(Exit::usage, fmt::format("the last try didn't finish, so {}", half_replaced));
  const Files files = versions_.keep("Half restored", loop);
  restore(files.commit, loop, answered);
  answered.remarks.push_back(fmt::format(
      "the last try didn't finish restoring the best version, so this one did; what was there is kept as {}",
      short_commit(files.commit)));
}

// A try that was killed just after it wrote "kept" into the journal hasn't made these files the best version yet.
void Referee::resume_kept(const Files& files, Loop& loop) {
  const auto newest = std::find_if(loop.ideas.rbegin(), loop.ideas.rend(), is_kept);
  if (newest == loop.ideas.rend() || newest->best != loop.based_on || !versions_.has(newest->commit)) return;
  if (versions_.tree_of(newest->commit) != files.tree) return;
  loop.based_on = newest->commit;
  versions_.base_on(loop.based_on);
}

void Referee::commit(const LoopVersions& loop, Answered& answered) {
  versions_.advance(loop.based_on);
  const std::vector<std::string> skipped = versions_.skipped_commit_steps();
  if (skipped.empty()) return;
  answered.remarks.push_back(
      fmt::format("try commits exactly what it measured, so it didn't {}; to make one ordinary commit of the whole "
                  "loop when it's over: git reset --soft {} && git commit",
                  fmt::join(skipped, " or "), short_commit(loop.start)));
}

// The files are the best version, which may have been kept without --apply, or by a try that failed to commit it.
void Referee::commit_earlier(const Loop& loop, Answered& answered) {
  const std::string head = versions_.head(), &best = loop.based_on;
  if (versions_.is_in(best, head) || versions_.tree_of(best) == versions_.tree_of(head)) return;
  if (versions_.can_advance(best)) {
    commit(loop, answered);
    answered.remarks.push_back(
        fmt::format("the best version, {}, was kept earlier, and is now committed", short_commit(best)));
  } else if (answered.idea.answer == Answer::none) {
    answered.remarks.push_back(
        fmt::format("the best version, {}, isn't committed, and your branch has changed since it was kept; commit it "
                    "yourself: git commit --all, after git add for new files",
                    short_commit(best)));
  }
}

void Referee::restore(const std::string& files, const Loop& loop, Answered& answered) {
  versions_.replace(files, loop);
  commit_earlier(loop, answered);
  const std::string& best = loop.based_on;
  const std::string head = versions_.head();
  // Also if the best version isn't in the branch any more, because somebody amended it.
  if (!versions_.is_in(head, best) && versions_.tree_of(head) != versions_.tree_of(best)) {
    answered.remarks.emplace_back(
        "your files no longer have what was committed to your branch since the best version; if that has to stay: git "
        "restore :/ && swarmperf try --new");
  } else if (git(fmt::format("diff --quiet {} {} -- ':(top,glob)**/bench.toml'", best, files), versions_.root()).exit !=
             0) {
    answered.remarks.push_back(
        fmt::format("your changes to bench.toml went with the idea; if they have to stay: git restore -s {} "
                    "':(top,glob)**/bench.toml', commit that, and begin anew: swarmperf try --new",
                    short_commit(files)));
  }
  tell_files_left(versions_, loop, answered);
}

void Referee::review(const Asked& asked, Answered& answered) {
  Idea& idea = answered.idea;
  const ReviewedEdits edits = review_edits(versions_, asked.project, asked.rules, idea.best, idea.commit);
  for (const std::string& pattern : edits.unmatched) {
    answered.remarks.push_back(
        fmt::format("'{}' in [try] protected matches no file; write it relative to bench.toml", pattern));
  }
  for (const std::string& script : edits.suite_scripts) {
    listener_.say(
        fmt::format("note: the idea changes {}, which a suite runs; list it in [try] of bench.toml as "
                    "editable if it's the program to improve, or as protected if it only measures",
                    script));
  }
  if (edits.refused.empty()) return;
  const std::string what = describe_edits(edits.refused);
  if (asked.allow_edits) {
    answered.remarks.push_back(what + ", which --allow-edits permits; a gain may come from that alone");
    return;
  }
  idea.answer = Answer::broken;
  answered.broken_by = Exit::benchmark;
  const char* const lasting = edits.refused[0].protection == Protection::rules
                                  ? "commit the new rules"
                                  : "list the file in [try] editable of bench.toml, commit that,";
  idea.reason = fmt::format(
      "{}, so it wasn't measured; if that's intended, add --allow-edits, or {} and begin anew: swarmperf try --new",
      what, lasting);
}

void Referee::judge(const Asked& asked, const Loop& loop, Answered& answered) {
  review(asked, answered);
  if (answered.idea.answer == Answer::broken) return;
  const auto last = std::find_if(loop.ideas.rbegin(), loop.ideas.rend(), [](const Idea& i) { return i.checks_s; });
  const bool are_quick = last == loop.ideas.rend() || *last->checks_s <= quick_s;
  try {
    if (are_quick) check(asked, answered);
    if (answered.idea.answer != Answer::broken) compare(asked, answered);
    if (answered.idea.answer == Answer::kept && !are_quick) check(asked, answered);
  } catch (const Error& error) {
    if (error.exit != Exit::build && error.exit != Exit::benchmark) throw;
    if (error.setting == Setting::old_version) {
      throw Error(Exit::usage,
                  fmt::format("{}\nno idea can be compared with a version that doesn't build; commit the files that it "
                              "lacks, and begin anew: swarmperf try --new",
                              with_names(error.what(), answered.idea)));
    }
    answered.idea.answer = Answer::broken;
    answered.idea.reason = with_names(error.what(), answered.idea);
    answered.broken_by = error.exit;
  }
}

void Referee::check(const Asked& asked, Answered& answered) {
  if (asked.rules.checks.empty()) return;
  double all_s = 0;
  for (const std::string& command : asked.rules.checks) {
    listener_.say("check  " + command);
    ShellResult result;
    // Like a build: another work tree may be measuring.
    all_s += seconds_of([&] { result = shell_for_build(command, asked.project, {}, longest_check_s); });
    answered.idea.checks_s = all_s;
    if (result.exit == 0) continue;
    throw_if_disk_is_full(fmt::format("the check '{}' failed", command), asked.project);  // the idea isn't to blame
    const std::string said = last_words(result.errors.empty() ? result.output : result.errors);
    answered.idea.answer = Answer::broken;
    answered.idea.reason =
        fmt::format("the check '{}' failed with exit code {}{}", command, result.exit, said.empty() ? "" : ": " + said);
    answered.broken_by = Exit::benchmark;
    return;
  }
}

void Referee::compare(const Asked& asked, Answered& answered) {
  Idea& idea = answered.idea;
  const PairRule rule = rule_for(idea.least, idea.error);
  const Compared compared = compare_(request_of(idea.best, idea.commit, asked.measuring), &rule);
  const Decision decision = decide(compared.verdicts, idea.least);
  answered.verdict = decision.verdict;
  answered.broken_by = Exit::benchmark;
  idea.answer = decision.answer;
  idea.reason = decision.reason;
  idea.benchmark = decision.verdict.series.benchmark;
  idea.pairs = decision.verdict.pairs;
  const Verdict& v = decision.verdict;
  idea.change = share_of(v.change, v), idea.lo = share_of(v.lo, v), idea.hi = share_of(v.hi, v);
  if (compared.session.id != 0) idea.session = compared.session.id;
  hold_back_suspicious_gain(asked, compared, answered);
  if (idea.answer == Answer::kept) look_at_others(asked, compared, answered);
}

// By the gate's own rule: nothing may become slower than its tolerance.
void Referee::look_at_others(const Asked& asked, const Compared& compared, Answered& answered) {
  const bool are_there = asked.measuring.filter.includes() || compared.verdicts.size() > 1;
  if (!are_there) return;
  Request request = request_of(answered.idea.best, answered.idea.commit, asked.measuring);
  std::vector<std::string> excluded = {"!is:" + answered.verdict.series.benchmark};
  std::ranges::copy_if(asked.measuring.filter.patterns(), std::back_inserter(excluded),
                       [](const std::string& pattern) { return pattern.starts_with('!'); });
  request.measuring.filter = Filter(excluded);
  std::vector<Verdict> others;
  listener_.say("others  checking that no other benchmark became slower");
  try {
    const Compared of_others = compare_(request, nullptr);
    hold_back_suspicious_gain(asked, of_others, answered);
    others = of_others.verdicts;
  } catch (const Error& error) {
    if (error.exit != Exit::usage) throw;
    const bool are_none = error.setting == Setting::filter || error.setting == Setting::several_filters;
    if (!are_none) answered.remarks.push_back(fmt::format("no other benchmark was compared: {}", error.what()));
  }
  for (const Verdict& v : others) {
    const std::string& name = v.series.benchmark;
    if (const std::string fault = fault_of(v); !fault.empty()) {
      answered.idea.answer = Answer::broken;
      answered.idea.reason = fault;
      return;
    }
    if (v.verdict == VerdictKind::slower && v.accepted.empty()) {
      answered.idea.answer = Answer::dropped;
      answered.idea.reason = fmt::format("it makes {} {}", name, worse_word(v));
      answered.also.clear();
      if (answered.verdict.change) answered.also.push_back(answered.verdict);
      answered.verdict = v;
      return;
    }
    if (clearly_changed(v, answered.idea.least)) answered.also.push_back(v);
    // If a benchmark fails in the same way with and without the idea, the idea isn't the cause.
    const bool is_fault_of_best = v.verdict == VerdictKind::failed && v.unmeasured != Unmeasured::failed_in_both;
    if (!v.withholds && !is_fault_of_best) continue;
    answered.idea.answer = Answer::undecided;
    answered.idea.reason = is_fault_of_best ? fault_of_best(v) : fmt::format("it may make {} {}", name, worse_word(v));
  }
  std::ranges::sort(answered.also, std::ranges::greater(), [](const Verdict& v) {
    const double change = share_of(v.change, v).value_or(0);
    return std::pair(change > 0, std::abs(change));
  });
}

void Referee::tell_moved(const Loop& loop, Answered& answered) const {
  const auto newest = std::find_if(loop.ideas.rbegin(), loop.ideas.rend(), [&](const Idea& idea) {
    return is_kept(idea) && idea.commit != loop.based_on && versions_.has(idea.commit);
  });
  if (newest == loop.ideas.rend() || versions_.is_in(newest->commit, loop.based_on)) return;
  answered.moved = newest->commit;
  answered.moved_words = newest->words;
  if (answered.idea.answer != Answer::kept) return;
  answered.idea.answer = Answer::undecided;
  answered.idea.reason = "it's faster than what it's based on, but not yet compared with the best version";
}

// `files` is the commit that has the files as they are now.
void Referee::tell_commands(const std::string& files, bool is_faster, Answered& answered) const {
  if (answered.moved.empty()) return;
  const std::string head = versions_.head(), committed = versions_.tree_of(head), &idea = answered.idea.commit;
  // git stash takes a new file only if it's in the index, and git merge doesn't overwrite one that isn't.
  if (versions_.tree_of(files) != committed)
    answered.merge = fmt::format("git reset -q {} :/ && git stash && ", short_commit(files));
  answered.merge += "git merge --no-edit " + short_commit(answered.moved);
  if (!is_faster || versions_.tree_of(idea) == committed) return;
  const char* const parent = versions_.is_in(answered.idea.best, head) ? "" : "-m 2 ";  // as keep() made it
  answered.pick = fmt::format("git cherry-pick -n {}{}", parent, short_commit(idea));
}

Compared Referee::since(const std::string& start, const std::string& best, const Measuring& measuring) {
  const PairRule rule = rule_of_total();
  return compare_(request_of(start, best, measuring), &rule);
}

void Referee::measure_total(const Asked& asked, Answered& answered) {
  Idea& idea = answered.idea;
  if (idea.best == idea.start) {
    idea.total = idea.change, idea.total_lo = idea.lo, idea.total_hi = idea.hi;
  } else {
    Measuring measuring = asked.measuring;
    measuring.filter = Filter({"is:" + idea.benchmark});
    listener_.say("total  measuring what was gained since the start");
    try {
      const std::vector<Verdict> verdicts = since(idea.start, idea.commit, measuring).verdicts;
      if (verdicts.empty()) return;
      take_total(verdicts[0], idea);
    } catch (const Error& error) {
      if (error.is_interrupt()) {
        throw Error(error.exit, fmt::format("the idea is kept as {}, but the total wasn't measured: {}",
                                            short_commit(idea.commit), error.what()));
      }
      answered.remarks.push_back(fmt::format("the total wasn't measured: {}", error.what()));
    }
  }
  journal_.write(idea);
}

Total Referee::total(const Asked& given) {
  std::vector<std::string> remarks;
  const Loop loop = loop_here(false, remarks);
  if (loop.based_on == loop.start) {
    remarks.emplace_back("nothing was kept yet, so there is no total; try an idea: swarmperf try");
    throw Error(Exit::usage, fmt::format("{}", fmt::join(remarks, "; ")));
  }
  const Measuring measuring = with_rules_of(loop.based_on, given).measuring;
  Total total{loop.start, loop.based_on, since(loop.start, loop.based_on, measuring).verdicts, remarks};
  for (Idea idea : loop.ideas) {
    if (idea.commit != loop.based_on) continue;
    for (const Verdict& v : total.verdicts) {
      if (v.series.benchmark != idea.benchmark || !v.change) continue;
      take_total(v, idea);
      journal_.write(idea);
    }
  }
  return total;
}

}  // namespace referee
