#include "harness/profile/untimed_code.h"

#include <gmock/gmock.h>

#include <fstream>
#include <ranges>

#include "harness/profile/untimed_lines.h"

namespace harness {
namespace {

using testing::ElementsAre;

std::vector<std::string> source_lines(const std::string& text) {
  return text | std::views::split('\n') | std::ranges::to<std::vector<std::string>>();
}

TEST(PausedLines, LieBetweenAStopAndAStartInOneBlock) {
  const auto paused = [](const std::string& text) { return paused_lines(source_lines(text)); };
  EXPECT_THAT(paused("for (auto _ : s) {\n  s.PauseTiming();\n  a();\n\n  b();\n  s.ResumeTiming();\n  c();\n}\n"),
              ElementsAre(3, 4, 5));
  EXPECT_THAT(paused("\tb.StopTimer()\n\tfill()\n\tb.StartTimer()\n\twork()\n"), ElementsAre(2));
  EXPECT_THAT(paused("  {\n    benchmark::ScopedPauseTiming pause(s);\n    fill();\n  }\n  work();\n"), ElementsAre(3));
  // In each of these, work() is timed.
  for (const char* text : {"\tif bad {\n\t\tb.StopTimer()\n\t}\n\twork()\n\tb.StartTimer()\n",
                           "  if (rare) s.PauseTiming();\n  work();\n  if (rare) s.ResumeTiming();\n",
                           "  s.PauseTiming(); fill(); s.ResumeTiming();\n  work();\n  s.ResumeTiming();\n",
                           "  s.PauseTiming();\n  fill_and_resume(s);\n  work();\n}\n"})
    EXPECT_THAT(paused(text), testing::IsEmpty()) << text;
}

TEST(TimedStatements, AreTheLoopsAndCallsOfTheTools) {
  const auto timed = [](const std::string& text) { return lines_of_timed_statements(source_lines(text)); };
  EXPECT_THAT(timed("void f(State& s) {\n  fill();\n  for (auto _ : s)\n  {\n    work();\n  }\n  check();\n}"),
              ElementsAre(3, 4, 5, 6));
  EXPECT_THAT(timed("func F(b *testing.B) {\n\tfill()\n\tb.ResetTimer()\n\tloop(b)\n}"), ElementsAre(3, 4));
  EXPECT_THAT(timed("    let v = fill();\n    b.iter(|| {\n        work()\n    });\n    check();"),
              ElementsAre(2, 3, 4));
  for (const char* text :
       {"void f(State& s) {\n  for (auto _ : rows) work();\n}", "    rows.iter().for_each(|x| work(x));",
        "func F(b *testing.B) {\n\tif big {\n\t\tb.ResetTimer()\n\t}\n\tloop(b)\n}"})
    EXPECT_THAT(timed(text), testing::IsEmpty()) << text;
}

// Each stack has its innermost function first. Returns the innermost functions of those that stay.
std::vector<std::string> timed_among(const std::vector<std::vector<SourceFrame>>& stacks) {
  const TemporaryFolder root;
  std::ofstream(root.path + "/speed.cpp") << R"(void BM_Find(benchmark::State& state) {
  auto keys = load();
  const auto find = [&] { return search(keys); };
  for (auto _ : state) {
    state.PauseTiming();
    shuffle(keys);
    state.ResumeTiming();
    find();
  }
}
)";
  ProjectSources sources(root.path, "/builds", {"speed.cpp"});
  StackProfile profile;
  for (const std::vector<SourceFrame>& frames : stacks) profile.samples.push_back({frames});
  leave_out_untimed_samples(profile, sources);
  return profile.samples | std::views::transform([](const StackSample& s) { return s.frames[0].function; }) |
         std::ranges::to<std::vector>();
}

TEST(UntimedSamples, AreThoseOfPausesAndOfTheSetupAroundTheLoop) {
  const auto at = [](int line) { return SourceFrame{"BM_Find", "speed.cpp", line}; };
  EXPECT_THAT(timed_among({{{"load"}, at(2)},
                           {{"shuffle"}, at(6)},
                           {{"search"}, {"operator()", "speed.cpp", 3}, at(8)},
                           {{"worker"}, {"operator()", "speed.cpp", 3}},
                           {{"fill"}, {"Shop::SetUp"}, {"benchmark::Fixture::Run"}}}),
              ElementsAre("search", "worker"));
}

TEST(UntimedSamples, OfWebAssemblyAreFoundByTheNamesOnUntimedLines) {
  const auto call_of = [](const char* name) {
    return std::vector<SourceFrame>{{name, webassembly_file}, {"BM_Find", webassembly_file}};
  };
  EXPECT_THAT(timed_among({call_of("load"), call_of("shop::shuffle"), call_of("search"), call_of("inlined")}),
              ElementsAre("search", "inlined"));
}

}  // namespace
}  // namespace harness
