// Tests that the code hashes of a build survive merging and pruning.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "harness/store/code_history.h"
#include "harness/store/liveness.h"
#include "harness/store/maintenance.h"
#include "harness/store/store.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::ElementsAre;

class CodeIdentities : public testing::Test {
 protected:
  // Stores a run in which the benchmark takes one second, along with the build's code hashes. Returns the file's path.
  std::string store_run(const std::string& name, const std::string& build, const std::vector<CodeIdentity>& code) {
    const std::string path = folder_.path + "/" + name;
    const auto store = open_sqlite(path, Access::write);
    Session s;
    s.uuid = name + build;
    s.kind = "run";
    s.machine = {"f", "class", "{}"};
    s.head = Build{build, build, "commit of " + build, 7, false, "{}"};
    s.started_ns = 1;
    s.process = getpid();
    s.process_started = process_start(getpid());
    const std::int64_t id = store->begin(s);
    Launch launch;
    launch.lane = "native";
    launch.benchmarks = {"sort"};
    launch.samples = {{Series{.benchmark = "sort"}, 1, {1.0}}};
    store->add(id, std::span(&launch, 1));
    store->end(id, SessionState::done);
    code_history(store->history()).keep_code(*s.head, code);
    return path;
  }
  static std::vector<std::string> codes_in(const std::string& path) {
    const auto store = open_sqlite(path, Access::read);
    const std::int64_t series = store->history().series().at(0).id;
    std::map<std::int64_t, std::string> codes = code_history(store->history()).codes(series);
    std::vector<std::string> found;
    for (const Point& point : store->history().points(series)) found.push_back(codes[point.session]);
    return found;
  }

  const TemporaryFolder folder_;
};

TEST_F(CodeIdentities, AreMatchedByBenchmarkAndLane) {
  const std::vector<CodeIdentity> code = {{"native", "find", "f1"}, {"native", "sort", "s1"}, {"node", "sort", "w1"}};
  const std::string path = store_run("a.db", "one", code);
  EXPECT_EQ(code_history(open_sqlite(path, Access::read)->history()).code_of("one"), code);
  store_run("a.db", "two", {{"native", "find", "f1"}});
  EXPECT_THAT(codes_in(path), ElementsAre("s1", "")) << "of the second build nothing is known";
  Build one;
  one.key = "one";
  code_history(open_sqlite(path, Access::write)->history())
      .keep_code(one, std::vector{CodeIdentity{"native", "sort", "s2"}});
  EXPECT_THAT(codes_in(path), ElementsAre("s2", ""));
}

TEST_F(CodeIdentities, AreMergedAndOutliveTheirLaunches) {
  const std::string into = store_run("a.db", "one", {{"native", "sort", "s1"}});
  const std::string from = store_run("b.db", "two", {{"native", "sort", "s2"}});
  merge(into, from);
  merge(into, from);
  EXPECT_THAT(codes_in(into), ElementsAre("s1", "s2"));
  EXPECT_GT(prune(into, now_ns(), 0, false).launches, 0);
  EXPECT_THAT(codes_in(into), ElementsAre("s1", "s2"));
}

}  // namespace
}  // namespace harness
