// Tests that a comparison's result is stored as it is, and that SQL counts the pairs that its rows count.
#include <gmock/gmock.h>

#include <random>

#include "harness/compare/testing.h"
#include "harness/stats/summary.h"
#include "harness/store/connection.h"

namespace harness {
namespace {

class StoredResult : public Sessions {
 protected:
  // Gates benchmarks of each kind, with drawn sizes and noise, and sometimes with too little time.
  ComparisonResult drawn_gate(unsigned seed) {
    std::mt19937 random(seed);
    const auto between = [&](double low, double high) { return std::uniform_real_distribution(low, high)(random); };
    launcher_.takes_s = 0.2;
    launcher_.benchmarks = {{"same", scattered(1e-3, 1)},
                            {"slower", scattered(1e-3, between(1.1, 3))},
                            {"faster", scattered(1e-3, between(0.3, 0.9))},
                            {"noisy", scattered(1e-3, 1, between(0.05, 0.3))},
                            {"rare cost", scattered(1e-3, 1)},
                            {"crashes", scattered(1e-3, 1)},
                            {"removed", scattered(1e-3, 1)},
                            {"new", scattered(1e-3, 1)}};
    launcher_.plain = {{"rare cost", scattered(1e-3, between(1.2, 2))}};
    launcher_.broken = {{"crashes new", "signal 11; core dumped"}};
    launcher_.absent = {"removed new", "new old"};
    VersionPair sides = sides_of("suite", "");
    for (Version* version : {&sides.base, &sides.head}) version->suites[0].long_run_s = SuiteSpec().long_run_s;
    Request request{.kind = SessionKind::gate};
    if (seed % 3 == 0) request.measuring.time_limit_s = between(5, 30);
    return compare(request, sides);
  }

  std::int64_t count_launches(std::int64_t session, const std::string& benchmark, const std::string& aside) const {
    const SQLite::Database database(store_->path());
    SQLite::Statement row(
        database,
        "SELECT count(*) FROM launch JOIN session ON session.id = launch.session "
        "WHERE ?1 IN (session.id, session.parent) AND benchmarks = ?2 AND side = 'head' AND aside = ?3");
    row.bind(1, session);
    row.bind(2, benchmark);
    row.bind(3, aside);
    row.executeStep();
    return row.getColumn(0).getInt64();
  }
};

TEST_F(StoredResult, EqualsTheMeasuredOne) {
  for (unsigned seed = 0; seed < 6; ++seed) {
    SCOPED_TRACE(seed);
    ComparisonResult measured = drawn_gate(seed);
    const std::vector<Session> sessions = store_->sessions();
    const ComparisonResult loaded = store_->load(*std::ranges::find(sessions, measured.session.id, &Session::id));
    EXPECT_TRUE(ComparisonOutcome(loaded) == ComparisonOutcome(measured));
    EXPECT_EQ(loaded.session.conclusion, measured.session.conclusion);
    EXPECT_EQ(loaded.findings, measured.findings);
    ASSERT_EQ(loaded.verdicts.size(), measured.verdicts.size());
    for (std::size_t i = 0; i < loaded.verdicts.size(); ++i) {
      measured.verdicts[i].series.machine_class = measured.session.machine.machine_class;  // The store adds that.
      EXPECT_TRUE(loaded.verdicts[i] == measured.verdicts[i]) << measured.verdicts[i].series.benchmark;
    }
  }
}

TEST_F(StoredResult, HasThePairsAndTheReasonsOfEachRow) {
  for (unsigned seed = 0; seed < 6; ++seed) {
    for (const Verdict& v : drawn_gate(seed).verdicts) {
      SCOPED_TRACE(fmt::format("seed {}, {}: {}", seed, v.series.benchmark, v.note.text()));
      for (const Remark& remark : v.note.remarks) EXPECT_NE(remark.reason, Reason::unknown);
      if (v.pairs == 0) continue;
      const bool is_confirmed = v.confirmed.value_or(false) && v.fresh_pairs.has_value();
      EXPECT_EQ(std::ssize(v.values.differences), is_confirmed ? v.fresh_pairs.value_or(0) : v.pairs);
      EXPECT_EQ(stats::median(v.values.base), v.base_median);
      EXPECT_EQ(stats::median(v.values.head), v.head_median);
    }
  }
}

TEST_F(StoredResult, ShowsInSqlWhichPairsWereReplaced) {
  const ComparisonResult result = drawn_gate(1);
  for (const std::string name : {"rare cost", "slower", "same"}) {
    const Verdict& row = verdict(result, name);
    EXPECT_EQ(count_launches(result.session.id, name, ""), row.pairs + row.fresh_pairs.value_or(0)) << name;
  }
  EXPECT_GT(count_launches(result.session.id, "rare cost", "replaced"), 0);
  EXPECT_EQ(count_launches(result.session.id, "slower", "replaced"), 0);
}

}  // namespace
}  // namespace harness
