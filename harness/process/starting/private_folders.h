// Each version of a suite has its own TMPDIR and XDG_CACHE_HOME, so that it can't reuse results that the other version
// cached. The folders are empty at first, and last until swarmperf ends.
#pragma once

#include <string>

#include "harness/process/process.h"
#include "harness/process/suite.h"

namespace harness {

// Sets both variables. Tools that start suites, such as go and uv, keep using their existing caches in the user's cache
// folder.
void use_own_folders(Command& command, const SuiteSpec& suite);

// Returns a separate TMPDIR for the second of two concurrent processes when a build is compared with itself. Both
// processes get the same seed, so they'd choose the same file names.
std::string second_temporary_folder(const SuiteSpec& suite);

// A suite whose `prepare` command begins with this line has a second pair of folders, which are emptied before each of
// its runs. Its HOME has links to the user's files, but ~/.cache leads to its own folder.
inline constexpr const char* empty_own_folders = ": empty the folders of this version";
inline bool measures_first_runs(const SuiteSpec& suite) { return suite.prepare.starts_with(empty_own_folders); }
inline constexpr const char* first_run_suffix = " (first run)";

// Whether a tool that starts suites, such as go or uv, keeps this path, which is relative to the user's cache folder.
bool is_cache_of_tool(const std::string& path);

// Whether the suite has left anything in its folders, apart from what a runtime keeps there for itself.
bool has_left_own_files(const SuiteSpec& suite);

// Runs the suite's `prepare` command, if it has one, with the folder and the variables of `command`. Returns why it
// failed, or "".
std::string run_prepare(const SuiteSpec& suite, const Command& command);

}  // namespace harness
