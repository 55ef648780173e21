// Handles the file to which a script writes its results. Two processes must never write the same one at once.
#pragma once

#include <string>

#include "harness/process/process.h"
#include "harness/process/suite.h"

namespace harness {

// If the command names the file, each process gets another one, in its own `folder`. Otherwise, this copies the file
// there, in case the script appends to it.
void prepare_result_file(const SuiteSpec& suite, Command& command, const std::string& folder);

// Whether all processes of this version write to the same file, because the script has its name built in.
bool has_fixed_result_file(const SuiteSpec& suite);
// Whether even the processes of two versions do.
bool share_result_file(const SuiteSpec& a, const SuiteSpec& b);

// Copies such a file to the `folder` of the process that has just written it, before the next process replaces it.
void save_result_file(const SuiteSpec& suite, const std::string& folder);

// Returns what the process with this `folder` wrote. Throws std::runtime_error if it wrote nothing, even if an older
// file is there.
std::string read_result_file(const SuiteSpec& suite, const std::string& folder, const Outcome& outcome);

// Returns only the new results, if a script has added them to its earlier ones. Otherwise, it returns `after`.
std::string without_earlier_results(const PrintedNumbers& numbers, const std::string& before, const std::string& after);

// Whether the file was modified since the process began.
bool was_written_by(const Outcome& outcome, const std::string& path);

}  // namespace harness
