#include "harness/runs/configuration_name.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(ConfigurationName, KeepsKnownOptions) {
  for (const char* name :
       {"", "Python 3.12", "CC=clang-14, CFLAGS=-O3 -march=x86-64-v3 -DNDEBUG -fno-plt, Node 20",
        "GOAMD64=v3, GOGC=200", "RUSTFLAGS=-C target-cpu=native", "JAVA_TOOL_OPTIONS=-Xmx1g -XX:+UseZGC, Java 17"})
    EXPECT_EQ(with_known_options_only(name), name);
}

TEST(ConfigurationName, HashesOtherValuesOnlyOnce) {
  const std::string name = with_known_options_only("CFLAGS=-DSITE=north -O2 -I/x, MODE=fast");
  EXPECT_EQ(name, "CFLAGS=-O2 #3b178f, MODE=#842482") << "Stored histories have these hashes.";
  EXPECT_EQ(with_known_options_only(name), name);
}

TEST(ConfigurationName, LeavesOutSecrets) {
  EXPECT_EQ(
      without_secret_settings("GH_PAT=made-up-a81c55f3, OPTIONS=-Dpassword='a b' -Xmx1g --token abcdef1, Java 17"),
      "OPTIONS=-Xmx1g --token, Java 17");
  EXPECT_EQ(without_secret_settings("auth=basic, signature=rsa2048x, x="), "auth=basic, signature=rsa2048x, x=");
}

}  // namespace
}  // namespace harness
