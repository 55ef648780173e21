// Traces which files a command and its child processes read. A program's own report doesn't prove which version runs,
// because a path in the environment, in a script or in a package can lead to a different version.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/process/process.h"

namespace harness {

struct WatchedRun {
  // The canonical path of each file that it read or executed, in one of `folders` or in a folder of installed packages.
  std::vector<std::string> files;
  std::vector<std::string> folders;  // the folders that it opened, usually to list them
  bool has_succeeded = false;        // it exited with 0 in time
  // The command depends on these paths without having read them: it asked for their status, didn't find them, wrote to
  // them, or followed them as links.
  std::vector<std::string> probed = {};
  bool has_timed_out = false;
  bool has_connected = false;  // it connected to a server, which may read files on its behalf
  bool was_slowed = false;     // It opened files or started threads so often that tracing slowed it down.
  std::vector<std::uint64_t> hit_breakpoints = {};
  std::string output = {};  // This is stdout, if the command asks to keep it.
  // These `files` are ELF files that only the kernel or glibc's dynamic loader opened, so they were used only as code.
  std::vector<std::string> loaded = {};
  // If set, explains why the trace may be incomplete, or why the command may behave differently without it.
  std::string blind_spot = {};
  std::vector<std::string> missing = {};  // the whole paths that it looked for in vain
  std::vector<std::string> created = {};  // the files and folders that it made or overwrote
};

// Runs the command for at most `limit_s`. It finds no files if the system forbids tracing. Throws Error with exit code
// 130 or 143 when swarmperf is interrupted.
WatchedRun watched_run(const Command& command, double limit_s, const std::vector<std::string>& folders);

// An executable in which some instructions were replaced by breakpoints: int3 on x86-64, or brk on arm64.
struct Breakpoints {
  std::string file = {};                         // a canonical path
  std::map<std::uint64_t, char> originals = {};  // each replaced byte, by its offset in the file
};
// The same, but a process that hits a breakpoint gets the original instruction back, and continues.
WatchedRun watched_run(const Command& command, double limit_s, const std::vector<std::string>& folders,
                       const Breakpoints& breakpoints);

// Whether the system lets us trace a process. Some containers and emulators don't, and then no file seems to be read.
bool can_trace_files();

// Makes a JavaScript or Python suite write to `file` which functions below the folder `root` it executes.
void record_functions(Command& command, const std::string& file, const std::string& root);

// Returns ".../slug/text.py" for ".../slug/__pycache__/text.cpython-311.pyc" if that source exists, and other files as
// they are. Python doesn't open a source whose compiled copy is up to date.
std::string source_of(const std::string& file);

// Returns "slug/__init__.py" for ".../site-packages/slug/__init__.py", and "" for files outside installed packages.
std::string path_in_packages(const std::string& file);

}  // namespace harness
