#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <random>

#include "harness/runs/branch_history.h"
#include "harness/store/liveness.h"
#include "harness/trend/scan.h"

namespace harness {
namespace {

// A repository in which each commit may add a slowdown, or revert one. Each change is followed by quiet commits, so
// that it shows among absolute times.
class RandomRepository {
 public:
  explicit RandomRepository(unsigned seed) : random_(seed) {
    tips_ = {add_commits(-1, {})};
    for (int change = 0; change < 9; ++change) {
      int& tip = tips_[random_() % tips_.size()];
      std::map<int, double> slowdowns = commits_[std::size_t(tip)].slowdowns;
      const auto action = random_() % 6;
      if (action == 0 && tips_.size() < 3) {
        tips_.push_back(int(tip));
      } else if (action == 1 && tip >= quiet_commits) {  // a forced push
        for (int i = 0; i < quiet_commits; ++i) tip = commits_[std::size_t(tip)].parent;
      } else if (action == 2 && !slowdowns.empty()) {
        slowdowns.erase(std::next(slowdowns.begin(), std::ptrdiff_t(random_() % slowdowns.size())));
        tip = add_commits(tip, slowdowns);
      } else {  // To first parents, a merge looks like any other commit.
        slowdowns[int(commits_.size())] = size_ *= 1.4;
        tip = add_commits(tip, slowdowns);
      }
    }
  }

  const std::vector<int>& tips() const { return tips_; }
  static std::string hash_of(int commit) { return fmt::format("{:040x}", commit + 1); }

  BranchLine line_of(int tip) const {
    std::vector<BranchLine::Commit> line;
    for (int at = tip; at >= 0; at = commits_[std::size_t(at)].parent) line.insert(line.begin(), {hash_of(at), time_s});
    return BranchLine(line);
  }

  std::set<std::string> culprits_of(int tip) const {
    std::set<std::string> culprits;
    for (const auto& [commit, size] : commits_[std::size_t(tip)].slowdowns) culprits.insert(hash_of(commit));
    return culprits;
  }

  void measure_in_any_order(Store& store) {
    std::vector<int> order;
    for (int commit = 0; commit < std::ssize(commits_); ++commit) order.push_back(commit);
    std::ranges::shuffle(order, random_);
    for (const int commit : order) {
      double level = 0;
      for (const auto& [culprit, size] : commits_[std::size_t(commit)].slowdowns) level += size;
      Session s;
      s.uuid = hash_of(commit);
      s.kind = "run";
      s.machine = {"f", "class", "{}"};
      s.head = Build{s.uuid, s.uuid, s.uuid, time_s, false, "{}"};
      s.started_ns = ++runs_;
      s.process = getpid();
      s.process_started = process_start(getpid());
      const std::int64_t id = store.begin(s);
      Launch launch;
      launch.lane = "native";
      launch.benchmarks = {"sort"};
      launch.samples = {{Series{.benchmark = "sort"}, 1, {std::exp(level + 1e-5 * double(random_() % 100))}}};
      store.add(id, std::span(&launch, 1));
      store.end(id, SessionState::done);
    }
  }

 private:
  struct Commit {
    int parent;
    std::map<int, double> slowdowns;  // log ratios, by the commit that brought them
  };
  static constexpr int quiet_commits = 12;
  static constexpr std::int64_t time_s = 1'780'000'000;  // All commits have one time, as after a rebase.

  int add_commits(int parent, const std::map<int, double>& slowdowns) {
    for (int i = 0; i < quiet_commits; ++i) {
      commits_.push_back({parent, slowdowns});
      parent = int(commits_.size()) - 1;
    }
    return parent;
  }

  std::mt19937 random_;
  std::vector<Commit> commits_;
  std::vector<int> tips_;
  double size_ = 0.15;
  std::int64_t runs_ = 0;
};

TEST(BranchHistory, TheOpenRegressionsOfABranchAreThoseOfItsOwnCommits) {
  for (unsigned seed = 1; seed <= 12; ++seed) {
    const auto store = open_sqlite(":memory:", Access::write);
    RandomRepository repository(seed);
    repository.measure_in_any_order(*store);
    for (const int tip : repository.tips()) {
      // Trend has also looked at each earlier state of the branch.
      const std::vector<BranchLine::Commit> all = repository.line_of(tip).commits();
      for (std::ptrdiff_t length = 12; length <= std::ssize(all); length += 12) {
        BranchHistory history(*store, BranchLine({all.begin(), all.begin() + length}));
        trend::ScanResult scan = trend::scan_histories({}, history);
        trend::store(scan, history);
      }
    }
    for (const int tip : repository.tips()) {
      const std::set<std::string> culprits = repository.culprits_of(tip);
      std::multiset<std::string> blamed;
      for (const Regression& r : BranchHistory(*store, repository.line_of(tip)).regressions()) {
        if (r.state == RegressionState::fixed) continue;
        // A range may have several commits. Along a branch, the hashes ascend.
        const auto first = culprits.upper_bound(r.commit_before);
        blamed.insert(first != culprits.end() && *first <= r.commit_after ? *first : r.commit_after);
      }
      EXPECT_EQ(blamed, std::multiset(culprits.begin(), culprits.end())) << "seed " << seed;
    }
  }
}

}  // namespace
}  // namespace harness
