// Tests which unread files count for a benchmark that lists their folder.
#include "harness/impact/touched_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(TouchedFiles, IncludeALockFileOnlyIfItIsReadOrLiesAmongData) {
  Manifest manifest;
  for (const char* path : {"a.json", "package.json", "package-lock.json", "data/b.json", "data/package-lock.json"})
    manifest[path] = {};
  Footprint trial;
  trial.listed = {"", "data"};
  trial.read = {"package.json", "data/b.json"};
  EXPECT_THAT(touched_files(trial, manifest, ""),
              testing::UnorderedElementsAre("a.json", "package.json", "data/b.json", "data/package-lock.json"));
  trial.read.insert("package-lock.json");
  EXPECT_THAT(touched_files(trial, manifest, ""), testing::Contains("package-lock.json"));
}

}  // namespace
}  // namespace harness
