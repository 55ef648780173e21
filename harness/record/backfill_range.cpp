#include "harness/record/backfill_range.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "harness/compare/metrics/counting.h"
#include "harness/git/git.h"
#include "harness/impact/benchmark_dependencies.h"
#include "harness/impact/code_identities.h"
#include "harness/pairing/evenly.h"
#include "harness/process/machine/machine.h"
#include "harness/record/anchor_measurement.h"
#include "harness/record/backfill_stored.h"
#include "harness/record/borrowed_benchmarks.h"
#include "harness/record/detected_configuration.h"
#include "harness/record/earlier_code.h"
#include "harness/record/heap_figures.h"
#include "harness/record/least_changes.h"
#include "harness/record/timing.h"
#include "harness/runs/branch_history.h"
#include "harness/runs/configuration.h"
#include "harness/runs/configuration_name.h"
#include "harness/runs/used_variables.h"
#include "harness/support/hash_text.h"
#include "harness/support/secrets.h"
#include "harness/text/plural.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/commit_version.h"
#include "harness/versions/needed_suites.h"
#include "harness/versions/preflight.h"
#include "harness/versions/unlisted_suites.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

// Splits a range such as v1.2..HEAD. As in git, the end defaults to HEAD. For a single commit, the start is "".
std::pair<std::string, std::string> split_commit_range(const std::string& range) {
  const std::size_t dots = range.find("..");
  if (dots == std::string::npos) return {"", range};
  if (dots == 0 || range.find("...") != std::string::npos)
    throw Error(Exit::usage, fmt::format("'{}' is not a range of commits; write it as v1.2..HEAD", range));
  const std::string after = range.substr(dots + 2);
  return {range.substr(0, dots), after.empty() ? "HEAD" : after};
}

std::string backfill_key(const BackfillRequest& r) {
  const MeasurementOptions& m = r.measuring;
  nlohmann::json key = {{"filter", m.filter.patterns()}, {"lanes", m.lanes}, {"metrics", r.metrics}};
  if (!r.head_files.empty()) key["head_files"] = r.head_files;
  return with_configuration(key.dump(), r.configuration);
}

// A commit that was built, and has the requested benchmarks.
struct PreparedCommit {
  std::size_t position = 0;  // among the commits
  Checkout checkout = {};
  Version side = {};
  std::vector<std::unique_ptr<Arm>> arms = {};
  std::vector<UnlistedSuite> unlisted = {};  // suites that couldn't be listed
  std::vector<Task> tasks = {};
  std::unique_ptr<BuildCode> code = nullptr;
  std::unique_ptr<OpenSession> session = nullptr;
};

class Backfill {
 public:
  Backfill(const BackfillRequest& request, Tools& tools)
      : request_(request),
        tools_(tools),
        is_timed_(needs_launches(request.metrics)),
        is_counted_(counts_something(tools.launcher, request.metrics)),
        repository_(repository_here(tools.store.path())),
        stored_(tools.store, backfill_key(request)),
        seed_(request.measuring.seed.value_or(drawn_seed())),
        random_(seed_),
        limit_s_(request.measuring.time_limit_s.value_or(0) / (measures_time(request.metrics) ? 2 : 1)) {
    selection_.filter = request.measuring.filter;
    selection_.own_only = request.own_only;
    if (const std::string project = find_project("."); !project.empty())
      current_config_ = read_config(project, WithoutSuites::accepted);
  }

  Backfilled run() {
    const auto [before, after] = split_commit_range(request_.range);
    const std::string first = before.empty() ? "" : repository_.resolve(before).commit;
    commits_ = first_parents(repository_.root(), first, repository_.resolve(after).commit);
    result_.newest = commits_.back().id;
    if (!request_.paths.empty()) keep_commits_with_paths();
    // This refuses a mistyped path before anything is built.
    if (!request_.head_files.empty())
      repository_.with_files_of(repository_.resolve(result_.newest), repository_.resolve(""), request_.head_files);
    std::vector<bool> is_stored;
    for (const LineCommit& commit : commits_) is_stored.push_back(stored_.has(commit.id));
    result_.known = std::size_t(std::count(is_stored.begin(), is_stored.end(), true));
    auto chosen = evenly(is_stored, request_.points == 0 ? commits_.size() : request_.points);
    const std::size_t commits_in_range = commits_.size(), chosen_in_range = chosen.size();
    if (!first.empty()) add_start(first, chosen);
    say_(fmt::format("backfill  {}: {}, {} already measured, {} to build and measure{}",
                     lane_with_configuration(request_.range, request_.configuration),
                     number_of(commits_in_range, "commit"), result_.known, chosen_in_range,
                     chosen.size() > chosen_in_range ? ", plus the one before them" : ""));
    if (!chosen.empty()) measure_commits(chosen);
    measure_ratios(commits_.size() - 1);
    return result_;
  }

 private:
  // The range's first commit needs a point to be compared with. That point isn't one of the results.
  void add_start(std::string start, std::vector<std::size_t>& chosen) {
    if (!BranchLine::of("", result_.newest).position_of(start)) {  // The range begins on another branch.
      start = git("rev-parse -q --verify " + commits_[0].id + "~", "").output;
      if (start.empty()) return;
    }
    if (const std::string earlier = request_.paths.empty() ? "" : commits_with_paths(start); !earlier.empty())
      start = earlier.substr(0, earlier.find('\n'));
    if (stored_.has(start)) return;
    commits_.insert(commits_.begin(), first_parents(repository_.root(), "", start).back());
    first_result_ = 1;
    for (std::size_t& position : chosen) ++position;
    chosen.insert(chosen.begin(), 0);
  }

  std::string commits_with_paths(const std::string& newest) const {
    std::string arguments = "rev-list --first-parent " + newest + " --";
    for (const std::string& path : request_.paths) arguments += " " + harness::quoted(path);
    const ShellResult listed = git(arguments, "", {}, 600, Command::Keep::whole);
    if (listed.exit != 0) throw Error(Exit::usage, "cannot select commits by their paths: " + git_reason(listed));
    return listed.output;
  }

  void keep_commits_with_paths() {
    const std::string listed = commits_with_paths(commits_.back().id);
    std::erase_if(commits_, [&](const LineCommit& commit) { return listed.find(commit.id) == std::string::npos; });
    if (commits_.empty())
      throw Error(Exit::usage, "no commit of " + request_.range + " changes these paths; name a longer range");
  }

  void measure_commits(std::vector<std::size_t> chosen) {
    warn_if_filter_matches_nothing(request_.measuring, "", tools_);
    if (current_config_) unneeded_ = needless_suites(*current_config_, request_.measuring, tools_);
    const auto has_measured = [&] { return std::ranges::any_of(result_.commits, &BackfilledCommit::session); };
    for (std::size_t i = 0; i < chosen.size(); ++i) {
      const LineCommit& commit = commits_[chosen[i]];
      say_(fmt::format("commit {} of {}  {} \"{}\"", i + 1, chosen.size(), short_commit(commit.id), commit.subject));
      if (std::optional<PreparedCommit> prepared = build(chosen[i])) {
        measure(*prepared, limit_s_ > 0 ? std::max(0.01, limit_s_ - runs_s_) / double(chosen.size() - i) : 0);
        prepared.reset();
        measure_ratios(chosen[i]);
      }
    }
    if (chosen.back() + 1 < commits_.size() && has_new_runs_) repeat_newest_run();
    if (result_.known == 0 && !has_measured())
      throw Error(last_error_->exit, fmt::format("nothing was measured: {}", last_error_->what()));
  }

  // Targets and reports use the latest run, which shouldn't be that of a commit from the middle of the range.
  void repeat_newest_run() {
    for (const Session& run : runs_here()) {
      if (run.head->commit != commits_.back().id) continue;
      const std::unique_ptr<OpenSession> copy = stored_.open(*run.head, seed_);
      tools_.store.add(copy->id(), tools_.store.launches(run.id));
      return copy->done();
    }
  }

  // Returns the finished runs of this kind of machine, the latest first.
  std::vector<Session> runs_here() const {
    std::vector<Session> runs = runs_of_request(tools_.store, backfill_key(request_));
    const std::string machine_class = this_machine().machine_class;
    std::erase_if(runs, [&](const Session& run) {
      return run.state != SessionState::done || run.machine.machine_class != machine_class;
    });
    std::ranges::reverse(runs);
    return runs;
  }

  // Returns the few runs that most likely have the same code as this commit.
  std::vector<Session> nearest_runs(std::size_t position) const {
    constexpr std::size_t max_runs = 4;
    std::vector<Session> runs = request_.all ? std::vector<Session>() : runs_here();
    std::ranges::stable_sort(runs, {}, [&](const Session& run) {
      const auto found = std::ranges::find(commits_, run.head->commit, &LineCommit::id);
      return std::abs((found == commits_.end() ? -1 : found - commits_.begin()) - std::ptrdiff_t(position));
    });
    runs.resize(std::min(runs.size(), max_runs));
    return runs;
  }

  // Covers the commits up to this position that it hasn't covered yet.
  void measure_ratios(std::size_t position) {
    if (position < with_ratios_ || (limit_s_ > 0 && ratios_s_ >= limit_s_)) return;
    const Deadline start = tools_.launcher.now();
    const std::vector<LineCommit> commits(commits_.begin() + std::ptrdiff_t(with_ratios_),
                                          commits_.begin() + std::ptrdiff_t(position + 1));
    for (ComparisonResult& step : measure_against_anchors(commits, request_, backfill_key(request_),
                                                          limit_s_ > 0 ? limit_s_ - ratios_s_ : 0, tools_))
      result_.steps.push_back(std::move(step));
    with_ratios_ = position + 1;
    ratios_s_ += seconds_since(tools_.launcher, start);
  }

  void list(PreparedCommit& prepared) {
    prepared.unlisted.clear();
    prepared.arms = arms_of(tools_.launcher, prepared.side.suites, request_.measuring.lanes, &prepared.unlisted);
    prepared.tasks = tasks_of(prepared.arms, selection_);
  }

  // Throws Error if the commit doesn't build, or has none of the requested benchmarks.
  void prepare(PreparedCommit& prepared, const std::vector<std::string>& borrowed_files) {
    prepared = {.position = prepared.position, .checkout = repository_.resolve(commits_[prepared.position].id)};
    Checkout& checkout = prepared.checkout;
    checkout.label = short_commit(checkout.commit);
    const std::string own_tree = checkout.tree;
    if (!borrowed_files.empty())
      checkout = repository_.with_files_of(checkout, repository_.resolve(""), borrowed_files);
    checkout.dirty = checkout.tree != own_tree;
    bool was_absent = false;
    const Config config = without(config_of(repository_, checkout, current_config_, was_absent), unneeded_);
    prepared.side = built_version(repository_, checkout, config, is_timed_ ? Layout::shuffled : Layout::as_built, say_);
    // The run stands for the commit, because only the benchmarks come from elsewhere.
    if (std::exchange(prepared.side.build.dirty, false))
      prepared.side.build.details = with_borrowed_files(prepared.side.build.details, borrowed_files);
    // The cache identifies a build by its tree, but a reverted tree is a different point in the history.
    prepared.side.build.key += "-" + checkout.commit.substr(0, 12);
    if (!request_.configuration.empty())
      prepared.side.build.key += "-" + hash_text(request_.configuration).substr(0, 8);
    limit_launches(request_.measuring, prepared.side.suites);
    list(prepared);
    prepared.code = std::make_unique<BuildCode>(prepared.side);
    reuse_surveys(prepared.side, *prepared.code, prepared.tasks, nearest_runs(prepared.position), tools_.store,
                  repository_);
    const std::vector<SuiteSpec> listed = prepared.side.suites;
    const BuiltCommit commit{&prepared.side, &checkout};
    ensure_isolation({&commit, 1}, repository_, selection_, request_.measuring, tools_.launcher, tools_.listener);
    if (!std::ranges::equal(listed, prepared.side.suites, {}, &SuiteSpec::command, &SuiteSpec::command)) list(prepared);
    store_least_changes(prepared.tasks, prepared.side.build);
  }

  // Returns the error if it only concerns this commit. Any other error ends the backfill.
  std::optional<Error> try_to_prepare(PreparedCommit& prepared, const std::vector<std::string>& borrowed_files) try {
    prepare(prepared, borrowed_files);
    return std::nullopt;
  } catch (const Error& error) {
    if (!is_commit_specific(error)) throw;
    return error;
  }

  std::optional<PreparedCommit> build(std::size_t position) {
    PreparedCommit prepared{.position = position};
    const std::optional<Error> error = try_to_prepare(prepared, request_.head_files);
    if (!error) return prepared;
    const std::string commit = short_commit(commits_[position].id);
    const bool lacks_benchmark = !prepared.arms.empty() && !any_matches(prepared.arms, selection_.filter);
    std::string why = lacks_benchmark ? "the commit has no such benchmark" : commit_failure_reason(*error);
    if (request_.head_files.empty() && current_config_) {
      if (!lender_) lender_.emplace(repository_, *current_config_);
      const std::vector<std::vector<std::string>> attempts =
          lender_->files_to_try(repository_.resolve(commits_[position].id), !lacks_benchmark);
      for (const std::vector<std::string>& files : attempts) {
        say_(fmt::format("note: {} lacks the benchmarks, so it takes today's {}{}", commit, files[0],
                         files.size() == 1 ? "" : " and " + number_of(files.size() - 1, "more file")));
        const std::optional<Error> failure = try_to_prepare(prepared, files);
        if (!failure) return prepared;
        why = "it lacks the benchmarks, and with today's files, " + commit_failure_reason(*failure);
      }
      result_.lacks_benchmark_files = result_.lacks_benchmark_files || !attempts.empty();
    }
    say_(fmt::format("skipped  {} \"{}\": {}", commit, commits_[position].subject, why));
    record_skipped(position, *error, why);
    return std::nullopt;
  }

  void record_skipped(std::size_t position, const Error& error, const std::string& why) {
    last_error_ = error;
    if (position >= first_result_)
      result_.commits.push_back({position - first_result_, commits_[position], 0, why, {}});
  }

  void measure(PreparedCommit& prepared, double limit_s) {
    const auto claim = tools_.launcher.claim_machine(say_);
    prepared.session = stored_.open(prepared.side.build, seed_);
    BuildCode& code = *prepared.code;
    keep_code(tools_.store, prepared.side.build, code, prepared.tasks, Side::solo);
    const Deadline start = tools_.launcher.now();
    std::vector<BenchmarkFailure> failures;
    if (const auto tasks = is_timed_ ? timed_tasks(prepared, code) : std::vector<TimedTask>(); !tasks.empty()) {
      failures = time_build({tools_, effort_, random_, prepared.session->id(), is_counted_ ? 0.5 * limit_s : limit_s,
                             request_.launches},
                            {tasks})
                     .failures;
    }
    std::vector<Word<Metric>> followed = request_.metrics;
    if (current_config_) std::ranges::copy(current_config_->policy.metrics, std::back_inserter(followed));
    record_heap_figures(prepared.tasks, followed, prepared.session->id(), tools_, random_);
    const double left_s = limit_s > 0 ? std::max(1.0, limit_s - seconds_since(tools_.launcher, start)) : 0;
    std::string why = is_counted_ ? count(prepared, left_s) : "";
    if (!failures.empty()) why = failures[0].benchmark + ": " + failures[0].why;
    const std::vector<Finding> left_out = findings_of(prepared.unlisted, "");
    for (const Finding& f : left_out) tools_.store.add(prepared.session->id(), f);
    if (why.empty() && !left_out.empty()) why = left_out[0].text;
    finish(prepared, why);
    runs_s_ += seconds_since(tools_.launcher, start);
  }

  // Leaves out the benchmarks whose code another commit has run.
  std::vector<TimedTask> timed_tasks(const PreparedCommit& prepared, BuildCode& code) {
    std::vector<TimedTask> tasks = stored_.tasks_of(*prepared.session, prepared.tasks);
    for (TimedTask& t : tasks) t.code = code.identity(*t.task.base_arm, t.task.base);
    reuse_launches(tasks, prepared.session->id(), nearest_runs(prepared.position), tools_.store);
    return tasks;
  }

  // Returns why something couldn't be counted, or "".
  std::string count(const PreparedCommit& prepared, double limit_s) {
    const std::int64_t session = prepared.session->id();
    try {
      const SoloCountResults counted = count_alone({tools_, session, effort_, random_, limit_s}, prepared.side.suites,
                                                   request_.measuring.lanes, selection_);
      for (const Finding& f : counted.findings) tools_.store.add(session, f);
      if (!is_timed_) {
        for (const auto& [task, launch] : counted.failed) tools_.store.add(session, std::span(&launch, 1));
      }
      return counted.findings.empty() ? "" : counted.findings[0].subject + ": " + counted.findings[0].text;
    } catch (const Error& error) {
      if (error.exit != Exit::usage) throw;
      last_error_ = error;
      return error.what();
    }
  }

  // A session without any value stays partial, so that the next call tries again.
  void finish(const PreparedCommit& prepared, const std::string& why) {
    std::vector<SeriesSummary> summaries = summarise(tools_.store.launches(prepared.session->id()));
    if (summaries.empty() && !why.empty()) return record_skipped(prepared.position, Error(Exit::benchmark, why), why);
    prepared.session->done();
    has_new_runs_ = true;
    if (prepared.position < first_result_) {
      result_.start = commits_[prepared.position].id;
      return;
    }
    result_.commits.push_back({prepared.position - first_result_, commits_[prepared.position], prepared.session->id(),
                               why, std::move(summaries)});
  }

  const BackfillRequest& request_;
  Tools& tools_;
  const std::function<void(const std::string&)> say_ = [this](const std::string& line) { tools_.listener.say(line); };
  const bool is_timed_, is_counted_;
  Repository repository_;
  StoredBackfill stored_;
  const std::uint64_t seed_;
  Random random_;
  const Effort effort_;
  double limit_s_;                    // for the runs, and as much for the ratios; 0: no limit
  double runs_s_ = 0, ratios_s_ = 0;  // spent so far
  std::size_t with_ratios_ = 0;       // the number of commits that measure_ratios() has covered
  Selection selection_;
  std::optional<Config> current_config_;  // for commits without a bench.toml
  std::optional<BenchmarkLender> lender_;
  std::vector<LineCommit> commits_;
  std::set<std::string> unneeded_;  // suites without a requested benchmark
  std::size_t first_result_ = 0;    // 1 if the commits begin with the start of the range
  bool has_new_runs_ = false;
  std::optional<Error> last_error_;
  Backfilled result_;
};

}  // namespace

Backfilled backfill(const BackfillRequest& asked, Tools& tools) {
  BackfillRequest request = asked;
  if (request.configuration.empty()) request.configuration = named_configuration();
  if (const std::string project = find_project("."); request.configuration.empty())
    request.configuration =
        detected_configuration(project.empty() ? std::nullopt : read_config(project, WithoutSuites::accepted));
  request.configuration = without_unused_variables(without_secret_settings(masked_name(request.configuration)), "");
  try {
    return Backfill(request, tools).run();
  } catch (const NeedsSeparateFolders& why) {
    tools.listener.say(std::string("note: ") + why.what());
    return Backfill(request, tools).run();
  }
}

}  // namespace harness
