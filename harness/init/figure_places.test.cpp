#include "harness/init/figure_places.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "harness/process/scripts/script_suite.h"

namespace setup {
namespace {

// Returns the names and units of the figures, and a + for those of which more is better.
std::string figures_of(const std::string& plain, const std::string& fast) {
  const ScriptOutput runs[] = {{plain}, {fast, true}};
  std::string text;
  for (const FoundFigure& found : find_figures(runs, false)) {
    if (found.omission != Omission::none) continue;
    const auto better = found.figure.better ? found.figure.better : harness::direction_of_unit(found.figure.unit);
    text += fmt::format("{}{} [{}]{}", text.empty() ? "" : "; ", found.figure.name, found.figure.unit,
                        better == harness::Better::more ? "+" : "");
  }
  return text;
}

std::string figures_by_units(const std::string& output) { return figures_of(output, output); }

// Returns the values that a gate would read from `later`, with "-" for a figure that it doesn't find.
std::string read_later(const std::string& plain, const std::string& fast, const std::string& later) {
  const ScriptOutput runs[] = {{plain}, {fast, true}};
  harness::PrintedNumbers numbers;
  for (const FoundFigure& found : find_figures(runs, false)) {
    if (found.omission == Omission::none) numbers.figures.push_back(found.figure);
  }
  std::string text;
  for (const auto& figure : numbers.figures) {
    const auto reading = harness::find_reading(harness::reported_figures(numbers, later), figure.name, figure.unit);
    text += (text.empty() ? "" : " ") + (reading ? fmt::format("{:g}", reading->value) : "-");
  }
  return text;
}

TEST(FiguresByClock, AreTheNumbersThatFollowIt) {
  EXPECT_EQ(figures_of("buffer 10 MB, timeout 30 s\nparse: 12.40 ms\n", "buffer 10 MB, timeout 30 s\nparse: 1.2 s\n"),
            "parse [ms]");
  EXPECT_EQ(
      figures_of("parse: 200 loops, best of 5: 1037.0 usec per loop", "parse: 50 loops, best of 5: 9.7 msec per loop"),
      "parse [usec/loop]");
  EXPECT_EQ(figures_of("fixed: 586 iterations, 0.500 s", "fixed: 62 iterations, 0.509 s"), "fixed [iterations/s]+");
  EXPECT_EQ(figures_of("[ok] stored: 12.40 ms -> 40.21 ms", "[SLOW] stored: 12.40 ms -> 432.75 ms"), "stored [ms]");
  EXPECT_EQ(figures_of("bare 0.060903, 0.070971, 0.046131", "bare 0.588185, 0.597209, 0.668805"), "bare []");
  EXPECT_EQ(figures_of("score 24.9 points; size 16890 B", "score 2.3 points; size 16890 B"), "score [points]+");
  EXPECT_EQ(figures_of("1.25 ms parse\n2.50 ms render", "12.5 ms parse\n25.0 ms render"), "parse [ms]; render [ms]");
  EXPECT_EQ(figures_of("read: 12.5 ms, write: 30.5 ms", "read: 125 ms, write: 305 ms"), "read [ms]; write [ms]");
  EXPECT_EQ(figures_of("small: encode=1.25ms decode=3.45ms", "small: encode=12.5ms decode=34.5ms"),
            "small/encode [ms]; small/decode [ms]");
  EXPECT_EQ(figures_of("get   1,000 ops in 0.042 secs   41.8 ns/op    23,930,887 op/sec 10.67 bytes/op",
                       "get   1,000 ops in 0.420 secs  418.0 ns/op     2,393,088 op/sec 10.67 bytes/op"),
            "get [ns/op]");
}

TEST(FiguresByClock, IncludeEveryMeasuredColumnWhereverItsRowIs) {
  const std::string titles = "formatter    json (ms)  ours (ms)  std dev (ms)  rel. time\n";
  EXPECT_EQ(figures_of(titles + "csv  12.5  3.25  0.2  1.0\ntext  13.5  7.25  0.3  1.1\n",
                       titles + "text  125.0  72.5  3.1  1.0\ncsv  135.0  32.5  2.2  1.1\n"),
            "csv/json [ms]; csv/ours [ms]; text/json [ms]; text/ours [ms]");
}

TEST(FiguresByClock, IncludeANoisyNumberIfItsColumnFollows) {
  EXPECT_EQ(figures_of("case  ours  ratio\na  2.5  1.0\nb  7.5  1.5", "case  ours  ratio\na  25.5  1.0\nb  19.5  2.5"),
            "a []; b []");
}

TEST(FiguresByClock, LeaveOutSpreadsDifferencesAndWarnings) {
  EXPECT_EQ(figures_of("Mean: 12.00 ms\nMax: 19.00 ms\nStd dev: 0.30 ms\nstd::sort: 1.50 ms",
                       "Mean: 120.0 ms\nMax: 190.0 ms\nStd dev: 3.00 ms\nstd::sort: 15.0 ms"),
            "Mean [ms]; std::sort [ms]");
  EXPECT_EQ(
      figures_of("cold: 120.5 ms\nwarm: 60.2 ms\ncache: 60.3 ms", "cold: 1215.0 ms\nwarm: 612.0 ms\ncache: 603.0 ms"),
      "cold [ms]; warm [ms]");
  EXPECT_EQ(figures_by_units("WARNING: unstable\n* the standard deviation (1.96 ms) is 16% of the mean (12.0 ms)\n\n"
                             "parse: Mean +- std dev: 12.0 ms +- 2.0 ms\n"),
            "parse [ms]");
}

// pyperf's workers don't inherit the fast clock, and a busy machine doubles one time.
TEST(FiguresByUnits, AreAllTakenIfOnlyNoiseFollowsTheClock) {
  EXPECT_EQ(figures_of("long escape: 24.1 us +- 2.7 us\nlong plain: 21.8 us +- 1.1 us\nlong suffix: 179 us +- 16 us",
                       "long escape: 25.3 us +- 310 ns\nlong plain: 48.1 us +- 9.4 us\nlong suffix: 171 us +- 3 us"),
            "long escape [us]; long plain [us]; long suffix [us]");
}

TEST(FiguresByUnits, AreNamedByTheirHeadings) {
  EXPECT_EQ(figures_by_units("Preparing 8.0 MB of input...\nBlocks of 1 MB, best of 10\npack\t912.44 MB/sec\n"
                             "Blocks of 4 KB, best of 100\npack\t2210.71 MB/sec\n"),
            "Blocks of 1 MB/pack [MB/sec]+; Blocks of 4 KB/pack [MB/sec]+");
  EXPECT_EQ(figures_by_units(
                "small\n a\n  mean: 1.5 ms\n b\n  mean: 2.5 ms\nlarge\n a\n  mean: 3.5 ms\n b\n  mean: 4.5 ms\n"),
            "small/a/mean [ms]; small/b/mean [ms]; large/a/mean [ms]; large/b/mean [ms]");
  EXPECT_EQ(figures_by_units(R"({"parse_ms": 12.25, "nested": {"mean_ms": 8.25, "std_ms": 0.5}, "rounds": 3})"),
            "nested [ms]; parse_ms [ms]");
  EXPECT_EQ(figures_by_units("limit 2 s\nparse: 12.00 ms (budget 20 ms)\nTime saved: 3.0 ms"), "parse [ms]");
}

TEST(FiguresByUnits, AreNamedByTheirRowAndTheirOwnLabel) {
  EXPECT_EQ(figures_by_units("read: 1.25us, write: 2.25us case: small\nread: 8.25us, write: 9.25us case: large\n"),
            "small/read [us]; small/write [us]; large/read [us]; large/write [us]");
}

TEST(FiguresByClock, AreOnlyTakenOnce) {
  EXPECT_EQ(figures_of("parse: 12.4 ms\nscan: 12.4 ms\nSummary\nparse took 12.4 ms\n",
                       "parse: 125.1 ms\nscan: 125.1 ms\nSummary\nparse took 125.1 ms\n"),
            "parse [ms]; scan [ms]");
}

TEST(FiguresByUnits, TakeTheUnitOfTheNearestHeader) {
  EXPECT_EQ(figures_by_units("name,MB/s\npack,912.4\nsort,n/a\nscan,80.5\nname,nanoseconds\ncheck,31.5\n"),
            "pack [MB/s]+; scan [MB/s]+; check [nanoseconds]");
}

TEST(FigurePlaces, SurviveNewColumnsSectionsAndCounts) {
  const std::string table = "case  json (ms)  ours (ms)\nencode  12.5  3.5\n";
  EXPECT_EQ(read_later(table, table, "case  other (ms)  ours (us)  json (ms)\nencode  1.5  4500.0  13.5\n"),
            "13.5 4.5");
  const std::string section = "small\n  parse: 1.5 ms\n";
  EXPECT_EQ(read_later(section, section, "tiny\n  parse: 0.5 ms\nsmall\n  parse: 2.5 ms\nlarge\n  parse: 9.5 ms\n"),
            "2.5");
  const std::string sized = "compress (5120 bytes): 41.00 ms\n";
  EXPECT_EQ(read_later(sized, sized, "compress (5100 bytes): 82.00 ms\n"), "82");
  EXPECT_EQ(read_later("sort 100: 1.5 ms", "sort 100: 15.5 ms", "sort 10: 0.5 ms\nsort 100: 2.5 ms"), "2.5");
}

TEST(FigurePlaces, NeverTakeAnotherNumberForALostFigure) {
  const std::string sections = "a:\nparse: 1.5 ms\nb:\nparse: 2.5 ms\n", repeated = "parse: 1.5 ms\nparse: 2.5 ms\n";
  EXPECT_EQ(read_later(sections, sections, "a:\nb:\nparse: 2.5 ms\n"), "- 2.5");
  EXPECT_EQ(read_later(repeated, repeated, "parse: 2.5 ms\n"), "- -");
  EXPECT_EQ(read_later("a: 12.4 ms -> 13.0 ms", "a: 12.4 ms -> 130.0 ms", "a: 12.4 ms -> n/a"), "-");
  EXPECT_EQ(read_later("[ok] a: 13.0 ms", "[SLOW] a: 130.0 ms", "[ERROR] a: 0.1 ms"), "-");
  EXPECT_EQ(read_later("a: 13.0 ms", "a: 130.0 ms", "a: FAILED after 3 ms"), "-");
}

}  // namespace
}  // namespace setup
