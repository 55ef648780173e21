#include "harness/languages/rust/cargo_variables.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/support/temporary.h"

namespace harness {
namespace {

TEST(CargoVariables, ComeFromThePackageOfTheMeasuredVersion) {
  const TemporaryFolder checkout;
  const std::filesystem::path root = checkout.path + "/cache/copies/" + std::string(32, 'a'), package = root / "parser";
  const auto write = [](const std::filesystem::path& file, const char* text) {
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  };
  write(checkout.path + "/.cargo/config.toml", "env.OF_CHECKOUT = 'x'");
  write(root / "Cargo.toml", "workspace.package.version = '1.2.3'");
  write(root / ".cargo/config.toml",
        "[env]\nSIZE = '10'\nMODE = 'far'\nPATH = 'not forced'\nHOME = { value = 'forced', force = true }\n"
        "DATA = { value = 'data', relative = true }");
  write(package / "Cargo.toml", "[package]\nname = 'parser'\nversion.workspace = true");
  write(package / ".cargo/config", "env.MODE = 'near'");
  auto variables = cargo_variables(package / "");
  EXPECT_EQ(variables["CARGO_MANIFEST_DIR"], package.string());
  EXPECT_EQ(variables["CARGO_PKG_NAME"] + " " + variables["CARGO_PKG_VERSION"], "parser 1.2.3");
  EXPECT_EQ(variables["SIZE"] + " " + variables["MODE"] + " " + variables["HOME"], "10 near forced");
  EXPECT_EQ(variables["DATA"], (root / "data").string());
  EXPECT_FALSE(variables.contains("PATH"));
  EXPECT_FALSE(variables.contains("OF_CHECKOUT"));
}

}  // namespace
}  // namespace harness
