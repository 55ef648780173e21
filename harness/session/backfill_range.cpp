#include "harness/session/backfill_range.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/launches/evenly.h"
#include "harness/output/number_of.h"
#include "harness/session/backfill_stored.h"
#include "harness/session/counting.h"
#include "harness/session/shared_code.h"
#include "harness/sides/arms.h"
#include "harness/sides/doubt.h"
#include "harness/sides/own_files.h"
#include "harness/sides/ref_side.h"
#include "harness/sides/unlisted.h"
#include "harness/suite/machine.h"
#include "harness/unchanged/build_code.h"
#include "harness/unchanged/kept_code.h"

namespace harness {
namespace {

// Both ends of v1.2..HEAD; without the second it is HEAD, as git has it. A single commit has no first one.
std::pair<std::string, std::string> ends_of(const std::string& range) {
  const std::size_t dots = range.find("..");
  if (dots == std::string::npos) return {"", range};
  if (dots == 0 || range.find("...") != std::string::npos)
    throw Error(Exit::usage, fmt::format("'{}' is not a range of commits; write it as v1.2..HEAD", range));
  const std::string after = range.substr(dots + 2);
  return {range.substr(0, dots), after.empty() ? "HEAD" : after};
}

std::string asked_for(const BackfillRequest& r) {
  const Measuring& m = r.measuring;
  return nlohmann::json{{"filter", m.filter.patterns()}, {"lanes", m.lanes}, {"metrics", r.metrics}}.dump();
}

// A commit that is built and has what is to be measured.
struct Ready {
  std::size_t position = 0;  // in the range
  Checkout checkout = {};
  Version side = {};
  std::vector<std::unique_ptr<Arm>> arms = {};
  std::vector<Unlisted> unlisted = {};  // its other suites
  std::vector<Task> tasks = {};
  std::map<std::pair<const Arm*, std::string>, std::string> code = {};  // by arm and name in its suite
  std::unique_ptr<OpenSession> session = nullptr;
};

class Backfill {
 public:
  Backfill(const BackfillRequest& request, Tools& tools)
      : request_(request),
        tools_(tools),
        is_timed_(measures_time(request.metrics) || measures_memory(request.metrics)),
        is_counted_(counts_something(tools.launcher, request.metrics)),
        repository_(repository_here(tools.store.path())),
        stored_(tools.store, asked_for(request)),
        seed_(request.measuring.seed.value_or(drawn_seed())),
        random_(seed_),
        limit_s_(request.measuring.time_limit_s.value_or(0)) {
    selection_.filter = request.measuring.filter;
    if (const std::string project = find_project("."); !project.empty())
      here_ = read_config(project, WithoutSuites::accepted);
  }

  Backfilled run() {
    const auto [before, after] = ends_of(request_.range);
    const std::string first = before.empty() ? "" : repository_.resolve(before).commit;
    line_ = first_parents(repository_.root(), first, repository_.resolve(after).commit);
    std::vector<bool> known;
    for (const LineCommit& commit : line_) known.push_back(stored_.has(commit.id));
    out_.known = std::size_t(std::count(known.begin(), known.end(), true));
    const auto chosen = evenly(known, request_.points == 0 ? line_.size() : request_.points);
    say_(fmt::format("backfill  {}: {}, {} already measured, {} to build and measure", request_.range,
                     number_of(line_.size(), "commit"), out_.known, chosen.size()));
    if (chosen.empty()) return out_;
    doubt_by_build_here(request_.measuring, "", tools_);
    build_all(chosen);
    if (!ready_.empty()) measure();
    const auto is_measured = [](const BackfilledCommit& c) { return c.session != 0; };
    if (out_.known == 0 && std::none_of(out_.commits.begin(), out_.commits.end(), is_measured))
      throw Error(obstacle_->exit, fmt::format("nothing was measured: {}", obstacle_->what()));
    std::sort(out_.commits.begin(), out_.commits.end(),
              [](const BackfilledCommit& a, const BackfilledCommit& b) { return a.position < b.position; });
    return out_;
  }

 private:
  // From the newest back: the commits that are most likely to build, and to be looked at, come first.
  void build_all(const std::vector<std::size_t>& chosen) {
    const std::size_t count = chosen.size(), newest = line_.size() - 1;
    for (std::size_t done = 0; done < count; ++done) {
      const std::size_t position = chosen[count - 1 - done];
      if (done > 0)
        tools_.listener.show(double(done) / double(count), building_s_ / double(done) * double(count - done),
                             "building " + short_commit(line_[position].id));
      build(position);
    }
    // Budgets and reports speak of what was measured last, which should not be a commit from the middle. A session that
    // goes on keeps its place.
    const bool is_one_new = std::any_of(ready_.begin(), ready_.end(),
                                        [&](const Ready& ready) { return !stored_.left_of(ready.side.build); });
    if (is_one_new && chosen.back() != newest) build(newest);
    std::sort(ready_.begin(), ready_.end(), [](const Ready& a, const Ready& b) { return a.position < b.position; });
    std::vector<Ready> own;
    for (Ready& ready : ready_) {
      if (keeps_to_itself(ready)) own.push_back(std::move(ready));
    }
    ready_ = std::move(own);
  }

  void list(Ready& ready) {
    ready.unlisted.clear();
    ready.arms = arms_of(tools_.launcher, ready.side.suites, request_.measuring.lanes, &ready.unlisted);
    ready.tasks = tasks_of(ready.arms, selection_);
  }

  // Once all are built, since the folder where that is done holds the last one.
  bool keeps_to_itself(Ready& ready) {
    try {
      const BuiltCommit commit{&ready.side, &ready.checkout};
      keep_to_own_files({&commit, 1}, repository_, selection_, request_.measuring, tools_.launcher, tools_.listener);
      list(ready);
      return true;
    } catch (const Error& error) {
      if (!is_of_the_commit(error)) throw;
      say_(fmt::format("skipped  {} {}: {}", short_commit(line_[ready.position].id), line_[ready.position].subject,
                       error.what()));
      leave_out(ready.position, error, error.what());
      return false;
    }
  }

  void build(std::size_t position) {
    Ready ready{.position = position};
    // The builder speaks when it begins: what it waited before, for another build of this project, says nothing of the
    // next one.
    Deadline begun = tools_.launcher.now();
    const auto say = [&](const std::string& line) {
      say_(line);
      begun = tools_.launcher.now();
    };
    try {
      Checkout& checkout = ready.checkout = repository_.resolve(line_[position].id);
      checkout.label = short_commit(checkout.commit);
      bool was_absent = false;
      const Config config = config_of(repository_, checkout, here_, was_absent);
      ready.side = built_version(repository_, checkout, config, is_timed_ ? Layout::shuffled : Layout::as_built, say);
      // The cache knows a build by its tree; a tree that came back is another point of the history.
      ready.side.build.key += "-" + checkout.commit.substr(0, 12);
      limit_launches(request_.measuring, ready.side.suites);
      list(ready);
      ready_.push_back(std::move(ready));
    } catch (const Error& error) {
      // What is wrong with one commit is walked past; anything else ends it all.
      if (!is_of_the_commit(error)) throw;
      const bool lacks_it = !ready.arms.empty() && !any_matches(ready.arms, selection_.filter);
      const std::string why = lacks_it ? "the commit has no such benchmark" : why_not(error);
      say_(fmt::format("skipped  {} {}: {}", short_commit(line_[position].id), line_[position].subject, why));
      leave_out(position, error, why);
    }
    building_s_ += seconds_since(tools_.launcher, begun);
  }

  void leave_out(std::size_t position, const Error& error, const std::string& why) {
    if (!obstacle_) obstacle_ = error;
    out_.commits.push_back({position, line_[position], 0, why, {}});
  }

  void measure() {
    const auto claim = tools_.launcher.claim_machine(say_);
    // In the order of the line: commits of one second stand in the history as their sessions began.
    for (Ready& ready : ready_) {
      ready.session = stored_.open(ready.side.build, seed_);
      know_code(ready);
    }
    const Deadline start = tools_.launcher.now();
    std::vector<Failed> failures;
    if (is_timed_) {
      std::vector<TimedTask> tasks;
      for (const Ready& ready : ready_) {
        for (TimedTask& task : stored_.tasks_of(*ready.session, ready.tasks)) {
          task.code = ready.code.at({task.task.base_arm, task.task.base.suite_name});
          tasks.push_back(std::move(task));
        }
      }
      if (!request_.all) share(tasks);
      failures =
          time_alone({tools_, effort_, random_, seed_, is_counted_ ? 0.5 * limit_s_ : limit_s_, request_.launches},
                     std::move(tasks))
              .failures;
    }
    // Counted after that, one after the other: counts do not mind the hour.
    for (std::size_t i = 0; i < ready_.size(); ++i) {
      const double left_s = (limit_s_ - seconds_since(tools_.launcher, start)) / double(ready_.size() - i);
      std::string why = is_counted_ ? count(ready_[i], limit_s_ > 0 ? std::max(1.0, left_s) : 0) : "";
      const auto failed = std::find_if(failures.begin(), failures.end(),
                                       [&](const Failed& f) { return f.session == ready_[i].session->id(); });
      if (failed != failures.end()) why = failed->benchmark + ": " + failed->why;
      const std::vector<Finding> left_out = findings_of(ready_[i].unlisted, "");
      for (const Finding& f : left_out) tools_.store.add(ready_[i].session->id(), f);
      if (why.empty() && !left_out.empty()) why = left_out[0].text;
      finish(ready_[i], why);
    }
  }

  void know_code(Ready& ready) {
    BuildCode code(ready.side);
    for (const Task& task : ready.tasks)
      ready.code[{task.base_arm, task.base.suite_name}] = code.identity(*task.base_arm, task.base);
    keep_code(tools_.store, ready.side.build, code, ready.tasks, Side::solo);
  }

  // What was measured last is what budgets and reports speak of: it has all of its launches.
  void share(std::vector<TimedTask>& tasks) {
    const std::size_t distinct = share_launches(tasks, ready_.back().session->id());
    if (distinct == tasks.size()) return;
    say_(
        fmt::format("code   {} commits have {} different versions of the benchmarks' code; those with the same version "
                    "share processes",
                    ready_.size(), distinct));
  }

  // Returns what could not be counted, or "".
  std::string count(const Ready& ready, double limit_s) {
    const std::int64_t session = ready.session->id();
    try {
      const CountedAlone counted = count_alone({tools_, session, effort_, random_, limit_s}, ready.side.suites,
                                               request_.measuring.lanes, selection_);
      for (const Finding& f : counted.findings) tools_.store.add(session, f);
      if (!is_timed_) {
        for (const auto& [task, launch] : counted.failed) tools_.store.add(session, std::span(&launch, 1));
      }
      return counted.findings.empty() ? "" : counted.findings[0].subject + ": " + counted.findings[0].text;
    } catch (const Error& error) {
      if (error.exit != Exit::usage) throw;
      if (!obstacle_) obstacle_ = error;
      return error.what();
    }
  }

  // A session without any value stays partial: the next call tries again.
  void finish(const Ready& ready, const std::string& why) {
    std::vector<SeriesSummary> summaries = summarise(tools_.store.launches(ready.session->id()));
    if (summaries.empty() && !why.empty()) return leave_out(ready.position, Error(Exit::benchmark, why), why);
    ready.session->done();
    const std::string told = summaries.empty() ? "not measured itself: it runs the same code as other commits" : why;
    out_.commits.push_back({ready.position, line_[ready.position], ready.session->id(), told, std::move(summaries)});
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
  double limit_s_;         // 0: as long as it takes
  double building_s_ = 0;  // so far, without waiting for others
  Selection selection_;
  std::optional<Config> here_;  // for commits without a bench.toml
  std::vector<LineCommit> line_;
  std::vector<Ready> ready_;
  std::optional<Error> obstacle_;  // the first that was met
  Backfilled out_;
};

}  // namespace

Backfilled backfill(const BackfillRequest& request, Tools& tools) {
  try {
    return Backfill(request, tools).run();
  } catch (const NeedsSeparateFolders& why) {
    tools.listener.say(std::string("note: ") + why.what());
    return Backfill(request, tools).run();
  }
}

}  // namespace harness
