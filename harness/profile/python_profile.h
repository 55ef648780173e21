// Profiles Python programs with py-spy, which reads the stack from the interpreter's memory and supports all versions.
// Without py-spy, Python 3.12 and newer can name their functions in a perf map (profile/perf_map.h).
#pragma once

#include <optional>
#include <string>

#include "harness/pairing/launcher.h"
#include "harness/profile/sampler.h"
#include "harness/profile/script_profile.h"
#include "harness/support/temporary.h"

namespace harness {

// Returns the py-spy in the environment of the command's Python, or else the py-spy in PATH, or "" if there is none.
std::string find_py_spy(const SuiteSpec& suite);

// Parses lines such as "main (a.py:9);parse (a.py:2) 73". The frames of benchmarking tools are omitted.
ScriptTime python_time(const std::string& lines, ScriptNames& names);

class PythonProfile final : public Tap {
 public:
  explicit PythonProfile(std::string py_spy) : py_spy_(std::move(py_spy)) {}
  Command instead_of(const Command& command) override;
  void started() override {}
  ScriptTime take(ScriptNames& names) const;

 private:
  std::string py_spy_;
  const TemporaryFolder folder_;
};

// A language runtime in which the samples were taken. Its own functions reveal little about the program that it runs.
struct Runtime {
  std::string name;  // "Python 3.11"
  bool is_python = false;
  bool has_function_names = false;  // The runtime wrote a perf map with the program's functions.
};
std::optional<Runtime> runtime_of(const Watched& watched);

}  // namespace harness
