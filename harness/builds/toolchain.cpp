#include "harness/builds/toolchain.h"

#include <algorithm>
#include <cstdlib>
#include <regex>
#include <string_view>

#include "harness/process/starting/shell.h"

extern char** environ;

namespace harness {
namespace {

// Variables that change what make, CMake, Meson, GCC, cargo or Go build.
constexpr const char* deciding[] = {"CC",
                                    "CXX",
                                    "FC",
                                    "CPPFLAGS",
                                    "CFLAGS",
                                    "CXXFLAGS",
                                    "FFLAGS",
                                    "LDFLAGS",
                                    "CC_LD",
                                    "CXX_LD",
                                    "CPATH",
                                    "C_INCLUDE_PATH",
                                    "CPLUS_INCLUDE_PATH",
                                    "LIBRARY_PATH",
                                    "PKG_CONFIG_PATH",
                                    "CMAKE_GENERATOR",
                                    "CMAKE_BUILD_TYPE",
                                    "CMAKE_PREFIX_PATH",
                                    "CMAKE_TOOLCHAIN_FILE",
                                    "RUSTFLAGS",
                                    "CARGO_BUILD_RUSTFLAGS",
                                    "CARGO_ENCODED_RUSTFLAGS",
                                    "GOFLAGS",
                                    "GOAMD64",
                                    "GOARM64",
                                    "GOEXPERIMENT",
                                    "CGO_ENABLED",
                                    "CGO_CFLAGS",
                                    "CGO_CXXFLAGS",
                                    "CGO_LDFLAGS"};
constexpr std::string_view of_profile = "CARGO_PROFILE_";  // one for each setting, such as CARGO_PROFILE_BENCH_LTO

}  // namespace

std::map<std::string, std::string> build_variables() {
  std::map<std::string, std::string> variables;
  for (const char* name : deciding) {
    if (const char* value = std::getenv(name); value && *value) variables[name] = value;
  }
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::size_t end = text.find('=');
    if (text.starts_with(of_profile)) variables.emplace(text.substr(0, end), text.substr(end + 1));
  }
  return variables;
}

const std::string& toolchain() {
  // Of the packages those that a build can read: compilers and their kin, headers and libraries for development. What a
  // suite loads when it runs is the same for both sides. The processor counts, because a program that was compiled with
  // -march=native may not even start on another one.
  static const std::string sum =
      shell(
          "{ ${CC:-cc} --version; ${CXX:-c++} --version; "
          "grep -E '^(model name|flags|Features|CPU (implementer|part))' /proc/cpuinfo | sort -u; "
          "${CC:-cc} -march=native -dM -E -x c /dev/null | sort; "
          "dpkg-query -W -f '${Section} ${Package} ${Architecture} ${Version}\\n' | "
          "grep -E '^([a-z-]+/)?(devel|libdevel|golang|haskell|java|ocaml|rust) ' || "
          "rpm -qa | grep -E -e "
          "'-(devel|static)-|^(gcc|clang|llvm|lld|binutils|cmake|make|ninja|meson|bison|flex|cargo|rust|golang)' | "
          "sort; apk info -v | grep -E -e "
          "'-(dev|static)-[0-9]|^(gcc|clang|llvm|lld|binutils|cmake|make|ninja|samurai|meson|bison|flex|cargo|rust|go-)"
          "' | "
          "sort; } 2>/dev/null | sha256sum")
          .output;
  return sum;
}

std::string versions_for(const std::vector<std::string>& commands) {
  static const std::pair<std::regex, const char*> asked[] = {
      {std::regex(R"(\bcargo\b)"), "rustc --version"},
      {std::regex(R"(\bgo (build|test)\b)"), "go version"},
      {std::regex(R"(\b(bun|npm|npx|node|pnpm|yarn)\b)"), "node --version"},
      {std::regex(R"(\b(mvn|gradle|gradlew|javac)\b)"), "javac -version"},
      {std::regex(R"(\b(python3?|pip3?|uv|poetry|pdm|pipenv)\b)"), "python3 --version"}};
  std::string line;
  for (const auto& [words, question] : asked) {
    const bool is_used = std::ranges::any_of(
        commands, [&words = words](const std::string& command) { return std::regex_search(command, words); });
    if (is_used) line += std::string(question) + "; ";
  }
  return line.empty() ? "" : shell("{ " + line + "} 2>&1").output;
}

}  // namespace harness
