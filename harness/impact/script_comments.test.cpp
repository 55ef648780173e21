#include "harness/impact/script_comments.h"

#include <gtest/gtest.h>

#include <fstream>

namespace harness {
namespace {

TEST(ScriptComments, CountIfTheScriptMayReadThem) {
  const TemporaryFolder folder;
  std::ofstream(folder.path + "/shop.py") << "x = 1\n";
  const auto ignores_comments = [&](const std::string& script, const char* unit, const char* program = "python3") {
    std::ofstream(folder.path + "/bench.py") << script;
    SuiteSpec suite{.kind = SuiteKind::metric, .command = {program, "bench.py"}, .folder = folder.path};
    suite.numbers.figures = {{"parse", unit}};
    return ScriptComments(suite, folder.path, {"bench.py", "shop.py"}).hash_of("shop.py").has_value();
  };
  EXPECT_TRUE(ignores_comments("import shop\nopen('data.toml')\n", "ms"));
  EXPECT_FALSE(ignores_comments("open('shop.py')\n", "ms"));
  EXPECT_FALSE(ignores_comments("os.listdir('.')\n", "ms"));
  EXPECT_FALSE(ignores_comments("import shop\n", "KiB"));
  EXPECT_FALSE(ignores_comments("import shop\n", "ms", "./linter"));
}

}  // namespace
}  // namespace harness
