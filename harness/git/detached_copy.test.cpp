#include "harness/git/detached_copy.h"

#include <gtest/gtest.h>

#include "harness/git/artefacts.h"
#include "harness/git/testing.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// This is Bazel's layout: `bazel-bin` points out of the checkout, and its runfiles point back into it.
TEST(DetachedCopy, CopiesTheTargetsOfSymlinks) {
  const Project project;
  const fs::path tree = project.root(), out = project.folder / "out", copy = project.folder / "copy";
  project.write("tree/data/words.txt", "old");
  project.write("tree/data/sub/more.txt", "old");
  project.write("out/bin/bench.runfiles/MANIFEST", "words.txt " + (tree / "data/words.txt").string());
  project.write("out/bin/made.txt", "old");
  const fs::path runfiles = out / "bin/bench.runfiles";
  fs::create_symlink(out / "bin", tree / "bazel-bin");
  fs::create_symlink(tree / "data/words.txt", runfiles / "absolute");
  fs::create_symlink("../../../tree/data/words.txt", runfiles / "relative");
  fs::create_symlink("absolute", runfiles / "second");
  fs::create_symlink(tree / "data", runfiles / "folder");
  fs::create_symlink(out / "bin/made.txt", runfiles / "made");
  fs::create_symlink(runfiles, runfiles / "itself");
  fs::create_symlink(tree / "data/absent", runfiles / "nowhere");
  fs::create_symlink("loop", runfiles / "loop");
  fs::create_symlink("/usr/bin/env", runfiles / "program");
  copy_artefacts({"bazel-bin/bench.runfiles"}, {tree, tree}, copy);
  for (const char* file : {"tree/data/words.txt", "tree/data/sub/more.txt", "tree/data/absent", "out/bin/made.txt"})
    project.write(file, "new");
  const fs::path copied_runfiles = copy / "bazel-bin/bench.runfiles";
  for (const char* file :
       {"absolute", "relative", "second", "folder/words.txt", "folder/sub/more.txt", "made", "itself/absolute"})
    EXPECT_EQ(whole_file(copied_runfiles / file), "old") << file;
  for (const char* file : {"nowhere", "loop", "MANIFEST"}) EXPECT_FALSE(fs::exists(copied_runfiles / file)) << file;
  EXPECT_EQ(fs::read_symlink(copied_runfiles / "program"), fs::canonical("/usr/bin/env"));
}

TEST(DetachedCopy, KeepsSymlinksToDataOutsideTheCheckout) {
  const Project project;
  project.write("corpus/large", "1");
  project.write("tree/build/bench", "1");
  fs::create_symlink(project.folder / "corpus", fs::path(project.root()) / "build/corpus");
  copy_artefacts({"build"}, {project.root(), project.root()}, project.folder / "copy");
  EXPECT_TRUE(fs::is_symlink(project.folder / "copy/build/corpus"));
  EXPECT_EQ(whole_file(project.folder / "copy/build/corpus/large"), "1");
}

}  // namespace
}  // namespace harness
