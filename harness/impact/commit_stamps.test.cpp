#include "harness/impact/commit_stamps.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/support/temporary.h"

namespace harness {
namespace {

CommitStamps installed(const std::string& version, const std::string& more = "", const std::string& project = "") {
  const TemporaryFolder root;
  const std::string folder = "lib/tiny-" + version + ".dist-info/";
  const std::map<std::string, std::string> files = {
      {"pyproject.toml", project},
      {folder + "direct_url.json", R"({"dir_info": {}})"},
      {folder + "METADATA", "Version: " + version + "\n" + more},
      {"lib/__editable__.tiny-" + version + ".pth", "../src\n" + more},
      {"tiny/_version.py", "__version__ = version = '" + version + "'\n" + more}};
  for (const auto& [path, text] : files) {
    std::filesystem::create_directories(std::filesystem::path(root.path + "/" + path).parent_path());
    std::ofstream(root.path + "/" + path) << text;
  }
  return {scan_checkout(root.path, {"pyproject.toml"}, {}), root.path};
}

TEST(CommitStamps, OnlyTheVersionIsIgnored) {
  const CommitStamps base = installed("1.0"), head = installed("1.1.dev1"), slow = installed("1.1.dev1", "N = 3\n");
  const std::string before = "lib/tiny-1.0.dist-info/METADATA", after = "lib/tiny-1.1.dev1.dist-info/METADATA";
  EXPECT_EQ(head.own_paths({before, "lib/other-1.0.dist-info/METADATA"}), std::set{after});
  EXPECT_EQ(base.hash_of(before).value(), head.hash_of(after));
  EXPECT_NE(base.hash_of(before), slow.hash_of(after));
  EXPECT_EQ(base.hash_of("tiny/_version.py").value(), head.hash_of("tiny/_version.py"));
  EXPECT_NE(base.hash_of("tiny/_version.py"), slow.hash_of("tiny/_version.py"));
}

TEST(CommitStamps, TheVersionIsIgnoredInTheNameOfAnEditableInstall) {
  const CommitStamps base = installed("1.0"), head = installed("1.1.dev1");
  const std::string before = "lib/__editable__.tiny-1.0.pth", after = "lib/__editable__.tiny-1.1.dev1.pth";
  EXPECT_EQ(head.own_paths({before, "lib/distutils-precedence.pth"}), std::set{after});
  EXPECT_EQ(base.hash_of(before).value(), head.hash_of(after));
  EXPECT_NE(base.hash_of(before), installed("1.1.dev1", "import slow\n").hash_of(after));
}

TEST(CommitStamps, TheVersionIsIgnoredInTheDescriptionButNotInRequirements) {
  const auto hash_with = [](const std::string& line, const std::string& version) {
    return installed(version, line + version + "\n").hash_of("lib/tiny-" + version + ".dist-info/METADATA").value();
  };
  EXPECT_EQ(hash_with("\nSee docs/", "1.0"), hash_with("\nSee docs/", "1.1.dev1"));
  EXPECT_NE(hash_with("Requires-Dist: other==", "1.0"), hash_with("Requires-Dist: other==", "1.1.dev1"));
}

TEST(CommitStamps, AVersionThatIsWrittenDownCounts) {
  EXPECT_FALSE(installed("1.0", "", "version = \"1.0\"").hash_of("tiny/_version.py"));
}

}  // namespace
}  // namespace harness
