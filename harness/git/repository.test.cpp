// A repository may have any name, and files of any length; what stands in the way is said.
#include "harness/git/repository.h"

#include <gtest/gtest.h>

#include "harness/git/testing.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// git reads %2F in a URL as a slash; Jenkins has it in the names of folders.
TEST(Repository, AFolderMayHaveAnyName) {
  const Project project;
  for (const char* name : {"a%2Fb", "a:b", "a \"b\"\\c"}) {
    fs::create_directories(project.folder / name);
    project.git("clone --quiet . " + quoted((project.folder / name / "tree").string()));
    Repository repository(project.folder / name / "tree", project.folder / "cache", "elsewhere.db");
    EXPECT_EQ(repository.file_of(repository.resolve("HEAD"), "main.cpp"), "int main() {}") << name;
    repository.check_out(repository.resolve("HEAD"), "variant", false);
    EXPECT_TRUE(fs::exists(repository.source_folder("variant") + "/main.cpp")) << name;
  }
}

TEST(Repository, AFileIsReadFromItsBeginning) {
  const Project project;
  const std::string text = "first line\n" + std::string(100'000, '#') + "\nlast line";
  project.write("tree/long.txt", text);
  Repository repository(project.root(), project.folder / "cache", "elsewhere.db");
  EXPECT_EQ(repository.file_of(repository.resolve(""), "long.txt"), text);
}

TEST(Repository, ACacheThatCannotBeWrittenIsNamed) {
  const Project project;
  try {
    Repository(project.root(), "/proc/cache", "elsewhere.db");
    FAIL() << "it was accepted";
  } catch (const Error& error) {
    EXPECT_EQ(error.exit, Exit::usage);
    EXPECT_NE(std::string(error.what()).find("set SWARMPERF_CACHE"), std::string::npos) << error.what();
  }
}

}  // namespace
}  // namespace harness
