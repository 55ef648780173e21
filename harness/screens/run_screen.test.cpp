#include "harness/screens/run_screen.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/store/store.h"
#include "harness/support/temporary.h"
#include "harness/text/file_writer.h"

namespace screens {
namespace {

using namespace harness;
using ::testing::HasSubstr;
using ::testing::Not;

// Provides a store for synthetic runs, in which each benchmark takes a given number of seconds.
class RunScreen : public ::testing::Test {
 protected:
  RunResult run(const std::map<std::string, double>& benchmarks, int processes = 6, double step = 0.001) {
    ++number_;
    Session session{.uuid = fmt::format("{:08x}", number_),
                    .kind = SessionKind::run,
                    .state = SessionState::running,
                    .parent = {},
                    .machine = {"print", "a machine", "{}"},
                    .started_ns = number_ * 1'000'000'000'000,
                    .ended_ns = {},
                    .base = {},
                    .head = Build{.key = std::to_string(number_),
                                  .label = "main",
                                  .commit = fmt::format("{:010x}{:030x}", number_, 0),
                                  .commit_time_s = {}},
                    .tool = "test"};
    session.id = store_->begin(session);
    std::vector<Launch> launches;
    for (const auto& [name, seconds] : benchmarks) {
      for (int round = 0; round < processes; ++round) {
        Launch l;
        l.round = round;
        l.lane = "native";
        l.benchmarks = {name};
        Series series{.benchmark = name, .lane = "native", .machine_class = "a machine"};
        l.samples = {
            {series, 100, std::vector<double>(6, seconds * (1 + (name == "parser/case=0" ? 0.001 : step) * round))}};
        launches.push_back(std::move(l));
      }
    }
    store_->add(session.id, launches);
    store_->end(session.id, SessionState::done);
    return {session, summarise(launches), {}, {}};
  }
  std::string screen_text(const RunResult& result, bool all = false) {
    return run_text(result, context_of(result.session, *store_, folder_.path), all);
  }

  const TemporaryFolder folder_;
  std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/store.db", Access::write);
  int number_ = 0;
};

std::map<std::string, double> many_benchmarks(double first_seconds) {
  std::map<std::string, double> out;
  for (int i = 0; i < 150; ++i) out[fmt::format("parser/case={}", i)] = i == 0 ? first_seconds : 1e-6 * (1 + i);
  return out;
}

std::ptrdiff_t lines(const std::string& text) { return std::count(text.begin(), text.end(), '\n'); }

TEST_F(RunScreen, NeedsThreeProcessesToCompareRuns) {
  run({{"BM_Parse", 5e-6}});
  EXPECT_THAT(screen_text(run({{"BM_Parse", 9e-6}}, 2)), Not(HasSubstr("than in run")));
  EXPECT_THAT(screen_text(run({{"BM_Parse", 9e-6}}, 3)), HasSubstr("1 benchmark looks slower than in run #1"));
}

TEST_F(RunScreen, ListsAFewValues) {
  const std::string text = screen_text(run({{"BM_Parse", 5e-6}, {"BM_Write", 7e-6}}));
  EXPECT_THAT(text, HasSubstr("BM_Parse"));
  EXPECT_THAT(text, HasSubstr("2 benchmarks, 6 processes each"));
  EXPECT_THAT(text, Not(HasSubstr("target"))) << "the project has none";
  EXPECT_THAT(text, Not(HasSubstr("than in run"))) << "there is no earlier one";
}

TEST_F(RunScreen, FitsIn20LinesWithManyBenchmarks) {
  std::filesystem::create_directory(folder_.path + "/baselines");
  std::string targets;
  for (int i = 0; i < 30; ++i)
    targets += fmt::format(
        "[[target]]\nid = \"t{0}\"\ntitle = \"case {0}\"\ntier = 1\ntarget = \"< {1} us\"\nbenchmark = "
        "\"parser/case={0}\"\n",
        i, i < 20 ? 0.5 : 500);
  write_file(folder_.path + "/baselines/targets.toml", targets);
  run(many_benchmarks(1e-6));
  const RunResult result = run(many_benchmarks(2e-6));
  const std::string text = screen_text(result);
  EXPECT_LT(lines(text), 20) << text;
  EXPECT_THAT(text, HasSubstr("10 of 30 targets are met, 20 must-haves are not\n"));
  EXPECT_THAT(text, HasSubstr("case 19")) << "it's the farthest from its target";
  EXPECT_THAT(text, HasSubstr("1 benchmark looks slower than in run #1 (0000000001)\n"));
  EXPECT_THAT(text, HasSubstr("swarmperf ab --base 0000000001 --head 0000000002 --filter is:parser/case=0\n"));
  EXPECT_THAT(text, HasSubstr("See every value: swarmperf report\n"));
  EXPECT_THAT(text, Not(HasSubstr("parser/case=149")));
  EXPECT_THAT(screen_text(result, true), HasSubstr("parser/case=149"));
  const nlohmann::json json = json_of(context_of(result.session, *store_, folder_.path));
  EXPECT_EQ(json["targets"]["missed_must_haves"].size(), 20u);
  EXPECT_EQ(json["earlier"]["changes"][0]["benchmark"], "parser/case=0");
}

TEST_F(RunScreen, AChangeWithinTheMachinesNoiseIsNotSlower) {
  run(many_benchmarks(1e-6), 3, 0.25);
  EXPECT_THAT(
      screen_text(run(many_benchmarks(1.4e-6), 3, 0.25)),
      HasSubstr("No benchmark looks slower or faster than in run #1 (0000000001); noise hides changes below 50 %"));
  EXPECT_THAT(screen_text(run(many_benchmarks(2.8e-6), 3, 0.25)), HasSubstr("1 benchmark looks slower than in run #2"));
}

TEST_F(RunScreen, CountsABenchmarkOnceIfItMissesSeveralMustHaves) {
  std::filesystem::create_directory(folder_.path + "/baselines");
  std::string targets;
  for (const char* id : {"summary", "acceptance"})
    targets += fmt::format(
        "[[target]]\nid = \"{0}\"\ntitle = \"{0}\"\ntier = 1\ntarget = \"< 1 us\"\nbenchmark = \"parse\"\nbound = "
        "\"the disk "
        "is slower\"\n",
        id);
  write_file(folder_.path + "/baselines/targets.toml", targets);
  const std::string text = screen_text(run({{"parse", 5e-6}}));
  EXPECT_THAT(text, HasSubstr("0 of 1 target is met, 1 must-have is not\n"));
  EXPECT_THAT(text, HasSubstr("the disk is slower; parse native"));
  EXPECT_THAT(text, Not(HasSubstr("acceptance")));
}

TEST_F(RunScreen, ComparesWithARunThatHasTheSameBenchmarks) {
  run({{"BM_Parse", 5e-6}});
  run({{"BM_Write", 7e-6}});
  EXPECT_THAT(screen_text(run({{"BM_Parse", 4e-6}})),
              HasSubstr("1 benchmark looks faster than in run #1 (0000000001)\n"));
  EXPECT_THAT(screen_text(run({{"BM_Parse", 4e-6}})),
              HasSubstr("No benchmark looks slower or faster than in run #3 (0000000003)\n"));
}

}  // namespace
}  // namespace screens
