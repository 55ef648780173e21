#include "harness/languages/java/java_hash.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

using namespace std::string_literals;

// Returns a class with a constant of type long and one method, whose only instruction is on the given line.
std::string class_with(char instruction, char line) {
  const std::string constants = "\0\5"s + "\1\0\4Code"s + "\5\0\0\0\0\0\0\0\7"s + "\1\0\17LineNumberTable"s;
  const std::string lines = "\0\4\0\0\0\6\0\1\0\0\0"s + line;
  const std::string code = "\0\1\0\0\0\31\0\1\0\1\0\0\0\1"s + instruction + "\0\0\0\1"s + lines;
  return "\xca\xfe\xba\xbe\0\0\0\x3d"s + constants + "\0\1\0\0\0\0\0\0\0\0"s + "\0\1\0\1\0\0\0\0\0\1"s + code + "\0\0"s;
}

// Builds a jar with Python. The files are packed in this order and dated with the given year, and non-empty files are
// compressed.
std::string jar_of(const std::vector<std::pair<std::string, std::string>>& files, int year) {
  const TemporaryFolder folder;
  std::string names;
  for (const auto& [name, content] : files) {
    std::filesystem::create_directories(std::filesystem::path(folder.path + "/" + name).parent_path());
    std::ofstream(folder.path + "/" + name) << content;
    names += " " + name;
  }
  const std::string script =
      "import sys, zipfile\nwith zipfile.ZipFile('x.jar', 'w') as jar:\n  for name in sys.argv[2:]:\n"
      "    content = open(name, 'rb').read()\n"
      "    jar.writestr(zipfile.ZipInfo(name, (int(sys.argv[1]), 1, 1, 0, 0, 0)), content, 8 if content else 0)";
  EXPECT_EQ(shell("python3 -c " + harness::quoted(script) + " " + std::to_string(year) + names, folder.path).exit, 0);
  return whole_file(folder.path + "/x.jar").value_or("");
}

TEST(JavaCode, LineNumbersDoNotCount) {
  EXPECT_EQ(java_hash("A.class", class_with(1, 10)), java_hash("A.class", class_with(1, 11)));
  EXPECT_NE(java_hash("A.class", class_with(1, 10)), java_hash("A.class", class_with(2, 10)));
  EXPECT_NE(java_hash("A.data", class_with(1, 10)), java_hash("A.data", class_with(1, 11)));
}

TEST(JavaCode, IgnoresManifestAttributesWithNoEffect) {
  const auto hash = [](const std::string& text) { return java_hash("classes/META-INF/MANIFEST.MF", text); };
  EXPECT_EQ(hash("Bnd-LastModified: 1\r\n 2\r\nMain-Class: A\r\n"), hash("Main-Class: A\r\nBuilt-By: b\r\n"));
  EXPECT_NE(hash("Class-Path: a.jar\r\n b.jar\r\n"), hash("Class-Path: a.jar\r\n c.jar\r\n"));
  EXPECT_NE(hash("MULTI-RELEASE: true\r\n"), hash(""));
}

TEST(JavaCode, AJarIsHashedByItsContents) {
  const std::string one = java_hash("x.jar", jar_of({{"A.class", class_with(1, 10)}, {"empty", ""}}, 2020));
  EXPECT_EQ(
      one,
      java_hash("x.jar",
                jar_of({{"META-INF/maven/a/pom.properties", "#Friday"}, {"empty", ""}, {"A.class", class_with(1, 11)}},
                       2021)));
  EXPECT_NE(one, java_hash("x.jar", jar_of({{"A.class", class_with(2, 10)}, {"empty", ""}}, 2020)));
  EXPECT_NE(one, java_hash("x.jar", jar_of({{"A.class", class_with(1, 10)}, {"other", ""}}, 2020)));
  EXPECT_NE(one, java_hash("x.jar", jar_of({{"A.class", class_with(1, 10)}, {"empty", "x"}}, 2020)));
}

TEST(JavaCode, TruncatedFilesHaveDistinctHashes) {
  for (const auto& [name, whole] :
       {std::pair("A.class", class_with(1, 10)), {"x.jar", jar_of({{"A.class", class_with(1, 10)}}, 2020)}}) {
    std::set<std::string> hashes;
    const std::size_t sizes = whole.size() - 6;  // A jar ends with fields that aren't read.
    for (std::size_t size = 0; size < sizes; ++size) hashes.insert(java_hash(name, whole.substr(0, size)));
    EXPECT_EQ(hashes.size(), sizes) << name;
  }
}

}  // namespace
}  // namespace harness
