#include "harness/impact/process_spawners.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace harness {
namespace {

using testing::ElementsAre;

std::vector<std::string> spawners_in_record(const std::string& record) {
  const CodeGraph graph = CodeGraph::read(record);
  const std::vector<bool> found = find_process_spawners(graph.parts());
  std::vector<std::string> names;
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i]) names.push_back(graph.parts()[i].name);
  }
  return names;
}

// `print` refers to a table that has the address of system().
TEST(ProcessSpawners, IncludeCallersOfTheCLibrary) {
  EXPECT_THAT(
      spawners_in_record("1 0 10000 parse 1\n2 0 00001 fork\n3 0 10000 print 3\n4 0 00000 table 4\n5 0 00001 system\n"
                         "6 0 10000 main 0\n"),
      ElementsAre("parse", "print"));
}

// criterion.rs starts tools of its own before it measures.
TEST(ProcessSpawners, IncludeUsersOfRustCommand) {
  EXPECT_THAT(spawners_in_record("1 0 10000 _RNvMNtCsjrHSEGnQ3l9_3std7processNtB2_7Command6output 1\n"
                                 "2 0 00001 posix_spawnp\n"
                                 "3 0 10000 _ZN5bench3run17h0123456789abcdefE 0\n"
                                 "4 0 10000 _ZN14criterion_plot7version17h0123456789abcdefE 0\n"
                                 "5 0 10000 _ZN4core3ops8function6FnOnce9call_once17h0123456789abcdefE 0\n"
                                 "6 0 01000 _ZN9criterion24DEFAULT_OUTPUT_DIRECTORY17h0123456789abcdefE 4\n"
                                 "7 0 10000 _ZN9criterion7default17h0123456789abcdefE 5\n"),
              ElementsAre("_ZN5bench3run17h0123456789abcdefE"));
}

// These are the symbols of criterion 0.3, 0.4 and 0.8 with Rust 1.95. A benchmark's code is inlined into Bencher::iter.
TEST(ProcessSpawners, ExcludeCriterionsStartUpCode) {
  const std::string hash = "17h0123456789abcdefE", iter = "_ZN9criterion7bencher16Bencher$LT$M$GT$4iter" + hash;
  EXPECT_THAT(
      spawners_in_record("1 0 00001 posix_spawnp\n2 0 10000 _ZN9criterion22cargo_target_directory" + hash + " 0\n" +
                         "3 0 10000 _ZN63_$LT$criterion..Criterion$u20$as$u20$core..default..Default$GT$7default" +
                         hash + " 0\n4 0 10000 " + iter + " 0\n"),
      ElementsAre(iter));
}

}  // namespace
}  // namespace harness
