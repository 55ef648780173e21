// Tests that the modules named by a host script or its imports count as loaded for every benchmark.
#include "harness/impact/wasm_host_modules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace harness {
namespace {

using testing::ElementsAre;
using testing::Eq;
using testing::Optional;

std::optional<std::set<std::string>> loaded(std::map<std::string, std::string> texts) {
  std::set<std::string> files = {"web/suite.wasm", "web/modules/other.wasm"};
  for (const auto& [file, text] : texts) files.insert(file);
  return modules_of_host("web/suite.mjs", files,
                         [&](const std::string& file) -> const std::string& { return texts[file]; });
}

TEST(HostScripts, FollowImportsByName) {
  const std::string load = "readFileSync(new URL('suite.wasm', folder))";
  EXPECT_THAT(loaded({{"web/suite.mjs", load}}), Optional(ElementsAre("web/suite.wasm")));
  EXPECT_THAT(loaded({{"web/suite.mjs", "import('./node/main.mjs')"}, {"web/node/main.mjs", load}}),
              Optional(ElementsAre("web/suite.wasm")));
  EXPECT_THAT(loaded({{"web/suite.mjs", load}, {"web/own.bench.mjs", "load('./modules/other.wasm')"}}),
              Optional(ElementsAre("web/suite.wasm")))
      << "nobody imports it by its name";
  EXPECT_THAT(loaded({{"web/suite.mjs", "import \"./suite.mjs\"; import './gone.mjs'"}}), Optional(ElementsAre()));
}

TEST(HostScripts, MayLoadAnyModuleIfTheyComputeItsName) {
  EXPECT_THAT(loaded({{"web/suite.mjs", "load(`${name}.wasm`)"}}), Eq(std::nullopt));
  EXPECT_THAT(loaded({{"web/suite.mjs", "load('of another project.wasm')"}}), Eq(std::nullopt));
}

}  // namespace
}  // namespace harness
