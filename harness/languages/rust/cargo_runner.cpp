#include "harness/languages/rust/cargo_runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <string>

#include "harness/error.h"
#include "harness/process/started_program.h"

namespace harness {

void refuse_changed_cargo_runner(const Version& version, Repository& repository, const Checkout& base,
                                 const Checkout& head) {
  const auto suite = std::ranges::find_if(version.suites, [](const SuiteSpec& one) {
    return (one.kind == SuiteKind::criterion || one.kind == SuiteKind::divan) && program_path(one.command) != "cargo";
  });
  if (suite == version.suites.end()) return;
  for (const char* file : {".cargo/config.toml", ".cargo/config"}) {
    const auto runners_of = [&](const Checkout& checkout) {
      std::istringstream lines(repository.file_of(checkout, file).value_or(""));
      std::string runners;
      for (std::string line; std::getline(lines, line);) {
        if (line.substr(0, line.find_first_of("=#")).find("runner") != std::string::npos) runners += line;
      }
      return runners;
    };
    if (runners_of(base) == runners_of(head)) continue;
    throw Error(
        Exit::no_verdict,
        fmt::format(
            "this change alters the runner in {}, but suite {} starts its executable without cargo; "
            "instead of built_by, write this into the suite in bench.toml: command = \"cargo bench --bench NAME\"",
            file, suite->name));
  }
}

}  // namespace harness
