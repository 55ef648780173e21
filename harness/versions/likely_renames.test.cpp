#include "harness/versions/likely_renames.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

using Names = std::vector<std::string>;

std::string renames(const Names& removed, const Names& added) {
  std::string out;
  for (const Rename& r : likely_renames(removed, added)) out += r.from + " > " + r.to + "\n";
  return out;
}

TEST(LikelyRenames, MatchSimilarNames) {
  EXPECT_EQ(renames({"BM_fold_chained"}, {"BM_fold_codeword"}), "BM_fold_chained > BM_fold_codeword\n");
  EXPECT_EQ(renames({"BM_fold_chained"}, {"BM_hash"}), "");
  EXPECT_EQ(renames({"BM_parse", "BM_print"}, {"BM_printAll", "BM_parseAll"}),
            "BM_parse > BM_parseAll\nBM_print > BM_printAll\n");
  EXPECT_EQ(renames({"BM_parse"}, {}), "");
}

TEST(LikelyRenames, UseOnePatternForAFamily) {
  EXPECT_EQ(renames({"BM_Sort/8", "BM_Sort/64"}, {"BM_SortInts/64", "BM_SortInts/8"}), "BM_Sort/* > BM_SortInts/*\n");
  EXPECT_EQ(renames({"BM_Sort/8"}, {"BM_SortInts/8"}), "BM_Sort/8 > BM_SortInts/8\n");
  EXPECT_EQ(renames({"BM_Sort/8", "BM_Sort/64"}, {"BM_SortInts/8"}), "") << "other arguments are other work";
  EXPECT_EQ(renames({"BM_Sort", "BM_Sort/8"}, {"BM_SortInts", "BM_SortInts/8"}), "") << "one pattern can't say that";
}

}  // namespace
}  // namespace harness
