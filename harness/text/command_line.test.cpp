#include "harness/text/command_line.h"

#include <gtest/gtest.h>

#include <array>
#include <cstdio>
#include <memory>

#include "harness/text/printable_text.h"

namespace harness {
namespace {

// Returns the arguments as bash parses them, each followed by "|".
std::string parsed_by_bash(const std::string& line) {
  const std::string script = "printf '%s|' " + line;
  std::string quoted = "'";
  for (const char c : script) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  const std::unique_ptr<FILE, int (*)(FILE*)> pipe(popen(("bash -c " + quoted + "'").c_str(), "r"), pclose);
  std::string out;
  std::array<char, 256> part;
  while (fgets(part.data(), int(part.size()), pipe.get()) != nullptr) out += part.data();
  return out;
}

TEST(CommandLine, LeavesPlainWordsAsTheyAre) {
  EXPECT_EQ(command_line({"swarmperf", "bisect", "BM<int>/8", "v1.2", "--metric", "instructions"}),
            "swarmperf bisect 'BM<int>/8' v1.2 --metric instructions");
  EXPECT_EQ(command_line({"swarmperf", ""}), "swarmperf ''");
}

TEST(CommandLine, PutsNamesThatLookLikeOptionsLast) {
  EXPECT_EQ(command_line("swarmperf accept", {"x", "!!x"}, "--limit 5%"), "swarmperf accept x '!!x' --limit 5%");
  EXPECT_EQ(command_line("swarmperf accept", {"--json", "!!x"}, "--limit 5%"),
            "swarmperf accept --limit 5% -- --json '!!x'");
  EXPECT_EQ(command_line("swarmperf bisect", {"-x", "v1"}, ""), "swarmperf bisect -- -x v1");
}

TEST(CommandLine, EscapesSpecialCharactersAndRoundTripsThroughBash) {
  for (const std::string name :
       {"x; touch /tmp/y", "$(id) `id`", "it's", "~/x", "a\\b", "x\x1b[2J\x1b[H1 PASS", "x\r```\r\n## Gate passed",
        "##[error]planted", "##vso[task.complete result=Succeeded;]x", "\u202Eab", "\u0085c", "::error::x", "µs 日本",
        "\xff\x31"}) {
    const std::string line = typed(name);
    EXPECT_EQ(visible("swarmperf " + line), "swarmperf " + line);
    EXPECT_EQ(parsed_by_bash(line), name + "|") << line;
  }
}

}  // namespace
}  // namespace harness
