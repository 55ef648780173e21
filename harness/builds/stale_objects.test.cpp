#include "harness/builds/stale_objects.h"

#include "harness/git/testing.h"

namespace harness {
namespace {

TEST(StaleObjects, AreRemovedUnlessTheirDependenciesAreTracked) {
  const Project project;
  struct Case {
    const char *object, *neighbour;  // a neighbouring file, which may list the object's dependencies
    bool is_kept;
  };
  const Case cases[] = {
      {"a/main.o", "a/main.c", false},
      {"b/main.o", "b/main.d", true},
      {"c/main.o", "c/.deps/main.Po", true},
      {"d/main.cpp.o", "d/main.cpp.d", true},
      {"e/lib/part.a", "e/part.c", false},
      {"f/lib/part.o", "f/CMakeCache.txt", true},
      {"g/x/core.so", "g/x-1.dist-info/RECORD", true},
      {"h/core.so", "h/core.c", false},
      {"i/table.txt", "i/table.c", true},
  };
  for (const Case& c : cases) {
    project.write(c.object, "");
    project.write(c.neighbour, "");
  }
  remove_untraced_objects(project.folder);
  for (const Case& c : cases) EXPECT_EQ(fs::exists(project.folder / c.object), c.is_kept) << c.object;
}

}  // namespace
}  // namespace harness
