#include "harness/languages/java/init/jdk.h"

#include <regex>

#include "harness/process/starting/shell.h"

namespace setup {

Preparation jdk_preparation(const std::string& image_prefix) {
  static const std::regex pattern(R"(version "(?:1\.)?(\d+))");
  // Maven and Gradle prefer JAVA_HOME to PATH.
  const std::string printed = harness::shell("\"${JAVA_HOME:+$JAVA_HOME/bin/}java\" -version 2>&1").output;
  std::smatch found;
  const std::string version = std::regex_search(printed, found, pattern) ? found[1].str() : "21";
  return {.image = image_prefix + version,
          .actions = {{"actions/setup-java@v5", "distribution: temurin, java-version: \"" + version + "\""}}};
}

}  // namespace setup
