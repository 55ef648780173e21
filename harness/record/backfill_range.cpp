#include "harness/record/backfill_range.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/compare/counting.h"
#include "harness/impact/benchmark_dependencies.h"
#include "harness/impact/code_identities.h"
#include "harness/pairing/evenly.h"
#include "harness/process/machine.h"
#include "harness/record/anchor_measurement.h"
#include "harness/record/backfill_stored.h"
#include "harness/record/detected_configuration.h"
#include "harness/record/shared_code.h"
#include "harness/runs/configuration.h"
#include "harness/support/hash_text.h"
#include "harness/text/plural.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/commit_version.h"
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
  return with_configuration(
      nlohmann::json{{"filter", m.filter.patterns()}, {"lanes", m.lanes}, {"metrics", r.metrics}}.dump(),
      r.configuration);
}

// A commit that was built, and has the requested benchmarks.
struct PreparedCommit {
  std::size_t position = 0;  // in the range
  Checkout checkout = {};
  Version side = {};
  std::vector<std::unique_ptr<Arm>> arms = {};
  std::vector<UnlistedSuite> unlisted = {};  // suites that couldn't be listed
  std::vector<Task> tasks = {};
  std::map<std::pair<const Arm*, std::string>, std::string> code = {};  // keyed by arm and benchmark name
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
    if (const std::string project = find_project("."); !project.empty())
      current_config_ = read_config(project, WithoutSuites::accepted);
  }

  Backfilled run() {
    const auto [before, after] = split_commit_range(request_.range);
    const std::string first = before.empty() ? "" : repository_.resolve(before).commit;
    commits_ = first_parents(repository_.root(), first, repository_.resolve(after).commit);
    result_.newest = commits_.back().id;
    std::vector<bool> is_stored;
    for (const LineCommit& commit : commits_) is_stored.push_back(stored_.has(commit.id));
    result_.known = std::size_t(std::count(is_stored.begin(), is_stored.end(), true));
    const auto chosen = evenly(is_stored, request_.points == 0 ? commits_.size() : request_.points);
    say_(fmt::format("backfill  {}: {}, {} already measured, {} to build and measure",
                     lane_with_configuration(request_.range, request_.configuration),
                     number_of(commits_.size(), "commit"), result_.known, chosen.size()));
    if (!chosen.empty()) measure_runs(chosen);
    prepared_.clear();
    result_.steps = measure_against_anchors(commits_, request_, backfill_key(request_), limit_s_, tools_);
    return result_;
  }

 private:
  void measure_runs(const std::vector<std::size_t>& chosen) {
    warn_if_filter_matches_nothing(request_.measuring, "", tools_);
    build_all(chosen);
    if (!prepared_.empty()) measure();
    const auto is_measured = [](const BackfilledCommit& c) { return c.session != 0; };
    if (result_.known == 0 && std::none_of(result_.commits.begin(), result_.commits.end(), is_measured))
      throw Error(first_error_->exit, fmt::format("nothing was measured: {}", first_error_->what()));
    std::sort(result_.commits.begin(), result_.commits.end(),
              [](const BackfilledCommit& a, const BackfilledCommit& b) { return a.position < b.position; });
  }

  // Builds the newest commits first, because they're the most likely to build and to be of interest.
  void build_all(const std::vector<std::size_t>& chosen) {
    const std::size_t count = chosen.size(), newest = commits_.size() - 1;
    for (std::size_t done = 0; done < count; ++done) {
      const std::size_t position = chosen[count - 1 - done];
      if (done > 0)
        tools_.listener.show(double(done) / double(count), building_s_ / double(done) * double(count - done),
                             "building " + short_commit(commits_[position].id));
      build(position);
    }
    // Targets and reports use the latest measurement, which shouldn't be a commit from the middle of the range. A
    // resumed session keeps its position.
    const bool has_new_session = std::any_of(prepared_.begin(), prepared_.end(), [&](const PreparedCommit& prepared) {
      return !stored_.left_of(prepared.side.build);
    });
    if (has_new_session && chosen.back() != newest) build(newest);
    std::sort(prepared_.begin(), prepared_.end(),
              [](const PreparedCommit& a, const PreparedCommit& b) { return a.position < b.position; });
    std::vector<PreparedCommit> isolated;
    for (PreparedCommit& prepared : prepared_) {
      if (isolate_files(prepared)) isolated.push_back(std::move(prepared));
    }
    prepared_ = std::move(isolated);
  }

  void list(PreparedCommit& prepared) {
    prepared.unlisted.clear();
    prepared.arms = arms_of(tools_.launcher, prepared.side.suites, request_.measuring.lanes, &prepared.unlisted);
    prepared.tasks = tasks_of(prepared.arms, selection_);
  }

  // Call this after all builds, because the shared build folder then holds the last commit.
  bool isolate_files(PreparedCommit& prepared) {
    try {
      const BuiltCommit commit{&prepared.side, &prepared.checkout};
      ensure_isolation({&commit, 1}, repository_, selection_, request_.measuring, tools_.launcher, tools_.listener);
      list(prepared);
      return true;
    } catch (const Error& error) {
      if (!is_commit_specific(error)) throw;
      say_(fmt::format("skipped  {} {}: {}", short_commit(commits_[prepared.position].id),
                       commits_[prepared.position].subject, error.what()));
      record_skipped(prepared.position, error, error.what());
      return false;
    }
  }

  void build(std::size_t position) {
    PreparedCommit prepared{.position = position};
    // The builder logs a line when it begins. Time spent waiting for another build before that doesn't predict how long
    // the next build takes.
    Deadline build_start = tools_.launcher.now();
    const auto say = [&](const std::string& line) {
      say_(line);
      build_start = tools_.launcher.now();
    };
    try {
      Checkout& checkout = prepared.checkout = repository_.resolve(commits_[position].id);
      checkout.label = short_commit(checkout.commit);
      bool was_absent = false;
      const Config config = config_of(repository_, checkout, current_config_, was_absent);
      prepared.side =
          built_version(repository_, checkout, config, is_timed_ ? Layout::shuffled : Layout::as_built, say);
      // The cache identifies a build by its tree, but a reverted tree is a different point in the history.
      prepared.side.build.key += "-" + checkout.commit.substr(0, 12);
      if (!request_.configuration.empty())
        prepared.side.build.key += "-" + hash_text(request_.configuration).substr(0, 8);
      limit_launches(request_.measuring, prepared.side.suites);
      list(prepared);
      prepared_.push_back(std::move(prepared));
    } catch (const Error& error) {
      // A problem with one commit only skips that commit. Any other error ends the backfill.
      if (!is_commit_specific(error)) throw;
      const bool lacks_benchmark = !prepared.arms.empty() && !any_matches(prepared.arms, selection_.filter);
      const std::string why = lacks_benchmark ? "the commit has no such benchmark" : commit_failure_reason(error);
      say_(fmt::format("skipped  {} {}: {}", short_commit(commits_[position].id), commits_[position].subject, why));
      record_skipped(position, error, why);
    }
    building_s_ += seconds_since(tools_.launcher, build_start);
  }

  void record_skipped(std::size_t position, const Error& error, const std::string& why) {
    if (!first_error_) first_error_ = error;
    result_.commits.push_back({position, commits_[position], 0, why, {}});
  }

  void measure() {
    const auto claim = tools_.launcher.claim_machine(say_);
    // Open the sessions in commit order, because the history orders commits with the same timestamp by when their
    // sessions started.
    for (PreparedCommit& prepared : prepared_) {
      prepared.session = stored_.open(prepared.side.build, seed_);
      record_code_identities(prepared);
    }
    const Deadline start = tools_.launcher.now();
    std::vector<BenchmarkFailure> failures;
    if (is_timed_) {
      std::vector<TimedTask> tasks;
      for (const PreparedCommit& prepared : prepared_) {
        for (TimedTask& task : stored_.tasks_of(*prepared.session, prepared.tasks)) {
          task.code = prepared.code.at({task.task.base_arm, task.task.base.suite_name});
          tasks.push_back(std::move(task));
        }
      }
      if (!request_.all) share_identical_code(tasks);
      failures =
          time_alone({tools_, effort_, random_, seed_, is_counted_ ? 0.5 * limit_s_ : limit_s_, request_.launches},
                     std::move(tasks))
              .failures;
    }
    // Counting comes afterwards, commit by commit, because counts don't drift with the machine's state.
    for (std::size_t i = 0; i < prepared_.size(); ++i) {
      const double left_s = (limit_s_ - seconds_since(tools_.launcher, start)) / double(prepared_.size() - i);
      std::string why = is_counted_ ? count(prepared_[i], limit_s_ > 0 ? std::max(1.0, left_s) : 0) : "";
      const auto failed = std::find_if(failures.begin(), failures.end(), [&](const BenchmarkFailure& f) {
        return f.session == prepared_[i].session->id();
      });
      if (failed != failures.end()) why = failed->benchmark + ": " + failed->why;
      const std::vector<Finding> left_out = findings_of(prepared_[i].unlisted, "");
      for (const Finding& f : left_out) tools_.store.add(prepared_[i].session->id(), f);
      if (why.empty() && !left_out.empty()) why = left_out[0].text;
      finish(prepared_[i], why);
    }
  }

  void record_code_identities(PreparedCommit& prepared) {
    BuildCode code(prepared.side);
    for (const Task& task : prepared.tasks)
      prepared.code[{task.base_arm, task.base.suite_name}] = code.identity(*task.base_arm, task.base);
    keep_code(tools_.store, prepared.side.build, code, prepared.tasks, Side::solo);
  }

  // The newest commit keeps all of its launches, because targets and reports use the latest measurement.
  void share_identical_code(std::vector<TimedTask>& tasks) {
    const std::size_t distinct = share_launches(tasks, prepared_.back().session->id());
    if (distinct == tasks.size()) return;
    say_(
        fmt::format("code   {} commits have {} different versions of the benchmarks' code; those with the same version "
                    "share processes",
                    prepared_.size(), distinct));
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
      if (!first_error_) first_error_ = error;
      return error.what();
    }
  }

  // A session without any value stays partial, so that the next call tries again.
  void finish(const PreparedCommit& prepared, const std::string& why) {
    std::vector<SeriesSummary> summaries = summarise(tools_.store.launches(prepared.session->id()));
    if (summaries.empty() && !why.empty()) return record_skipped(prepared.position, Error(Exit::benchmark, why), why);
    prepared.session->done();
    const std::string note = summaries.empty() ? "not measured itself: it runs the same code as other commits" : why;
    result_.commits.push_back(
        {prepared.position, commits_[prepared.position], prepared.session->id(), note, std::move(summaries)});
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
  double limit_s_;         // for the runs, and as much for the ratios; 0: no limit
  double building_s_ = 0;  // total so far, excluding waits for other builds
  Selection selection_;
  std::optional<Config> current_config_;  // for commits without a bench.toml
  std::vector<LineCommit> commits_;
  std::vector<PreparedCommit> prepared_;
  std::optional<Error> first_error_;
  Backfilled result_;
};

}  // namespace

Backfilled backfill(const BackfillRequest& asked, Tools& tools) {
  BackfillRequest request = asked;
  if (request.configuration.empty()) request.configuration = named_configuration();
  if (const std::string project = find_project("."); request.configuration.empty())
    request.configuration =
        detected_configuration(project.empty() ? std::nullopt : read_config(project, WithoutSuites::accepted));
  try {
    return Backfill(request, tools).run();
  } catch (const NeedsSeparateFolders& why) {
    tools.listener.say(std::string("note: ") + why.what());
    return Backfill(request, tools).run();
  }
}

}  // namespace harness
